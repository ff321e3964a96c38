// Schedule is a guest whose output depends on how its goroutines are scheduled.
package main

import (
	"os"
	"time"
)

func main() {
	map[string]func(string){"window": window, "order": order, "spin": spin, "block": block}[os.Args[1]](os.Args[2])
	time.AfterFunc(time.Hour, func() {})
	<-make(chan int) // as many servers do; this is no leak
}
