// Panics accepts the flags that every node needs, and panics after a second. Large clusters panic for another reason.
package main

import (
	"flag"
	"strings"
	"time"
)

func main() {
	members := flag.String("members", "", "")
	flag.String("addr", "", "")
	flag.String("data", "", "")
	flag.Bool("insecure", false, "")
	flag.Bool("health-checks", true, "")
	flag.Parse()
	time.Sleep(time.Second)
	if len(strings.Split(*members, ",")) > 3 {
		panic("too many cooks at " + *members)
	}
	panic("out of tea")
}
