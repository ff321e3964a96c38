package clients

import (
	"context"
	"fmt"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/naming"
	"muster/cmd/workload/internal/worker"
	"muster/model"
)

const (
	// slots is the number of addresses that a persistent client chooses from.
	slots = 3
	// registerShare is the share of writes to a registered address that register it again. The rest deregister it.
	registerShare = 0.7
	// Each client also registers addresses that it never touches again: the first immediately, the next after about
	// onceEvery. The pause grows by a quarter each time, so that lists stay short in long runs.
	onceEvery = 5 * time.Second
	// disabledShare is the share of registrations that are disabled, if the load has scopes.
	disabledShare = 0.1
)

// persistentClient writes persistent instances of a service that it shares with other clients, and queries the service.
//
// A write of unknown outcome may take effect now, much later or never. A checker must allow each case, so every
// open write can hide a wrong list. These rules keep such writes few:
//
//   - Each instance has one writer, and a client does one thing at a time.
//   - After an unknown outcome, the client repeats the same write at the next node until it is acknowledged. Meanwhile
//     it only reads. Retries are marked and have the same effect, so a client never has two different writes open.
//   - After that acknowledgement, the client leaves the instance alone for the settling time and uses another address.
//     A late earlier attempt would otherwise undo newer writes.
//
// Most addresses are written again and again, which would hide a lost write. So some are written only once.
type persistentClient struct {
	*worker.Worker
	// owner is nil unless operations can name the client.
	owner   *owner
	service model.Service
	ip      string        // of all its instances
	pace    time.Duration // mean time between operations; 0: no operations
	reads   []model.ReadMode
	first   time.Time
	end     time.Time // zero: never
	owned   []slot
	open    *openWrite
	// writeAt is when it writes again after it has abandoned a write.
	writeAt time.Time
	// onceAt is when the next write-once address is due, and oncePause the mean pause after that.
	onceAt    time.Time
	oncePause time.Duration
	// opening is the number of writes that it begins with. acknowledged counts all its successful writes.
	opening, acknowledged int
}

// slot is an address that the client owns.
type slot struct {
	registered bool
	cluster    string
	// once is true for an address that is written only once.
	once bool
	// quiet is the end of the settling time after a write of unknown outcome.
	quiet time.Time
}

// openWrite is a write whose outcome is not known yet.
type openWrite struct {
	slot      int
	operation model.Record
	backoff   time.Duration
	againAt   time.Time
}

// joinPersistent adds the persistent clients, and returns their services.
func (r *roster) joinPersistent() []model.Service {
	services, paced := r.Services().Persistent(), r.Load.EphemeralClients+r.Load.PersistentClients
	for i := range r.Load.PersistentClients {
		r.join(fmt.Sprintf("p%d", i+1), r.placement.Persistent[i], func(w *worker.Worker) (actor, error) {
			c := newPersistentClient(w, paced, i+1, services[i%len(services)])
			c.owner = r.admit(w)
			return c, w.Connect(c.service.Namespace, nil)
		})
	}
	return services
}

func newPersistentClient(w *worker.Worker, clients, number int, service model.Service) *persistentClient {
	load := w.Load
	c := &persistentClient{
		Worker: w, service: service, ip: naming.PersistentClients.Address(number), pace: paceOf(load, clients),
		reads: load.ReadModesOf(false), oncePause: onceEvery,
		opening: openingWritesOf(load, load.PersistentClients, number),
	}
	c.first = c.At(load.WarmUp + time.Duration(c.Random.Float64()*float64(c.pace)))
	if load.Stop > 0 {
		c.end = c.At(load.Stop)
	}
	return c
}

// work performs operations until the stop time. A delayed client does not catch up.
func (c *persistentClient) work(ctx context.Context) {
	if c.opening > 0 {
		c.begin(ctx)
		if now := time.Now(); c.first.Before(now) {
			c.first = now
		}
	}
	for moment := c.first; c.pace > 0 && (c.end.IsZero() || moment.Before(c.end)); {
		if !c.Until(ctx, moment) {
			return
		}
		if c.MustStop() {
			c.Event(model.Record{Call: model.ClientStopped})
			return
		}
		c.operate(ctx)
		moment = moment.Add(c.Jitter(c.pace))
		if now := time.Now(); moment.Before(now) {
			moment = now
		}
	}
	if !c.end.IsZero() && c.Until(ctx, c.end) {
		c.conclude(ctx)
		c.Event(model.Record{Call: model.ClientStopped})
	}
}

