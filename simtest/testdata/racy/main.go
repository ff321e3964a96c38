// Command racy has a lost update that needs a goroutine switch. With an argument, it leaks a goroutine instead.
package main

import (
	"os"
	"sync"
	"time"
)

var (
	mutex   sync.Mutex
	balance int
)

func deposit() {
	mutex.Lock()
	before := balance
	mutex.Unlock()
	mutex.Lock()
	balance = before + 1
	mutex.Unlock()
}

func leak() { <-make(chan int) }

func main() {
	if len(os.Args) > 1 {
		go leak()
	}
	for round := 1; ; round++ {
		var both sync.WaitGroup
		both.Go(deposit)
		both.Go(func() { time.Sleep(time.Millisecond); deposit() })
		if both.Wait(); balance != 2*round {
			panic("a deposit was lost")
		}
		time.Sleep(100 * time.Millisecond)
	}
}
