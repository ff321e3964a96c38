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

// watcher subscribes to all services of a namespace at one node. Whichever node misses a push of whichever service,
// a watcher is left with the old list. After a failover it returns, because a node that recovers has most to push.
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
	in := map[string][]sharedService{}
	for i, service := range slices.Concat(ephemeral, persistent) {
		watched := sharedService{Service: service, ephemeral: i < len(ephemeral)}
		in[service.Namespace] = append(in[service.Namespace], watched)
	}
	for i, namespace := range slices.Sorted(maps.Keys(in)) {
		for node := range p.nodes {
			name := fmt.Sprintf("watcher-%d", i*len(p.nodes)+node+1)
			join(name, node, p.load.Timeout, func(w *worker) (actor, error) {
				return &watcher{w, p, in[namespace]}, nil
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

// session subscribes, and stays until ctx ends or the watcher can return to its own node.
func (w *watcher) session(ctx context.Context) (err error) {
	if w.foreign != nil {
		for _, service := range w.services {
			f := &following{sharedService: service, returns: true}
			w.subscribe(ctx, f)
			defer f.stop()
		}
		<-ctx.Done()
		return nil
	}
	var server func() (int, bool)
	if w.process.overGRPC(w.worker) {
		err = w.process.connect(w.worker, w.services[0].Namespace, nil)
		server = w.connection.Server
	} else {
		options := beating.Options{Steady: steadyPoll, Draw: func(int) int { return w.preferred }}
		w.asking, err = w.process.polling(w.worker, options)
		server = w.asking.Server
	}
	if err != nil {
		return err
	}
	subscriptions := make([]following, len(w.services))
	for i, service := range w.services {
		subscriptions[i].sharedService = service
		w.subscribe(ctx, &subscriptions[i])
	}
	if w.awaitReturn(ctx, server) {
		for i := range subscriptions {
			w.unsubscribe(ctx, &subscriptions[i], false)
		}
		w.close()
		w.connection, w.asking = nil, nil
	}
	return nil
}

// awaitReturn waits until another node serves the watcher although its own answers. It returns false if ctx ends first.
func (w *watcher) awaitReturn(ctx context.Context, server func() (int, bool)) bool {
	for w.until(ctx, time.Now().Add(time.Second)) {
		if node, served := server(); served && node != w.preferred {
			_, answer := w.registry.List(ctx, client.Only(w.preferred), w.services[0].Service, model.ReadLocal)
			if answer.Outcome == model.OK {
				return true
			}
		}
	}
	return false
}
