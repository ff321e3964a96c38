package clients

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// This file has the steady clients whose instances live for long enough to be judged.

const (
	// visitorPorts is the number of ports that the visitors of a node use in turn. An update outlives its instance, so
	// a port must rest for minutes.
	visitorPorts = 10_000
	// steadyServerPort is the first port of the servers. Consecutive ports have different responsible nodes, so each
	// node has one to probe.
	steadyServerPort = 18080
	// longestSilence is how long a dead client keeps its connections open. A run does not wait for a longer lease.
	longestSilence = 10 * time.Minute
)

// joinVisitors adds the visitors, the deaths, the subscriber and the server of a node. With one visitor in two holds,
// each kind of write comes that often.
func (r *roster) joinVisitors(node int, ephemeral, persistent []model.Service) {
	calls := r.Load.SteadyCalls
	add := func(role string, first time.Duration, task func(context.Context, *lane, int)) {
		r.joinPacer(&pacer{name: role, home: node, first: first, interval: 2 * calls.Hold, task: task})
	}
	name := model.PinnedPrefix + r.Cluster.Nodes[node].Name
	if len(persistent) > 0 {
		add("persistent-visitor", 0, func(ctx context.Context, l *lane, turn int) {
			l.visitPersistent(ctx, persistent[0], turn)
		})
	}
	if len(persistent) > 0 && calls.Servers {
		r.joinSteadyServer(name+"-server", node, persistent, true)
		if node == 0 { // Nacos lists all instances as healthy if none is
			r.joinSteadyServer(name+"-survivor", node, persistent, false)
		}
	}
	if len(ephemeral) == 0 {
		return
	}
	add("ephemeral-visitor", steadyPause, func(ctx context.Context, l *lane, turn int) { // after the subscribers
		l.visitEphemeral(ctx, ephemeral[turn%len(ephemeral)], turn)
	})
	if calls.Deaths {
		add("mortal", calls.Hold/2, func(ctx context.Context, l *lane, turn int) { l.die(ctx, ephemeral, turn) })
	}
	if calls.Subscribers && r.Load.Protocol != model.GRPC {
		const once = 365 * 24 * time.Hour
		stay := func(ctx context.Context, l *lane, _ int) { l.reside(ctx, ephemeral) }
		r.joinPacer(&pacer{name: "resident", home: node, interval: once, task: stay})
	}
	if calls.Subscribers {
		r.join(name+"-subscriber", node, func(w *worker.Worker) (actor, error) {
			return &watcher{w, r.steadyFrom(), []sharedService{
				{Service: ephemeral[0], ephemeral: true}, {Service: ephemeral[1], ephemeral: true},
			}}, nil
		})
	}
}

// reside keeps an instance alive in each service. A subscriber that polls an empty list backs off, and could then not
// be judged for up to a minute.
func (l *lane) reside(ctx context.Context, services []model.Service) {
	if l.Driven != nil || l.UsesGRPC() {
		return
	}
	l.provide(naming.Visitors.Address(l.Preferred+1), instancePort+visitorPorts, services...)
	all := l.provider.all
	for _, e := range all {
		e.register(ctx)
	}
	for {
		next := slices.MinFunc(all, func(a, b *ephemeralClient) int { return a.aliveAt.Compare(b.aliveAt) })
		if !l.Until(ctx, next.aliveAt) {
			return
		}
		next.stayAlive(ctx)
	}
}

// visit registers an instance, registers it again with other values, updates it and deregisters it. It repeats each
// write until that succeeds, or has failed for long enough to violate a bound. wait passes some time.
func (l *lane) visit(ctx context.Context, write func(model.Call, bool) bool, wait func(time.Duration)) {
	for _, call := range []model.Call{model.Register, model.Register, model.Update, model.Deregister} {
		if call == model.Update && !offersUpdates(l.Worker) {
			call = model.Register
		}
		deadline := time.Now().Add(2*l.Load.SteadyCalls.Hold + l.Load.Timeout)
		for isRetry := false; ctx.Err() == nil && !write(call, isRetry); isRetry = true {
			if time.Now().After(deadline) {
				break
			}
			wait(steadyPause)
		}
		if call != model.Deregister {
			wait(l.Load.SteadyCalls.Hold)
		}
	}
}

