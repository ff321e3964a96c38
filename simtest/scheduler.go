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

// scheduler runs the world in the test's synctest bubble. It acts only when all of the test's goroutines block, and
// then releases them one at a time in a deterministic order.
type scheduler struct {
	sim       *sim.World
	began     time.Time
	bubble    *bubble
	execution *execution
	// observe is called in each round, while no goroutine of the test is running.
	observe func(now time.Duration)

	mutex   sync.Mutex // held only briefly: synctest does not count a mutex wait as blocking
	waiting []*turn
	conns   []*conn       // that the test has opened, the oldest first
	heard   time.Duration // when a wait last began or ended
	over    bool

	refused atomic.Int64 // the waits that began after the end

	poked chan struct{} // something changed while the scheduler slept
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

// waitLimit limits waiting without a deadline, in simulated time.
const waitLimit = time.Hour

func newScheduler(world *sim.World, b *bubble, e *execution, observe func(time.Duration)) *scheduler {
	s := &scheduler{
		sim: world, began: time.Now(), bubble: b, execution: e, observe: observe,
		poked: make(chan struct{}, 1), ended: make(chan struct{}),
	}
	go s.run()
	return s
}

func (s *scheduler) run() {
	defer close(s.ended)
	defer func() {
		if problem := recover(); problem != nil { // in the simulator, or in a callback of the test's
			s.bubble.complainOfPanic(problem)
			s.stop()
		}
	}()
	alarm := time.NewTimer(0)
	defer alarm.Stop()
	for {
		synctest.Wait()
		s.bubble.rounds.Add(1)
		now := time.Since(s.began)
		s.execution.viewBefore(s.sim, now)
		s.sim.Skip(now)
		s.observe(now)
		s.execution.experiment.Advance(now)
		s.flush()
		if s.grant(func(t *turn) bool { return t.ready == nil }, nil) {
			continue
		}
		if s.isOver() {
			return
		}
		_ = s.sim.Run(now - s.sim.Now()) // it fails in a closed world only
		s.flush()                        // acknowledgements may have made room
		if s.grant(func(t *turn) bool { return t.ready != nil && t.ready() }, nil) || s.grant(s.late, errLate) {
			continue
		}
		limit, waits := s.limit()
		if waits && limit <= now { // no deadline has passed, so waitLimit was reached
			s.giveUp()
			continue
		}
		next, ok := s.sim.Next()
		if waits && (!ok || limit < next) {
			next, ok = limit, true
		}
		if ok {
			alarm.Reset(next - now)
		}
		select {
		case <-s.poked:
		case <-alarm.C:
		}
	}
}

// wait blocks until the caller's turn. The caller then has exclusive access to the world until it blocks again. wait
// fails if the deadline passes or the test ends.
func (s *scheduler) wait(t turn) error {
	t.granted = make(chan error, 1)
	s.mutex.Lock()
	if s.over {
		s.mutex.Unlock()
		return s.refuse()
	}
	s.bubble.openWaits.Add(1)
	defer s.bubble.openWaits.Add(-1)
	defer s.bubble.endedWaits.Add(1)
	s.waiting, s.heard = append(s.waiting, &t), time.Since(s.began)
	s.mutex.Unlock()
	s.poke()
	return <-t.granted
}

// refuse returns the error for a wait after the end. It blocks a goroutine that only keeps trying, which would spin.
func (s *scheduler) refuse() error {
	if s.bubble.isOver() {
		return errAfterTest
	}
	if s.refused.Add(1) > 100_000 {
		select {}
	}
	return errOver
}

// flush sends what the test has written since it last waited, connection by connection.
func (s *scheduler) flush() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.conns = slices.DeleteFunc(s.conns, (*conn).flush)
}

// grant releases the first turn that satisfies can, and reports whether there was one.
func (s *scheduler) grant(can func(*turn) bool, result error) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	var first *turn
	for _, t := range s.waiting {
		if (first == nil || t.what < first.what) && can(t) {
			first = t
		}
	}
	if first == nil {
		return false
	}
	s.waiting = slices.DeleteFunc(s.waiting, func(t *turn) bool { return t == first })
	s.heard = s.sim.Now()
	first.granted <- result
	return true
}

// giveUp fails the test and all its waits.
func (s *scheduler) giveUp() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	var what []string
	for _, t := range s.waiting {
		what = append(what, t.what)
		t.granted <- errWaitLimit
	}
	s.waiting = nil
	s.bubble.complain(fmt.Sprintf("the test timed out after waiting for %v of simulated time: %s",
		waitLimit, strings.Join(what, ", ")))
}

func (s *scheduler) late(t *turn) bool {
	return t.deadline != nil && !t.deadline.IsZero() && !time.Now().Before(*t.deadline)
}

// limit returns the earliest deadline of the waits, or the end of waitLimit if none has one. It returns false if
// nothing waits.
func (s *scheduler) limit() (time.Duration, bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	limit, found := s.heard+waitLimit, false
	for _, t := range s.waiting {
		if t.deadline == nil || t.deadline.IsZero() {
			continue
		}
		if at := t.deadline.Sub(s.began); !found || at < limit {
			limit, found = at, true
		}
	}
	return limit, len(s.waiting) > 0
}

func (s *scheduler) poke() {
	if s.bubble.cleaned.Load() { // the caller may be outside the bubble, where using its channel is a fatal error
		return
	}
	select {
	case s.poked <- struct{}{}:
	default:
	}
}

func (s *scheduler) isOver() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.over
}

// end fails the remaining waits and stops the scheduler.
func (s *scheduler) end() {
	s.stop()
	s.poke()
	<-s.ended
}

// stop fails the remaining waits and all later ones.
func (s *scheduler) stop() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.over = true
	for _, t := range s.waiting {
		t.granted <- errOver
	}
	s.waiting = nil
}
