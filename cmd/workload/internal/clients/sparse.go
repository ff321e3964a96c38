package clients

import (
	"context"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// sparsePace is the mean time between two writes of the sparse writer.
const sparsePace = 3 * time.Second

// sparseWriter writes persistent services in turn, so rarely that each rests for longer than a change needs to spread.
// However busy the other clients are, no later write then repairs what a node or a subscriber has missed. It registers
// and deregisters each address at most once.
type sparseWriter struct {
	*worker.Worker
	services []model.Service
}

// joinSparseWriter creates the sparse writer if the load has one, and returns its services.
func (r *roster) joinSparseWriter() []model.Service {
	if !r.Load.Variety.Sparse {
		return nil
	}
	services := r.Services().Sparse()
	r.join("sparse", 0, func(w *worker.Worker) (actor, error) { return &sparseWriter{w, services}, nil })
	return services
}

func (s *sparseWriter) work(ctx context.Context) {
	turn, registered := 0, map[model.Service][]model.Instance{}
	s.Every(ctx, sparsePace, func() {
		service := s.services[turn%len(s.services)]
		instance := model.Instance{
			IP: naming.SparseWriter.Address(1 + turn%model.MaxClients), Port: 8080 + turn/model.MaxClients,
			Cluster: model.DefaultCluster, Weight: draw.Weight(s.Random), Enabled: true, Healthy: s.Load.Variety.Basic,
		}
		operation := model.Record{Call: model.Register, Service: service, Instance: &instance}
		if old := registered[service]; s.Random.IntN(2) < len(old) {
			operation.Call, instance, registered[service] = model.Deregister, old[0], old[1:]
		} else {
			registered[service] = append(old, instance)
		}
		turn++
		if s.Ask(ctx, s.Preferred, operation).Outcome != model.OK {
			s.MoveOn()
		}
	})
}
