package clients

import (
	"context"
	"errors"
	"fmt"
	"time"

	"muster/model"
	"muster/model/kv"
)

// Operator is a Client that can administer its cluster.
type Operator interface {
	// Operate sends one of the operators' calls of model.StoreFeatures to the client's server. Its errors are like
	// those of Do.
	Operate(ctx context.Context, call model.Call, store string, member Member) error
}

// Member is the node that an operator's call is about.
type Member struct{ Name, URL string }

// operatorTimeout is the default of etcdctl and of the nats command.
const operatorTimeout = 5 * time.Second

// startOperators starts one operator for each call that the load has, so that their calls overlap.
func (p *workload) startOperators() {
	features := p.load.StoreFeatures
	for i, task := range []struct {
		call model.Call
		when time.Duration
		do   func(*worker, model.Call, time.Duration)
	}{
		{model.Defragment, features.DefragmentInterval, (*worker).operateEvery},
		{model.TransferLeader, features.TransferInterval, (*worker).operateEvery},
		{model.RemoveMember, features.RemoveAt, (*worker).operateOnce},
		{model.RequireLogins, features.LoginsAt, (*worker).operateOnce},
	} {
		if task.when > 0 {
			go task.do(p.newWorker("operator", i), task.call, task.when)
		}
	}
}

// operateEvery periodically makes a call about a random member.
func (w *worker) operateEvery(call model.Call, interval time.Duration) {
	<-w.prepared
	for time.Sleep(w.about(interval)); !w.stopped(); time.Sleep(w.about(interval)) {
		w.operate(call, w.random.IntN(len(w.nodes)))
	}
}

// operateOnce repeats a call from a time on, until it succeeds. Once a call may have had an effect, it keeps to that
// member, so that at most one is affected.
func (w *worker) operateOnce(call model.Call, at time.Duration) {
	<-w.prepared
	member, chosen := 0, false
	for time.Sleep(at - time.Since(w.began)); !w.stopped(); time.Sleep(w.about(time.Second)) {
		if !chosen {
			member = w.random.IntN(len(w.nodes))
		}
		phase := w.operate(call, member)
		if phase == model.OK {
			return
		}
		chosen = chosen || phase == model.Unknown
	}
}

// operate records one call. It tries the servers in turn until one does not refuse, since some calls need the leader.
func (w *worker) operate(call model.Call, member int) model.Phase {
	w.at = w.random.IntN(len(w.servers))
	_, phase := w.record(model.Record{Call: call, Node: w.nodes[member], Data: &kv.Data{Store: store}}, operatorTimeout,
		func(ctx context.Context) (_ kv.Data, _ string, err error) {
			err = fmt.Errorf("%w: this server has no %s", ErrRefused, call)
			for i := 0; i < len(w.servers) && errors.Is(err, ErrRefused) && ctx.Err() == nil; i++ {
				w.moveOn()
				if operator, can := w.client.(Operator); can {
					err = operator.Operate(ctx, call, store, Member{w.nodes[member], w.urls[member]})
				}
			}
			return kv.Data{}, "", err
		})
	return phase
}
