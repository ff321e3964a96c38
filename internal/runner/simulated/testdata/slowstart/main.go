// Command slowstart is a node that logs a line and takes some time before it handles SIGHUP. It serves nobody.
package main

import (
	"net"
	"os"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	println("starting")
	time.Sleep(33 * time.Millisecond)
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	listener, err := net.Listen("tcp", ":8848")
	if err != nil {
		panic(err)
	}
	defer listener.Close()
	for range hangups {
		println("reloading")
	}
}
