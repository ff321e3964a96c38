// Command bank has a lost update that needs a goroutine switch.
package main

import (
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

func main() {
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
