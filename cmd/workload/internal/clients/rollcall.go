package clients

import (
	"context"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// rollCalls starts the roll calls of a load. It is the actor that all their clients wait for.
type rollCalls struct {
	load model.Load
	// cues is Process.Cues.
	cues  <-chan os.Signal
	began time.Time
	// begun has a channel for each roll call, which is closed when that begins. starts then holds its start, and ends
	// its end or zero.
	begun        []chan struct{}
	starts, ends []time.Time
	// ephemeral and persistent hold their services, or none if the load registers no such instances.
	ephemeral, persistent []model.Service
	// hasSurvivor is set once a caller has become the server that stays.
	hasSurvivor atomic.Bool
}

// joinRollCalls adds the clients of the roll calls, and the actor that starts them.
func (r *roster) joinRollCalls() *rollCalls {
	calls := r.Load.RollCalls
	all := &rollCalls{
		load: r.Load, cues: r.Cues, began: r.began,
		starts: make([]time.Time, len(calls)), ends: make([]time.Time, len(calls)),
		ephemeral: r.Services().OfRollCalls(true), persistent: r.Services().OfRollCalls(false),
	}
	for range calls {
		all.begun = append(all.begun, make(chan struct{}))
	}
	firstPush := slices.IndexFunc(calls, func(c model.RollCall) bool { return c.Push })
	expires := slices.ContainsFunc(calls, func(c model.RollCall) bool { return c.Expiry })
	probes := r.Load.ProbesInRollCall() && len(all.persistent) > 0
	for i, n := range r.Cluster.Nodes {
		add := func(role string, as become) {
			r.join(model.RollCallPrefix+role+"-"+n.Name, i, as)
		}
		if len(all.persistent) > 0 {
			add("writer", func(w *worker.Worker) (actor, error) {
				return all.newCaller(w, (*caller).writePersistent), nil
			})
		}
		if probes {
			add("survivor", func(w *worker.Worker) (actor, error) {
				return all.newCaller(w, func(c *caller, ctx context.Context) { c.survive(ctx, r.Process) }), nil
			})
			add("server", func(w *worker.Worker) (actor, error) {
				return all.newCaller(w, func(c *caller, ctx context.Context) { c.serveAndDie(ctx, r.Process) }), nil
			})
		}
		if len(all.ephemeral) == 0 {
			continue
		}
		add("provider", func(w *worker.Worker) (actor, error) { return all.newCaller(w, (*caller).provide), nil })
		if len(all.ephemeral) > 1 {
			add("changer", func(w *worker.Worker) (actor, error) { return all.newCaller(w, (*caller).change), nil })
		}
		if expires && i < r.Cluster.Members() {
			add("silent", all.newSilentProvider)
		}
		if firstPush >= 0 {
			add("watcher", func(w *worker.Worker) (actor, error) {
				var services []sharedService
				for _, service := range all.ephemeral {
					services = append(services, sharedService{Service: service, ephemeral: true})
				}
				return deferred{&watcher{w, r.Load, services}, all.begun[firstPush]}, nil
			})
		}
	}
	if len(calls) > 0 {
		r.actors = append(r.actors, all)
	}
	return all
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
		r.starts[i] = time.Now()
		if call.For > 0 {
			r.ends[i] = time.Now().Add(call.For)
		}
		close(r.begun[i])
	}
}

func (r *rollCalls) Close() {}

// hasBegun reports whether the first roll call has begun.
func (r *rollCalls) hasBegun() bool { return len(r.begun) > 0 && isClosed(r.begun[0]) }

// isIdle reports whether a service is the second one, and no roll call is about to change it or to judge its change.
func (r *rollCalls) isIdle(service model.Service) bool {
	if len(r.ephemeral) < 2 || service != r.ephemeral[1] {
		return false
	}
	for i, call := range r.load.RollCalls {
		if !isClosed(r.begun[i]) {
			break
		}
		awaitsExpiry := call.Expiry && call.SeveralServices && r.load.Protocol == model.GRPC && !r.isOver(i)
		if awaitsExpiry || time.Since(r.starts[i]) < changeAfter+3*call.Wait {
			return false
		}
	}
	return true
}

// isOver reports whether a roll call that has begun has ended.
func (r *rollCalls) isOver(i int) bool { return !r.ends[i].IsZero() && !time.Now().Before(r.ends[i]) }
