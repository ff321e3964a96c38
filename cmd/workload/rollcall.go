package main

import (
	"context"
	"slices"
	"time"

	"muster/model"
)

// rollCalls starts the roll calls of a load. It is the actor that all their clients wait for.
type rollCalls struct {
	process
	began time.Time
	// begun has a channel for each roll call, which is closed when that begins. ends then holds its end, or zero.
	begun []chan struct{}
	ends  []time.Time
	// ephemeral and persistent each hold one service, or none if the load registers no such instances.
	ephemeral, persistent []model.Service
}

// rollCallServices returns the roll calls' service of a kind, or none.
func (p process) rollCallServices(ephemeral bool) []model.Service {
	switch {
	case len(p.load.RollCalls) == 0 || !p.load.Registers(ephemeral):
		return nil
	case ephemeral:
		return []model.Service{p.named(model.RollCallPrefix + "ephemeral")}
	}
	return []model.Service{p.named(model.RollCallPrefix + "persistent")}
}

// joinRollCalls creates the clients of the roll calls.
func (p process) joinRollCalls(join joiner, began time.Time) *rollCalls {
	calls := p.load.RollCalls
	r := &rollCalls{
		process: p, began: began, ends: make([]time.Time, len(calls)),
		ephemeral: p.rollCallServices(true), persistent: p.rollCallServices(false),
	}
	for range calls {
		r.begun = append(r.begun, make(chan struct{}))
	}
	firstPush := slices.IndexFunc(calls, func(c model.RollCall) bool { return c.Push })
	expires := slices.ContainsFunc(calls, func(c model.RollCall) bool { return c.Expiry })
	for i, n := range p.nodes {
		add := func(role string, become func(*worker) (actor, error)) {
			join(model.RollCallPrefix+role+"-"+n.Name, i, p.load.Timeout, become)
		}
		if len(r.persistent) > 0 {
			add("writer", func(w *worker) (actor, error) { return r.newCaller(w, (*caller).writePersistent), nil })
		}
		if len(r.ephemeral) == 0 {
			continue
		}
		add("provider", func(w *worker) (actor, error) { return r.newCaller(w, (*caller).provide), nil })
		if expires && i < p.members() {
			add("silent", r.newSilentProvider)
		}
		if firstPush >= 0 {
			add("watcher", func(w *worker) (actor, error) {
				services := []sharedService{{Service: r.ephemeral[0], ephemeral: true}}
				return deferred{&watcher{w, p, services}, r.begun[firstPush]}, nil
			})
		}
	}
	return r
}

// work begins each roll call at its time, or earlier if the stage asks for it.
func (r *rollCalls) work(ctx context.Context) {
	for i, call := range r.load.RollCalls {
		select {
		case <-ctx.Done():
			return
		case <-r.cues:
		case <-time.After(time.Until(r.began.Add(call.From))):
		}
		if call.For > 0 {
			r.ends[i] = time.Now().Add(call.For)
		}
		close(r.begun[i])
	}
}

func (r *rollCalls) close() {}

// hasBegun reports whether the first roll call has begun.
func (r *rollCalls) hasBegun() bool { return len(r.begun) > 0 && isClosed(r.begun[0]) }

// isOver reports whether a roll call that has begun has ended.
func (r *rollCalls) isOver(i int) bool { return !r.ends[i].IsZero() && !time.Now().Before(r.ends[i]) }
