package clients

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// rival writes persistent instances that other rivals write too, always through the same node. With one writer for each
// instance, a write that is applied twice or out of order would mostly go unnoticed.
//
// It often reads first, so that the value that it replaces has been seen. Each new value is unique, so the reads show
// which writes of unknown outcome took effect. They cannot show that of a deregistration or of a repeated value, so a
// rival leaves at most one of each open.
type rival struct {
	*worker.Worker
	service model.Service
	// removalOpen is set once a deregistration had an unknown outcome, and repeatOpen once a repeated write had one.
	removalOpen, repeatOpen bool
}

// joinRivals creates the rivals, and returns their service if there are any.
func (r *roster) joinRivals() []model.Service {
	if r.Load.Variety.Rivals == 0 {
		return nil
	}
	service := r.Services().Named("rivals")
	for i := range r.Load.Variety.Rivals {
		r.join(fmt.Sprintf("rival-%d", i+1), i%r.Cluster.Members(), func(w *worker.Worker) (actor, error) {
			return &rival{Worker: w, service: service}, w.Connect(service.Namespace, nil)
		})
	}
	return []model.Service{service}
}

func (r *rival) work(ctx context.Context) {
	pace := cmp.Or(r.Load.Variety.RivalPace, model.DefaultPace)
	r.Every(ctx, pace, func() {
		// A node that a fault has just hit would hold up the read, and then never get a write.
		if r.Random.IntN(2) == 0 {
			r.read(ctx)
		}
		if r.write(ctx) != model.OK {
			r.Until(ctx, time.Now().Add(r.Jitter(worker.RetryDelay/2)))
		}
	})
}

func (r *rival) read(ctx context.Context) {
	r.Ask(ctx, r.Preferred, model.Record{Call: model.Query, Service: r.service, Read: strongestRead(r.Load)})
}

// write registers or deregisters one of the instances.
func (r *rival) write(ctx context.Context) model.Phase {
	instance := model.Instance{
		IP: naming.Rivals.Address(draw.OneOf(r.Random, 1, 1, 1, 2)), Port: 8080,
		Cluster: model.DefaultCluster, Weight: 1,
		Enabled: true, Healthy: r.Load.Variety.Basic,
	}
	operation := model.Record{Call: model.Deregister, Service: r.service, Instance: &instance}
	if r.removalOpen || r.Random.IntN(8) > 0 {
		operation.Call = model.Register
		instance.Metadata = map[string]string{naming.VersionKey: nextVersion(r.Worker)}
	}
	outcome := r.Ask(ctx, r.Preferred, operation).Outcome
	r.removalOpen = r.removalOpen || outcome == model.Unknown && operation.Call == model.Deregister
	if outcome == model.OK && operation.Call == model.Register && !r.repeatOpen && repeats(r.Worker) {
		return r.writeAgain(ctx, operation)
	}
	return outcome
}
