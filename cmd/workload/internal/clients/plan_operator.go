package clients

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/model/run"
	"muster/nodes/client"
)

// owner is what a client shares with the operator of its instances. It is nil for a plan without operations, which
// only unlessOperated allows.
type owner struct {
	// node is the index of the node that the client prefers at first.
	node int
	// writing is held while the client changes an instance by its own choice. operated is set while it may not.
	// returned is set from the end of that time until the client's next write is over.
	writing            sync.Mutex
	operated, returned bool

	mu sync.Mutex
	// written holds the last write of each instance that the client has, or will register again.
	written []model.Record
}

// unlessOperated calls write, unless an operator has taken over the client's instances. It reports whether it did. The
// client's next update would otherwise undo the operator's. returned is true for the first write after a takeover.
func (o *owner) unlessOperated(write func(returned bool)) bool {
	if o == nil {
		write(false)
		return true
	}
	o.writing.Lock()
	defer o.writing.Unlock()
	if o.operated {
		return false
	}
	write(o.returned)
	o.returned = false
	return true
}

// note follows the client's operations.
func (o *owner) note(operation model.Record, outcome model.Phase) {
	if operation.Instance == nil {
		return
	}
	// The client repeats a failed registration of an ephemeral instance, and a persistent one of unknown outcome.
	registers := operation.Call == model.Register && (operation.Ephemeral || outcome != model.Fail)
	updates := operation.Call == model.Update && outcome == model.OK
	removes := operation.Call == model.Deregister && !operation.Ephemeral && outcome == model.OK
	o.mu.Lock()
	defer o.mu.Unlock()
	if registers || updates || removes {
		o.written = slices.DeleteFunc(o.written, func(r model.Record) bool {
			return r.Service == operation.Service && r.Instance.Key() == operation.Instance.Key()
		})
	}
	if registers || updates {
		o.written = append(o.written, operation)
	}
}

// takeOver waits for the client's current write, and stops further ones.
func (o *owner) takeOver() {
	o.writing.Lock()
	defer o.writing.Unlock()
	o.operated = true
}

// handBack lets the client write again.
func (o *owner) handBack() {
	o.writing.Lock()
	defer o.writing.Unlock()
	o.operated, o.returned = false, true
}

// lastWrites returns the last write of each instance.
func (o *owner) lastWrites() []model.Record {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.written)
}

// planOperator performs the operations of a plan on one client's instances and their services. Like Nacos's console, it
// uses HTTP, and sends all values of an instance to change one.
type planOperator struct {
	*worker.Worker
	target *owner
	// offline and weight are the values that it has set. weight is nil until then.
	offline bool
	weight  *float64
	// finished is closed when its latest operation is over. Only the dispatcher uses it.
	finished chan struct{}
}

// perform sends the requests of an operation. It reports whether all were acknowledged, and describes the outcome.
func (o *planOperator) perform(ctx context.Context, operation run.Operation) (done bool, outcome string) {
	if operation.Kind == run.KindSetThreshold { // no write of the client can undo it
		return o.send(ctx, operation)
	}
	o.target.takeOver()
	done, outcome = o.send(ctx, operation)
	if done && !o.offline && o.weight == nil {
		o.target.handBack()
	}
	return done, outcome
}

// send is like perform, but does not coordinate with the client.
func (o *planOperator) send(ctx context.Context, operation run.Operation) (done bool, outcome string) {
	written := o.target.lastWrites()
	if len(written) == 0 {
		return false, operation.Target + " had no instance"
	}
	switch operation.Kind {
	case run.KindTakeOffline, run.KindBringOnline:
		o.offline = operation.Kind == run.KindTakeOffline
	case run.KindSetWeight:
		o.weight = &operation.Value
	}
	var changed []string
	for _, last := range written {
		request, subject := o.update(last)
		if operation.Kind == run.KindSetThreshold {
			settings := model.ServiceSettings{ProtectThreshold: operation.Value}
			request = model.Record{Call: model.UpdateService, Service: last.Service, Settings: &settings}
			subject = last.Service.Name
		}
		if slices.Contains(changed, subject) {
			continue
		}
		if answer := o.insist(ctx, request); answer.Outcome != model.OK {
			return false, fmt.Sprintf("%s did not accept it for %s: %v", o.Nodes[answer.Node], subject, answer.Err)
		}
		changed = append(changed, subject)
	}
	return true, "acknowledged for " + strings.Join(changed, ", ")
}

// update returns the request that gives an instance the operator's values, and the instance's address.
func (o *planOperator) update(last model.Record) (request model.Record, address string) {
	instance := *last.Instance
	instance.Enabled = !o.offline
	if o.weight != nil {
		instance.Weight = *o.weight
	}
	request = model.Record{Call: model.Update, Service: last.Service, Ephemeral: last.Ephemeral, Instance: &instance}
	return request, instance.Address()
}

// insist repeats a request at one node after the other, until one acknowledges it, all have refused it, or ctx ends.
func (o *planOperator) insist(ctx context.Context, request model.Record) client.Answer {
	refusals := 0
	for pause := worker.RetryDelay; ; pause = min(2*pause, worker.MaxBackoff) {
		number := o.NextNumber()
		answer := o.Call(request, func(route client.Route) client.Answer {
			if request.Call == model.UpdateService {
				return o.HTTP.UpdateService(ctx, route, request.Service, *request.Settings)
			}
			return o.HTTP.Update(ctx, route, request.Service, *request.Instance)
		})
		if answer.Status/100 == 4 {
			refusals++
		}
		if answer.Outcome == model.OK || refusals == len(o.Nodes) || !o.Until(ctx, time.Now().Add(pause)) {
			return answer
		}
		if answer.Outcome == model.Unknown && request.Repeats == 0 {
			request.Repeats = number
		}
		o.Preferred = o.NodeFrom(o.Preferred + 1)
	}
}
