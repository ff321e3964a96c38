package clients

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/connected"
)

const (
	// stayHeartbeats and awayHeartbeats are the mean times, in heartbeat intervals, for which a restless client is
	// registered and absent. They are long enough for the instance to depend on heartbeats, and for all nodes to learn
	// that it is gone.
	stayHeartbeats = 3
	awayHeartbeats = 2
	// instancePort is the port of a client's first instance. Further instances have the next ones.
	instancePort = 8080
	// wakeUp is the time that a connection gets after a silence to read what has arrived meanwhile.
	wakeUp = 100 * time.Millisecond
)

// leases are what clients draw from, with model.Variety.Leases.
var leases = []map[string]string{
	nil,
	{model.UnhealthyAfterKey: "14000", model.RemovedAfterKey: "18000"},
	{model.UnhealthyAfterKey: "25000", model.RemovedAfterKey: "40000"},
}

// ephemeralClient owns one ephemeral instance, like a process that provides a service. It registers the instance and
// keeps it alive with heartbeats. It also queries the service and updates its own weight and metadata.
//
// Every second client is restless: it deregisters and later registers again. The others stay, so that queries always
// have something to find. A client that will fall silent stays, so that it has an instance to lose. A client that will
// leave stays too, because a registration of unknown outcome would make its departure ambiguous. For the one client
// that must deregister in any case, see departing.
//
// Over gRPC the instance lives as long as the connection, and an update is a new registration. The connection redoes
// writes that failed or were lost with an earlier connection. These also appear in the history.
//
// Heartbeats carry only the instance's identity, so a late heartbeat cannot revive a deregistered instance. Everything
// that adds the instance is therefore a register in the history. The exception is a client that sends full heartbeats.
// Its instance never changes or leaves, so such a heartbeat can only restore what the client has registered.
//
// A client with several instances has one ephemeralClient for each. They share the worker, and take turns in the
// goroutine of the first, which also holds what concerns the whole client: its stop, its silences and its absence.
type ephemeralClient struct {
	*worker.Worker
	// owner is nil unless operations can name the client.
	owner *owner
	// all holds each instance of the client, this one included.
	all      []*ephemeralClient
	service  model.Service
	instance model.Instance
	index    int           // among the instances of all ephemeral clients, from 0
	interval time.Duration // of heartbeats
	pace     time.Duration // mean time between operations
	share    float64       // of queries among operations
	leaves   bool          // it deregisters when it stops
	// substitute is set if it also does so, unless another client has deregistered by then.
	substitute bool
	// opening is how many of its next operations are writes, whatever the share.
	opening int
	// lease is metadata that all its writes have.
	lease map[string]string
	load  *model.Load
	// unfollow ends its subscription in the history, since a silent client takes no pushes.
	unfollow func()

	wanted     bool // the instance should be registered
	registered bool // the client believes that it is
	going      bool // a deregister was sent and has not succeeded yet
	hasPhase   bool // it has been registered once
	hasStopped bool // it only sends heartbeats
	// unknown is the number of the write of unknown outcome that is being retried, or 0.
	unknown int64
	// A restless client deregisters no earlier than the time stays, and registers again no earlier than the time back.
	restless    bool
	stays, back time.Time
	// comes is the time until which a registration of unknown outcome may still take effect. redone is the same for the
	// connection's redos, in Unix nanoseconds.
	comes  time.Time
	redone atomic.Int64

	// The times of the next actions. Zero means never.
	aliveAt, operateAt, stopAt, silentAt, absentAt time.Time
	silences                                       []model.Silence
}

// joinEphemeral adds the ephemeral clients, and returns their services.
func (r *roster) joinEphemeral() []model.Service {
	services, paced := r.Services().Ephemeral(), r.Load.EphemeralClients+r.Load.PersistentClients
	for i := range r.Load.EphemeralClients {
		r.join(fmt.Sprintf("e%d", i+1), r.placement.Ephemeral[i], func(w *worker.Worker) (actor, error) {
			c, owner := newEphemeralClient(w, paced, i+1, services), r.admit(w)
			for _, one := range c.all {
				one.owner = owner
			}
			if r.Load.Variety.AlwaysFullHeartbeats && (i+1)%4 != 0 { // some clients remain restless
				c.useFullHeartbeats()
			}
			return c, w.Connect(c.service.Namespace, c.recordRedo)
		})
	}
	return services
}

