// Idle takes the flags that every node of a registry must know, and does nothing.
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
	flag.Parse()
	for range time.Tick(time.Hour) {
	}
}
