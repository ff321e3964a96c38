module muster/examples/store

go 1.26.8
