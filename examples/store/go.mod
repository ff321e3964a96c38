module muster/examples/store

go 1.27.0
