module muster/examples/upgrade

go 1.27.0
