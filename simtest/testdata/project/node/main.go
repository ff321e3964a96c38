// Node accepts the flags that every node of a registry needs, and panics after a second.
package main

import (
	"flag"
	"time"
)

func main() {
	for _, name := range []string{"addr", "members", "data"} {
		flag.String(name, "", "")
	}
	flag.Bool("insecure", false, "")
	flag.Parse()
	time.Sleep(time.Second)
	panic("out of tea")
}
