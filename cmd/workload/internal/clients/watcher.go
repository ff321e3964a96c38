package clients

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client"
)

// watcher subscribes to all services of a namespace at one node, its preferred one. Every node has watchers, so any
// missed push leaves some watcher with an old list. After a failover, a watcher returns to its preferred node, because
// a node that recovers has the most changes to push.
type watcher struct {
	*worker.Worker
	// from is when it first subscribes.
	from     time.Duration
	services []sharedService
}

// joinWatchers adds a watcher for each namespace and node, if the load has any. Its name is a number after the prefix.
func (r *roster) joinWatchers(ephemeral, persistent []model.Service, prefix string) {
	if !r.Load.Variety.Watchers {
		return
	}
	byNamespace := map[string][]sharedService{}
	for i, service := range slices.Concat(ephemeral, persistent) {
		watched := sharedService{Service: service, ephemeral: i < len(ephemeral)}
		byNamespace[service.Namespace] = append(byNamespace[service.Namespace], watched)
	}
	for i, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		for node := range r.Cluster.Nodes {
			r.join(fmt.Sprint(prefix, i*len(r.Cluster.Nodes)+node+1), node, func(w *worker.Worker) (actor, error) {
				return &watcher{w, r.Load.WarmUp, byNamespace[namespace]}, nil
			})
		}
	}
}

func (w *watcher) work(ctx context.Context) {
	for w.Until(ctx, w.At(w.from)) {
		if err := w.session(ctx); err != nil {
			w.History.Abort(err)
			return
		}
	}
}

// session subscribes, and returns when ctx ends or when the watcher has disconnected to return to its preferred node.
func (w *watcher) session(ctx context.Context) error {
	if w.Driven != nil {
		w.watchThroughDriver(ctx)
		return nil
	}
	currentNode, err := w.connectToPreferred()
	if err != nil {
		return err
	}
	subscriptions := make([]*worker.Subscription, len(w.services))
	for i, service := range w.services {
		subscriptions[i] = service.subscription()
		w.Subscribe(ctx, subscriptions[i])
	}
	if w.awaitReturn(ctx, currentNode) {
		for _, s := range subscriptions {
			w.Unsubscribe(ctx, s, false)
		}
		w.Disconnect()
	}
	return nil
}

// watchThroughDriver subscribes with the client of a registry's driver until ctx ends. Each such subscription returns
// to the preferred node on its own.
func (w *watcher) watchThroughDriver(ctx context.Context) {
	for _, service := range w.services {
		s := service.subscription()
		s.Returns = true
		w.Subscribe(ctx, s)
		defer s.StopWatch()
	}
	<-ctx.Done()
}

// connectToPreferred starts a client of one of Nacos's protocols. currentNode returns the node that serves the client,
// or false if none does.
func (w *watcher) connectToPreferred() (currentNode func() (int, bool), err error) {
	if w.UsesGRPC() {
		err = w.Connect(w.services[0].Namespace, nil)
		return w.GRPC.Server, err
	}
	err = w.PollFrom(w.Preferred)
	return w.Poller.Server, err
}

// awaitReturn waits until the watcher should return: another node serves it, but the preferred node answers again. It
// returns false if ctx ends first.
func (w *watcher) awaitReturn(ctx context.Context, currentNode func() (int, bool)) bool {
	for w.Until(ctx, time.Now().Add(time.Second)) {
		if node, served := currentNode(); served && node != w.Preferred {
			_, answer := w.HTTP.List(ctx, client.Only(w.Preferred), w.services[0].Service, model.ReadLocal)
			if answer.Outcome == model.OK {
				return true
			}
		}
	}
	return false
}
