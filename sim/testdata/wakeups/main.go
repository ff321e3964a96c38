//go:build linux

// Wakeups waits in ways that depend on the replaced parts of Go's runtime (sim/wakeups_test.go). The first argument
// says in which.
package main

import (
	"fmt"
	"os"
	"runtime/debug"
	"strconv"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func main() {
	map[string]func(){
		"reset": reset, "collect": collect, "bubble": bubble, "signal": signalSelf, "oversleep": oversleep,
	}[os.Args[1]]()
}

// reset moves a timer forward while the heap holds a stopped one.
func reset() {
	time.Sleep(time.Millisecond) // let all other goroutines block
	time.AfterFunc(time.Minute, func() {})
	fired := make(chan bool)
	timer := time.AfterFunc(time.Hour, func() { close(fired) })
	time.AfterFunc(time.Hour, func() {}).Stop()
	start := time.Now()
	timer.Reset(100 * time.Millisecond)
	<-fired
	fmt.Println("fired after", time.Since(start).Round(time.Millisecond))
}

// collect passes a byte to and fro through blocking pipes. Only the waits allocate, so collections begin in them.
func collect() {
	const rounds = 20_000
	debug.SetGCPercent(1)
	var there, back [2]int
	syscall.Pipe(there[:])
	syscall.Pipe(back[:])
	ball := []byte{0}
	go func() {
		for {
			syscall.Read(there[0], ball)
			syscall.Write(back[1], ball)
		}
	}()
	for range rounds {
		syscall.Write(there[1], ball)
		syscall.Read(back[0], ball)
	}
	fmt.Println("finished")
}

// bubble makes slow system calls in a bubble, whose clock they must not move.
func bubble() {
	test := func(t *testing.T) {
		file, err := os.Create("/tmp/file")
		if err != nil {
			t.Fatal(err)
		}
		start := time.Now()
		file.WriteString("x")
		file.Sync()
		syscall.Nanosleep(&syscall.Timespec{Sec: 1}, nil)
		fmt.Println("the bubble's clock moved by", time.Since(start))
	}
	inBubble := func(t *testing.T) { synctest.Test(t, test) }
	testing.Main(nil, []testing.InternalTest{{Name: "bubble", F: inBubble}}, nil, nil)
}

// signalSelf waits for nothing but the signal that ends it.
func signalSelf() {
	number, _ := strconv.Atoi(os.Args[2])
	syscall.Kill(os.Getpid(), syscall.Signal(number))
	select {}
}
