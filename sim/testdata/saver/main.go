// Command saver replaces a file twice a second, from two lines, and then sends a datagram.
package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"time"
)

func main() {
	peer, err := net.Dial("udp", "10.0.0.2:7")
	if err != nil {
		panic(err)
	}
	for {
		fmt.Println(save("a"))
		fmt.Println(save("b"))
		_, err := peer.Write([]byte("saved"))
		fmt.Println(err)
		time.Sleep(time.Second)
	}
}

func save(text string) error {
	file, err := os.Create("/new")
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = file.WriteString(text)
	return errors.Join(err, file.Sync(), os.Rename("/new", "/saved"))
}
