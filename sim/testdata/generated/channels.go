//go:build linux

package main

import (
	"encoding/binary"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// queue passes numbers between goroutines. take waits for one.
type queue struct {
	put  func(p *part, n uint64)
	take func(p *part) uint64
}

// channels sends numbers through a chain of queues. None may be lost, duplicated or overtaken, and no goroutine may
// miss its wake-up.
func channels(p *part) {
	senders, each := 1+p.IntN(4), 1+p.IntN(20)
	chain := make([]queue, 1+p.IntN(4))
	for i := range chain {
		chain[i] = pick(p, channelQueue, selectQueue, conditionQueue, lockedQueue, pipeQueue)(p)
	}
	for sender := range senders {
		p.spawn("sender", func(p *part) {
			for i := range each {
				disturb(p)
				chain[0].put(p, uint64(i*senders+sender))
			}
		})
	}
	for i, to := range chain[1:] {
		p.spawn("relay", func(p *part) {
			for range senders * each {
				disturb(p)
				to.put(p, chain[i].take(p))
			}
		})
	}
	received := make([]int, senders)
	for range senders * each {
		n := int(chain[len(chain)-1].take(p))
		p.check(n/senders == received[n%senders], "got %d after %v from each sender", n, received)
		received[n%senders]++
	}
	p.wait()
	p.record("received", received)
}

var garbage atomic.Pointer[[]*int]

// disturb sometimes pauses, or brings the next garbage collection closer.
func disturb(p *part) {
	switch p.IntN(16) {
	case 0:
		p.pause()
	case 1, 2:
		garbage.Store(new(make([]*int, p.IntN(1<<15))))
	case 3:
		runtime.Gosched()
	}
}

func channelQueue(p *part) queue {
	c := make(chan uint64, pick(p, 0, 1, 5))
	return queue{func(_ *part, n uint64) { c <- n }, func(*part) uint64 { return <-c }}
}

// selectQueue times out once before it waits for good.
func selectQueue(p *part) queue {
	c, patience := make(chan uint64, pick(p, 0, 1)), max(p.short(), 0)
	exchange := func(p *part, send, receive chan uint64, n uint64) uint64 {
		var timeout <-chan time.Time
		due := after(patience, func() { timeout = time.After(patience) })
		for {
			select {
			case send <- n:
				return n
			case n = <-receive:
				return n
			case <-timeout:
				p.happened("a timeout", time.Now(), due)
			}
		}
	}
	return queue{
		func(p *part, n uint64) { exchange(p, c, nil, n) },
		func(p *part) uint64 { return exchange(p, nil, c, 0) },
	}
}

func conditionQueue(p *part) queue {
	changed, capacity := sync.NewCond(new(sync.Mutex)), 1+p.IntN(3)
	var held []uint64
	when := func(ready func() bool, change func()) {
		changed.L.Lock()
		defer changed.L.Unlock()
		for !ready() {
			changed.Wait()
		}
		change()
		changed.Broadcast()
	}
	return queue{
		func(_ *part, n uint64) {
			when(func() bool { return len(held) < capacity }, func() { held = append(held, n) })
		},
		func(*part) (n uint64) {
			when(func() bool { return len(held) > 0 }, func() { n, held = held[0], held[1:] })
			return n
		},
	}
}

// lockedQueue yields while it holds a lock, so that readers and writers contend for it.
func lockedQueue(*part) queue {
	var lock sync.RWMutex
	var all []uint64
	var writers atomic.Int32
	added, taken := make(chan struct{}, 1000), 0
	return queue{
		func(p *part, n uint64) {
			lock.Lock()
			p.check(writers.Add(1) == 1, "two goroutines hold a lock")
			disturb(p)
			all = append(all, n)
			writers.Add(-1)
			lock.Unlock()
			added <- struct{}{}
		},
		func(p *part) uint64 {
			<-added
			lock.RLock()
			defer lock.RUnlock()
			disturb(p)
			p.check(writers.Load() == 0, "a reader and a writer hold a lock")
			taken++
			return all[taken-1]
		},
	}
}

// pipeQueue blocks in system calls, and not in the runtime's poller.
func pipeQueue(p *part) queue {
	var ends [2]int
	p.must(unix.Pipe(ends[:]))
	polls := p.oneIn(2)
	return queue{
		func(p *part, n uint64) {
			_, err := unix.Write(ends[1], binary.LittleEndian.AppendUint64(nil, n))
			p.must(err)
		},
		func(p *part) uint64 {
			if polls {
				awaitEvents(p, ends[0], unix.POLLIN)
			}
			var n [8]byte
			_, err := unix.Read(ends[0], n[:])
			p.must(err)
			return binary.LittleEndian.Uint64(n[:])
		},
	}
}
