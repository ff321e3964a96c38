module muster/examples/websocket

go 1.27.0

require github.com/coder/websocket v1.8.15
