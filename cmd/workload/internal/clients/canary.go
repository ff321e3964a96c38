package clients

import (
	"context"
	"time"

	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// canary shows whether one node takes part in the cluster. It reads a persistent service there, registers an instance,
// and reads again. It repeats each call until it succeeds. A read comes first, because a write may repair a node.
type canary struct {
	*worker.Worker
	service model.Service
}

// joinCanaries adds a canary for each node, if the load asks for that. They use the first of the persistent services.
func (r *roster) joinCanaries(persistent []model.Service) {
	if r.Load.Variety.CanaryAt > 0 && len(persistent) > 0 {
		r.joinAtEachNode("canary-", r.Load.Timeout, func(w *worker.Worker) (actor, error) {
			return &canary{w, persistent[0]}, nil
		})
	}
}

func (c *canary) work(ctx context.Context) {
	instance := model.Instance{
		IP: naming.Canaries.Address(c.Preferred + 1), Port: 8080,
		Cluster: model.DefaultCluster, Weight: 1, Enabled: true, Healthy: c.Load.Variety.Basic,
	}
	next := c.At(c.Load.Variety.CanaryAt)
	read := model.Record{Call: model.Query, Service: c.service, Read: strongestRead(c.Load)}
	for _, operation := range []model.Record{
		read, {Call: model.Register, Service: c.service, Instance: &instance}, read,
	} {
		for c.Until(ctx, next) && c.Ask(ctx, c.Preferred, operation).Outcome != model.OK {
			next = time.Now().Add(worker.FirstBackoff)
		}
	}
}
