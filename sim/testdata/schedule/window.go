package main

import (
	"fmt"
	"net"
	"os"
	"reflect"
	"sync"
	"sync/atomic"
	"time"
)

var (
	mutex   sync.Mutex
	shared  sync.RWMutex
	group   sync.WaitGroup
	cond    = sync.NewCond(&mutex)
	number  atomic.Int64
	pointer atomic.Pointer[int]
	table   sync.Map
	buffer  = make(chan int, 1<<16)
	closed  = make(chan int)
	never   = make(chan int)
)

// operations never block. The tests find each one's line by its key.
var operations = map[string]func(){
	"Mutex.Lock()":            func() { mutex.Lock(); mutex.Unlock() },
	"RWMutex.Lock()":          func() { shared.Lock(); shared.Unlock() },
	"RWMutex.RLock()":         func() { shared.RLock(); shared.RUnlock() },
	"WaitGroup.Wait()":        func() { group.Wait() },
	"Cond.Signal()":           func() { cond.Signal() },
	"Int64.Add()":             func() { number.Add(1) },
	"Pointer.Store()":         func() { pointer.Store(new(int)) },
	"Map.Load()":              func() { table.Load(1) },
	"ch <- v":                 func() { buffer <- 1 },
	"<-ch":                    func() { <-closed },
	"close(ch)":               func() { close(make(chan int)) },
	"go":                      func() { go func() {}() },
	"os.Mkdir()":              func() { _ = os.Mkdir("/tmp", 0o777) },
	"File.Sync()":             func() { _ = os.Stdout.Sync() },
	"reflect.Value.TrySend()": func() { reflect.ValueOf(never).TrySend(reflect.ValueOf(1)) },
	"select": func() {
		select {
		case <-closed:
		case <-never:
		}
	},
}

// window reports whenever a rival, which a timer wakes, runs while the operation is under way.
func window(operation string) {
	close(closed)
	inside := false
	go func() {
		for {
			if time.Sleep(time.Millisecond); inside {
				println("overlap")
			}
		}
	}()
	for {
		time.Sleep(20 * time.Millisecond)
		inside = true
		operations[operation]()
		inside = false
	}
}

// order prints in which order two timers and two sockets are served. With "send", it is the other side.
func order(role string) {
	if role == "send" {
		time.Sleep(time.Second)
		for _, port := range []string{"1", "2"} {
			conn, _ := net.Dial("udp", "n1:"+port)
			fmt.Fprint(conn, port)
			time.Sleep(10 * time.Millisecond)
		}
		return
	}
	for i, name := range []string{"a", "b"} {
		time.AfterFunc(time.Duration(i+1)*time.Second, func() { println(name) })
		conn, _ := net.ListenPacket("udp", fmt.Sprint(":", i+1))
		go func() {
			conn.ReadFrom(make([]byte, 1))
			println(i + 1)
		}()
	}
}
