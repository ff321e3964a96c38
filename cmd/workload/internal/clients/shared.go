package clients

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/model/api"
)

// shared holds the services that providers, consumers and operators have in common, and the schedule of their changes.
// Each client derives both from the seed, so that clients act together without talking to each other, even from
// different machines.
type shared struct {
	worker.Config
	services []sharedService
}

// clusters are the clusters that instances are randomly assigned to. One name is a prefix of another, to expose sloppy
// matching.
var clusters = []string{model.DefaultCluster, "east", "east-2"}

type sharedService struct {
	model.Service
	ephemeral bool
	// transient is true if all providers sometimes leave the service.
	transient bool
}

// subscription returns a new subscription to the service.
func (s sharedService) subscription() *worker.Subscription {
	return &worker.Subscription{Service: s.Service, Ephemeral: s.ephemeral}
}

// followOwn subscribes to a service on the connection that holds the client's instances, if the load asks for that. It
// returns the function that ends the subscription in the history, but not at the registry.
func followOwn(ctx context.Context, w *worker.Worker, service sharedService) (end func()) {
	if !w.Load.Variety.Subscribing || w.GRPC == nil {
		return func() {}
	}
	s := service.subscription()
	w.Subscribe(ctx, s)
	return sync.OnceFunc(func() { w.Unsubscribe(ctx, s, false) })
}

// joinShared adds the clients of the shared services, if the load has any, and returns those services.
func (r *roster) joinShared() (ephemeral, persistent []model.Service) {
	variety := r.Load.Variety
	if !variety.Shares() {
		return nil, nil
	}
	s, members := newShared(r.Config), r.Cluster.Members()
	for i := range variety.Providers {
		r.join(fmt.Sprintf("provider-%d", i+1), i%members, func(w *worker.Worker) (actor, error) {
			w.Drained = r.drained
			w.MayRoam()
			p := newProvider(w, s, i+1)
			return p, p.connect()
		})
	}
	for i := range variety.Consumers {
		r.join(fmt.Sprintf("consumer-%d", i+1), i%members, func(w *worker.Worker) (actor, error) {
			w.Drained = r.drained
			return &consumer{Worker: w, shared: s, number: i + 1}, nil
		})
	}
	for i := range variety.Operators {
		r.join(fmt.Sprintf("operator-%d", i+1), i%members, func(w *worker.Worker) (actor, error) {
			return &operator{Worker: w, shared: s, number: i + 1}, nil
		})
	}
	if r.Load.ObserveInterval > 0 && !variety.Basic {
		r.joinAtEachNode("auditor-", r.observerTimeout(), func(w *worker.Worker) (actor, error) {
			return &auditor{Worker: w, shared: s}, nil
		})
	}
	return s.of(true), s.of(false)
}

// newShared returns the shared services that the load asks for.
func newShared(p worker.Config) shared {
	s := sharedInScopes(p)
	if p.Load.Variety.Basic { // one name is a prefix of others, to expose sloppy matching
		for i, name := range []string{"orders", "orders-2", "orders-stock", "prices", "prices-2"} {
			s.services[i].Service = p.Services().Named(name)
		}
	}
	if p.Load.Variety.EphemeralOnly {
		s.services = slices.DeleteFunc(s.services, func(service sharedService) bool { return !service.ephemeral })
	}
	return s
}

// sharedInScopes draws all shared services. Services of one name differ only in their namespace or their group.
func sharedInScopes(p worker.Config) shared {
	random := draw.Stream(p.Seed, "shared services")
	order := random.Perm(4)
	names := p.Services()
	orders, stock := names.Named("orders"), names.Named("orders-stock")
	if p.Load.Variety.Extremes && random.IntN(4) == 0 {
		stock.Name = naming.Padded(stock.Name, api.MaxService)
	} else if p.Load.Variety.Extremes {
		stock = names.Named(awkwardName(p))
	}
	if random.IntN(2) == 0 { // the same name for both kinds of services
		return shared{p, []sharedService{
			{names.InScope(orders, order[0]), true, false},
			{names.InScope(orders, order[1]), true, false},
			{names.InScope(stock, order[0]), true, true},
			{names.InScope(orders, order[2]), false, false},
			{names.InScope(orders, order[3]), false, true},
		}}
	}
	return shared{p, []sharedService{
		{names.InScope(orders, order[0]), true, false},
		{names.InScope(orders, order[1]), true, false},
		{names.InScope(orders, order[2]), true, true},
		{names.InScope(stock, order[0]), false, false},
		{names.InScope(stock, order[1]), false, true},
	}}
}

