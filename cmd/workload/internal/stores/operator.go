package stores

import (
	"context"
	"errors"
	"fmt"
	"time"

	"muster/model"
	"muster/model/kv"
	"muster/model/sleep"
	"muster/registries/store"
)

// operatorTimeout is the default of etcdctl and of the nats command.
const operatorTimeout = 5 * time.Second

// startOperators starts one operator for each call that the load has, so that their calls overlap.
func (p *workload) startOperators(ctx context.Context, start func(func())) {
	features := p.Load.StoreFeatures
	for i, task := range []struct {
		call model.Call
		when time.Duration
		do   func(*worker, context.Context, model.Call, time.Duration)
	}{
		{model.Defragment, features.DefragmentInterval, (*worker).operateEvery},
		{model.TransferLeader, features.TransferInterval, (*worker).operateEvery},
		{model.RemoveMember, features.RemoveAt, (*worker).operateOnce},
		{model.RequireLogins, features.LoginsAt, (*worker).operateOnce},
	} {
		if task.when > 0 {
			start(func() { task.do(p.newWorker("operator", i), ctx, task.call, task.when) })
		}
	}
}

// operateEvery periodically makes a call about a random member.
func (w *worker) operateEvery(ctx context.Context, call model.Call, interval time.Duration) {
	for w.awaitStore(ctx) && sleep.For(ctx, w.about(interval)) && w.writing(ctx) {
		w.operate(ctx, call, w.random.IntN(len(w.Nodes)))
	}
}

// operateOnce repeats a call from a time on, until it succeeds. Once a call may have had an effect, it keeps to that
// member, so that at most one is affected.
func (w *worker) operateOnce(ctx context.Context, call model.Call, at time.Duration) {
	if !w.awaitStore(ctx) {
		return
	}
	var member int
	var chosen bool
	for sleep.For(ctx, at-time.Since(w.began)); w.writing(ctx); sleep.For(ctx, w.about(time.Second)) {
		if !chosen {
			member = w.random.IntN(len(w.Nodes))
		}
		phase := w.operate(ctx, call, member)
		if phase == model.OK {
			return
		}
		chosen = chosen || phase == model.Unknown
	}
}

// operate records one call. It tries the servers in turn until one does not refuse, since some calls need the leader.
func (w *worker) operate(ctx context.Context, call model.Call, member int) model.Phase {
	w.at = w.random.IntN(len(w.servers))
	about := store.Member{Name: w.Nodes[member], URL: w.Addresses[member]}
	_, phase := w.record(ctx, model.Record{Call: call, Node: about.Name, Data: &kv.Data{Store: name}}, operatorTimeout,
		func(ctx context.Context) (_ kv.Data, _ string, err error) {
			err = fmt.Errorf("%w: this server has no %s", store.ErrRefused, call)
			for i := 0; i < len(w.servers) && errors.Is(err, store.ErrRefused) && ctx.Err() == nil; i++ {
				w.moveOn()
				if operator, can := w.client.(store.Operator); can {
					err = operator.Operate(ctx, call, name, about)
				}
			}
			return kv.Data{}, "", err
		})
	return phase
}
