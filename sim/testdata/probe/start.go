package main

import (
	"fmt"
	"os"
	"runtime"
	"sync"
	"time"
)

// born prints the time by which some programs elect their oldest member.
func born([]string) error {
	fmt.Println(time.Now().UnixNano())
	time.Sleep(time.Hour)
	return nil
}

func own([]string) error {
	info, err := os.Stat(os.Args[0])
	if err == nil {
		fmt.Println(os.Args[0], info.Mode())
	}
	return err
}

// allocations counts those of code that has none on Linux.
func allocations([]string) error {
	var mutex sync.Mutex
	keys := map[*int]bool{}
	for range 20 {
		keys[new(int)] = true
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range keys {
		mutex.Lock()
		delete(keys, nil)
		mutex.Unlock()
	}
	runtime.ReadMemStats(&after)
	fmt.Printf("%d objects, %d bytes\n", after.Mallocs-before.Mallocs, after.TotalAlloc-before.TotalAlloc)
	return nil
}

var garbage []byte

// collect counts the different times that the same steps take with other allocations between them.
func collect([]string) error {
	took := map[time.Duration]bool{}
	for megabytes := range 20 {
		began := time.Now()
		for range 3 {
			garbage = make([]byte, megabytes<<20)
			runtime.Gosched()
		}
		took[time.Since(began)] = true
	}
	finalized := false
	runtime.SetFinalizer(new([64]int), func(*[64]int) { finalized = true })
	runtime.GC()
	fmt.Printf("%d duration; finalized: %v\n", len(took), finalized)
	return nil
}
