package clients

import (
	"context"
	"slices"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client"
)

// auditor reads what the observer of a node does not: the services of each scope, their settings, and filtered lists.
// It covers one scope per round.
type auditor struct {
	*worker.Worker
	shared shared
}

// work reads until ctx ends.
func (a *auditor) work(ctx context.Context) {
	load, scopes := a.Load, a.shared.Services().Scopes()
	next := a.At(load.WarmUp + a.Jitter(load.ObserveInterval))
	for round := a.Preferred; a.Until(ctx, next); round++ {
		scope := scopes[round%len(scopes)]
		names, answered := listServices(ctx, a.Worker, scope, load.Variety.Extremes)
		for _, name := range names {
			scope.Name = name
			if answered = a.describe(ctx, scope); !answered {
				break
			}
		}
		if answered {
			selectSome(ctx, a.Worker, draw.OneOf(a.Random, a.shared.services...))
		}
		next = time.Now().Add(load.ObserveInterval)
	}
}

// audit reads the names in the scope of some services, and the settings of those that exist.
func (a *auditor) audit(ctx context.Context, services []model.Service) {
	names, _ := listServices(ctx, a.Worker, services[0], false)
	for _, service := range services {
		if slices.Contains(names, service.Name) && !a.describe(ctx, service) {
			return
		}
	}
}

// describe reads the settings of a service. It reports whether the node answered at all.
func (a *auditor) describe(ctx context.Context, service model.Service) bool {
	complete := a.Invoke(a.Preferred, model.Record{Call: model.DescribeService, Service: service})
	settings, answer := a.HTTP.DescribeService(ctx, client.Only(a.Preferred), service)
	var results model.Record
	if answer.Outcome == model.OK {
		results.Settings = &settings
	}
	complete(results, answer)
	return answer.Status != 0
}

// selectSome lists a service with a filter that the seed chooses.
func selectSome(ctx context.Context, w *worker.Worker, service sharedService) {
	filter := model.Filter{Clusters: drawClusters(w.Random)}
	filter.HealthyOnly = filter.Clusters == "" || w.Random.IntN(3) == 0
	w.Ask(ctx, w.Preferred, model.Record{
		Call: model.Select, Service: service.Service, Ephemeral: service.ephemeral, Filter: filter,
	})
}

// listServices returns the names of all services in the same scope as service. It reports whether the node answered at
// all. With paged it sometimes reads them in small pages.
func listServices(
	ctx context.Context, w *worker.Worker, service model.Service, paged bool,
) (names []string, answered bool) {
	node := w.Preferred
	if w.GRPC != nil {
		node, _ = w.GRPC.Server()
	}
	complete := w.Invoke(node, model.Record{Call: model.ListServices, Service: service.Scope()})
	names, answer := namesByPages(ctx, w, node, service, model.MaxClients)
	if paged && answer.Outcome == model.OK && len(names) > 1 && w.Random.IntN(2) == 0 {
		// Pages are not read at one moment. They count only if they are the same twice, and so is the whole list.
		size, steady := draw.OneOf(w.Random, 1, len(names)-1, len(names)), true
		read := func(size int) []string {
			got, again := namesByPages(ctx, w, node, service, size)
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
func namesByPages(
	ctx context.Context, w *worker.Worker, node int, scope model.Service, size int,
) (names []string, answer client.Answer) {
	if w.GRPC == nil {
		var services []model.Service
		services, answer = w.HTTP.ListServicesBy(ctx, client.Only(node), scope.Namespace, scope.Group,
			min(size, usualPage))
		for _, listed := range services {
			names = append(names, listed.Name)
		}
		return names, answer
	}
	for page := 1; ; page++ {
		more, count, answer := w.GRPC.ListServices(ctx, scope.Group, page, size)
		if names = append(names, more...); len(more) < size || len(names) >= count {
			slices.Sort(names)
			return names, answer
		}
	}
}

// usualPage is how many names a client asks for at once over HTTP.
const usualPage = 500
