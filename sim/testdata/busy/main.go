// Command busy computes in two goroutines, three times as much in one as in the other. They block in between, so their
// outer frames are only on their own stacks.
package main

import (
	"fmt"
	"time"
)

type worker struct{ sum uint64 }

//go:noinline
func (w *worker) churn(steps int) {
	var block [100]byte
	for i := range steps {
		copy(block[i%7:], block[9:60+i%30]) // memory.copy
		if w.sum = w.sum*31 + uint64(block[20]); w.sum%3 == 0 {
			block[40] += byte(float64(w.sum%100) * 1.5)
		}
	}
}

//go:noinline
func (w *worker) rest(steps int) {
	time.Sleep(time.Second)
	w.churn(steps)
}

//go:noinline
func heavy(w *worker) { w.rest(300_000) }

//go:noinline
func light(w *worker) { w.rest(100_000) }

func main() {
	done := make(chan uint64)
	for _, step := range []func(*worker){heavy, light} {
		go func() {
			var w worker
			for range 200 {
				step(&w)
			}
			done <- w.sum
		}()
	}
	fmt.Println(<-done + <-done)
}
