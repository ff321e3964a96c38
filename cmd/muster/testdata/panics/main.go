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
	hostile := flag.Bool("hostile", false, "print and panic with control characters")
	flag.Parse()
	time.Sleep(time.Second)
	if *hostile {
		const text = "\x1b[31m\x1b]0;title\a\r\x00\u009b\u202e\xff"
		println("log " + text)
		panic("tea " + text + "\nFORGED")
	}
	if len(strings.Split(*members, ",")) > 3 {
		panic("too many cooks at " + *members)
	}
	panic("out of tea")
}
