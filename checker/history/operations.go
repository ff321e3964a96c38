package history

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
)

// recordOf sorts the operations on ephemeral or on persistent instances into lists and writes. It omits reads without
// an answer, and writes that certainly failed.
func recordOf(operations []*model.Operation, ephemeral bool) facts.Record {
	selected := slices.DeleteFunc(slices.Clone(operations), func(o *model.Operation) bool {
		return o.Invoked.Ephemeral != ephemeral
	})
	r := facts.Record{Views: make([]*facts.View, 0, len(selected))}
	type poll struct {
		client  string
		service model.Service
	}
	lastPolls := map[poll]*facts.View{}
	for _, o := range selected {
		switch o.Invoked.Call {
		case model.Query, model.Observe:
			if o.Completed.Phase != model.OK {
				continue
			}
			v := new(ViewOf(o))
			r.Views = append(r.Views, v)
			if v.Call == model.Observe {
				lastPolls[poll{v.Client, v.Service}] = v
			}
			for _, service := range o.Completed.Unchanged {
				if last := lastPolls[poll{v.Client, service}]; last != nil {
					again := *last
					again.Op = v.Op
					again.Asked = v.Asked
					again.Answered = v.Answered
					r.Views = append(r.Views, &again)
				}
			}
		case model.Select:
			if o.Completed.Phase == model.OK {
				r.Selections = append(r.Selections, new(ViewOf(o)))
			}
		case model.Register, model.Deregister, model.Update, model.Heartbeat:
			if o.Completed.Phase != model.Fail && o.Invoked.Instance != nil {
				r.Actions = append(r.Actions, ActionOf(o))
			}
		}
	}
	return r
}

// ViewOf returns the list that an operation got.
func ViewOf(o *model.Operation) facts.View {
	return facts.View{
		Service: o.Invoked.Service, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: NodeOf(o), Call: o.Invoked.Call,
		Read: o.Invoked.Read, Asked: o.Invoked.T, Answered: max(o.Invoked.T, o.Completed.T),
		Listed: inClusters(o.Completed.Instances), Skipped: inClusters(o.Completed.Skipped), Filter: o.Invoked.Filter,
	}.Summarized()
}

// ActionOf returns the write or the heartbeat that an operation sent.
func ActionOf(o *model.Operation) facts.Action {
	var instance model.Instance
	if o.Invoked.Instance != nil {
		instance = InCluster(*o.Invoked.Instance)
	}
	return facts.Action{
		ID: facts.InstanceID{Service: o.Invoked.Service, Key: instance.Key()}, Call: o.Invoked.Call, Instance: instance,
		Settings: o.Invoked.Settings, Kept: o.Invoked.Names,
		Client: o.Invoked.Client, Op: o.Invoked.Op, Node: NodeOf(o),
		Invoked: o.Invoked.T, Returned: max(o.Invoked.T, o.Completed.T), Phase: o.Completed.Phase,
	}
}

// NodeOf returns the node that answered an operation, or else the one that was asked.
func NodeOf(o *model.Operation) string { return cmp.Or(o.Completed.Node, o.Invoked.Node) }

// LastSign returns the last sign of life of an instance that was sent by a moment; nil if there was none.
func LastSign(actions []facts.Action, by time.Duration) *facts.Action {
	for i := facts.Sent(actions, by) - 1; i >= 0; i-- {
		if facts.SignOfLife(actions[i]) {
			return &actions[i]
		}
	}
	return nil
}

// sequenced returns a history's operations, with the operations of each client in sequence.
//
// A simulated client computes in no time, so it can invoke an operation at the instant at which the previous one was
// answered. The two would count as concurrent, and a read would not have to show the write just before it. Such an
// invocation is therefore moved one nanosecond later.
func sequenced(h model.History) []model.Operation {
	all := h.Operations()
	next := 0                                // the index in all of the next invocation
	lastAnswer := map[string]time.Duration{} // by client
	for i := range h.Records {
		switch r := &h.Records[i]; r.Phase {
		case model.OK:
			lastAnswer[r.Client] = r.T
		case model.Invoke:
			at, wasAnswered := lastAnswer[r.Client]
			followsAtOnce := wasAnswered && at == r.T
			if followsAtOnce && all[next].Completed.T > r.T {
				all[next].Invoked.T++
			}
			next++
		}
	}
	return all
}

// NeedsLeader reports whether an operation is a persistent write or a read through the leader.
func NeedsLeader(o *model.Operation) bool {
	writes := o.Invoked.Call == model.Register || o.Invoked.Call == model.Deregister
	commits := writes && !o.Invoked.Ephemeral
	return commits || o.Invoked.Read.NeedsLeader()
}

// MayNeedLeader is like NeedsLeader, but includes the writes of settings, which not every system commits.
func MayNeedLeader(o *model.Operation) bool { return NeedsLeader(o) || WritesSettings(o) }

// WritesSettings reports whether an operation is an update of an instance or a write of a service.
func WritesSettings(o *model.Operation) bool {
	return o.Invoked.Call == model.Update || WritesService(o)
}

// WritesService reports whether an operation creates, updates or deletes a service.
func WritesService(o *model.Operation) bool {
	call := o.Invoked.Call
	return call == model.CreateService || call == model.UpdateService || call == model.DeleteService
}

// HeardAgain returns when the registry first answered a sign of life of an instance after a moment; far in the future
// if it did not.
func HeardAgain(actions []facts.Action, after time.Duration) time.Duration {
	first := facts.Never / 2 // so that adding a bound does not overflow
	for _, a := range actions[facts.Sent(actions, after-1):] {
		if a.Invoked >= first {
			break
		}
		if facts.SignOfLife(a) && a.Acknowledged() {
			first = min(first, a.Returned)
		}
	}
	return first
}
