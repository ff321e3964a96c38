package simtest

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"muster/checker/consistency"
	"muster/model"
)

// Check is a ready-made rule for a [History]. It judges each key separately.
//
// No check sees the order across keys. Nor do they see a count that goes down within its bounds, the loss of values
// that are still queued at the end, or the refusal of a lease that is free.
type Check int

// The checks, with the methods of [History] that they understand.
const (
	// Registers (Write, Read, Swap): each key is linearizable. It is "" at first.
	Registers Check = iota + 1
	// Sets (Add, List): the last List after all faults has every value that was acknowledged before it began. Earlier
	// lists may be stale, but none has a value that was not added.
	Sets
	// Logs (Add, List) are Sets with an order. All lists agree on it, no value appears twice, and each comes after
	// those that were acknowledged before it was added.
	Logs
	// Queues (Add, Take): values are taken once and in order, and none is lost. A loss shows when a later value is
	// taken, or the queue is empty after all faults. Each Take with an unknown outcome may hide one.
	Queues
	// Counters (Increment, Count): a count includes the increments that were acknowledged before it began, and no more
	// than were attempted.
	Counters
	// Leases (Acquire, Release): no two clients hold a key at the same time. A client holds it from the return of
	// Acquire, until it calls Release or the TTL has passed since it called Acquire.
	Leases
)

var checks = map[Check]consistency.Check{
	Registers: consistency.Registers, Sets: consistency.Sets, Logs: consistency.Logs, Queues: consistency.Queues,
	Counters: consistency.Counters, Leases: consistency.Leases,
}

// History records what concurrent clients did and saw, and is judged when the test ends.
//
// Each method makes one operation: it calls the given function, records the result, and returns it. An error means that
// the outcome is unknown: the operation may take effect at any later time, or never. Wrap it with [Rejected] if the
// operation certainly has no effect. Values to write are made up by the history, and are unique within a run.
//
// The test also fails if the history shows too little: if no change succeeded, if no read did after the last fault, or
// if [World.Clients] made fewer than 20 successful operations.
// Sets, logs, queues and counters need such a read of each changed key. If the search for a valid order gives up, use
// more keys or fewer clients.
type History struct {
	world   *World
	history *consistency.History
}

// NewHistory returns a history that is judged by a ready-made [Check], or by a model for the operations of
// [History.Do].
func NewHistory[R Check | porcupine.Model](w *World, rule R) *History {
	w.Helper()
	h := &History{world: w, history: &consistency.History{}}
	var err error
	switch rule := any(rule).(type) {
	case porcupine.Model:
		h.history.Check, err = consistency.Linearizable(rule)
	case Check:
		h.history.Check = checks[rule]
		if h.history.Calls == nil {
			err = fmt.Errorf("unknown check %d; use a constant such as simtest.Registers", rule)
		}
	}
	if err != nil {
		w.Fatal("NewHistory: ", err)
	}
	w.Sim()
	w.record.Histories = append(w.record.Histories, h.history)
	return h
}

// rejection is an error after which an operation certainly has no effect.
type rejection struct{ error }

func (r rejection) Unwrap() error { return r.error }

// Rejected marks the error of an operation that certainly had no effect and never will, such as "not the leader". A
// timeout or a broken connection is no such error. It returns nil for nil.
func Rejected(err error) error {
	if err == nil {
		return nil
	}
	return rejection{err}
}

// Write sets a register.
func (h *History) Write(c *Client, key string, write func(value string) error) error {
	h.world.Helper()
	o := consistency.Op{Call: consistency.Write, Key: key}
	return h.record(c, &o, func() error { return write(o.Value) })
}

// Read reads a register. read must return "" if there is no such key.
func (h *History) Read(c *Client, key string, read func() (string, error)) (string, error) {
	h.world.Helper()
	o := consistency.Op{Call: consistency.Read, Key: key}
	err := h.record(c, &o, func() (err error) { o.Value, err = read(); return err })
	return o.Value, err
}

// Swap sets a register if it has the value old (compare-and-swap). swap reports whether it had.
func (h *History) Swap(c *Client, key, old string, swap func(value string) (bool, error)) (bool, error) {
	h.world.Helper()
	o := consistency.Op{Call: consistency.Swap, Key: key, Old: old}
	err := h.record(c, &o, func() error {
		swapped, err := swap(o.Value)
		o.Refused = !swapped && err == nil
		return err
	})
	return err == nil && !o.Refused, err
}

// Add adds a value to a set, or appends it to a log or queue.
func (h *History) Add(c *Client, key string, add func(value string) error) error {
	h.world.Helper()
	o := consistency.Op{Call: consistency.Add, Key: key}
	return h.record(c, &o, func() error { return add(o.Value) })
}

