package main

import (
	"context"
	"slices"
	"time"

	"muster/model"
	"muster/nodes/client"
)

// auditor reads what the observer of a node does not: the services of each scope, their settings, and filtered lists.
// It covers one scope per round.
type auditor struct {
	*worker
	shared shared
}

// work reads until ctx ends.
func (a *auditor) work(ctx context.Context) {
	load, scopes := a.shared.load, a.shared.scopes()
	next := a.at(load.WarmUp + a.jitter(load.ObserveInterval))
	for round := a.preferred; a.until(ctx, next); round++ {
		scope := scopes[round%len(scopes)]
		names, answered := a.listServices(ctx, scope, load.Variety.Extremes)
		for _, name := range names {
			scope.Name = name
			if answered = a.describe(ctx, scope); !answered {
				break
			}
		}
		if answered {
			a.selectSome(ctx, oneOf(a.random, a.shared.services...))
		}
		next = time.Now().Add(load.ObserveInterval)
	}
}

// describe reads the settings of a service. It reports whether the node answered at all.
func (a *auditor) describe(ctx context.Context, service model.Service) bool {
	complete := a.invoke(a.preferred, model.Record{Call: model.DescribeService, Service: service})
	settings, answer := a.registry.DescribeService(ctx, client.Only(a.preferred), service)
	var results model.Record
	if answer.Outcome == model.OK {
		results.Settings = &settings
	}
	complete(results, answer)
	return answer.Status != 0
}

// selectSome lists a service with a filter that the seed chooses.
func (w *worker) selectSome(ctx context.Context, service sharedService) {
	filter := model.Filter{Clusters: drawClusters(w.random)}
	filter.HealthyOnly = filter.Clusters == "" || w.random.IntN(3) == 0
	w.ask(ctx, w.preferred, model.Record{
		Call: model.Select, Service: service.Service, Ephemeral: service.ephemeral, Filter: filter,
	})
}

// listServices returns the names of all services in the same scope as service. It reports whether the node answered at
// all. With paged it sometimes reads them in small pages.
func (w *worker) listServices(ctx context.Context, service model.Service, paged bool) (names []string, answered bool) {
	node := w.preferred
	if w.connection != nil {
		node, _ = w.connection.Server()
	}
	complete := w.invoke(node, model.Record{Call: model.ListServices, Service: service.Scope()})
	names, answer := w.namesByPages(ctx, node, service, model.MaxClients)
	if paged && answer.Outcome == model.OK && len(names) > 1 && w.random.IntN(2) == 0 {
		// Pages are not read at one moment. They count only if they are the same twice, and so is the whole list.
		size, steady := oneOf(w.random, 1, len(names)-1, len(names)), true
		read := func(size int) []string {
			got, again := w.namesByPages(ctx, node, service, size)
			steady = steady && again.Outcome == model.OK && again.Node == answer.Node
			return got
		}
		if fromPages := read(size); !slices.Equal(fromPages, names) && slices.Equal(read(model.MaxClients), names) &&
			slices.Equal(read(size), fromPages) && steady {
			names = fromPages
		}
	}
	complete(model.Record{Names: names}, answer)
	return names, answer.Status != 0
}

// namesByPages reads the sorted names in a service's scope, and does not record that.
func (w *worker) namesByPages(
	ctx context.Context, node int, scope model.Service, size int,
) (names []string, answer client.Answer) {
	if w.connection == nil {
		var services []model.Service
		services, answer = w.registry.ListServicesBy(ctx, client.Only(node), scope.Namespace, scope.Group,
			min(size, usualPage))
		for _, listed := range services {
			names = append(names, listed.Name)
		}
		return names, answer
	}
	for page := 1; ; page++ {
		more, count, answer := w.connection.ListServices(ctx, scope.Group, page, size)
		if names = append(names, more...); len(more) < size || len(names) >= count {
			slices.Sort(names)
			return names, answer
		}
	}
}

// usualPage is how many names a client asks for at once over HTTP.
const usualPage = 500