// newEphemeralClient returns the client with a number, from 1, of that many paced clients.
func newEphemeralClient(w *worker.Worker, clients, number int, services []model.Service) *ephemeralClient {
	load := w.Load
	all := make([]*ephemeralClient, max(load.InstancesPerClient, 1))
	for i := range all {
		service := services[(number-1+i*len(services)/len(all))%len(services)]
		all[i] = newInstance(w, &load, paceOf(load, clients*len(all)), number, instancePort+i, service)
		all[i].all = all
		all[i].index = (number-1)*len(all) + i
	}
	c := all[0]
	c.opening = openingWritesOf(load, load.EphemeralClients, number)
	if load.Stop > 0 {
		c.stopAt = c.At(load.Stop)
	}
	for _, silence := range load.Silences {
		if silence.Client == number {
			c.silences = append(c.silences, silence)
		}
	}
	slices.SortStableFunc(c.silences, func(a, b model.Silence) int { return cmp.Compare(a.From, b.From) })
	if chosen, substitute := departing(load); number == chosen {
		c.substitute = substitute
		if !substitute {
			c.planDeparture()
		}
	}
	c.awaitSilence()
	for _, one := range all {
		one.leaves = c.leaves
		one.restless = mayBeRestless(load, number) && len(c.silences) == 0 && !c.leaves && c.absentAt.IsZero()
		one.renew()
	}
	return c
}

// mayBeRestless is true for every other client of a zone. The zones get their clients in turn.
func mayBeRestless(load model.Load, number int) bool {
	return (number-1)/max(len(load.Zones), 1)%2 == 1
}

// useFullHeartbeats makes the client stay, and describe its instances in every heartbeat. It does nothing unless the
// client uses Nacos's HTTP API, or if something is to end its registration.
func (c *ephemeralClient) useFullHeartbeats() {
	usesHTTP := c.Driven == nil && !c.UsesGRPC()
	mayLeave := c.leaves || c.substitute || !c.absentAt.IsZero() || len(c.silences) > 0 || c.owner != nil
	if !usesHTTP || mayLeave {
		return
	}
	c.SendsFullHeartbeats = true
	for _, one := range c.all {
		one.restless = false
	}
}

// newInstance returns the state of one instance of a client.
func newInstance(
	w *worker.Worker, load *model.Load, pace time.Duration, number, port int, service model.Service,
) *ephemeralClient {
	c := &ephemeralClient{
		Worker: w, service: service, interval: load.BeatInterval, share: load.ReadShare, wanted: true, pace: pace,
		load: load, unfollow: func() {}, leaves: number > load.EphemeralClients-load.Leaving,
		instance: model.Instance{
			IP: naming.EphemeralClients.Address(number), Port: port, Cluster: model.DefaultCluster,
			Weight: 1, Healthy: true, Enabled: true, Ephemeral: true,
		},
	}
	if load.Variety.Scopes {
		c.instance.Cluster = draw.OneOf(c.Random, clusters...)
	}
	if load.Variety.Leases && load.ProtocolOf(w.Name) == model.HTTP {
		c.lease = draw.OneOf(c.Random, leases...)
	} else if w.Driven == nil && load.ProtocolOf(w.Name) == model.HTTP {
		c.lease = load.LeaseMetadata()
	}
	c.Announces = load.Variety.FullHeartbeats && c.Random.IntN(2) == 0
	// Spread the first registrations over at most one second, however slow the pace.
	spread := time.Second
	if c.pace > 0 && !worker.IsCrowd(*load) {
		spread = min(spread, c.pace)
	}
	c.aliveAt = c.At(load.WarmUp + time.Duration(c.Random.Float64()*float64(spread)))
	if c.pace > 0 {
		c.operateAt = c.aliveAt.Add(c.firstOperation())
	}
	return c
}

// paceOf returns the mean time between one client's operations, or 0 if the load has none.
func paceOf(load model.Load, clients int) time.Duration {
	if load.OperationsPerSecond == 0 {
		return 0
	}
	return time.Duration(float64(clients) / load.OperationsPerSecond * float64(time.Second))
}

