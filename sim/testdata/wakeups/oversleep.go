//go:build linux

package main

import (
	"os"
	"strconv"
	"time"
	"unsafe"
)

// oversleep makes the runtime forget that a timer was moved forward, among a number of others.
func oversleep() {
	time.Sleep(time.Millisecond) // let all other goroutines block
	others, _ := strconv.Atoi(os.Args[2])
	for range others {
		time.AfterFunc(time.Minute, func() {})
	}
	timer := time.AfterFunc(time.Hour, func() {})
	timer.Reset(100 * time.Millisecond)
	forget(timer)
	select {}
}

// forget clears the word in which a timer's heap notes its earliest moved timer. The word has the same value as a
// field of the timer, so this needs no exact layouts.
func forget(timer *time.Timer) {
	const whenAt, heapAt, heapWords = 5, 11, 12
	fields := (*[heapAt + 1]uint64)(unsafe.Pointer(timer))
	heap := *(**[heapWords]uint64)(unsafe.Pointer(&fields[heapAt]))
	for i := range heap {
		if heap[i] == fields[whenAt] {
			heap[i] = 0
			return
		}
	}
	panic("the runtime's timers have another layout")
}