// visitEphemeral is visit for an ephemeral instance, which it keeps alive meanwhile.
func (l *lane) visitEphemeral(ctx context.Context, service model.Service, turn int) {
	port := instancePort + turn%visitorPorts
	if l.Driven == nil { // Nacos makes one client of an address, which then leaves one of its two services
		port = instancePort + turn/2%visitorPorts
	}
	l.provide(naming.Visitors.Address(l.Preferred+1), port, service)
	e := l.provider
	var updated model.Record
	write := func(call model.Call, isRetry bool) bool {
		switch {
		case call == model.Deregister:
			if !isRetry {
				e.unknown = 0
			}
			e.deregister(ctx)
			return !e.going
		case call == model.Update && !e.registered:
			return true // there is nothing to update
		case call == model.Update:
			if !isRetry {
				updated = e.operation(model.Update)
				*updated.Instance = l.changed(e.instance)
			}
			isDone := l.repeat(ctx, &updated)
			if isDone {
				e.instance = *updated.Instance
			}
			return isDone
		case !isRetry:
			e.instance = l.changed(e.instance)
			e.unknown = 0
			e.register(ctx)
		case !e.registered: // wait has tried again
		default:
			e.register(ctx)
		}
		return e.registered && !l.IsFailing()
	}
	l.visit(ctx, write, func(length time.Duration) {
		end := time.Now().Add(length)
		for e.wanted && e.aliveAt.Before(end) && time.Now().Before(end) && l.Until(ctx, e.aliveAt) {
			e.stayAlive(ctx)
		}
		l.Until(ctx, end)
	})
}

// visitPersistent is visit for a persistent instance.
func (l *lane) visitPersistent(ctx context.Context, service model.Service, turn int) {
	instance := model.Instance{
		IP: naming.Visitors.Address(l.Preferred + 1), Port: instancePort + turn%visitorPorts,
		Cluster: model.DefaultCluster, Healthy: true, Enabled: true,
	}
	query := model.Record{Call: model.Query, Service: service, Read: strongestRead(l.Load)}
	var operation model.Record
	isKnown := false // a write has succeeded
	write := func(call model.Call, isRetry bool) bool {
		if call != model.Register && !isKnown {
			return true // a write of unknown outcome without a new version would double the checker's work
		}
		if !isRetry {
			instance = l.changed(instance)
			operation = model.Record{Call: call, Service: service, Instance: new(instance)}
		}
		isDone := l.repeat(ctx, &operation)
		if isDone && query.Read == model.ReadLinearizable {
			l.Ask(ctx, l.Preferred, query)
		}
		isKnown = isKnown || isDone
		return isDone
	}
	l.visit(ctx, write, func(length time.Duration) { l.Until(ctx, time.Now().Add(length)) })
}

// repeat sends a write once, and reports whether it succeeded. After an unknown outcome, it marks it as a retry.
func (l *lane) repeat(ctx context.Context, operation *model.Record) bool {
	number := l.NextNumber()
	outcome := l.attempt(ctx, *operation)
	if outcome == model.Unknown {
		operation.Repeats = cmp.Or(operation.Repeats, number)
	}
	return outcome == model.OK
}

// changed returns an instance with another weight, and the version of the next write.
func (l *lane) changed(instance model.Instance) model.Instance {
	instance.Weight++
	instance.Metadata = maps.Clone(instance.Metadata)
	if instance.Metadata == nil {
		instance.Metadata = map[string]string{}
	}
	instance.Metadata[naming.VersionKey] = nextVersion(l.Worker)
	return instance
}

// die registers an instance and falls silent. Over gRPC it has one in each service, since a connection must take all
// of them along. The lane stays busy, so that its name shows no further sign of life.
func (l *lane) die(ctx context.Context, services []model.Service, turn int) {
	if !l.UsesGRPC() {
		services = services[1:]
	}
	l.provide(naming.Mortals.Address(l.Preferred+1), instancePort+turn%visitorPorts, services...)
	for _, e := range l.provider.all {
		if lease := l.Load.SteadyCalls.Lease; lease > 0 && l.Driven == nil && !l.UsesGRPC() {
			e.lease = model.Load{Lease: lease, BeatInterval: e.interval}.LeaseMetadata()
			e.renew()
		}
		e.register(ctx)
	}
	silent, cancel := context.WithTimeout(ctx, longestSilence)
	defer cancel()
	l.provider.silences = []model.Silence{{}}
	l.provider.fallSilent(silent)
	if ctx.Err() == nil {
		l.disconnect()
		<-ctx.Done()
	}
}

// joinSteadyServer adds a server. One that flaps is down and up in turn, at other times than those of its neighbours.
func (r *roster) joinSteadyServer(name string, node int, services []model.Service, flaps bool) {
	const half, times = 30 * time.Second, 1000
	p := r.Process
	p.Load.Variety.Probe = ""
	p.Load.WarmUp = r.steadyFrom()
	p.Load.Outages = nil
	r.join(name, node, func(w *worker.Worker) (actor, error) {
		s := newServer(w, p, 1)
		s.services = services
		if flaps {
			s.instance.Port = steadyServerPort + node
			from := p.Load.WarmUp + p.Load.SteadyCalls.Hold + half*time.Duration(node%2)
			for i := range times {
				s.outages = append(s.outages, model.Outage{From: from + 2*half*time.Duration(i), For: half})
			}
		}
		return s, nil
	})
}
