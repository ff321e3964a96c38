// Mortal takes the flags that every node needs, and fails after a second.
package main

import (
	"flag"
	"log"
	"time"
)

func main() {
	for _, name := range []string{"addr", "members", "data"} {
		flag.String(name, "", "")
	}
	flag.Bool("insecure", false, "")
	flag.Parse()
	time.Sleep(time.Second)
	log.Fatal("out of luck")
}
