// Idle takes the flags that every node of a registry must know, and does nothing. It is slow to start.
package main

import (
	"flag"
	"time"
)

func main() {
	for _, name := range []string{"addr", "members", "data"} {
		flag.String(name, "", "taken, and of no use")
	}
	flag.Bool("insecure", false, "taken, and of no use")
	time.Sleep(500 * time.Millisecond)
	flag.Parse()
	for range time.Tick(time.Hour) {
	}
}
