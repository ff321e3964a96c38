package main

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

var sink []byte

// spin waits for three seconds without blocking, in one of many ways. Meanwhile another goroutine ticks.
func spin(how string) {
	began := time.Now()
	var flag atomic.Bool
	plain, ticks := false, 0
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		for ; ticks < 30; ticks++ {
			time.Sleep(100 * time.Millisecond)
		}
		mutex.Lock()
		plain = true
		mutex.Unlock()
		flag.Store(true)
		buffer <- 1
		cancel()
	}()
	switch how {
	case "atomic":
		for !flag.Load() {
		}
	case "mutex":
		for done := false; !done; {
			mutex.Lock()
			done = plain
			mutex.Unlock()
		}
	case "yield":
		for !plain {
			runtime.Gosched()
		}
	case "length":
		for len(buffer) == 0 {
		}
	case "context":
		for ctx.Err() == nil {
		}
	case "deadline":
		for !flag.Load() && time.Since(began) < 3100*time.Millisecond {
		}
	case "clock":
		for time.Since(began) < 3*time.Second {
			time.Sleep(0)
		}
	case "pair":
		go func() {
			for n := range never {
				closed <- n
			}
		}()
		for !plain {
			never <- 1
			<-closed
		}
	case "ticker":
		for ticker := time.NewTicker(time.Nanosecond); !plain; {
			<-ticker.C
		}
	case "allocating":
		for !flag.Load() {
			sink = make([]byte, 16)
		}
	case "quoting":
		sink = strconv.AppendQuote(nil, strings.Repeat("a", 1e6))
		os.Getpid() // work becomes time at a system call
	case "working": // it does not wait at all
		for range 200_000 {
			mutex.Lock()
			sink = make([]byte, 16)
			mutex.Unlock()
		}
	}
	fmt.Println(time.Since(began), ticks)
}
