// Gnet is the smoke test of github.com/panjf2000/gnet.
package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/panjf2000/gnet/v2"
	"go.uber.org/zap"

	"programs/internal/serving"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

// echo answers from another goroutine on TCP, which must then wake the event loop.
type echo struct {
	gnet.BuiltinEventEngine
	booted chan gnet.Engine
	closed chan error
}

func (e *echo) OnBoot(engine gnet.Engine) gnet.Action {
	e.booted <- engine
	return gnet.None
}

func (e *echo) OnOpen(c gnet.Conn) ([]byte, gnet.Action) {
	go func() { smoke.Check(c.AsyncWrite([]byte("hello"), nil)) }()
	return nil, gnet.None
}

func (e *echo) OnTraffic(c gnet.Conn) gnet.Action {
	smoke.Must(c.Write(smoke.Must(c.Next(-1))))
	return gnet.None
}

func (e *echo) OnClose(_ gnet.Conn, err error) gnet.Action {
	e.closed <- err
	return gnet.None
}

// serve runs a server while use talks to it.
func serve(network string, use func(*echo, net.Conn), options ...gnet.Option) {
	address, served := serving.FreeAddress().String(), make(chan error)
	server := &echo{booted: make(chan gnet.Engine, 1), closed: make(chan error, 1)}
	options = append(options, gnet.WithNumEventLoop(2), gnet.WithLogger(zap.NewNop().Sugar()))
	go func() { served <- gnet.Run(server, network+"://"+address, options...) }()
	var engine gnet.Engine
	select {
	case engine = <-server.booted:
	case err := <-served:
		smoke.Check(err)
	}
	conn := smoke.Must(net.Dial(network, address))
	smoke.Check(conn.SetDeadline(time.Now().Add(smoke.Patience)))
	use(server, conn)
	smoke.Check(engine.Stop(context.Background()))
	fmt.Println(network, "stopped:", smoke.Receive(served))
}

func stream(server *echo, conn net.Conn) {
	greeting, data := make([]byte, 5), make([]byte, 8<<20) // more than the sockets' buffers hold
	smoke.Must(io.ReadFull(conn, greeting))
	smoke.Must(conn.Write(smoke.Bytes(1, len(data))))
	smoke.Must(io.ReadFull(conn, data))
	smoke.Check(conn.Close())
	smoke.Receive(server.closed)
	fmt.Println(string(greeting), smoke.Digest(data))
}

func datagram(_ *echo, conn net.Conn) {
	smoke.Must(conn.Write(smoke.Bytes(2, 1200)))
	data := make([]byte, 2000)
	fmt.Println("datagram:", smoke.Digest(data[:smoke.Must(conn.Read(data))]))
}

func test() {
	serve("tcp", stream, gnet.WithTCPKeepAlive(time.Minute))
	serve("tcp", stream, gnet.WithEdgeTriggeredIO(true))
	serve("udp", datagram)
}