// List reads a whole set or log.
func (h *History) List(c *Client, key string, list func() ([]string, error)) ([]string, error) {
	h.world.Helper()
	o := consistency.Op{Call: consistency.List, Key: key}
	err := h.record(c, &o, func() error {
		values, err := list()
		o.Values = slices.Clone(values)
		return err
	})
	return slices.Clone(o.Values), err
}

// Take removes the oldest value of a queue. take must return "" if the queue is empty.
func (h *History) Take(c *Client, key string, take func() (string, error)) (string, error) {
	h.world.Helper()
	o := consistency.Op{Call: consistency.Take, Key: key}
	err := h.record(c, &o, func() (err error) { o.Value, err = take(); return err })
	return o.Value, err
}

// Increment adds 1 to a counter, which is 0 at first.
func (h *History) Increment(c *Client, key string, increment func() error) error {
	h.world.Helper()
	return h.record(c, &consistency.Op{Call: consistency.Increment, Key: key}, increment)
}

// Count reads a counter.
func (h *History) Count(c *Client, key string, count func() (int64, error)) (int64, error) {
	h.world.Helper()
	o := consistency.Op{Call: consistency.Count, Key: key}
	err := h.record(c, &o, func() (err error) { o.Count, err = count(); return err })
	return o.Count, err
}

// Acquire takes or renews a lease for the time ttl, which must be positive. acquire reports whether it was granted.
func (h *History) Acquire(c *Client, key string, ttl time.Duration, acquire func() (bool, error)) (bool, error) {
	h.world.Helper()
	if ttl <= 0 {
		h.world.Fatalf("the TTL of a lease must be positive, got %v; for a lock, give one longer than the test", ttl)
	}
	o := consistency.Op{Call: consistency.Acquire, Key: key, TTL: ttl}
	err := h.record(c, &o, func() error {
		granted, err := acquire()
		o.Refused = !granted && err == nil
		return err
	})
	return err == nil && !o.Refused, err
}

// Release gives up a lease.
func (h *History) Release(c *Client, key string, release func() error) error {
	h.world.Helper()
	return h.record(c, &consistency.Op{Call: consistency.Release, Key: key}, release)
}

// Do makes an operation of a porcupine.Model, which gets input and the result of do as its output. If the outcome is
// unknown, the model's output is an error instead, and its Step should accept whatever the operation may have done.
func (h *History) Do(c *Client, input any, do func() (any, error)) (any, error) {
	h.world.Helper()
	o := consistency.Op{Call: consistency.Do, Input: input}
	err := h.record(c, &o, func() (err error) { o.Output, err = do(); return err })
	return o.Output, err
}

// record makes an operation. do puts its results into o. Both ends take a turn, which orders them among all others.
func (h *History) record(c *Client, o *consistency.Op, do func() error) error {
	w, name := h.world, c.machine.Name()
	w.Helper()
	if !slices.Contains(h.history.Calls, o.Call) {
		w.Fatalf("this history cannot judge %s; its methods are %v", o.Call, h.history.Calls)
	}
	if err := w.scheduler.wait(turn{what: "invoke " + name}); err != nil {
		return err
	}
	c.operations++
	w.events++
	o.Client, o.Number, o.Round, o.Phase = name, c.operations, c.round, model.Unknown
	o.Invoked, o.From, c.asked = w.Now(), w.events, ""
	if o.Call == consistency.Write || o.Call == consistency.Swap || o.Call == consistency.Add {
		o.Value = c.newValue()
	}
	recorded := *o // the test may end while do is still changing o
	h.history.Ops = append(h.history.Ops, &recorded)

	err := do()

	if w.scheduler.wait(turn{what: "return " + name}) != nil {
		return err
	}
	w.events++
	o.Returned, o.To, o.Node, o.Err = w.Now(), w.events, c.asked, err
	if _, rejected := errors.AsType[rejection](err); rejected {
		o.Phase = model.Fail
	} else if err == nil {
		o.Phase = model.OK
	}
	recorded = *o
	return err
}

// newValue returns a value that no other operation has. In a call of Clients, it does not depend on the other calls.
func (c *Client) newValue() string {
	c.values++
	if c.round == 0 {
		return fmt.Sprintf("%s-%d", c.machine.Name(), c.values)
	} else if c.values > 1 {
		return fmt.Sprintf("%s-%d.%d", c.machine.Name(), c.round, c.values)
	}
	return fmt.Sprintf("%s-%d", c.machine.Name(), c.round)
}
