package worker

import (
	"context"
	"time"

	"muster/cmd/workload/internal/protocol"
	"muster/model"
	"muster/nodes/client"
	"muster/registries"
)

// avoidance is how long a client avoids a node for a read mode that failed there.
const avoidance = 5 * time.Second

// place is a node and a read mode. An isolated node may answer local reads but not linearizable ones.
type place struct {
	node int
	read model.ReadMode
}

// Ask performs an operation at a node, and records its invocation and completion. Over gRPC it uses the connected node
// instead, and behind a load balancer the node that the balancer chooses.
func (w *Worker) Ask(ctx context.Context, node int, operation model.Record) client.Answer {
	switch {
	case w.GRPC != nil:
		node, _ = w.GRPC.Server()
	case w.balancer != nil:
		node = w.balancer.choose()
	case !w.needsSameNode(operation):
		node = w.undrained(node)
	}
	complete := w.Invoke(node, operation)
	listing, answer := w.perform(ctx, node, operation)
	results := model.Record{Instances: listing.Instances, Skipped: listing.Skipped}
	if w.Driven != nil && operation.Call == model.Register && operation.Ephemeral && answer.Outcome == model.OK {
		results.Data = w.Driven.Granted()
	}
	complete(results, answer)
	if w.OnOutcome != nil {
		w.OnOutcome(operation, answer.Outcome)
	}
	if answer.Outcome == model.OK {
		w.History.NoteSuccess(operation)
	}
	if answer.Outcome == model.OK && operation.Instance != nil {
		w.failures = 0
		if w.roams {
			w.Preferred = w.AnyNode()
		}
	}
	if w.balancer != nil {
		w.balancer.answered(node, answer)
	}
	return answer
}

// perform performs an operation over the client's protocol, and does not record it.
func (w *Worker) perform(ctx context.Context, node int, operation model.Record) (registries.Listing, client.Answer) {
	switch {
	case w.Driven != nil:
	case w.GRPC != nil && operation.Call != model.Update: // gRPC has no request for it
		listed, answer := protocol.OverGRPC(ctx, w.GRPC, operation)
		return registries.Listing{Instances: listed}, answer
	case w.Announces && operation.Call == model.Register:
		answer := w.HTTP.FullHeartbeat(ctx, client.Only(node), operation.Service, *operation.Instance)
		w.Announces = answer.Outcome != model.OK
		return registries.Listing{}, answer
	case w.SendsFullHeartbeats && operation.Call == model.Heartbeat:
		answer := w.HTTP.FullHeartbeat(ctx, client.Only(node), operation.Service, *operation.Instance)
		return registries.Listing{}, answer
	}
	return w.AtNode(ctx, node, operation)
}

// Call records an operation without results, which send performs over HTTP at the preferred node.
func (w *Worker) Call(operation model.Record, send func(client.Route) client.Answer) client.Answer {
	node := w.undrained(w.Preferred)
	complete := w.Invoke(node, operation)
	answer := send(client.Only(node))
	complete(model.Record{}, answer)
	return answer
}

// Query lists a service. Half of the reads go to the preferred node, so that the client reads its own writes. The rest
// go to a random node, so that nodes that accept no writes are still read. A client with a session reads at the
// session's node, and fails over if that node does not answer.
func (w *Worker) Query(ctx context.Context, service model.Service, ephemeral bool, read model.ReadMode) {
	operation := model.Record{Call: model.Query, Service: service, Ephemeral: ephemeral, Read: read}
	if w.Driven != nil && w.Driven.Session {
		if w.Ask(ctx, w.Preferred, operation).Outcome != model.OK {
			w.MoveOn()
		}
		return
	}
	node := w.Preferred
	anywhere := w.AnyNode()
	if w.Random.IntN(2) == 0 {
		node = anywhere
	}
	for range w.Nodes {
		if !time.Now().Before(w.avoided[place{node, read}]) {
			break
		}
		node = w.NodeFrom(node + 1)
	}
	answer := w.Ask(ctx, node, operation)
	if answer.Outcome != model.OK {
		if w.avoided == nil {
			w.avoided = map[place]time.Time{}
		}
		w.avoided[place{node, read}] = time.Now().Add(avoidance)
	}
}
