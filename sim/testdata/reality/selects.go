package main

import (
	"bytes"
	"reflect"
	"runtime"
	"runtime/pprof"
	"runtime/trace"
	"strings"
	"sync"
	"time"
)

// selects tries the parts of select and of the scheduler that machines have replaced.
func selects() {
	a, b, closed := make(chan int, 1), make(chan int, 1), make(chan int)
	close(closed)
	say("ready cases are chosen evenly", even(3, func() int {
		var none chan int
		select {
		case <-none:
			return 3
		case <-closed:
			return 0
		case a <- 1:
			return <-a
		case b <- 2:
			return <-b
		}
	}))

	meeting := make(chan int)
	say("repeated receives that wait are chosen evenly", even(3, func() int {
		go func() { runtime.Gosched(); meeting <- 1 }()
		var into [3]int
		select {
		case into[0] = <-meeting:
		case into[1] = <-meeting:
		case into[2] = <-meeting:
		}
		return into[0]*1 + into[1]*2 + into[2]*3 - 1
	}))
	say("a repeated send that waits sends its own value", even(2, func() (chosen int) {
		got := make(chan int)
		go func() { runtime.Gosched(); got <- <-meeting }()
		select {
		case meeting <- 0:
		case meeting <- 1:
			chosen = 1
		}
		return chosen + 2*(<-got^chosen)
	}))

	select {
	case meeting <- 1:
		say("a select meets itself")
	case <-meeting:
		say("a select meets itself")
	case <-time.After(time.Millisecond):
		say("a select that only meets itself", "times out")
	}
	say("a send that waits is closed", sendUntilClosed())
	say("values reach stacks that have moved", receiveOnMovedStacks())

	say("a large select leaves no memory behind", keptBySelect() < 1<<20)

	runtime.SetBlockProfileRate(1)
	select {
	case <-meeting:
	case <-time.After(time.Millisecond):
	}
	var profile, traced bytes.Buffer
	mustDo(pprof.Lookup("block").WriteTo(&profile, 1))
	say("the profile of blocking has the select", strings.Contains(profile.String(), "runtime.selectgo"))

	mustDo(trace.Start(&traced))
	say("during an execution trace", receiveOnMovedStacks())
	trace.Stop()
	say("the trace has events", traced.Len() > 1000)
}

// even reports whether choose returns each number below n about as often as the others, and no other number.
func even(n int, choose func() int) bool {
	const each = 1000
	counts := map[int]int{}
	for range n * each {
		counts[choose()]++
	}
	for i := range n {
		if counts[i] < each*8/10 {
			return false
		}
	}
	return len(counts) == n
}

// keptBySelect returns by how many bytes the heap has grown after a select with many cases.
func keptBySelect() int64 {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	cases := []reflect.SelectCase{{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(time.After(100 * time.Millisecond))}}
	for range 50_000 {
		cases = append(cases, reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(make(chan int))})
	}
	reflect.Select(cases)
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&after)
	return int64(after.HeapAlloc) - int64(before.HeapAlloc)
}

func sendUntilClosed() (panicked any) {
	defer func() { panicked = recover() }()
	c, other := make(chan int), make(chan int)
	time.AfterFunc(time.Millisecond, func() { close(c) })
	select {
	case c <- 1:
	case <-other:
	}
	return nil
}

// receiveOnMovedStacks has many goroutines wait in selects while collections shrink their stacks. It returns the sum of
// what they receive.
func receiveOnMovedStacks() (sum int) {
	const many = 2000
	values, results, other := make(chan [4]int), make(chan int, many), make(chan int)
	var waiting sync.WaitGroup
	for i := range many {
		waiting.Add(1)
		go func() {
			deepen(20)
			waiting.Done()
			if i%2 == 0 {
				_, v, _ := reflect.Select([]reflect.SelectCase{
					{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(values)},
					{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(other)},
				})
				results <- int(v.Index(3).Int())
				return
			}
			select {
			case v := <-values:
				results <- v[3]
			case <-other:
			}
		}()
	}
	waiting.Wait()
	for range 3 {
		runtime.GC()
	}
	for i := range many {
		values <- [4]int{3: i}
		sum += <-results
	}
	return sum
}

func deepen(depth int) byte {
	var room [512]byte
	if depth > 0 {
		room[depth] = deepen(depth - 1)
	}
	return room[depth/2]
}
