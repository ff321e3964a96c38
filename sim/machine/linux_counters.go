package machine

import (
	"encoding/binary"
	"math"
)

// counter is the state of an eventfd, or of a timerfd, which counts its expirations.
type counter struct {
	value     uint64
	semaphore bool // a read takes 1 instead of all

	wall     bool  // absolute times refer to the wall clock
	due      int64 // by the monotonic clock; 0 if the timer is stopped
	interval int64 // in nanoseconds
}

const largestCount = math.MaxUint64 - 1

func defineCounterCalls(t linuxTable) {
	t["eventfd2"] = func(p *Process, r *request) (int64, errno) {
		const semaphore = 1
		switch {
		case r.int(1)&^(createFlags|semaphore) != 0:
			return 0, einval
		case p.full():
			return 0, emfile
		}
		c := counter{value: uint64(uint32(r.int(0))), semaphore: r.int(1)&semaphore != 0}
		return int64(p.openObject(descriptor{kind: eventCounter, object: p.objects.newID(), counter: c}, r.int(1))), ok
	}
	t["timerfd_create"] = func(p *Process, r *request) (int64, errno) {
		const wallClock, monotonicClock, bootClock = 0, 1, 7
		clock := r.int(0)
		switch {
		case r.int(1)&^createFlags != 0, clock != wallClock && clock != monotonicClock && clock != bootClock:
			return 0, einval
		case p.full():
			return 0, emfile
		}
		d := descriptor{kind: eventTimer, object: p.objects.newID(), counter: counter{wall: clock == wallClock}}
		p.objects.timers = append(p.objects.timers, d.object)
		return int64(p.openObject(d, r.int(1))), ok
	}
	t["timerfd_settime"] = withDescriptor(linuxSetTimer)
	t["timerfd_gettime"] = withDescriptor(func(p *Process, r *request, d *descriptor) (int64, errno) {
		if d.kind != eventTimer {
			return 0, einval
		}
		p.putTimer(r.at(1), d)
		return 0, ok
	})
}

func linuxSetTimer(p *Process, r *request, d *descriptor) (int64, errno) {
	const absolute, cancelOnSet = 1, 2
	flags := r.int(1)
	interval, badInterval := p.duration(r.at(2))
	value, badValue := p.duration(r.at(2) + 16)
	switch {
	case d.kind != eventTimer || flags&^(absolute|cancelOnSet) != 0 || badInterval != ok || badValue != ok:
		return 0, einval
	case flags&cancelOnSet != 0:
		return p.unimplemented(r, "TFD_TIMER_CANCEL_ON_SET", einval)
	case r.at(3) != 0:
		p.putTimer(r.at(3), d)
	}
	c := &d.counter
	c.value, c.due, c.interval = 0, int64(value), int64(interval)
	switch {
	case value == 0:
		return 0, ok
	case flags&absolute == 0:
		c.due += p.mono()
	case c.wall:
		c.due += p.mono() - p.int64(p.words+wordWall)
	}
	c.due = max(c.due, 1)
	p.expire(d)
	return 0, ok
}

// putTimer writes a struct itimerspec.
func (p *Process) putTimer(at uint64, d *descriptor) {
	p.expire(d)
	p.putTime(at, d.counter.interval)
	p.putTime(at+16, max(d.counter.due-p.mono(), 0))
}

// expire counts the expirations of a timer up to now.
func (p *Process) expire(d *descriptor) {
	c := &d.counter
	if c.due == 0 || c.due > p.mono() {
		return
	}
	first := c.value == 0
	if c.interval == 0 {
		p.pass(c.due)
		c.value, c.due = c.value+1, 0
	} else {
		times := (p.mono()-c.due)/c.interval + 1
		c.value, c.due = c.value+uint64(times), c.due+times*c.interval
		p.pass(c.due - c.interval)
	}
	if first {
		p.objectChanged(d.object, pollIn)
	}
}

// expireTimers brings all timers up to date.
func (p *Process) expireTimers() {
	for _, id := range p.objects.timers {
		p.expire(&p.table[p.objects.holders[id]])
	}
}

// beforeTimers returns until, a time of the monotonic clock or 0 for never, or the time at which a timer becomes
// readable if that is earlier.
func (p *Process) beforeTimers(until int64) int64 {
	for _, id := range p.objects.timers {
		c := &p.table[p.objects.holders[id]].counter
		if c.due != 0 && c.value == 0 && (until == 0 || c.due < until) {
			until = c.due
		}
	}
	return until
}

func (p *Process) counterEvents(d *descriptor) events {
	c := &d.counter
	return pollIn.when(c.value > 0) | pollOut.when(d.kind == eventCounter && c.value < largestCount)
}

func (p *Process) readCounter(d *descriptor, into []byte) (int, errno) {
	p.expire(d)
	c := &d.counter
	taken := c.value
	switch {
	case len(into) < 8:
		return 0, einval
	case taken == 0:
		return 0, eagain
	case c.semaphore:
		taken = 1
	}
	c.value -= taken
	binary.LittleEndian.PutUint64(into, taken)
	if d.kind == eventCounter {
		p.objectChanged(d.object, pollOut)
	}
	return 8, ok
}

func (p *Process) writeCounter(d *descriptor, content []byte) (int, errno) {
	if len(content) != 8 {
		return 0, einval
	}
	switch added := binary.LittleEndian.Uint64(content); {
	case added > largestCount:
		return 0, einval
	case added > largestCount-d.counter.value:
		return 0, eagain
	default:
		d.counter.value += added
	}
	p.objectChanged(d.object, pollIn)
	return 8, ok
}
