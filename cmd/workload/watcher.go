package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/beating"
)

// watcher subscribes to all services of a namespace at one node, its preferred one. Every node has watchers, so any
// missed push leaves some watcher with an old list. After a failover, a watcher returns to its preferred node, because
// a node that recovers has the most changes to push.
type watcher struct {
	*worker
	process  process
	services []sharedService
}

// joinWatchers creates a watcher for each namespace and node, if the load has watchers.
func (p process) joinWatchers(join joiner, ephemeral, persistent []model.Service) {
	if !p.load.Variety.Watchers {
		return
	}
	byNamespace := map[string][]sharedService{}
	for i, service := range slices.Concat(ephemeral, persistent) {
		watched := sharedService{Service: service, ephemeral: i < len(ephemeral)}
		byNamespace[service.Namespace] = append(byNamespace[service.Namespace], watched)
	}
	for i, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		for node := range p.nodes {
			name := fmt.Sprintf("watcher-%d", i*len(p.nodes)+node+1)
			join(name, node, p.load.Timeout, func(w *worker) (actor, error) {
				return &watcher{w, p, byNamespace[namespace]}, nil
			})
		}
	}
}

func (w *watcher) work(ctx context.Context) {
	for w.until(ctx, w.at(w.process.load.WarmUp)) {
		if err := w.session(ctx); err != nil {
			w.history.failed(err)
			return
		}
	}
}

// session subscribes, and returns when ctx ends or when the watcher has disconnected to return to its preferred node.
func (w *watcher) session(ctx context.Context) error {
	if w.foreign != nil {
		w.watchThroughDriver(ctx)
		return nil
	}
	currentNode, err := w.connectToPreferred()
	if err != nil {
		return err
	}
	subscriptions := make([]following, len(w.services))
	for i, service := range w.services {
		subscriptions[i].sharedService = service
		w.subscribe(ctx, &subscriptions[i])
	}
	if w.awaitReturn(ctx, currentNode) {
		for i := range subscriptions {
			w.unsubscribe(ctx, &subscriptions[i], false)
		}
		w.close()
		w.connection, w.asking = nil, nil
	}
	return nil
}

// watchThroughDriver subscribes with the client of a registry's driver until ctx ends. Each such subscription returns
// to the preferred node on its own.
func (w *watcher) watchThroughDriver(ctx context.Context) {
	for _, service := range w.services {
		f := &following{sharedService: service, returns: true}
		w.subscribe(ctx, f)
		defer f.stop()
	}
	<-ctx.Done()
}

// connectToPreferred starts a client of one of Nacos's protocols. currentNode returns the node that serves the client,
// or false if none does.
func (w *watcher) connectToPreferred() (currentNode func() (int, bool), err error) {
	if w.process.overGRPC(w.worker) {
		err = w.process.connect(w.worker, w.services[0].Namespace, nil)
		return w.connection.Server, err
	}
	options := beating.Options{Steady: steadyPoll, Draw: func(int) int { return w.preferred }}
	w.asking, err = w.process.polling(w.worker, options)
	return w.asking.Server, err
}

// awaitReturn waits until the watcher should return: another node serves it, but the preferred node answers again. It
// returns false if ctx ends first.
func (w *watcher) awaitReturn(ctx context.Context, currentNode func() (int, bool)) bool {
	for w.until(ctx, time.Now().Add(time.Second)) {
		if node, served := currentNode(); served && node != w.preferred {
			_, answer := w.registry.List(ctx, client.Only(w.preferred), w.services[0].Service, model.ReadLocal)
			if answer.Outcome == model.OK {
				return true
			}
		}
	}
	return false
}
