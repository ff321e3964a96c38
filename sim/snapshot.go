package sim

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"muster/sim/machine"
	"muster/sim/random"
	"muster/sim/trace"
)

// Snapshot is the saved state of a world. It outlives that world and may be forked concurrently. Close it when no more
// forks are needed.
type Snapshot struct {
	mutex  sync.RWMutex // guards closed and frozen
	closed bool
	world  *World                       // its machines have no processes
	frozen map[*Machine]*machine.Frozen // their processes
}

// Snapshot saves the world's state without affecting it. Call it between calls of Run.
func (w *World) Snapshot() (*Snapshot, error) {
	if err := w.checkAtRest(); err != nil {
		return nil, fmt.Errorf("snapshot: %w", err)
	}
	for _, m := range w.machines {
		m.resetProbes()
	}
	s := &Snapshot{world: w.clone(), frozen: map[*Machine]*machine.Frozen{}}
	for i, m := range w.machines {
		if m.process != nil {
			s.frozen[s.world.machines[i]] = m.process.Freeze()
		}
	}
	return s, nil
}

// checkAtRest fails unless the world is between two calls of Run.
func (w *World) checkAtRest() error {
	switch {
	case w.closed:
		return errors.New("the world is closed")
	case w.lost != nil || len(w.due) > 0 && !w.settling:
		return errors.New("the world was interrupted")
	case w.settling:
		return errors.New("not allowed from Output; take snapshots between calls of Run")
	}
	return nil
}

// fork returns an exact fork with the same context.
func (w *World) fork() (*World, error) {
	snapshot, err := w.Snapshot()
	if err != nil {
		return nil, err
	}
	defer snapshot.Close()
	fork, err := snapshot.Fork(w.Seed())
	if err == nil {
		fork.ctx = w.ctx
	}
	return fork, err
}

// Move closes the world, and returns a fork of it with the same seed; see [Snapshot.Fork]. The fork takes over the
// programs' memory, which is much cheaper than a snapshot.
func (w *World) Move() (*World, error) {
	if err := w.checkAtRest(); err != nil {
		return nil, fmt.Errorf("move: %w", err)
	}
	for _, m := range w.machines {
		m.scanProbes()
	}
	fork := w.clone()
	for i, m := range fork.machines {
		if m.process, w.machines[i].process = w.machines[i].process, nil; m.process != nil {
			m.process.Move(m.kernel())
		}
	}
	if err := w.Close(); err != nil {
		return nil, errors.Join(err, fork.Close())
	}
	return fork, nil
}

// Now returns the true time at which the snapshot was taken, since the world began.
func (s *Snapshot) Now() time.Duration { return s.world.Now() }

// Seed returns the seed of the world that the snapshot was taken of.
func (s *Snapshot) Seed() uint64 { return s.world.Seed() }

// TraceHash returns the hash of everything that had happened until then.
func (s *Snapshot) TraceHash() uint64 { return s.world.TraceHash() }

// Fork returns a world that continues from the snapshot. With the snapshot's Seed it behaves exactly like the original,
// down to the TraceHash. Another seed changes all randomness from here on: packets, disk faults, and the programs'
// random numbers, except for generators that they seeded themselves.
//
// The fork has no Trace and none of the callbacks in Options; see SetTrace, SetOutput, SetDelayed and SetAsserted.
func (s *Snapshot) Fork(seed uint64) (*World, error) {
	s.mutex.RLock()
	defer s.mutex.RUnlock()
	if s.closed {
		return nil, errors.New("fork: the snapshot is closed")
	}
	w := s.world.clone()
	reseeded := seed != s.Seed()
	if reseeded {
		w.reseed(seed)
	}
	for i, m := range w.machines {
		frozen := s.frozen[s.world.machines[i]]
		if frozen == nil {
			continue
		}
		process, err := frozen.Thaw(m.kernel())
		if err != nil {
			return nil, errors.Join(fmt.Errorf("fork: %w", err), w.Close())
		}
		m.process = process
		if reseeded {
			process.Reseed()
		}
	}
	return w, nil
}

// Close frees the snapshot's memory. Its forks are unaffected.
func (s *Snapshot) Close() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.closed = true
	s.frozen = nil
}

// clone returns a world in the same state, but without processes, callbacks and Trace. The world must not be running.
func (w *World) clone() *World {
	c := *w
	c.options.Output, c.options.Delayed, c.options.Trace, c.ctx = nil, nil, nil, nil
	c.options.Asserted, c.options.Changed = nil, nil
	c.options.printer = nil
	c.queue, c.network, c.trace = w.queue.Clone(), w.network.Clone(), w.trace.Clone(nil)
	c.trace.Hide = nil
	c.cuts, c.clogs, c.due = slices.Clone(w.cuts), slices.Clone(w.clogs), nil
	c.hits = w.hits.clone()
	c.machines = make([]*Machine, len(w.machines))
	for i, m := range w.machines {
		c.machines[i] = m.clone(&c)
	}
	return &c
}

// clone returns a machine of the world w in the same state, but without a process.
func (m *Machine) clone(w *World) *Machine {
	c := *m
	c.world, c.process = w, nil
	c.disk, c.preempter, c.calls = m.disk.Clone(), m.preempter.Clone(), m.calls.Clone()
	c.words = slices.Clone(m.words)
	return &c
}

// reseed derives all future randomness from seed.
func (w *World) reseed(seed uint64) {
	w.options.Seed, w.streams = seed, random.New(seed)
	w.network.Reseed(w.streams)
	leaves := w.options.Follow != nil && !slices.Contains(w.options.Follow.Forks, seed)
	for _, m := range w.machines {
		m.seed(w.streams)
		if leaves {
			m.preempter.StopFollowing()
		}
	}
	if leaves {
		w.options.Follow = nil
	}
}

// SetOutput replaces Options.Output.
func (w *World) SetOutput(output func(Line)) { w.options.Output = output }

// SetHide sets a function that removes secrets from the trace, from Machine.LastWords, and from answers and
// printed values; see trace.Recorder.Hide. Forks do not inherit it.
func (w *World) SetHide(hide func(string) string) { w.trace.Hide = hide }

// hide returns a text without the secrets of SetHide.
func (w *World) hide(text string) string {
	if w.trace.Hide == nil {
		return text
	}
	return w.trace.Hide(text)
}

// SetTrace replaces Options.Trace and finishes the previous writer.
func (w *World) SetTrace(writer *trace.Writer) error {
	err := w.finishTrace()
	w.options.Trace = writer
	w.trace = w.trace.Clone(sinkOf(writer))
	return err
}
