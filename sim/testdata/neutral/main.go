// Command neutral prints every choice that the runtime makes for it. Between those it does things that change no logic,
// as an edit would add them.
//
//	neutral SEED KIND...
//
// The seed draws where and how much of the given kinds it adds.
package main

import (
	"context"
	"fmt"
	"hash/maphash"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"time"
)

var (
	mutex sync.RWMutex
	seen  = map[string][]any{}
)

// saw records a choice.
func saw(kind string, choice any) {
	edit()
	mutex.Lock()
	seen[kind] = append(seen[kind], choice)
	if slices.Contains(os.Args, "defer") {
		defer mutex.Unlock()
	} else {
		mutex.Unlock()
	}
}

var choosers = []struct {
	name   string
	choose func(name string)
}{
	{"random", random}, {"select", selects}, {"small map", smallMaps}, {"large map", largeMap},
	{"pointer keys", pointerKeys}, {"contexts", contexts}, {"sync.Map", syncMap}, {"queue", queue},
	{"timers", timers}, {"sockets", sockets},
}

func main() {
	parseEdits(os.Args[1:])
	for range 3 {
		var running sync.WaitGroup
		for _, c := range choosers {
			running.Go(func() { c.choose(c.name) })
		}
		running.Wait()
		time.Sleep(400 * time.Millisecond)
	}
	for _, c := range choosers {
		fmt.Printf("%s: %v\n", c.name, seen[c.name])
	}
	fmt.Println("ended:", time.Now().UnixNano())
}

func random(name string) {
	for range 10 {
		saw(name, rand.Uint32())
		saw(name, maphash.String(maphash.MakeSeed(), ""))
	}
}

func selects(name string) {
	a, b := make(chan int, 1), make(chan int, 1)
	close(a)
	close(b)
	for range 30 {
		select {
		case <-a:
			saw(name, "a")
		case <-b:
			saw(name, "b")
		}
	}
}

func smallMaps(name string) {
	for range 10 {
		for key := range map[string]int{"a": 1, "b": 2, "c": 3, "d": 4, "e": 5} { // on the stack
			saw(name, key)
		}
	}
}

func largeMap(name string) {
	m := map[int]bool{} // it begins on the stack
	for i := range 40 {
		edit()
		m[i] = true
	}
	for key := range m {
		saw(name, key)
	}
}

type item struct{ number int }

// items holds the latest keys of a map, for edits.
var items []*item

func pointerKeys(name string) {
	items = nil
	type pair struct {
		item *item
		side string
	}
	byPointer, byPair := map[*item]int{}, map[any]int{}
	for i := range 40 {
		edit()
		items = append(items, &item{i})
		byPointer[items[i]], byPair[pair{&item{i}, "left"}] = i, i
	}
	for _, number := range byPointer {
		saw(name, number)
	}
	for walk := reflect.ValueOf(byPair).MapRange(); walk.Next(); {
		saw(name, walk.Value().Int())
	}
}

func contexts(name string) {
	parent, cancel := context.WithCancel(context.Background())
	var waiting sync.WaitGroup
	for i := range 20 {
		edit()
		waiting.Add(1)
		context.AfterFunc(parent, func() {
			saw(name, i)
			waiting.Done()
		})
	}
	cancel()
	waiting.Wait()
}

func syncMap(name string) {
	var m sync.Map
	for i := range 20 {
		m.Store(i, true)
	}
	for key := range m.Range {
		saw(name, key)
	}
}

// queue has more runnable goroutines than Go's local run queue holds.
func queue(name string) {
	var running sync.WaitGroup
	for i := range 300 {
		running.Add(1)
		start(func() {
			for range rand.IntN(3) {
				runtime.Gosched()
			}
			saw(name, i)
			running.Done()
		})
	}
	running.Wait()
}

func timers(name string) {
	var running sync.WaitGroup
	for i := range 20 {
		edit()
		running.Add(1)
		time.AfterFunc(time.Duration(rand.IntN(3))*time.Millisecond, func() {
			saw(name, i)
			running.Done()
		})
	}
	running.Wait()
}

func sockets(name string) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	for i := range 5 {
		go func() {
			conn := must(net.Dial("tcp", listener.Addr().String()))
			edit()
			fmt.Fprint(conn, i)
			conn.Close()
		}()
	}
	for range 5 {
		conn := must(listener.Accept())
		saw(name, string(must(io.ReadAll(conn))))
		conn.Close()
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
