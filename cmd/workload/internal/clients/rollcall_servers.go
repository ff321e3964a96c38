package clients

import (
	"context"

	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// rollCallServerPort is the first port of the servers that die. Consecutive ports have different responsible nodes, so
// each node has one to probe.
const rollCallServerPort = 18080

// newServer returns a server in the roll calls' persistent service, which has the default health check.
func (r *rollCalls) newServer(w *worker.Worker, p Process) *server {
	p.Load.Variety.Probe = ""
	return &server{
		Worker: w, process: p, services: r.persistent,
		instance: model.Instance{Cluster: model.DefaultCluster, Weight: 1, Healthy: true, Enabled: true},
	}
}

// survive makes the first caller whose node answers a server that is down for a while after its registration, and then
// stays. It shows that a return is noticed. The deaths of the others need it too, because Nacos lists all instances as
// healthy if none is.
func (c *caller) survive(ctx context.Context, p Process) {
	isNeeded := c.call().Probe && !c.calls.hasSurvivor.Load()
	if !isNeeded || !c.read(ctx, c.persistentQuery()) || c.calls.hasSurvivor.Swap(true) {
		return
	}
	s := c.calls.newServer(c.Worker, p)
	if !s.start(ctx) || !s.register(ctx) {
		return
	}
	s.stop()
	if c.pause(ctx, c.wait()) && s.start(ctx) {
		<-ctx.Done()
		s.listener.Close()
	}
}

// serveAndDie listens, registers that address as a persistent instance, and stops listening for good.
func (c *caller) serveAndDie(ctx context.Context, p Process) {
	if !c.call().Probe || !c.read(ctx, c.persistentQuery()) {
		return
	}
	s := c.calls.newServer(c.Worker, p)
	s.instance.Port = rollCallServerPort + c.round*len(c.Nodes) + c.Preferred
	for !s.listen(ctx) {
		s.instance.Port = 0 // that one may be taken
		if !c.pause(ctx, callerPause) || c.isOver() {
			return
		}
	}
	if c.commit(ctx, model.Register, s.instance) {
		c.pause(ctx, c.wait())
	}
	if ctx.Err() != nil {
		s.listener.Close()
		return
	}
	s.stop()
}
