package history

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/connected"
)

// longestBody is the size of the longest answer that the history holds, in bytes.
const longestBody = 64 << 10

// Recorder numbers and records the operations and events of one client. It is safe for concurrent use.
type Recorder struct {
	// Name is the client's name.
	Name string
	// Nodes holds the name of the node with each index.
	Nodes   []string
	History *Printer

	// operations counts invocations, including redos. numbering is held while one is numbered and printed, so that the
	// numbers in the history increase.
	operations atomic.Int64
	numbering  sync.Mutex
	// RedoDue is when the client's connection must have tried to register again, in Unix nanoseconds, or 0.
	RedoDue atomic.Int64
}

// NextNumber returns the number of the next operation.
func (r *Recorder) NextNumber() int64 { return r.operations.Load() + 1 }

// Invoke records the invocation of an operation. It returns the function that records the completion, given a record
// that holds the results.
func (r *Recorder) Invoke(node int, operation model.Record) (complete func(model.Record, client.Answer)) {
	r.numbering.Lock()
	number := r.operations.Add(1)
	operation.Client, operation.Op, operation.Phase, operation.Node = r.Name, number, model.Invoke, r.Nodes[node]
	r.History.Print(operation)
	r.numbering.Unlock()
	return func(results model.Record, answer client.Answer) {
		completed := model.Record{
			Client: r.Name, Op: number, Phase: answer.Outcome, Call: operation.Call, Node: r.Nodes[answer.Node],
			Service: operation.Service, Ephemeral: operation.Ephemeral, Status: answer.Status,
			Instances: results.Instances, Settings: results.Settings, Names: results.Names, Data: results.Data,
			Skipped: results.Skipped,
		}
		if answer.Err != nil {
			completed.Error = answer.Err.Error()
			completed.Malformed = answer.Malformed
			completed.Canceled = errors.Is(answer.Err, context.Canceled)
			isHeartbeat := operation.Call == model.Heartbeat
			completed.NotRegistered = isHeartbeat && errors.Is(answer.Err, client.ErrNotRegistered)
		}
		if len(answer.Body) <= longestBody {
			completed.Body = answer.Body
		}
		r.History.Print(completed)
	}
}

// InvokeRedo records the invocation of a gRPC connection's redo, and returns the function that records its completion.
func (r *Recorder) InvokeRedo(redo connected.Redo) func(client.Answer) {
	instance := redo.Instances[0]
	operation := model.Record{Call: model.Register, Service: redo.Service, Ephemeral: true, Instance: &instance}
	if redo.Deregister {
		operation.Call = model.Deregister
	}
	complete := r.Invoke(redo.Server, operation)
	return func(answer client.Answer) {
		r.RedoDue.Store(0)
		complete(model.Record{}, answer)
	}
}

// Event records an event of the client. It sets the record's Client and Phase.
func (r *Recorder) Event(event model.Record) {
	event.Client = r.Name
	event.Phase = model.Event
	r.History.Print(event)
}

// Learned records the instances that a subscription delivered. node is negative if they came from no known node.
func (r *Recorder) Learned(
	node int, service model.Service, ephemeral bool, instances []model.Instance, skipped ...model.Instance,
) {
	event := model.Record{
		Call: model.Pushed, Service: service, Ephemeral: ephemeral, Instances: instances, Skipped: skipped,
	}
	if node >= 0 {
		event.Node = r.Nodes[node]
	}
	r.Event(event)
}

// Unserved records that the node with a name refused a connection or subscription.
func (r *Recorder) Unserved(node string, service model.Service, err error) {
	event := model.Record{Call: model.ClientUnserved, Node: node, Service: service, Error: err.Error()}
	if refused, ok := errors.AsType[*client.RefusedError](err); ok {
		event.Status = refused.Status
	}
	r.Event(event)
}

// Forbidden records that a node refused the credentials of a subscription over gRPC.
func (r *Recorder) Forbidden(service model.Service, answer client.Answer) {
	r.Event(model.Record{
		Call: model.ClientUnserved, Node: r.Nodes[answer.Node], Status: answer.Status, Service: service,
		Error: answer.Err.Error(),
	})
}
