package machine

import (
	"errors"
	"time"
)

// Computing takes no simulated time, so a goroutine that polls a flag would keep every other goroutine, timer and
// packet waiting for ever. A program that has worked for long without waiting is therefore examined at its preemption
// points. Up to freeWork, it is left alone. After that, the goroutine there may have to sleep:
//
//   - One that neither allocates nor makes system calls is polling. It sleeps after each short window, for longer the
//     longer it has spun. That makes spinning up to a hundred times cheaper than in real time.
//   - Any other may be doing useful work. That takes about as long as on a real processor, and ever longer after
//     fullSpeedFor.
//
// A program can also spin on a timer of a few nanoseconds; see slacken.

// These amounts are in units of work, each roughly a nanosecond.
const (
	firstCheck = 4_000_000
	window     = 100_000
	freeWork   = 200_000_000
)

const (
	// idleWindows is how many windows without progress in a row show that a goroutine polls.
	idleWindows  = 8
	shortestNap  = 100 * time.Microsecond
	timeSlice    = 10 * time.Millisecond // as in Go's scheduler
	fullSpeedFor = 2 * time.Second
)

// spinning is what a process knows about goroutines that do not wait.
type spinning struct {
	// since and until are monotonic times: when the first of them was put to sleep, and when the last one wakes. They
	// are 0 if nothing spins.
	since, until int64
	// woken is true if the program has run since until.
	woken bool
	// habitual is true once the program has spun for a time slice. Its polling then gets no free work.
	habitual bool
	// worked is the work that was done before the last sleep, since the program resumed.
	worked int64
	// calls counts system calls. progress is its sum with the allocations at the last check, and idle is the number
	// of checks since that changed.
	calls, progress int64
	idle            int
	// callsBefore is the value of calls at the last overtime.
	callsBefore int64
	// blinks counts the program's consecutive waits that were shorter than blink.
	blinks int
}

// errCanceled unwinds a program whose world was canceled.
var errCanceled = errors.New("canceled")

// resumeSpinning schedules the first check of a program that resumes.
func (p *Process) resumeSpinning() {
	s := &p.spinning
	s.worked, s.idle = 0, 0
	if s.woken {
		s.since, s.until, s.woken = 0, 0, false
	}
	if s.until == 0 {
		p.checkAfter(firstCheck)
		return
	}
	s.woken = p.int64(p.words+wordMono) >= s.until
	p.checkAfter(window)
}

// overtime is called by the meter when the work set by checkAfter is done. Returning to Go also lets the host collect
// garbage and handle signals.
func (p *Process) overtime() {
	if p.kernel.Canceled != nil && p.kernel.Canceled() {
		panic(errCanceled)
	}
	if p.meter == 0 || p.watched == 0 || p.workLeft() >= p.int64(p.meter+meterFloor) {
		return // the runtime's own call, which only keeps the import
	}
	if p.int64(p.words+wordOverdue) != 0 {
		p.advanceWithoutPoints()
	}
	p.spinning.callsBefore = p.spinning.calls
	p.checkAfter(firstCheck)
	p.setOverdue(1)
}

// advanceWithoutPoints lets time pass for a program that has reached no preemption point since the last overtime, as
// when only the standard library runs. Its timers then fire whenever its goroutines switch.
func (p *Process) advanceWithoutPoints() {
	switch s := &p.spinning; {
	case s.until > p.mono(): // a goroutine that was put to sleep must wake again
		p.spend(time.Duration(s.until - p.mono()))
	case s.calls != s.callsBefore && p.workDone() >= freeWork:
		p.spend(firstCheck)
	}
}

func (p *Process) setOverdue(value uint64) {
	p.putUint64(p.words+wordOverdue, value)
	p.watch()
}

// overdue returns how long the goroutine at the first preemption point after overtime must sleep.
func (p *Process) overdue(allocated int64) time.Duration {
	p.setOverdue(0)
	p.checkAfter(window)
	s, now := &p.spinning, p.int64(p.words+wordMono)
	s.idle++
	if progress := allocated<<20 + s.calls; progress != s.progress {
		s.progress, s.idle = progress, 0
	}
	spun, needsIdle, allowed := time.Duration(0), idleWindows, int64(freeWork)
	if s.until != 0 {
		spun, needsIdle = time.Duration(now-s.since), 1
		allowed = max(2*window, int64(timeSlice)/int64(1+spun/fullSpeedFor))
	}
	s.habitual = s.habitual || spun >= timeSlice
	// A program that has used up its free clock reads is racing towards a deadline.
	suspect := s.until != 0 || s.habitual || p.workDone() >= freeWork || p.int64(p.words+wordReads) == 0
	var sleep time.Duration
	switch {
	case suspect && s.idle >= needsIdle:
		sleep = min(max(spun/16, shortestNap), timeSlice)
	case p.workDone()-s.worked >= allowed:
		sleep = timeSlice
	default:
		return 0
	}
	if s.until == 0 {
		s.since = now
	}
	s.until, s.woken, s.worked = max(s.until, now+int64(sleep)), false, p.workDone()
	return sleep
}

// A wait lasts at least coarseWait after maxBlinks waits in a row that were shorter than blink. On Linux, an idle Go
// program also sleeps for whole milliseconds.
const (
	blink      = 50 * time.Microsecond
	maxBlinks  = 1000
	coarseWait = time.Millisecond
)

// slacken returns when to wake a program that waits until a monotonic time, or 0 for no timer.
func (s *spinning) slacken(now, until int64) int64 {
	if until == 0 || until-now >= int64(blink) {
		s.blinks = 0
	} else if s.blinks++; s.blinks > maxBlinks {
		return now + int64(coarseWait)
	}
	return until
}
