module muster/examples/discovery

go 1.26.8

require (
	github.com/bilibili/discovery v1.2.0
	muster v0.0.0
)

replace muster => ../..
