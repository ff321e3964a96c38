package main

import (
	"context"
	"strconv"
	"sync"
	"time"

	"muster/model"
	"muster/nodes/client"
)

// failoverProbe sends persistent writes to one node at a fixed interval, and does not wait for the answers. The other
// clients wait, so they notice the end of an outage only when their own timeouts let them.
type failoverProbe struct {
	*worker
	load    model.Load
	service model.Service
}

// joinFailoverProbe creates a probe for each node, if the load asks for that. The probes take turns.
func (p process) joinFailoverProbe(join joiner) {
	if p.load.FailoverProbe == 0 {
		return
	}
	for i, n := range p.nodes {
		join("failover-"+n.Name, i, p.load.Timeout, func(w *worker) (actor, error) {
			w.lockstep = 0
			return &failoverProbe{w, p.load, p.named(model.FailoverService)}, nil
		})
	}
}

func (f *failoverProbe) work(ctx context.Context) {
	var pending sync.WaitGroup
	defer pending.Wait()
	round := f.load.FailoverProbe * time.Duration(len(f.nodes))
	for at := f.load.WarmUp + f.load.FailoverProbe*time.Duration(f.preferred); ; at += round {
		resumes, working := active(f.load, at)
		if !working || !f.until(ctx, f.at(at)) || f.mustStop() {
			return
		}
		// A paused process does not make up for the turns that it missed.
		if resumes == at && time.Since(f.at(at)) < round {
			pending.Go(func() { f.write(ctx) })
		}
	}
}

// write registers a new version of the probe's instance. A registry might skip a write that changes nothing.
func (f *failoverProbe) write(ctx context.Context) {
	write := model.Record{Call: model.Register, Service: f.service, Instance: &model.Instance{
		IP: addressOf(10, f.preferred+1), Port: 8080, Cluster: model.DefaultCluster, Weight: 1, Enabled: true,
		Metadata: map[string]string{"v": strconv.FormatInt(f.number(), 10)},
	}}
	complete := f.invoke(f.preferred, model.Record{Call: model.ProbeWrite, Service: f.service})
	var answer client.Answer
	if f.foreign != nil {
		_, answer = f.foreign.do(ctx, f.preferred, write)
	} else {
		_, answer = f.atNode(ctx, f.preferred, write)
	}
	complete(model.Record{}, answer)
}