// work performs the scheduled actions until none is left or ctx ends.
func (c *ephemeralClient) work(ctx context.Context) {
	if c.load.Variety.Subscribing && c.Until(ctx, c.At(c.load.WarmUp)) {
		c.unfollow = followOwn(ctx, c.Worker, sharedService{Service: c.service, ephemeral: true})
	}
	for {
		moment, do := c.due()
		for _, other := range c.all[1:] {
			if at, next := other.due(); next != nil && (do == nil || at.Before(moment)) {
				moment, do = at, next
			}
		}
		if do == nil || !c.Until(ctx, moment) {
			return
		}
		if c.MustStop() && !c.hasStopped {
			do = c.stop
		}
		do(ctx)
	}
}

// due returns the earliest scheduled action. Ties go to the first one listed.
func (c *ephemeralClient) due() (moment time.Time, do func(context.Context)) {
	for _, next := range []struct {
		at time.Time
		do func(context.Context)
	}{
		{c.silentAt, c.fallSilent}, {c.stopAt, c.stop}, {c.aliveAt, c.stayAlive}, {c.operateAt, c.operate},
		{c.absentAt, c.beAbsent},
	} {
		if !next.at.IsZero() && (do == nil || next.at.Before(moment)) {
			moment, do = next.at, next.do
		}
	}
	return moment, do
}

// stop ends the client's operations. Heartbeats continue unless the client leaves.
func (c *ephemeralClient) stop(ctx context.Context) {
	c.stopAt, c.hasStopped = time.Time{}, true
	leaves := c.leaves || c.substitute && !c.History.HasDeregistered()
	for _, one := range c.all {
		one.operateAt = time.Time{}
		if leaves {
			one.leave(ctx)
		}
	}
	c.Event(model.Record{Call: model.ClientStopped})
}

// mayLeave reports whether no registration of unknown outcome can still take effect.
func (c *ephemeralClient) mayLeave() bool {
	return !time.Now().Before(c.comes) && time.Now().UnixNano() >= c.redone.Load()
}

// leave deregisters the instance, trying each node in turn until one succeeds.
func (c *ephemeralClient) leave(ctx context.Context) {
	if c.wanted {
		c.unknown = 0 // the open write is a register, which a deregister does not repeat
	}
	for c.deregister(ctx); c.going && c.Until(ctx, c.RetryAt(worker.RetryDelay)); {
		c.deregister(ctx)
	}
}

func (c *ephemeralClient) awaitSilence() {
	c.silentAt = time.Time{}
	if len(c.silences) > 0 {
		c.silentAt = c.At(c.silences[0].From)
	}
}

// fallSilent imitates a dead process: the client drops its connections and sends nothing. When the silence ends it
// resumes, and its next heartbeat reveals whether the instance expired.
func (c *ephemeralClient) fallSilent(ctx context.Context) {
	silence := c.silences[0]
	c.silences = c.silences[1:]
	c.awaitSilence()
	c.unfollow()
	c.Event(model.Record{Call: model.ClientSilent})
	switch {
	case c.Driven != nil:
		c.Driven.Suspend()
		defer c.Driven.Resume()
	case c.GRPC != nil && silence.HangUp:
		c.GRPC.Close()
	case c.GRPC != nil:
		c.GRPC.Suspend()
		defer func() {
			c.GRPC.Resume()
			// If the node has closed the connection, a call that did not wait would fail for no fault of the node's.
			c.Until(ctx, time.Now().Add(wakeUp))
		}()
	default:
		c.HTTP.HangUp()
	}
	if silence.For == 0 {
		c.aliveAt, c.operateAt, c.stopAt = time.Time{}, time.Time{}, time.Time{}
		<-ctx.Done()
		return
	}
	end := c.At(silence.From + silence.For)
	if !c.Until(ctx, end) {
		return
	}
	c.Event(model.Record{Call: model.ClientResumed})
	for _, one := range c.all {
		if one.wanted {
			one.aliveAt = end
		}
		if !one.operateAt.IsZero() && one.operateAt.Before(end) {
			one.operateAt = end.Add(c.Jitter(c.pace))
		}
	}
}

