package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync/atomic"
	"time"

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
// leave stays too, because a registration of unknown outcome would make its departure ambiguous.
//
// Over gRPC the instance lives as long as the connection, and an update is a new registration. The connection redoes
// writes that failed or were lost with an earlier connection. These also appear in the history.
//
// Heartbeats carry only the instance's identity, so a late heartbeat cannot revive a deregistered instance. Everything
// that adds the instance is therefore a register in the history.
type ephemeralClient struct {
	*worker
	service  model.Service
	instance model.Instance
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
	load  model.Load
	// unfollow ends its subscription in the history, since a silent client takes no pushes.
	unfollow func()

	wanted     bool // the instance should be registered
	registered bool // the client believes that it is
	going      bool // a deregister was sent and has not succeeded yet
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

func newEphemeralClient(w *worker, load model.Load, clients, number int, service model.Service) *ephemeralClient {
	c := &ephemeralClient{
		worker: w, service: service, interval: load.BeatInterval, share: load.ReadShare, wanted: true,
		load: load, unfollow: func() {}, leaves: number > load.EphemeralClients-load.Leaving,
		instance: model.Instance{
			IP: addressOf(1, number), Port: 8080, Cluster: model.DefaultCluster,
			Weight: 1, Healthy: true, Enabled: true, Ephemeral: true,
		},
	}
	if load.Variety.Scopes {
		c.instance.Cluster = oneOf(c.random, clusters...)
	}
	if load.Variety.Leases && load.ProtocolOf(w.name) == model.HTTP {
		c.lease = oneOf(c.random, leases...)
	} else if w.foreign == nil && load.ProtocolOf(w.name) == model.HTTP {
		c.lease = load.LeaseMetadata()
	}
	c.announces = load.Variety.FullHeartbeats && c.random.IntN(2) == 0
	c.pace, c.opening = paceOf(load, clients), openingWritesOf(load, load.EphemeralClients, number)
	// Spread the first registrations over at most one second, however slow the pace.
	spread := time.Second
	if c.pace > 0 {
		spread = min(spread, c.pace)
	}
	c.aliveAt = c.at(load.WarmUp + time.Duration(c.random.Float64()*float64(spread)))
	if c.pace > 0 {
		c.operateAt = c.aliveAt.Add(c.jitter(c.pace))
	}
	if load.Stop > 0 {
		c.stopAt = c.at(load.Stop)
	}
	for _, silence := range load.SilencesInOrder() {
		if silence.Client == number {
			c.silences = append(c.silences, silence)
		}
	}
	if chosen, substitute := departing(load); number == chosen {
		if c.substitute = substitute; !substitute {
			c.planDeparture()
		}
	}
	c.restless = number%2 == 0 && len(c.silences) == 0 && !c.leaves && c.absentAt.IsZero()
	c.awaitSilence()
	c.renew()
	return c
}

// paceOf returns the mean time between one client's operations, or 0 if the load has none.
func paceOf(load model.Load, clients int) time.Duration {
	if load.OperationsPerSecond == 0 {
		return 0
	}
	return time.Duration(float64(clients) / load.OperationsPerSecond * float64(time.Second))
}

// addressOf returns a unique address for a client. Client 1 gets 10.NETWORK.0.1.
func addressOf(network, number int) string {
	return fmt.Sprintf("10.%d.%d.%d", network, (number-1)/250, (number-1)%250+1)
}

// work performs the scheduled actions until none is left or ctx ends.
func (c *ephemeralClient) work(ctx context.Context) {
	if c.load.Variety.Subscribing && c.until(ctx, c.at(c.load.WarmUp)) {
		c.unfollow = c.followOwn(ctx, c.load, sharedService{Service: c.service, ephemeral: true})
	}
	for {
		moment, do := c.due()
		if do == nil || !c.until(ctx, moment) {
			return
		}
		if c.mustStop() && !c.hasStopped {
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
	c.operateAt, c.stopAt, c.hasStopped = time.Time{}, time.Time{}, true
	if (c.leaves || c.substitute && !c.history.hasDeregistered.Load()) && c.mayLeave() {
		c.leave(ctx)
	}
	c.happened(model.ClientStopped)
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
	for c.deregister(ctx); c.going && c.until(ctx, time.Now().Add(retryDelay)); {
		c.deregister(ctx)
	}
}

func (c *ephemeralClient) awaitSilence() {
	c.silentAt = time.Time{}
	if len(c.silences) > 0 {
		c.silentAt = c.at(c.silences[0].From)
	}
}

// fallSilent imitates a dead process: the client drops its connections and sends nothing. When the silence ends it
// resumes, and its next heartbeat reveals whether the instance expired.
func (c *ephemeralClient) fallSilent(ctx context.Context) {
	silence := c.silences[0]
	c.silences = c.silences[1:]
	c.awaitSilence()
	c.unfollow()
	c.happened(model.ClientSilent)
	switch {
	case c.foreign != nil:
		c.foreign.Suspend()
		defer c.foreign.Resume()
	case c.connection != nil:
		c.connection.Suspend()
		defer c.connection.Resume()
	default:
		c.registry.HangUp()
	}
	if silence.For == 0 {
		c.aliveAt, c.operateAt, c.stopAt = time.Time{}, time.Time{}, time.Time{}
		<-ctx.Done()
		return
	}
	end := c.at(silence.From + silence.For)
	if !c.until(ctx, end) {
		return
	}
	c.happened(model.ClientResumed)
	if c.wanted {
		c.aliveAt = end
	}
	if !c.operateAt.IsZero() && c.operateAt.Before(end) {
		c.operateAt = end.Add(c.jitter(c.pace))
	}
}

// stayAlive sends a heartbeat, or registers the instance if necessary.
func (c *ephemeralClient) stayAlive(ctx context.Context) {
	if c.connection != nil {
		switch c.connection.Published(c.service) {
		case connected.Registered:
			c.registered = true
		case connected.Pending: // the connection is redoing it
			c.registered = false
			c.aliveAt = time.Now().Add(retryDelay)
			return
		}
	}
	if !c.registered {
		c.register(ctx)
		return
	}
	answer := c.ask(ctx, c.preferred, c.operation(model.Heartbeat))
	switch {
	case answer.Outcome == model.OK:
		c.aliveAt = time.Now().Add(c.interval)
	case errors.Is(answer.Err, client.ErrNotRegistered):
		c.registered = false
		c.aliveAt = time.Now()
	default:
		c.moveOn()
		c.aliveAt = c.retryAt(retryDelay)
	}
}

// register makes one attempt. On failure it schedules a retry at the next node.
func (c *ephemeralClient) register(ctx context.Context) {
	if c.write(ctx, model.Register) == model.OK {
		c.registered = true
		c.aliveAt = time.Now().Add(c.interval)
		c.stay(c.jitter(stayHeartbeats * c.interval))
		return
	}
	c.aliveAt = c.retryAt(retryDelay)
}

// deregister stops the heartbeats and makes one attempt. On failure it sets c.going, so that the caller retries.
func (c *ephemeralClient) deregister(ctx context.Context) {
	c.wanted, c.registered, c.aliveAt = false, false, time.Time{}
	if c.going && c.connection != nil && c.connection.Published(c.service) == connected.Absent {
		c.going, c.unknown = false, 0 // the connection has redone it
		return
	}
	c.going = c.write(ctx, model.Deregister) != model.OK
}

// operate does one operation of the load.
func (c *ephemeralClient) operate(ctx context.Context) {
	c.operateAt = c.operateAt.Add(c.jitter(c.pace))
	read := c.random.Float64() < c.share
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
	case !c.registered || read || c.leaves && (c.foreign != nil || c.reregisters): // its update is a registration
		c.query(ctx, c.service, true, model.ReadLocal)
	case c.goes(now):
		c.deregister(ctx)
	default:
		c.update(ctx)
	}
	if now := time.Now(); c.operateAt.Before(now) {
		c.operateAt = now // a delayed client does not catch up
	}
}

// goes reports whether the client should deregister now, and draws its return time. It must return before it stops.
func (c *ephemeralClient) goes(now time.Time) bool {
	if !c.restless || now.Before(c.stays) || now.UnixNano() < c.redone.Load() {
		return false
	}
	c.back = now.Add(c.jitter(awayHeartbeats * c.interval))
	return c.stopAt.IsZero() || c.back.Add(2*c.pace).Before(c.stopAt)
}

// update gives the instance a new weight and version. Later registrations keep them.
func (c *ephemeralClient) update(ctx context.Context) {
	before := c.instance
	c.renew()
	if c.connection != nil || c.foreign != nil || c.reregisters {
		if c.write(ctx, model.Register) == model.Fail && c.foreign != nil {
			c.instance = before // an adapter's heartbeat may write the values that it is given
		}
		return
	}
	if c.ask(ctx, c.preferred, c.operation(model.Update)).Outcome != model.OK {
		c.instance = before
		c.moveOn()
	}
}

// write registers or deregisters at the preferred node. After an unknown outcome, the next write is marked as a retry.
func (c *ephemeralClient) write(ctx context.Context, call model.Call) model.Phase {
	operation := c.operation(call)
	operation.Repeats = c.unknown
	number := c.number()
	answer := c.ask(ctx, c.preferred, operation)
	if answer.Outcome == model.OK {
		c.unknown = 0
		return answer.Outcome
	}
	c.moveOn()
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

// recordRedo extends worker.recordRedo to track redone registrations of unknown outcome.
func (c *ephemeralClient) recordRedo(redo connected.Redo) func(client.Answer) {
	complete := c.worker.recordRedo(redo)
	return func(answer client.Answer) {
		if answer.Outcome == model.Unknown && !redo.Deregister {
			c.redone.Store(time.Now().Add(settling).UnixNano())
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
	c.instance.Weight = float64(1 + c.random.IntN(10))
	c.instance.Metadata = map[string]string{versionKey: fmt.Sprintf("%s-%d", c.name, c.number())}
	maps.Copy(c.instance.Metadata, c.lease)
}
