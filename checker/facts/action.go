package facts

import (
	"cmp"
	"sort"
	"time"

	"muster/model"
)

// InstanceID names an instance in the whole registry.
type InstanceID struct {
	Service model.Service
	Key     model.InstanceKey
}

// CompareIDs orders instances by service and key.
func CompareIDs(a, b InstanceID) int {
	return cmp.Or(a.Service.Compare(b.Service), a.Key.Compare(b.Key))
}

// Action is an operation of a client on one instance: Register, Deregister, Update or Heartbeat. For an operation on a
// whole service, the instance and its key are zero.
type Action struct {
	ID       InstanceID
	Call     model.Call
	Instance model.Instance
	Settings *model.ServiceSettings
	// Kept names the parts that a partial update leaves as they are. Instance holds what its client expects of them.
	Kept    []string
	Client  string
	Op      int64
	Node    string
	Invoked time.Duration
	// Returned is when the client got an answer or gave up. See Effective.
	Returned time.Duration
	Phase    model.Phase
}

// Effective returns the latest time at which the action can take effect: Never for an unknown outcome.
func (a Action) Effective() time.Duration {
	if a.Phase == model.OK {
		return a.Returned
	}
	return Never
}

// Acknowledged reports whether the registry answered with success.
func (a Action) Acknowledged() bool { return a.Phase == model.OK }

// SignOfLife reports whether an action shows the registry that the instance is alive: a registration or a heartbeat.
func SignOfLife(a Action) bool { return a.Call == model.Register || a.Call == model.Heartbeat }

// Sent returns how many of an instance's actions had been invoked by a moment.
func Sent(actions []Action, by time.Duration) int {
	return sort.Search(len(actions), func(i int) bool { return actions[i].Invoked > by })
}
