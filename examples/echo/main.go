// Echo sends back what it is sent.
package main

import (
	"io"
	"log"
	"net"
)

func main() {
	listener, err := net.Listen("tcp", ":7")
	if err != nil {
		log.Fatal(err)
	}
	for {
		c, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		log.Print("a guest: ", c.RemoteAddr())
		go io.Copy(c, c)
	}
}
