// Websocket is the smoke test of github.com/gorilla/websocket.
package main

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/gorilla/websocket"

	"programs/internal/serving"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func test() {
	listener, ended := serving.Listen(), make(chan error)
	go http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn := smoke.Must((&websocket.Upgrader{EnableCompression: true}).Upgrade(w, r, nil))
		defer conn.Close()
		for {
			kind, message, err := conn.ReadMessage()
			if err != nil {
				ended <- err
				return
			}
			smoke.Check(conn.WriteMessage(kind, message))
		}
	}))
	dial := func() *websocket.Conn {
		conn, _, err := (&websocket.Dialer{EnableCompression: true}).Dial("ws://"+listener.Addr().String(), nil)
		return smoke.Must(conn, err)
	}

	conn := dial()
	conn.SetPongHandler(func(text string) error {
		fmt.Println("pong:", text)
		return nil
	})
	smoke.Check(conn.WriteMessage(websocket.PingMessage, []byte("still there")))
	for _, size := range []int{0, 100, 1 << 20} {
		smoke.Check(conn.WriteMessage(websocket.BinaryMessage, smoke.Bytes(size, size)))
		_, message, err := conn.ReadMessage()
		fmt.Println("echo:", smoke.Digest(message), err)
	}
	smoke.Check(conn.WriteMessage(websocket.CloseMessage, websocket.FormatCloseMessage(1000, "done")))
	fmt.Println("closed:", smoke.Receive(ended))

	conn = dial()
	smoke.Check(conn.SetReadDeadline(time.Now().Add(50 * time.Millisecond)))
	_, _, err := conn.ReadMessage()
	timeout, ok := errors.AsType[net.Error](err)
	fmt.Println("timed out:", ok && timeout.Timeout())
	smoke.Check(conn.NetConn().(*net.TCPConn).SetLinger(0))
	smoke.Check(conn.Close())
	fmt.Println("aborted:", errors.Unwrap(smoke.Receive(ended)))
}
