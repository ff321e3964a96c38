package clients

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/model/api"
	"muster/nodes/client"
	"muster/nodes/client/connected"
)

// provider registers one address in several shared services, like a process that offers several interfaces. It changes
// its instances as the schedule says, and keeps the ephemeral ones alive.
//
// A write that is not acknowledged is repeated until it is. After an unknown outcome the instance is left alone for the
// settling time, because the first attempt may still arrive.
type provider struct {
	*worker.Worker
	shared shared
	number int
	// namespace is that of its gRPC connection.
	namespace string
	offers    []*offer
	// redone is when the last redo of unknown outcome has settled, in Unix nanoseconds.
	redone atomic.Int64
	// unfollow holds the ends of the subscriptions of its connection.
	unfollow []func()
}

// offer is a provider's instance in one service.
type offer struct {
	service  model.Service
	instance model.Instance
	// once is true if the instance is written only once.
	once bool
	// edited is true if its overrides are batches of metadata.
	edited bool
	// override holds the operator's values, as far as the provider knows them, and overridden is when it set them.
	override   model.Instance
	overridden time.Time
	// wanted is true if the instance should be registered.
	wanted bool
	// lapsed is true from the start of a deliberate gap in its heartbeats until it is next renewed or written.
	lapsed bool
	// owed is the write that has not been acknowledged yet, or "".
	owed model.Call
	// due is the time of the next heartbeat or repetition. Zero means never.
	due time.Time
	// settled is when an earlier write of unknown outcome can no longer arrive.
	settled time.Time
}

func newProvider(w *worker.Worker, s shared, number int) *provider {
	p := &provider{Worker: w, shared: s, number: number, namespace: s.services[(number-1)%len(s.services)].Namespace}
	services := s.services
	if w.UsesGRPC() {
		services = s.in(p.namespace)
	}
	for i, service := range services {
		first := service.Service == s.services[(number-1)%len(s.services)].Service
		if !first && p.Random.IntN(3) == 0 {
			continue
		}
		o := &offer{
			service: service.Service, once: !service.transient && p.Random.IntN(4) == 0,
			instance: model.Instance{
				IP: naming.Providers.Address(number), Port: 8080, Cluster: draw.OneOf(p.Random, clusters...),
				Ephemeral: service.ephemeral,
			},
		}
		if s.Load.Variety.Basic {
			o.instance.Cluster = model.DefaultCluster
		}
		if s.Load.Variety.Extremes {
			placeAtLimits(&o.instance, number)
		}
		o.override = model.Instance{Weight: 1, Enabled: true}
		o.edited = s.Load.Variety.Patches && p.Random.IntN(2) == 0 &&
			(!s.Load.Variety.Omissions || p.Random.IntN(2) == 0) // leave more to partial updates
		if first || o.once || p.Random.IntN(2) == 0 {
			p.redraw(o, fmt.Sprintf("%s-0.%d", p.Name, i))
			o.wanted, o.owed, o.due = true, model.Register, p.At(s.Load.WarmUp+p.Jitter(time.Second/2))
		}
		p.offers = append(p.offers, o)
	}
	return p
}

// connect opens the provider's gRPC connection, if the load uses gRPC.
func (p *provider) connect() error {
	return p.Connect(p.namespace, func(redo connected.Redo) func(client.Answer) {
		complete := p.InvokeRedo(redo)
		return func(answer client.Answer) {
			if answer.Outcome == model.Unknown {
				p.redone.Store(time.Now().Add(settling).UnixNano())
			}
			complete(answer)
		}
	})
}

// followOffers subscribes to the provider's services, if the load asks for that.
func (p *provider) followOffers(ctx context.Context) {
	for _, o := range p.offers {
		service := sharedService{Service: o.service, ephemeral: o.instance.Ephemeral}
		p.unfollow = append(p.unfollow, followOwn(ctx, p.Worker, service))
	}
}

// work follows the schedule, and then keeps the instances alive until ctx ends.
func (p *provider) work(ctx context.Context) {
	if !p.Until(ctx, p.At(p.Load.WarmUp)) {
		return
	}
	p.followOffers(ctx)
	for r := range p.shared.rounds() {
		if !p.maintainUntil(ctx, p.At(r.at)) {
			return
		}
		if time.Since(p.At(r.at)) <= burstLasts { // a delayed client does not catch up
			p.follow(ctx, r)
		}
	}
	for p.maintainUntil(ctx, time.Now().Add(time.Hour)) {
	}
}

// maintainUntil sends heartbeats and repeats writes until a moment. It returns false if ctx ends first.
func (p *provider) maintainUntil(ctx context.Context, moment time.Time) bool {
	for {
		var next *offer
		for _, o := range p.offers {
			if !o.due.IsZero() && o.due.Before(moment) && (next == nil || o.due.Before(next.due)) {
				next = o
			}
		}
		if next == nil {
			return p.Until(ctx, moment)
		}
		if !p.Until(ctx, next.due) {
			return false
		}
		p.maintain(ctx, next)
	}
}

