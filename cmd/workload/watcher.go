package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/model"
	"muster/nodes/client/beating"
)

// watcher subscribes to all services of a namespace at one node, and stays. Whichever node misses a push of whichever
// service, a watcher is left with the old list.
type watcher struct {
	*worker
	services []sharedService
	first    time.Time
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
			join(name, node, p.load.Timeout, func(w *worker) (_ actor, err error) {
				if p.overGRPC(w) {
					err = p.connect(w, namespace, nil)
				} else {
					options := beating.Options{Steady: steadyPoll, Draw: func(int) int { return node }}
					w.asking, err = p.polling(w, options)
				}
				return &watcher{w, in[namespace], w.at(p.load.WarmUp)}, err
			})
		}
	}
}

func (w *watcher) work(ctx context.Context) {
	if !w.until(ctx, w.first) {
		return
	}
	for _, service := range w.services {
		w.subscribe(ctx, &following{sharedService: service})
	}
	<-ctx.Done()
}