// stayAlive sends a heartbeat, or registers the instance if necessary.
func (c *ephemeralClient) stayAlive(ctx context.Context) {
	if c.GRPC != nil {
		switch c.GRPC.Published(c.service) {
		case connected.Registered:
			c.registered = true
		case connected.Pending: // the connection is redoing it
			c.registered = false
			c.awaitRedo()
			return
		}
	}
	if !c.registered {
		c.register(ctx)
		return
	}
	switch answer := c.heartbeat(ctx); {
	case answer.Outcome == model.OK:
		c.aliveAt = c.nextHeartbeat()
	case errors.Is(answer.Err, client.ErrNotRegistered):
		c.registered = false
		c.aliveAt = time.Now()
	default:
		c.MoveOn()
		pause := worker.RetryDelay
		if answer.Status != 0 { // other nodes would probably say the same, so the client's instances share its pace
			pause = max(pause, min(worker.RetryDelay*time.Duration(len(c.all)), c.interval/2))
		}
		c.aliveAt = c.RetryAt(pause)
	}
}

// errNoRedo is the outcome of a registration that a working connection does not send.
var errNoRedo = errors.New("the connection works, but has not tried to register the instance again")

// awaitRedo leaves the registration to the connection. If that never sends it, the history shows failures, because a
// client without any calls would look dead.
func (c *ephemeralClient) awaitRedo() {
	const severalRounds = 10 * time.Second
	now, due := time.Now(), &c.RedoDue
	c.aliveAt = now.Add(worker.RetryDelay)
	switch node, served := c.GRPC.Server(); {
	case !served:
		due.Store(0)
	case due.Load() == 0:
		due.Store(now.Add(severalRounds + c.load.TimeoutOf(c.Name)).UnixNano())
	case now.UnixNano() > due.Load():
		complete := c.Invoke(node, c.operation(model.Register))
		complete(model.Record{}, client.Answer{Outcome: model.Fail, Node: node, Err: errNoRedo})
		c.aliveAt = now.Add(c.interval)
	}
}

// heartbeat sends a heartbeat. One over a connection counts for all instances that the connection has registered, so
// the history shows it for each of them.
func (c *ephemeralClient) heartbeat(ctx context.Context) client.Answer {
	var others []*ephemeralClient
	var completions []func(model.Record, client.Answer)
	for _, other := range c.all {
		if other != c && c.GRPC != nil && other.registered &&
			c.GRPC.Published(other.service) == connected.Registered {
			node, _ := c.GRPC.Server()
			others = append(others, other)
			completions = append(completions, c.Invoke(node, other.operation(model.Heartbeat)))
		}
	}
	answer := c.Ask(ctx, c.Preferred, c.operation(model.Heartbeat))
	for i, other := range others {
		completions[i](model.Record{}, answer)
		if answer.Outcome == model.OK {
			other.aliveAt = c.nextHeartbeat()
		}
	}
	return answer
}

// register makes one attempt. On failure it schedules a retry at the next node.
func (c *ephemeralClient) register(ctx context.Context) {
	if c.write(ctx, model.Register) == model.OK {
		pause := c.interval
		if !c.hasPhase && (c.GRPC == nil || c == c.all[0]) { // a connection has one phase
			pause = c.firstHeartbeat()
		}
		c.registered, c.hasPhase, c.aliveAt = true, true, time.Now().Add(pause)
		c.stay(c.Jitter(stayHeartbeats * c.interval))
		return
	}
	c.aliveAt = c.RetryAt(worker.RetryDelay)
}

// deregister stops the heartbeats and makes one attempt. On failure it sets c.going, so that the caller retries.
func (c *ephemeralClient) deregister(ctx context.Context) {
	c.wanted, c.registered, c.aliveAt = false, false, time.Time{}
	if c.going && c.GRPC != nil && c.GRPC.Published(c.service) == connected.Absent {
		c.going, c.unknown = false, 0 // the connection has redone it
		return
	}
	c.going = c.write(ctx, model.Deregister) != model.OK
}

