// Panics panics after the given time.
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
