// Command journal appends each line that it receives on port 7 to a file, and answers with all lines so far. With an
// argument, it does not sync. It exits if its disk fails.
package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
)

func check(err error) {
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func main() {
	file, err := os.OpenFile("/journal", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666)
	check(err)
	listener, err := net.Listen("tcp", ":7")
	check(err)
	fmt.Println("ready")
	var mutex sync.Mutex
	for {
		c, err := listener.Accept()
		check(err)
		go func() {
			defer c.Close()
			line, err := bufio.NewReader(c).ReadString('\n')
			if err != nil {
				return
			}
			mutex.Lock()
			defer mutex.Unlock()
			if line != "\n" {
				_, err = file.WriteString(line)
				check(err)
			}
			if len(os.Args) == 1 {
				check(file.Sync())
			}
			all, err := os.ReadFile("/journal")
			check(err)
			fmt.Fprintln(c, strings.Join(strings.Fields(string(all)), " "))
		}()
	}
}
