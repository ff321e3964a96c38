// Netpoll is the smoke test of github.com/cloudwego/netpoll.
package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/cloudwego/netpoll"

	"programs/internal/serving"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func echo(_ context.Context, conn netpoll.Connection) error {
	smoke.Must(conn.Writer().WriteBinary(smoke.Must(conn.Reader().ReadBinary(conn.Reader().Len()))))
	smoke.Check(conn.Reader().Release())
	return conn.Writer().Flush()
}

func test() {
	listener, served := smoke.Must(netpoll.CreateListener("tcp", serving.AnyPort)), make(chan error)
	address, loop := listener.Addr().String(), smoke.Must(netpoll.NewEventLoop(echo))
	go func() { served <- loop.Serve(listener) }()

	conn := smoke.Must(netpoll.DialConnection("tcp", address, smoke.Patience))
	smoke.Check(conn.SetReadTimeout(smoke.Patience))
	for _, size := range []int{10, 4 << 20} {
		smoke.Must(conn.Writer().WriteBinary(smoke.Bytes(size, size)))
		smoke.Check(conn.Writer().Flush())
		fmt.Println("echo:", smoke.Digest(smoke.Must(conn.Reader().ReadBinary(size))))
	}
	smoke.Check(conn.SetReadTimeout(50 * time.Millisecond))
	_, err := conn.Reader().ReadByte()
	fmt.Println("timed out:", errors.Is(err, netpoll.ErrReadTimeout))

	smoke.Check(loop.Shutdown(context.Background()))
	fmt.Println("shut down:", smoke.Receive(served))
	smoke.Await(func() bool { return !conn.IsActive() })
	_, err = netpoll.DialConnection("tcp", address, smoke.Patience)
	fmt.Println("refused:", err != nil)
}
