package apidiff

import (
	"errors"
	"iter"
	"math"
	"net/netip"
	"slices"
	"time"

	"muster/sim"
)

// The world advances by tick while a client awaits an answer, and otherwise by at most idleTick.
const tick, idleTick = 5 * time.Millisecond, 200 * time.Millisecond

// never is the deadline of a wait without one.
const never = time.Duration(math.MaxInt64)

// scheduler runs blocking code on the host, as coroutines in a fixed order, between the steps of a world.
type scheduler struct {
	world *sim.World
	tasks []*task
	// current is the task that runs.
	current *task
}

type task struct {
	resume func() (struct{}, bool)
	stop   func()
	yield  func(struct{}) bool
	// It waits until ready, if that is not nil, returns true, or until the deadline.
	ready    func() bool
	deadline time.Duration
	done     bool
}

// start adds a task.
func (s *scheduler) start(work func()) {
	t := &task{}
	t.resume, t.stop = iter.Pull(func(yield func(struct{}) bool) {
		t.yield = yield
		work()
	})
	s.tasks = append(s.tasks, t)
}

var (
	errTimeout = errors.New("no answer")
	errStopped = errors.New("the run has ended")
)

// await blocks the current task until ready returns true. It returns errTimeout at the deadline, and errStopped after
// stop. A nil ready never returns true.
func (s *scheduler) await(deadline time.Duration, ready func() bool) error {
	t := s.current
	for t.ready, t.deadline = ready, deadline; ready == nil || !ready(); {
		if s.world.Now() >= deadline {
			return errTimeout
		}
		if !t.yield(struct{}{}) {
			return errStopped
		}
	}
	return nil
}

// runTasks runs the tasks until all are blocked.
func (s *scheduler) runTasks() {
	for ran := true; ran; {
		ran = false
		for i := 0; i < len(s.tasks); i++ { // tasks may start others
			if t := s.tasks[i]; s.world.Now() >= t.deadline || t.ready != nil && t.ready() {
				s.current, ran = t, true
				_, blocked := t.resume()
				t.done = !blocked
			}
		}
		s.tasks = slices.DeleteFunc(s.tasks, func(t *task) bool { return t.done })
	}
}

// advance runs the world until a task may be able to continue.
func (s *scheduler) advance() error {
	d := idleTick
	for _, t := range s.tasks {
		d = min(d, t.deadline-s.world.Now())
		if t.ready != nil && t.deadline != never {
			d = min(d, tick)
		}
	}
	return s.world.Run(d)
}

// stop ends all tasks.
func (s *scheduler) stop() {
	for i := 0; i < len(s.tasks); i++ {
		s.current = s.tasks[i]
		s.current.stop()
	}
}

// stream is a blocking TCP connection for tasks.
type stream struct {
	*scheduler
	socket sim.Socket
	// deadline limits reads.
	deadline time.Duration
	closed   bool
}

// dial connects from a machine.
func (s *scheduler) dial(from *sim.Machine, to netip.AddrPort) (*stream, error) {
	socket, err := from.Dial(to)
	if err != nil {
		return nil, err
	}
	c := &stream{scheduler: s, socket: socket, deadline: never}
	if err = s.await(s.world.Now()+patience, socket.Writable); err == nil {
		err = socket.Err()
	}
	if err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

func (c *stream) Read(p []byte) (int, error) {
	if err := c.await(c.deadline, func() bool { return c.closed || c.socket.Readable() }); err != nil {
		return 0, err
	}
	if c.closed {
		return 0, errStopped
	}
	return c.socket.Read(p)
}

// Write does not block, because a sequence sends much less than a socket's buffer holds.
func (c *stream) Write(p []byte) (int, error) {
	if c.closed {
		return 0, errStopped
	}
	n, err := c.socket.Write(p)
	if err == nil && n < len(p) {
		err = errTimeout
	}
	return n, err
}

func (c *stream) close() {
	if !c.closed {
		c.closed = true
		_ = c.socket.Close() // it fails only for a closed socket
	}
}
