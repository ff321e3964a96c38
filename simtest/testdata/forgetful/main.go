// Command forgetful speaks the protocol of journal, but keeps its lines in memory too. It has a bug: after a restart,
// it lacks the first line.
package main

import (
	"bufio"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
)

func main() {
	var lines []string
	if saved, _ := os.ReadFile("/journal"); len(saved) > 0 {
		lines = restore(saved)
	}
	listener, err := net.Listen("tcp", ":7")
	for err == nil {
		var c net.Conn
		if c, err = listener.Accept(); err == nil {
			lines = serve(c, lines)
		}
	}
	log.Fatal(err)
}

func restore(saved []byte) []string {
	lines := strings.Fields(string(saved))[1:]
	fmt.Println("restored", len(lines), "lines")
	return lines
}

func serve(c net.Conn, lines []string) []string {
	defer c.Close()
	line, _ := bufio.NewReader(c).ReadString('\n')
	lines = append(lines, strings.Fields(line)...)
	if os.WriteFile("/journal", []byte(strings.Join(lines, " ")), 0o666) == nil {
		fmt.Fprintln(c, strings.Join(lines, " "))
	}
	return lines
}