// maintain repeats the write that is owed, or else sends a heartbeat.
func (p *provider) maintain(ctx context.Context, o *offer) {
	if p.GRPC != nil && o.instance.Ephemeral {
		switch state := p.GRPC.Published(o.service); {
		case state == connected.Pending || state == connected.Leaving: // the connection is redoing it
			o.due = time.Now().Add(worker.RetryDelay)
			return
		case state == connected.Registered:
			o.owed = ""
		case !o.wanted:
			o.owed, o.due = "", time.Time{}
			return
		}
	}
	if o.owed != "" {
		p.write(ctx, o, o.owed)
		return
	}
	switch answer := p.send(ctx, o, model.Heartbeat, o.instance); {
	case answer.Outcome == model.OK:
		o.due = time.Now().Add(p.Load.BeatInterval)
		p.afterHeartbeat(ctx, o)
	case errors.Is(answer.Err, client.ErrNotRegistered):
		o.owed, o.due = model.Register, time.Now()
	default:
		o.due = p.RetryAt(worker.RetryDelay)
	}
}

// follow does the provider's part of a round.
func (p *provider) follow(ctx context.Context, r round) {
	mine := r.turn == p.number-1
	switch {
	case r.kind == restart && mine && p.GRPC != nil:
		p.restart(ctx)
		return
	case r.kind == redeploy && mine:
		p.redeploy(ctx)
		return
	}
	at := slices.IndexFunc(p.offers, func(o *offer) bool { return o.service == r.service })
	if at < 0 {
		return
	}
	switch o := p.offers[at]; {
	case r.kind == single && (mine || p.Random.IntN(p.Load.Variety.Providers) == 0):
		p.change(ctx, o)
	case r.kind == churn && mine:
		p.churn(ctx, o)
	case r.kind == drain && o.wanted && p.free(o):
		p.write(ctx, o, model.Deregister)
	case r.kind == burst:
		for range 1 + p.Random.IntN(3) {
			pause := time.Duration(p.Random.Int64N(int64(burstLasts / 3)))
			if p.Until(ctx, time.Now().Add(draw.OneOf(p.Random, 0, pause, pause))) {
				p.change(ctx, o)
			}
		}
	}
}

// redeploy leaves some services and joins others, without a pause. A node then replicates all of that as one change.
func (p *provider) redeploy(ctx context.Context) {
	for _, o := range p.offers {
		switch {
		case !p.free(o) || p.Random.IntN(4) == 0:
		case o.wanted:
			p.write(ctx, o, model.Deregister)
		default:
			p.change(ctx, o)
		}
	}
}

// free reports whether an instance may be changed.
func (p *provider) free(o *offer) bool {
	now := time.Now()
	return !o.once && o.owed == "" && !now.Before(o.settled) &&
		(!o.instance.Ephemeral || now.UnixNano() >= p.redone.Load())
}

// change registers, overrides or deregisters an instance, if it is free.
func (p *provider) change(ctx context.Context, o *offer) {
	if !p.free(o) {
		return
	}
	version := nextVersion(p.Worker)
	switch draw := p.Random.IntN(10); {
	case o.wanted && repeats(p.Worker):
		p.writeAgain(ctx, o)
	case !o.wanted || draw < 5:
		p.register(ctx, o, version)
	case draw < 8 || p.Load.Variety.Basic:
		p.write(ctx, o, model.Deregister)
	case o.edited:
		p.edit(ctx, o, version)
	case o.lapsed && p.Load.Variety.NewestAPI <= 1:
		// It may have expired. Nacos 1.x refuses its update with status 500, which looks like a failure of the node.
		// Clients do not know their server's profile, so only loads with a newer API send such updates.
		p.register(ctx, o, version)
	default:
		p.override(ctx, o, version)
	}
}

// override sets the operator's values of an instance, or some of them.
func (p *provider) override(ctx context.Context, o *offer, version string) {
	override := o.instance
	override.Weight, override.Enabled = draw.Weight(p.Random), p.Random.IntN(4) > 0
	// The version goes under a key of its own, so that both writes stay visible.
	override.Metadata = p.shared.drawMetadata(p.Random, version)
	override.Metadata["override"] = version
	delete(override.Metadata, naming.VersionKey)
	if !p.Load.Variety.Patches {
		p.send(ctx, o, model.Update, override)
		return
	}
	kept := p.drawKept(o, &override)
	override = override.Keeping(o.override, kept)
	operation := o.operation(model.Update, override)
	operation.Names = kept
	if p.conclude(o, model.Update, p.Call(operation, func(route client.Route) client.Answer {
		return p.HTTP.PatchExcept(ctx, route, o.service, override, kept)
	})).Outcome == model.OK {
		o.override, o.overridden = override, time.Now()
	}
}

