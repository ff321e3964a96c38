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

// referee is the goroutine that runs the world, in the same bubble of testing/synctest as the test. It moves only when
// all goroutines of the test wait, so it never runs beside them; and it lets them go on one at a time, in an order that
// does not depend on which came first.
type referee struct {
	sim      *sim.World
	began    time.Time
	complain func(string)
	turns    *atomic.Int64

	mutex   sync.Mutex // held for moments only: a goroutine that waits for a mutex does not count as waiting
	waiting []*turn
	conns   []*conn       // that the test has opened, the oldest first
	heard   time.Duration // when somebody last went on
	over    bool

	poked chan struct{} // something changed while the referee slept
	ended chan struct{}
}

// turn is a goroutine of the test that waits to reach into the world.
type turn struct {
	// what it is about to do, in words by which turns of one moment are put in order.
	what string
	// ready reports whether it can go on; nil: at once, before anything else happens in the world.
	ready func() bool
	// deadline, if there is one, ends the wait.
	deadline *time.Time
	granted  chan error
}

// patience is how much simulated time may pass while the test waits for something that does not come and has no
// deadline.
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
		if r.grant(func(t *turn) bool { return t.ready != nil && t.ready() }, nil) || r.grant(r.late, errLate) {
			continue
		}
		next, ok := r.next()
		if ok && next > r.heard+patience {
			r.giveUp()
			continue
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

// wait returns when it is the caller's turn: until it waits for something else, nobody but it touches the world. An
// error says that the deadline has passed, or that the test is over.
func (r *referee) wait(t turn) error {
	t.granted = make(chan error, 1)
	r.mutex.Lock()
	if r.over {
		r.mutex.Unlock()
		return errOver
	}
	r.waiting = append(r.waiting, &t)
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

// grant lets the first of the turns that can go on do so. It reports whether there was one.
func (r *referee) grant(can func(*turn) bool, result error) bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	var first *turn
	for _, t := range r.waiting {
		if (first == nil || strings.Compare(t.what, first.what) < 0) && can(t) {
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

// giveUp ends all waits of a test that has waited for too long without saying until when.
func (r *referee) giveUp() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.heard = r.sim.Now()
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

// next returns when the referee has something to do, if nobody pokes it.
func (r *referee) next() (time.Duration, bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	next, ok := r.sim.Next()
	for _, t := range r.waiting {
		if t.deadline == nil || t.deadline.IsZero() {
			continue
		}
		r.heard = r.sim.Now() // somebody knows how long to wait
		if at := t.deadline.Sub(r.began); !ok || at < next {
			next, ok = at, true
		}
	}
	return next, ok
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

// end sends who still waits away, and returns when the referee has gone.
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
