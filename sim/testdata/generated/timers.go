//go:build linux

package main

import (
	"reflect"
	"time"
)

// timers sets, stops and waits for timers and tickers. Each goroutine has its own, but they share the runtime's heap.
func timers(p *part) {
	for range pick(p, 1, 1, 2, 4) {
		p.spawn("owner", useTimers)
	}
	p.wait()
}

// timer is a timer with what must be true of it.
type timer struct {
	*time.Timer
	fired   <-chan time.Time // the timer's own channel, or the one that its function sends on
	pending bool             // it was set, and neither stopped nor received from
	soon    bool
	due     moment
}

func useTimers(p *part) {
	all := make([]*timer, 1+p.IntN(6))
	for i := range all {
		all[i] = newTimer(p)
	}
	var crowd []*time.Timer
	for range 5 + p.IntN(25) {
		switch t := pick(p, all...); p.IntN(12) {
		case 0, 1, 2:
			t.reset(p)
		case 3, 4:
			t.stopped(p, t.Stop())
		case 5, 6:
			t.reset(p)
			receiveAny(p, t)
		case 7:
			receiveAny(p, all...)
		case 8:
			t.poll(p)
		case 9:
			p.pause()
		case 10:
			crowd = churn(p, crowd)
		case 11:
			tick(p)
		}
	}
	for _, t := range all {
		t.stopped(p, t.Stop())
	}
	p.pause()
	for _, t := range all {
		t.poll(p)
	}
}

func newTimer(p *part) *timer {
	d := pick(p, p.short(), p.long())
	t := &timer{pending: true, soon: d < distant}
	t.due = after(d, func() {
		if p.oneIn(2) {
			t.Timer = time.NewTimer(d)
			t.fired = t.C
			return
		}
		fired := make(chan time.Time, 2) // a reset can come before the receipt
		t.Timer, t.fired = time.AfterFunc(d, func() { fired <- time.Now() }), fired
	})
	return t
}

func (t *timer) reset(p *part) {
	d := pick(p, p.short(), p.short(), p.long())
	var active bool
	due := after(d, func() { active = t.Reset(d) })
	if t.C == nil && t.pending && !active && t.due.earliest.Before(due.earliest) {
		due.earliest = t.due.earliest // the function's next call may overtake this one
	}
	t.stopped(p, active)
	t.pending, t.soon, t.due = true, d < distant, due
}

// stopped checks the result of Stop or Reset. A timer with a channel is active until its value has been received.
func (t *timer) stopped(p *part, active bool) {
	switch {
	case t.C != nil || !t.pending || !t.soon:
		// On a busy machine, another thread may still be abandoning a send that an earlier call has canceled.
		p.check(active == t.pending || active && t.C != nil && !*idle, "Stop or Reset returned %v", active)
	case active:
		p.notOverdue("a function", time.Now(), t.due)
	default:
		p.happened("a function", <-t.fired, t.due)
	}
	t.pending = false
}

// poll receives without blocking. It leaves a timer alone that may fire at any moment.
func (t *timer) poll(p *part) {
	if t.pending && t.soon {
		return
	}
	select {
	case <-t.fired:
		p.check(false, "a timer fired that is stopped or distant")
	default:
	}
}

// receiveAny selects on the timers until all have fired that are due soon.
func receiveAny(p *part, timers ...*timer) {
	cases, left := make([]reflect.SelectCase, len(timers)), 0
	for i, t := range timers {
		cases[i] = reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(t.fired)}
		if t.pending && t.soon {
			left++
		}
	}
	p.record("waits for", left)
	for ; left > 0; left-- {
		began := time.Now()
		i, value, _ := reflect.Select(cases)
		t := timers[i]
		p.check(t.pending && t.soon, "a timer fired that is stopped or distant")
		p.happened("a timer's value", value.Interface().(time.Time), t.due)
		p.happened("a timer", time.Now(), t.due.orLater(began))
		t.pending = false
	}
}

// churn adds, moves and stops distant timers. The runtime treats its heap differently by the share of stopped ones.
func churn(p *part, crowd []*time.Timer) []*time.Timer {
	for range pick(p, 0, 1, 2, 10, 200) {
		crowd = append(crowd, time.AfterFunc(p.long(), func() { p.check(false, "a distant timer fired") }))
	}
	share := 1 + p.IntN(5)
	for _, t := range crowd {
		if p.oneIn(share) {
			t.Stop()
		} else if p.oneIn(4) {
			t.Reset(p.long())
		}
	}
	return crowd
}

// tick receives from a ticker. It may drop ticks, but keeps its phase.
func tick(p *part) {
	ticker := time.NewTicker(p.long())
	for range 1 + p.IntN(2) {
		period := max(p.short(), 200*time.Microsecond)
		due := after(period, func() { ticker.Reset(period) })
		for range p.IntN(3) {
			if p.oneIn(3) {
				p.pause()
			}
			began := time.Now()
			value := <-ticker.C
			now := time.Now()
			p.check(!value.Before(due.earliest), "a tick's value was %v early", due.earliest.Sub(value))
			p.happened("a tick", now, due.orLater(began))
			due = moment{due.earliest.Add(period), due.latest.Add(period)}
			for due.latest.Before(now) {
				due.latest = due.latest.Add(period)
			}
		}
	}
	ticker.Stop()
	p.pause()
	select {
	case <-ticker.C:
		p.check(false, "a stopped ticker ticked")
	default:
	}
}
