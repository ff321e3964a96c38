package simtest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing/synctest"
	"time"

	"muster/sim"
)

// referee runs the world in the test's synctest bubble. It acts only when all of the test's goroutines block, and then
// releases them one at a time in a deterministic order.
type referee struct {
	sim      *sim.World
	began    time.Time
	complain func(string)
	turns    *atomic.Int64

	mutex   sync.Mutex // held only briefly: synctest does not count a mutex wait as blocking
	waiting []*turn
	conns   []*conn       // that the test has opened, the oldest first
	heard   time.Duration // when a wait last began or ended
	over    bool

	poked chan struct{} // something changed while the referee slept
	ended chan struct{}
}

// turn is a goroutine's request to access the world.
type turn struct {
	// what describes the operation. Simultaneous turns are sorted by it.
	what string
	// ready reports whether the operation can proceed. If it is nil, the turn comes before the world's next event.
	ready func() bool
	// deadline, if there is one, ends the wait.
	deadline *time.Time
	granted  chan error
}

// patience limits waiting without a deadline, in simulated time.
const patience = time.Hour

func newReferee(world *sim.World, turns *atomic.Int64, complain func(string)) *referee {
	r := &referee{
		sim: world, began: time.Now(), complain: complain, turns: turns,
		poked: make(chan struct{}, 1), ended: make(chan struct{}),
	}
	go r.run()
	return r
}

func (r *referee) run() {
	defer close(r.ended)
	alarm := time.NewTimer(0)
	defer alarm.Stop()
	for {
		synctest.Wait()
		r.turns.Add(1)
		now := time.Since(r.began)
		r.sim.Skip(now)
		r.flush()
		if r.grant(func(t *turn) bool { return t.ready == nil }, nil) {
			continue
		}
		if r.isOver() {
			return
		}
		_ = r.sim.Run(now - r.sim.Now()) // it fails in a closed world only
		r.flush()                        // acknowledgements may have made room
		if r.grant(func(t *turn) bool { return t.ready != nil && t.ready() }, nil) || r.grant(r.late, errLate) {
			continue
		}
		limit, waits := r.limit()
		if waits && limit <= now { // no deadline has passed, so patience has run out
			r.giveUp()
			continue
		}
		next, ok := r.sim.Next()
		if waits && (!ok || limit < next) {
			next, ok = limit, true
		}
		if ok {
			alarm.Reset(next - now)
		}
		select {
		case <-r.poked:
		case <-alarm.C:
		}
	}
}

// wait blocks until the caller's turn. The caller then has exclusive access to the world until it blocks again. wait
// fails if the deadline passes or the test ends.
func (r *referee) wait(t turn) error {
	t.granted = make(chan error, 1)
	r.mutex.Lock()
	if r.over {
		r.mutex.Unlock()
		return errOver
	}
	r.waiting, r.heard = append(r.waiting, &t), time.Since(r.began)
	r.mutex.Unlock()
	r.poke()
	return <-t.granted
}

// flush sends what the test has written since it last waited, connection by connection.
func (r *referee) flush() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.conns = slices.DeleteFunc(r.conns, (*conn).flush)
}

// grant releases the first turn that satisfies can, and reports whether there was one.
func (r *referee) grant(can func(*turn) bool, result error) bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	var first *turn
	for _, t := range r.waiting {
		if (first == nil || t.what < first.what) && can(t) {
			first = t
		}
	}
	if first == nil {
		return false
	}
	r.waiting = slices.DeleteFunc(r.waiting, func(t *turn) bool { return t == first })
	r.heard = r.sim.Now()
	first.granted <- result
	return true
}

// giveUp fails the test and all its waits.
func (r *referee) giveUp() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	var what []string
	for _, t := range r.waiting {
		what = append(what, t.what)
		t.granted <- errPatience
	}
	r.waiting = nil
	r.complain(fmt.Sprintf("the test has waited in vain for %v of simulated time: %s",
		patience, strings.Join(what, ", ")))
}

func (r *referee) late(t *turn) bool {
	return t.deadline != nil && !t.deadline.IsZero() && !time.Now().Before(*t.deadline)
}

// limit returns the earliest deadline of the waits, or the end of patience if none has one. It returns false if
// nothing waits.
func (r *referee) limit() (time.Duration, bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	limit, found := r.heard+patience, false
	for _, t := range r.waiting {
		if t.deadline == nil || t.deadline.IsZero() {
			continue
		}
		if at := t.deadline.Sub(r.began); !found || at < limit {
			limit, found = at, true
		}
	}
	return limit, len(r.waiting) > 0
}

func (r *referee) poke() {
	select {
	case r.poked <- struct{}{}:
	default:
	}
}

func (r *referee) isOver() bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.over
}

// end fails the remaining waits and stops the referee.
func (r *referee) end() {
	r.mutex.Lock()
	r.over = true
	for _, t := range r.waiting {
		t.granted <- errOver
	}
	r.waiting = nil
	r.mutex.Unlock()
	r.poke()
	<-r.ended
}
