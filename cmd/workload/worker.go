package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/beating"
	"muster/nodes/client/connected"
	"muster/nodes/client/login"
	"muster/registries"
)

const (
	// retryDelay is the pause before an essential request is retried at the next node.
	retryDelay = model.DefaultRetryPause
	// avoidance is how long a client avoids a node for a read mode that failed there.
	avoidance = 5 * time.Second
	// settling is how long a write of unknown outcome may still take effect. Nacos applied one 112 s after answering
	// 500: a forwarded request survives a cut in its TCP connection, which retransmits within 120 s.
	settling = 3 * time.Minute
)

// worker is the state common to all clients. It performs one operation at a time, apart from its connection's redos.
type worker struct {
	name     string
	nodes    []string // their names
	spares   spares
	registry *client.Client
	session  *login.Session
	// api is its version of the HTTP API.
	api int
	// wording varies its requests.
	wording wording
	// connection is the gRPC client; nil for HTTP.
	connection *connected.Client
	// pinned replaces registry if the cluster offers only gRPC.
	pinned *pinned
	// reregisters is set if it may not override instances, and so updates one by registering it again.
	reregisters bool
	// asking is the HTTP subscription client, if any.
	asking *beating.Client
	// foreign is the client of a registry that does not speak the Nacos protocols, if any.
	foreign *foreign
	// balancer, if not nil, chooses the node of each request.
	balancer *balancer
	// drained is nil for a client that goes to the nodes directly.
	drained drained
	// owner is nil unless operations can name the client.
	owner   *owner
	history *history
	random  *rand.Rand
	began   time.Time
	// lockstep is model.Load.Lockstep.
	lockstep time.Duration
	// stopped is process.stopped.
	stopped *atomic.Bool

	// operations counts invocations, including redos. numbering is held while one is numbered and printed, so that the
	// numbers in the history increase.
	operations atomic.Int64
	numbering  sync.Mutex
	// preferred is the index of the node that gets all writes and most reads.
	preferred int
	avoided   map[place]time.Time
	// retry is how it repeats requests. failures counts those that failed at preferred nodes since the last success.
	retry    retryPolicy
	failures int
	// neverMoves is set if it never fails over.
	neverMoves bool
	// roams is set if it prefers a random node after each successful write or heartbeat.
	roams bool
	// announces is set while it registers with full heartbeats. These change no known instance, so it is cleared by
	// the first success.
	announces bool
}

// place is a node and a read mode. An isolated node may answer local reads but not linearizable ones.
type place struct {
	node int
	read model.ReadMode
}

// close closes the client's connections.
func (w *worker) close() {
	if w.asking != nil {
		_ = w.asking.Close() // the client is finished, so the error does not matter
	}
	if w.connection != nil {
		w.connection.Close()
	}
	if w.pinned != nil {
		w.pinned.close()
	}
	if w.foreign != nil {
		w.foreign.Close()
	}
}

// at converts an offset from the start of the workload to a time.
func (w *worker) at(since time.Duration) time.Time { return w.began.Add(since) }