// edit sets or removes one key of the operator's metadata. Nothing else overrides the instance, so the effect is that
// of an update with the default weight, and is recorded as such.
func (p *provider) edit(ctx context.Context, o *offer, version string) {
	sent, remove := o.instance, p.Random.IntN(3) == 0
	sent.Weight, sent.Enabled, sent.Metadata = 1, true, map[string]string{"override": version}
	effect := sent
	if remove {
		effect.Metadata = nil
	}
	p.conclude(o, model.Update, p.Call(o.operation(model.Update, effect), func(route client.Route) client.Answer {
		return p.HTTP.EditMetadata(ctx, route, o.service, sent, remove)
	}))
}

// redraw gives an instance new random content. It may be unhealthy only where no heartbeat would change that.
func (p *provider) redraw(o *offer, version string) {
	i, before := &o.instance, o.instance
	i.Weight, i.Enabled = draw.Weight(p.Random), p.Random.IntN(6) > 0
	i.Metadata = p.shared.drawMetadata(p.Random, version)
	i.Healthy = i.Ephemeral && (!p.UsesGRPC() || p.Random.IntN(4) > 0)
	if p.Load.Variety.Basic {
		i.Enabled, i.Healthy = true, true
	}
	p.redrawUnusual(i)
	switch {
	case before.Metadata == nil || !changesLittle(p.Worker):
	case o.wanted:
		*i = stepTowards(p.Random, before, *i)
	default: // its return is the change
		*i = before
	}
	if api.MetadataLength(i.Metadata) > api.MaxMetadata { // a step has added a key to the longest metadata
		i.Metadata = before.Metadata
	}
}

// register gives an instance new content and registers it.
func (p *provider) register(ctx context.Context, o *offer, version string) {
	p.redraw(o, version)
	p.write(ctx, o, model.Register)
	p.exceedLimit(ctx, o)
}

// write registers or deregisters an instance, and schedules what follows.
func (p *provider) write(ctx context.Context, o *offer, call model.Call) {
	o.wanted = call == model.Register
	switch {
	case p.send(ctx, o, call, o.instance).Outcome != model.OK:
		o.owed, o.due = call, p.RetryAt(worker.RetryDelay)
	case o.wanted && o.instance.Ephemeral:
		o.owed, o.due = "", time.Now().Add(p.Load.BeatInterval)
	default:
		o.owed, o.due = "", time.Time{}
	}
}

// send performs an operation on an instance.
func (p *provider) send(ctx context.Context, o *offer, call model.Call, instance model.Instance) client.Answer {
	return p.conclude(o, call, p.Ask(ctx, p.Preferred, o.operation(call, instance)))
}

// conclude takes note of an answer, and returns it. After a failure the provider prefers the next node.
func (p *provider) conclude(o *offer, call model.Call, answer client.Answer) client.Answer {
	if answer.Outcome == model.Unknown && call != model.Heartbeat {
		o.settled = time.Now().Add(settling)
	}
	if answer.Outcome == model.OK && call != model.Update {
		o.lapsed = false
	}
	if answer.Outcome != model.OK && !errors.Is(answer.Err, client.ErrNotRegistered) {
		p.MoveOn()
	}
	return answer
}

func (o *offer) operation(call model.Call, instance model.Instance) model.Record {
	return model.Record{Call: call, Service: o.service, Ephemeral: instance.Ephemeral, Instance: &instance}
}

// errClosed is the error of a deregistration that stands for a closed connection.
var errClosed = errors.New(model.ClosedConnection)

// restart closes the connection without deregistering, and opens one to the next node. Most instances come back. The
// history shows the end of the connection as unanswered deregistrations.
func (p *provider) restart(ctx context.Context) {
	for _, end := range p.unfollow {
		end()
	}
	p.unfollow = nil
	node, _ := p.GRPC.Server()
	var completions []func(model.Record, client.Answer)
	for _, o := range p.offers {
		if !o.instance.Ephemeral || !o.wanted && o.owed == "" {
			continue
		}
		completions = append(completions, p.Invoke(node, o.operation(model.Deregister, o.instance)))
		if o.wanted && (o.once || p.Random.IntN(4) > 0) {
			o.owed, o.due = model.Register, time.Now().Add(p.Jitter(worker.RetryDelay))
		} else {
			o.wanted, o.owed, o.due = false, "", time.Time{}
		}
	}
	p.GRPC.Close()
	for _, complete := range completions {
		complete(model.Record{}, client.Answer{Outcome: model.Unknown, Node: node, Err: errClosed})
	}
	p.Preferred = p.NodeFrom(node + draw.OneOf(p.Random, 0, 1, 1))
	if err := p.connect(); err != nil {
		p.History.Abort(err)
		return
	}
	p.followOffers(ctx)
}
