// Panics does so, after the time that it is told.
package main

import (
	"os"
	"time"
)

func main() {
	patience, _ := time.ParseDuration(os.Args[1])
	time.Sleep(patience)
	panic("out of tea")
}
