//go:build linux

package main

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// distant is longer than any program runs. Nothing waits for a timer of this length or more.
const distant = 24 * time.Hour

// tolerance is how late something may happen on an idle machine.
const tolerance = 10 * time.Microsecond

// short returns a duration to wait for. Whole milliseconds are frequent, so that timers coincide.
func (p *part) short() time.Duration {
	const ms = time.Millisecond
	return pick(p, -ms, 0, 1, ms, ms, 2*ms, 3*ms, p.below(ms), p.below(5*ms))
}

func (p *part) below(d time.Duration) time.Duration { return time.Duration(p.Int64N(int64(d))) }

// long returns a duration that does not end while the program runs.
func (p *part) long() time.Duration {
	return pick(p, distant, 2*distant, distant+p.below(distant), 1<<63-1)
}

// moment is an interval that contains the exact time of an event.
type moment struct{ earliest, latest time.Time }

// after calls set, which starts something that takes d, and returns when that ends.
func after(d time.Duration, set func()) moment {
	d = min(max(d, 0), distant)
	before := time.Now()
	set()
	return moment{before.Add(d), time.Now().Add(d)}
}

// orLater returns m for an event that cannot be observed before t.
func (m moment) orLater(t time.Time) moment {
	if t.After(m.latest) {
		m.latest = t
	}
	return m
}

// happened checks the time of an event: never early, and on an idle machine not late.
func (p *part) happened(what string, at time.Time, due moment) {
	p.check(!at.Before(due.earliest), "%s was %v early", what, due.earliest.Sub(at))
	p.notOverdue(what, at, due)
}

// notOverdue checks an event that had not happened before a time.
func (p *part) notOverdue(what string, at time.Time, due moment) {
	p.check(!*idle || at.Sub(due.latest) <= tolerance, "%s was %v late", what, at.Sub(due.latest))
}

// pause lets other goroutines run, in one of the ways that a program has.
func (p *part) pause() {
	d := max(p.short(), 0)
	timeout, due := unix.NsecToTimespec(int64(d)), after(d, func() {})
	var err error
	switch p.IntN(12) {
	case 0:
		runtime.Gosched()
		return
	case 1:
		if p.oneIn(4) {
			runtime.GC()
		}
		return
	case 2:
		err = unix.Nanosleep(&timeout, nil)
	case 3:
		_, err = unix.Ppoll(nil, &timeout, nil)
	case 4:
		_, err = unix.Pselect(0, nil, nil, nil, &timeout, nil)
	case 5:
		err = sleepOnTimerFile(max(d, 1))
	case 6:
		<-time.After(d)
	default:
		time.Sleep(d)
	}
	if err != unix.EINTR { // Go's runtime signals its own threads
		p.must(err)
		p.happened("the end of a pause", time.Now(), due)
	}
}

func sleepOnTimerFile(d time.Duration) error {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	if err := unix.TimerfdSettime(fd, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(d))}, nil); err != nil {
		return err
	}
	_, err = unix.Read(fd, make([]byte, 8))
	return err
}

// await waits for the kernel to finish what it may do in the background. It returns at once if that is done.
func await(done func() bool) {
	for d := 100 * time.Microsecond; !done(); d = min(2*d, time.Second) {
		time.Sleep(d)
	}
}
