name: phonebook
server: ./server
arguments: ["{{.Address}}", /etc/peers]
files: {/etc/peers: peers.tmpl}
adapter: ./internal/adapter
promises: {lease: 15s}
