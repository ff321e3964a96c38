package clients

import (
	"context"
	"strconv"
	"sync"
	"time"

	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// failoverProbe sends persistent writes to one node at a fixed interval, and does not wait for the answers. The other
// clients wait, so they notice the end of an outage only when their own timeouts let them.
type failoverProbe struct {
	*worker.Worker
	service model.Service
}

// joinFailoverProbe creates a probe for each node, if the load asks for that. The probes take turns.
func (r *roster) joinFailoverProbe() {
	if r.Load.FailoverProbe == 0 {
		return
	}
	r.joinAtEachNode("failover-", r.Load.Timeout, func(w *worker.Worker) (actor, error) {
		w.Lockstep = 0
		return &failoverProbe{w, r.Services().Named(model.FailoverService)}, nil
	})
}

func (f *failoverProbe) work(ctx context.Context) {
	var pending sync.WaitGroup
	defer pending.Wait()
	round := f.Load.FailoverProbe * time.Duration(len(f.Nodes))
	for at := f.Load.WarmUp + f.Load.FailoverProbe*time.Duration(f.Preferred); ; at += round {
		resumes, working := worker.Active(f.Load, at)
		if !working || !f.Until(ctx, f.At(at)) || f.MustStop() {
			return
		}
		// A paused process does not make up for the turns that it missed.
		if resumes == at && time.Since(f.At(at)) < round {
			pending.Go(func() { f.write(ctx) })
		}
	}
}

// write registers a new version of the probe's instance. A registry might skip a write that changes nothing.
func (f *failoverProbe) write(ctx context.Context) {
	write := model.Record{Call: model.Register, Service: f.service, Instance: &model.Instance{
		IP: naming.FailoverProbes.Address(f.Preferred + 1), Port: 8080,
		Cluster: model.DefaultCluster, Weight: 1, Enabled: true,
		Metadata: map[string]string{"v": strconv.FormatInt(f.NextNumber(), 10)},
	}}
	complete := f.Invoke(f.Preferred, model.Record{Call: model.ProbeWrite, Service: f.service})
	_, answer := f.AtNode(ctx, f.Preferred, write)
	complete(model.Record{}, answer)
}