// until sleeps until moment, or in lockstep until the next step from then on. It returns false if ctx ends first.
func (w *worker) until(ctx context.Context, moment time.Time) bool {
	if w.lockstep > 0 {
		moment = w.at((moment.Sub(w.began) + w.lockstep - 1).Truncate(w.lockstep))
	}
	delay := time.Until(moment)
	if delay <= 0 {
		return ctx.Err() == nil
	}
	timer := time.NewTimer(delay)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// mustStop reports whether the clients were asked to stop now, as they do at Load.Stop.
func (w *worker) mustStop() bool { return w.stopped != nil && w.stopped.Load() }

// jitter returns a random duration between 0.5 and 1.5 times mean.
func (w *worker) jitter(mean time.Duration) time.Duration {
	return time.Duration((0.5 + w.random.Float64()) * float64(mean))
}

// number returns the number of the next operation.
func (w *worker) number() int64 { return w.operations.Load() + 1 }

// happened prints an event of the client itself.
func (w *worker) happened(event model.Call) {
	w.history.print(model.Record{Client: w.name, Phase: model.Event, Call: event})
}

// ask performs an operation at a node, and records its invocation and completion. Over gRPC it uses the connected node
// instead, and behind a load balancer the node that the balancer chooses.
func (w *worker) ask(ctx context.Context, node int, operation model.Record) client.Answer {
	switch {
	case w.connection != nil:
		node, _ = w.connection.Server()
	case w.balancer != nil:
		node = w.balancer.choose()
	case !w.needsSameNode(operation):
		node = w.undrained(node)
	}
	complete := w.invoke(node, operation)
	var listed, skipped []model.Instance
	var answer client.Answer
	switch {
	case w.foreign != nil:
		var listing registries.Listing
		listing, answer = w.foreign.do(ctx, node, operation)
		listed, skipped = listing.Instances, listing.Skipped
	case w.connection != nil && operation.Call != model.Update: // gRPC has no request for it
		listed, answer = overConnection(ctx, w.connection, operation)
	case w.announces && operation.Call == model.Register:
		answer = w.registry.FullHeartbeat(ctx, client.Only(node), operation.Service, *operation.Instance)
		w.announces = answer.Outcome != model.OK
	default:
		listed, answer = w.atNode(ctx, node, operation)
	}
	results := model.Record{Instances: listed, Skipped: skipped}
	if w.foreign != nil && operation.Call == model.Register && operation.Ephemeral && answer.Outcome == model.OK {
		results.Data = w.foreign.granted()
	}
	complete(results, answer)
	w.owner.note(operation, answer.Outcome)
	if answer.Outcome == model.OK {
		w.history.noteSuccess(operation)
	}
	if answer.Outcome == model.OK && operation.Instance != nil {
		w.failures = 0
		if w.roams {
			w.preferred = w.anyNode()
		}
	}
	if w.balancer != nil {
		w.balancer.answered(node, answer)
	}
	return answer
}

// call records an operation without results, which send performs over HTTP at the preferred node.
func (w *worker) call(operation model.Record, send func(client.Route) client.Answer) client.Answer {
	node := w.undrained(w.preferred)
	complete := w.invoke(node, operation)
	answer := send(client.Only(node))
	complete(model.Record{}, answer)
	return answer
}

// every calls act after random pauses of a mean length, from the end of the warm-up until the clients stop. It leaves
// out the quiet phase.
func (w *worker) every(ctx context.Context, load model.Load, mean time.Duration, act func()) {
	for {
		at, working := active(load, max(time.Since(w.began), load.WarmUp)+w.jitter(mean))
		if !working || !w.until(ctx, w.at(at)) || w.mustStop() {
			return
		}
		act()
	}
}

// recordRedo records the invocation of a redo, and returns the function that records its completion.
func (w *worker) recordRedo(redo connected.Redo) func(client.Answer) {
	instance := redo.Instances[0]
	operation := model.Record{Call: model.Register, Service: redo.Service, Ephemeral: true, Instance: &instance}
	if redo.Deregister {
		operation.Call = model.Deregister
	}
	complete := w.invoke(redo.Server, operation)
	return func(answer client.Answer) { complete(model.Record{}, answer) }
}

// learned records the instances that a subscription delivered. node is negative if they came from no known node.
func (w *worker) learned(
	node int, service model.Service, ephemeral bool, instances []model.Instance, skipped ...model.Instance,
) {
	record := model.Record{
		Client: w.name, Phase: model.Event, Call: model.Pushed, Service: service,
		Ephemeral: ephemeral, Instances: instances, Skipped: skipped,
	}
	if node >= 0 {
		record.Node = w.nodes[node]
	}
	w.history.print(record)
}

// unserved records that a node refused a connection or subscription.
func (w *worker) unserved(node string, service model.Service, err error) {
	status := 0
	if refused, ok := errors.AsType[*client.RefusedError](err); ok {
		status = refused.Status
	}
	w.history.print(model.Record{
		Client: w.name, Phase: model.Event, Call: model.ClientUnserved, Node: node, Status: status,
		Service: service, Error: err.Error(),
	})
}

// forbidden records that a node refused the credentials of a subscription over gRPC.
func (w *worker) forbidden(node string, service model.Service, answer client.Answer) {
	w.history.print(model.Record{
		Client: w.name, Phase: model.Event, Call: model.ClientUnserved, Node: node, Status: answer.Status,
		Service: service, Error: answer.Err.Error(),
	})
}

// invoke records the invocation of an operation. It returns the function that records the completion, given a record
// that holds the results.
func (w *worker) invoke(node int, operation model.Record) (complete func(model.Record, client.Answer)) {
	w.numbering.Lock()
	number := w.operations.Add(1)
	operation.Client, operation.Op, operation.Phase, operation.Node = w.name, number, model.Invoke, w.nodes[node]
	w.history.print(operation)
	w.numbering.Unlock()
	return func(results model.Record, answer client.Answer) {
		completed := model.Record{
			Client: w.name, Op: number, Phase: answer.Outcome, Call: operation.Call, Node: w.nodes[answer.Node],
			Service: operation.Service, Ephemeral: operation.Ephemeral, Status: answer.Status,
			Instances: results.Instances, Settings: results.Settings, Names: results.Names, Data: results.Data,
			Skipped: results.Skipped,
		}
		if answer.Err != nil {
			completed.Error = answer.Err.Error()
			completed.Malformed = answer.Malformed
			isHeartbeat := operation.Call == model.Heartbeat
			completed.NotRegistered = isHeartbeat && errors.Is(answer.Err, client.ErrNotRegistered)
		}
		if len(answer.Body) <= longestBody {
			completed.Body = answer.Body
		}
		w.history.print(completed)
	}
}

// longestBody is the size of the longest answer that the history holds, in bytes.
const longestBody = 64 << 10

// atNode performs an operation at one node of a Nacos cluster, and does not record it.
func (w *worker) atNode(ctx context.Context, node int, operation model.Record) ([]model.Instance, client.Answer) {
	if w.pinned != nil {
		return w.pinned.do(ctx, node, operation)
	}
	return overHTTP(ctx, w.registry, client.Only(node), operation)
}

// overHTTP performs an operation over HTTP.
func overHTTP(
	ctx context.Context, registry *client.Client, route client.Route, operation model.Record,
) ([]model.Instance, client.Answer) {
	switch operation.Call {
	case model.Register:
		return nil, registry.Register(ctx, route, operation.Service, *operation.Instance)
	case model.Deregister:
		return nil, registry.Deregister(ctx, route, operation.Service, *operation.Instance)
	case model.Update:
		return nil, registry.Update(ctx, route, operation.Service, *operation.Instance)
	case model.Heartbeat:
		return nil, registry.Beat(ctx, route, operation.Service, *operation.Instance)
	case model.Query:
		return registry.List(ctx, route, operation.Service, operation.Read)
	case model.Select:
		return registry.Select(ctx, route, operation.Service, operation.Filter)
	}
	return registry.List(ctx, route, operation.Service, model.ReadLocal)
}

// overConnection performs an operation over gRPC. Callers send updates as registrations, as the 2.x SDKs do.
func overConnection(
	ctx context.Context, connection *connected.Client, operation model.Record,
) ([]model.Instance, client.Answer) {
	switch operation.Call {
	case model.Register:
		if !operation.Ephemeral {
			return nil, connection.RegisterPersistent(ctx, operation.Service, *operation.Instance)
		}
		return nil, connection.Register(ctx, operation.Service, *operation.Instance)
	case model.Deregister:
		if !operation.Ephemeral {
			return nil, connection.DeregisterPersistent(ctx, operation.Service, *operation.Instance)
		}
		return nil, connection.Deregister(ctx, operation.Service)
	case model.Heartbeat:
		return nil, connection.Beat(ctx, operation.Service)
	case model.Select:
		listing, answer := connection.Select(ctx, operation.Service, operation.Filter)
		return listing.Instances, answer
	}
	listing, answer := connection.List(ctx, operation.Service, operation.Read)
	return listing.Instances, answer
}

// query lists a service. Half of the reads go to the preferred node, so that the client reads its own writes. The rest
// go to a random node, so that nodes that accept no writes are still read. A client with a session reads at the
// session's node, and fails over if that node does not answer.
func (w *worker) query(ctx context.Context, service model.Service, ephemeral bool, read model.ReadMode) {
	operation := model.Record{Call: model.Query, Service: service, Ephemeral: ephemeral, Read: read}
	if w.foreign != nil && w.foreign.session {
		if w.ask(ctx, w.preferred, operation).Outcome != model.OK {
			w.moveOn()
		}
		return
	}
	node := w.preferred
	anywhere := w.anyNode()
	if w.random.IntN(2) == 0 {
		node = anywhere
	}
	for range w.nodes {
		if !time.Now().Before(w.avoided[place{node, read}]) {
			break
		}
		node = w.nodeFrom(node + 1)
	}
	answer := w.ask(ctx, node, operation)
	if answer.Outcome != model.OK {
		if w.avoided == nil {
			w.avoided = map[place]time.Time{}
		}
		w.avoided[place{node, read}] = time.Now().Add(avoidance)
	}
}
