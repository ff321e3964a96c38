// Quic is the smoke test of github.com/quic-go/quic-go.
package main

import (
	"context"
	"fmt"
	"io"
	"net"

	"github.com/quic-go/quic-go"

	"programs/internal/serving"
	"programs/internal/serving/web"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

// echo returns what it receives on each stream, until the connection ends.
func echo(conn *quic.Conn) error {
	for {
		stream, err := conn.AcceptStream(context.Background())
		if err != nil {
			return err
		}
		go func() {
			smoke.Must(stream.Write(smoke.Must(io.ReadAll(stream))))
			smoke.Check(stream.Close())
		}()
	}
}

func test() {
	ctx, cancel := context.WithTimeout(context.Background(), smoke.Patience)
	defer cancel()
	serverTLS, clientTLS := web.TLS("echo")
	config := &quic.Config{EnableDatagrams: true, HandshakeIdleTimeout: smoke.Patience}
	listener := smoke.Must(quic.ListenAddr(serving.AnyPort, serverTLS, config))
	socket := smoke.Must(net.ListenPacket("udp", serving.AnyPort))
	client := smoke.Must(quic.Dial(ctx, socket, listener.Addr(), clientTLS, config))
	server := smoke.Must(listener.Accept(ctx))
	fmt.Println("connected:", client.ConnectionState().Version, client.ConnectionState().TLS.NegotiatedProtocol)
	ended := make(chan error)
	go func() { ended <- echo(server) }()

	smoke.Check(client.SendDatagram([]byte("unreliable")))
	fmt.Println("datagram:", string(smoke.Must(server.ReceiveDatagram(ctx))))
	var streams []*quic.Stream
	for i := range 3 {
		stream := smoke.Must(client.OpenStreamSync(ctx))
		streams = append(streams, stream)
		smoke.Must(stream.Write(smoke.Bytes(i, 300_000)))
		smoke.Check(stream.Close())
	}
	for _, stream := range streams {
		fmt.Println("stream", stream.StreamID(), smoke.Digest(smoke.Must(io.ReadAll(stream))))
	}
	smoke.Check(client.CloseWithError(7, "done"))
	fmt.Println("closed:", smoke.Receive(ended))
	smoke.Check(listener.Close())
}
