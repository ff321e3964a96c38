package clients

import (
	"context"
	"fmt"
	"time"

	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client/connected"
	"muster/nodes/client/polling"
)

// subscriber subscribes to an ephemeral service and records each update.
type subscriber struct {
	*worker.Worker
	service model.Service
	first   time.Time
}

// joinSubscribers adds the subscribers of the ephemeral clients' services.
func (r *roster) joinSubscribers(services []model.Service) {
	for i := range r.Load.Subscribers {
		r.join(fmt.Sprintf("s%d", i+1), r.placement.Subscribers[i], func(w *worker.Worker) (actor, error) {
			w.Drained = r.drained
			return newSubscriber(w, services[i%len(services)])
		})
	}
}

// newSubscriber returns a subscriber with its connection or socket.
func newSubscriber(w *worker.Worker, service model.Service) (actor, error) {
	s := &subscriber{Worker: w, service: service, first: w.At(w.Load.WarmUp)}
	if w.UsesGRPC() || w.Driven != nil {
		return s, w.Connect(service.Namespace, nil)
	}
	phase := pollingPhase(w)
	s.first = s.first.Add(time.Duration(phase * float64(time.Second)))
	return s, w.PollFromStart(phase)
}

// work subscribes after the warm-up. The subscription lasts until the run ends.
func (s *subscriber) work(ctx context.Context) {
	if !s.Until(ctx, s.first) {
		return
	}
	if s.Driven != nil {
		s.Follow(ctx, s.service)
		return
	}
	// Both kinds of client retry by themselves.
	if s.Poller != nil {
		s.Poller.Subscribe(ctx, s.service, "", func(update polling.Update) {
			s.Learned(update.Node, s.service, true, update.Instances)
		})
		<-ctx.Done()
		return
	}
	s.GRPC.Subscribe(ctx, s.service, "", func(update connected.Update) {
		s.Learned(update.Server, s.service, true, update.Instances)
	})
}
