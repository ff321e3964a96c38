package main

import (
	"context"
	"time"

	"muster/model"
)

// sparsePace is the mean time between two writes of the sparse writer.
const sparsePace = 3 * time.Second

// sparseWriter writes persistent services in turn, so rarely that each rests for longer than a change needs to spread.
// However busy the other clients are, no later write then repairs what a node or a subscriber has missed. It registers
// and deregisters each address at most once.
type sparseWriter struct {
	*worker
	load     model.Load
	services []model.Service
}

// joinSparseWriter creates the sparse writer if the load has one, and returns its services.
func (p process) joinSparseWriter(join joiner) []model.Service {
	if !p.load.Variety.Sparse {
		return nil
	}
	services := p.services("sparse", 3)
	join("sparse", 0, p.load.Timeout, func(w *worker) (actor, error) { return &sparseWriter{w, p.load, services}, nil })
	return services
}

func (s *sparseWriter) work(ctx context.Context) {
	turn, registered := 0, map[model.Service][]model.Instance{}
	s.every(ctx, s.load, sparsePace, func() {
		service := s.services[turn%len(s.services)]
		instance := model.Instance{
			IP: addressOf(8, 1+turn%model.MaxClients), Port: 8080 + turn/model.MaxClients,
			Cluster: model.DefaultCluster, Weight: drawWeight(s.random), Enabled: true, Healthy: s.load.Variety.Basic,
		}
		operation := model.Record{Call: model.Register, Service: service, Instance: &instance}
		if old := registered[service]; s.random.IntN(2) < len(old) {
			operation.Call, instance, registered[service] = model.Deregister, old[0], old[1:]
		} else {
			registered[service] = append(old, instance)
		}
		turn++
		if s.ask(ctx, s.preferred, operation).Outcome != model.OK {
			s.moveOn()
		}
	})
}
