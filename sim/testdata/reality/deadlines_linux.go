package main

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"time"

	"golang.org/x/sys/unix"
)

func init() {
	programs["deadlines"] = deadlines
	programs["yield"] = yield
}

// deadlines waits in every way, and checks that the deadline has then passed.
func deadlines() {
	near, far := pair(listen())
	defer far.Close()
	sockets := must(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0))
	timer := must(unix.TimerfdCreate(unix.CLOCK_MONOTONIC, 0))
	poller := must(unix.EpollCreate1(0))
	buffer := make([]byte, 8)
	spec := func(d time.Duration) *unix.Timespec { return new(unix.NsecToTimespec(int64(d))) }
	timerfd := func(d, interval time.Duration) {
		mustDo(unix.TimerfdSettime(timer, 0, &unix.ItimerSpec{Value: *spec(d), Interval: *spec(interval)}, nil))
		must(unix.Read(timer, buffer))
	}
	for _, way := range []struct {
		name      string
		takesZero bool
		wait      func(time.Duration)
	}{
		{"sleep", false, time.Sleep},
		{"sleep until", true, func(d time.Duration) { time.Sleep(time.Until(time.Now().Add(d))) }},
		{"timer", true, func(d time.Duration) { <-time.After(d) }},
		{"function", true, func(d time.Duration) {
			done := make(chan bool)
			time.AfterFunc(time.Hour, func() { close(done) }).Reset(d)
			<-done
		}},
		{"ticker", false, func(d time.Duration) {
			ticks := time.Tick(d / 2)
			<-ticks
			<-ticks
		}},
		{"context", true, func(d time.Duration) {
			ctx, cancel := context.WithTimeout(context.Background(), d)
			defer cancel()
			<-ctx.Done()
		}},
		{"connection", true, func(d time.Duration) {
			near.SetDeadline(time.Now().Add(d))
			near.Read(buffer)
		}},
		{"nanosleep", true, func(d time.Duration) { unix.Nanosleep(spec(d), nil) }},
		{"poll", false, func(d time.Duration) { unix.Ppoll(nil, spec(d), nil) }},
		{"select", false, func(d time.Duration) { unix.Pselect(0, nil, nil, nil, spec(d), nil) }},
		{"epoll", false, func(d time.Duration) { unix.EpollWait(poller, []unix.EpollEvent{{}}, int(d/1e6)) }},
		{"timerfd", false, func(d time.Duration) { timerfd(d, 0) }},
		{"periodic timerfd", false, func(d time.Duration) { timerfd(d, time.Hour) }},
	} {
		passes := func(d time.Duration) bool {
			deadline := time.Now().Add(d)
			way.wait(d)
			return time.Now().After(deadline) && time.Now().After(deadline.Round(0))
		}
		const d = 2 * time.Millisecond
		alone := passes(d)
		// This wakes a simulated machine, and its blocked calls, in the very nanosecond of the deadline.
		time.AfterFunc(d-1, func() { unix.Write(sockets[0], []byte{1}) })
		say(way.name, alone, passes(d), !way.takesZero || passes(0))
	}
	deadline := time.Now().Add(time.Millisecond)
	say("the time sent", (<-time.After(time.Millisecond)).After(deadline))
	select {
	case <-time.After(0):
		say("no duration", true)
	default:
		say("no duration", false)
	}
}

// yield makes progress next to a goroutine that only ever calls the runtime.
func yield() {
	var stats runtime.MemStats
	step := map[string]func(){
		"collect": runtime.GC,
		"free":    debug.FreeOSMemory,
		"stats":   func() { runtime.ReadMemStats(&stats) },
		"count":   func() { runtime.NumGoroutine() },
	}[os.Args[2]]
	go func() {
		for {
			step()
		}
	}()
	for range 1000 {
		runtime.Gosched()
	}
	time.Sleep(10 * time.Millisecond)
	say("done")
}