// of returns the ephemeral or the persistent services.
func (s shared) of(ephemeral bool) (services []model.Service) {
	for _, service := range s.services {
		if service.ephemeral == ephemeral {
			services = append(services, service.Service)
		}
	}
	return services
}

// in returns the services of a namespace.
func (s shared) in(namespace string) []sharedService {
	return slices.DeleteFunc(slices.Clone(s.services), func(service sharedService) bool {
		return service.Namespace != namespace
	})
}

// pace returns the mean time between two rounds.
func (s shared) pace() time.Duration { return cmp.Or(s.Load.Variety.Pace, model.DefaultPace) }

// round is a change of one shared service.
type round struct {
	at      time.Duration
	kind    roundKind
	service model.Service
	// turn selects the provider that acts, in the kinds that need only one.
	turn int
}

type roundKind int

const (
	// single makes one provider write.
	single roundKind = iota
	// burst makes all providers write several times within burstLasts.
	burst
	// drain makes all providers leave a transient service.
	drain
	// restart makes one provider replace its connection.
	restart
	// redeploy makes one provider write to all its services.
	redeploy
	// contest makes all operators create the same service.
	contest
	// churn makes one provider write without a pause; see provider.churn.
	churn
)

// burstLasts spans the delay of a push, so that some writes of a burst arrive while a push is under way.
const burstLasts = 1200 * time.Millisecond

// rounds returns the schedule. Transient services are drained just before the quiet phase, so that they expire in it.
func (s shared) rounds() iter.Seq[round] {
	return func(yield func(round) bool) {
		random := draw.Stream(s.Seed, "rounds")
		for at := s.Load.WarmUp + 2*time.Second; ; {
			next, working := worker.Active(s.Load, at)
			for _, service := range s.services {
				if next > at && service.transient && !yield(round{at: at, kind: drain, service: service.Service}) {
					return
				}
			}
			if !working || !yield(s.drawRound(random, next)) {
				return
			}
			at = next + time.Duration(random.ExpFloat64()*float64(s.pace()))
		}
	}
}

func (s shared) drawRound(random *rand.Rand, at time.Duration) round {
	service := draw.OneOf(random, s.services...)
	kind := draw.OneOf(random, single, single, single, single, single, burst, burst, drain, restart, redeploy, redeploy,
		contest)
	if s.Load.Variety.Extremes && random.IntN(10) == 0 {
		kind = churn
	}
	if kind == drain && !service.transient || kind == restart && s.Load.Protocol != model.GRPC && !s.Load.Mixed() {
		kind = single
	}
	return round{at: at, kind: kind, service: service.Service, turn: random.IntN(s.Load.Variety.Providers)}
}

// drawMetadata draws metadata that identify a write. The other keys come and go, and their values need escaping.
func (s shared) drawMetadata(random *rand.Rand, version string) map[string]string {
	metadata := map[string]string{naming.VersionKey: version}
	keys := []string{"zone", "owner.team"}
	if s.Load.Variety.Basic {
		keys[1] = "owner" // Consul allows no dot
	}
	for _, key := range keys {
		if random.IntN(2) == 0 {
			metadata[key] = draw.OneOf(random, "a", "b,c=d", `"quoted" \ & + %41`, "grün 北", "")
		}
	}
	if s.Load.Variety.Extremes {
		addAwkwardText(draw.Stream(s.Seed, "text of "+version), metadata)
	}
	return metadata
}

// drawClusters draws a filter of no, one or two clusters.
func drawClusters(random *rand.Rand) string {
	first := random.IntN(len(clusters))
	return draw.OneOf(random, "", "", clusters[first], clusters[first]+","+clusters[(first+1)%len(clusters)])
}