// operate does one operation of the load.
func (c *ephemeralClient) operate(ctx context.Context) {
	c.operateAt = c.operateAt.Add(c.Jitter(c.pace))
	read := c.Random.Float64() < c.share
	if c.opening > 0 && c.registered {
		c.opening, read = c.opening-1, false
	}
	switch now := time.Now(); {
	case c.going:
		c.deregister(ctx)
	case !c.wanted && !now.Before(c.back):
		c.wanted = true
		c.renew()
		c.register(ctx)
	case !c.registered || read || c.SendsFullHeartbeats:
		c.lookUp(ctx)
	case c.leaves && !offersUpdates(c.Worker): // its update is a registration
		c.lookUp(ctx)
	default:
		if changed := c.owner.unlessOperated(func(bool) { c.change(ctx) }); !changed {
			c.lookUp(ctx)
		}
	}
	if now := time.Now(); c.operateAt.Before(now) {
		c.operateAt = now // a delayed client does not catch up
	}
}

// change deregisters the instance if that is due, and otherwise updates it.
func (c *ephemeralClient) change(ctx context.Context) {
	if c.goes(time.Now()) {
		c.deregister(ctx)
	} else {
		c.update(ctx)
	}
}

// goes reports whether the client should deregister now, and draws its return time. It must return before it stops.
func (c *ephemeralClient) goes(now time.Time) bool {
	if !c.restless || now.Before(c.stays) || now.UnixNano() < c.redone.Load() {
		return false
	}
	c.back = now.Add(c.Jitter(awayHeartbeats * c.interval))
	stop := c.all[0].stopAt
	return stop.IsZero() || c.back.Add(2*c.pace).Before(stop)
}

// offersUpdates reports whether a client can override instances. Otherwise it updates one by registering it again.
func offersUpdates(w *worker.Worker) bool {
	return w.Driven == nil && w.Cluster.Access.API.Administers()
}

// update gives the instance a new weight and version. Later registrations keep them.
func (c *ephemeralClient) update(ctx context.Context) {
	before := c.instance
	c.renew()
	if c.GRPC != nil || !offersUpdates(c.Worker) {
		if c.write(ctx, model.Register) == model.Fail && c.Driven != nil {
			c.instance = before // an adapter's heartbeat may write the values that it is given
		}
		return
	}
	if c.Ask(ctx, c.Preferred, c.operation(model.Update)).Outcome != model.OK {
		c.instance = before
		c.MoveOn()
	}
}

// write registers or deregisters at the preferred node. After an unknown outcome, the next write is marked as a retry.
func (c *ephemeralClient) write(ctx context.Context, call model.Call) model.Phase {
	operation := c.operation(call)
	operation.Repeats = c.unknown
	number := c.NextNumber()
	answer := c.Ask(ctx, c.Preferred, operation)
	if answer.Outcome == model.OK {
		c.unknown = 0
		return answer.Outcome
	}
	c.MoveOn()
	if answer.Outcome == model.Unknown {
		if c.unknown == 0 {
			c.unknown = number
		}
		if call == model.Register {
			c.comes = time.Now().Add(settling) // it could land after a deregister and leave a ghost
			c.stay(settling)
		}
	}
	return answer.Outcome
}

// recordRedo extends InvokeRedo to track redone registrations of unknown outcome.
func (c *ephemeralClient) recordRedo(redo connected.Redo) func(client.Answer) {
	complete := c.InvokeRedo(redo)
	one := c.all[redo.Instances[0].Port-instancePort]
	return func(answer client.Answer) {
		if answer.Outcome == model.Unknown && !redo.Deregister {
			one.redone.Store(time.Now().Add(settling).UnixNano())
		}
		complete(answer)
	}
}

// stay keeps the client registered for at least length.
func (c *ephemeralClient) stay(length time.Duration) {
	if until := time.Now().Add(length); until.After(c.stays) {
		c.stays = until
	}
}

// operation returns a record of a call on a copy of the current instance.
func (c *ephemeralClient) operation(call model.Call) model.Record {
	instance := c.instance
	return model.Record{Call: call, Service: c.service, Ephemeral: true, Instance: &instance}
}

// renew draws a new weight and sets the version to the number of the next operation.
func (c *ephemeralClient) renew() {
	c.instance.Weight = float64(1 + c.Random.IntN(10))
	c.instance.Metadata = map[string]string{naming.VersionKey: nextVersion(c.Worker)}
	maps.Copy(c.instance.Metadata, c.lease)
}
