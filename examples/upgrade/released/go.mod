module muster/examples/upgrade

go 1.26.0
