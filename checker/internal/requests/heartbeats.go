package requests

import (
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/model"
)

// deniedHeartbeats returns the heartbeats that found no instance, although their node must have known it: in an
// undisturbed cluster, the same node had acknowledged the client's previous call, and the lease has not ended.
//
//	register or heartbeat at n1   [--]
//	                              |<- UnhealthyAfter ->|
//	heartbeat at n1: unknown             denied          right
//
// It leaves out scripts, which may send any request, and connections, whose heartbeats do not name an instance.
func deniedHeartbeats(in history.Input) map[*model.Operation]bool {
	u := undisturbedIn(in)
	denied := map[*model.Operation]bool{}
	previous := map[facts.InstanceID]*model.Operation{}
	// deleted is until when the deletion of a service or a namespace may remove instances.
	var deleted time.Duration
	for _, o := range in.Operations() {
		if call := o.Invoked.Call; call == model.DeleteService || call == model.DeleteNamespace {
			deleted = max(deleted, o.Completed.T+in.Bounds.Sync)
		}
		if !o.Invoked.Ephemeral || o.Invoked.Instance == nil {
			continue
		}
		id := instanceOf(o)
		client := o.Invoked.Client
		before := previous[id]
		previous[id] = o
		_, scripted := u.ScriptUsesConnection[client]
		if !facts.FoundNoInstance(o) || scripted || u.UsesConnection(client) || !confirms(before, o) {
			continue
		}
		since := facts.Span{From: before.Invoked.T, To: o.Completed.T}
		isLeased := since.Length() < allowed.Of(in).Instance(id, true).Promises.UnhealthyAfter
		denied[o] = isLeased && deleted <= since.From && u.covers(since, history.NodeOf(o))
	}
	return denied
}

// confirms reports whether an earlier call, which may be nil, has shown a heartbeat's client that its node knows the
// instance.
func confirms(earlier, heartbeat *model.Operation) bool {
	if earlier == nil || earlier.Completed.Phase != model.OK || earlier.Completed.T > heartbeat.Invoked.T {
		return false
	}
	renews := earlier.Invoked.Call == model.Register || earlier.Invoked.Call == model.Heartbeat
	sameEnds := earlier.Invoked.Client == heartbeat.Invoked.Client &&
		history.NodeOf(earlier) == history.NodeOf(heartbeat)
	return renews && sameEnds
}

// instanceOf identifies the instance of a write or a heartbeat.
func instanceOf(o *model.Operation) facts.InstanceID {
	return facts.InstanceID{Service: o.Invoked.Service, Key: history.InCluster(*o.Invoked.Instance).Key()}
}
