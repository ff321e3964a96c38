package main

import (
	"sync"
	"time"
)

// block leaves a goroutine waiting.
func block(how string) {
	switch how {
	case "leak":
		result := make(chan int)
		go func() { result <- 1 }() // leak
	case "unreachable":
		// A Mutex is so small that it would share its memory block with reachable values.
		var own sync.RWMutex
		go func() { own.Lock(); own.Lock() }() // unreachable
	case "deadlock":
		go func() { shared.RLock(); shared.Lock() }() // deadlock
	case "idle":
		go func() { <-never }()
		go func() { select {} }()
	case "contended":
		for range 3 {
			go func() {
				for {
					mutex.Lock()
					time.Sleep(time.Second)
					mutex.Unlock()
				}
			}()
		}
	}
}

// The channel stays reachable, as a server's would.
func init() { time.AfterFunc(time.Hour, func() { never <- 1 }) }
