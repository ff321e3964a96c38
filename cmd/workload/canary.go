package main

import (
	"context"
	"time"

	"muster/model"
)

// canary shows whether one node takes part in the cluster. It reads a persistent service there, registers an instance,
// and reads again. It repeats each call until it succeeds. A read comes first, because a write may repair a node.
type canary struct {
	*worker
	service model.Service
	first   time.Time
	read    model.ReadMode
	healthy bool
}

func (c *canary) work(ctx context.Context) {
	instance := model.Instance{
		IP: addressOf(5, c.preferred+1), Port: 8080, Cluster: model.DefaultCluster, Weight: 1, Enabled: true,
		Healthy: c.healthy,
	}
	next, read := c.first, model.Record{Call: model.Query, Service: c.service, Read: c.read}
	for _, operation := range []model.Record{
		read, {Call: model.Register, Service: c.service, Instance: &instance}, read,
	} {
		for c.until(ctx, next) && c.ask(ctx, c.preferred, operation).Outcome != model.OK {
			next = time.Now().Add(firstBackoff)
		}
	}
}