// operate does one operation of the load.
func (c *persistentClient) operate(ctx context.Context) {
	switch read := c.Random.Float64() < c.Load.ReadShare; {
	case c.open != nil && !time.Now().Before(c.open.againAt):
		c.write(ctx, *c.open)
	case c.open != nil || read || time.Now().Before(c.writeAt):
		c.read(ctx)
	default:
		wrote := c.owner.unlessOperated(func(returned bool) {
			if returned {
				c.retireSlots()
			}
			c.write(ctx, c.draw())
		})
		if !wrote {
			c.read(ctx)
		}
	}
}

func (c *persistentClient) read(ctx context.Context) {
	c.Query(ctx, c.service, false, c.reads[c.Random.IntN(len(c.reads))])
}

// retireSlots makes the client use new addresses. An operator's update overrides the values of later registrations, so
// lists could not show whether those took effect.
func (c *persistentClient) retireSlots() {
	for at := range c.owned {
		c.owned[at].once = true
	}
}

func (c *persistentClient) draw() openWrite {
	at := c.nextSlot()
	instance := model.Instance{
		IP: c.ip, Port: 8080 + at, Cluster: c.owned[at].cluster, Weight: 1, Healthy: true, Enabled: true,
	}
	operation := model.Record{Call: model.Deregister, Service: c.service, Instance: &instance}
	if !c.owned[at].registered || c.Random.Float64() < registerShare {
		operation.Call = model.Register
		instance.Metadata = map[string]string{naming.VersionKey: nextVersion(c.Worker)}
		if v := c.Load.Variety; v.Ballast && v.Batchers == 0 {
			instance.Metadata = withBallast(instance.Metadata, v.Basic)
		}
		if c.Load.Variety.Scopes {
			instance.Weight = draw.Weight(c.Random)
			instance.Enabled = c.owned[at].once || c.Random.Float64() >= disabledShare
		}
	}
	return openWrite{slot: at, operation: operation, backoff: worker.FirstBackoff}
}

// nextSlot chooses the address of the next write.
func (c *persistentClient) nextSlot() int {
	now := time.Now()
	if c.Load.RewriteAll || now.Before(c.onceAt) {
		return c.freeSlot()
	}
	c.onceAt = now.Add(c.Jitter(c.oncePause))
	c.oncePause += c.oncePause / 4
	return c.addSlot(true)
}

// addSlot adds an address and returns its index.
func (c *persistentClient) addSlot(once bool) int {
	added := slot{cluster: model.DefaultCluster, once: once}
	if c.Load.Variety.Scopes {
		added.cluster = draw.OneOf(c.Random, clusters...)
	}
	c.owned = append(c.owned, added)
	return len(c.owned) - 1
}

// freeSlot chooses an address that is not settling. It adds addresses if too few are free.
func (c *persistentClient) freeSlot() int {
	var free []int
	for at, s := range c.owned {
		if !s.once && !time.Now().Before(s.quiet) {
			free = append(free, at)
		}
	}
	for len(free) < slots {
		free = append(free, c.addSlot(false))
	}
	return free[c.Random.IntN(len(free))]
}

// write sends or retries a write, and updates the client's state from the outcome.
func (c *persistentClient) write(ctx context.Context, w openWrite) {
	number := c.NextNumber()
	answer := c.Ask(ctx, c.Preferred, w.operation)
	if answer.Outcome == model.OK {
		c.acknowledged++
		c.owned[w.slot].registered = w.operation.Call == model.Register
		if c.open != nil {
			c.owned[w.slot].quiet = time.Now().Add(settling)
		}
		c.open = nil
		return
	}
	c.MoveOn()
	switch {
	case answer.Outcome == model.Fail && c.open == nil:
		if c.owned[w.slot].once {
			c.onceAt = time.Now().Add(worker.FirstBackoff)
		}
		return // it did not happen, and nothing is open
	case c.Abandons():
		c.owned[w.slot].quiet = time.Now().Add(settling)
		c.writeAt = c.RetryAt(0)
		return
	case c.open == nil:
		w.operation.Repeats = number
	}
	w.againAt = c.RetryAt(w.backoff)
	w.backoff = min(2*w.backoff, worker.MaxBackoff)
	c.open = &w
}
