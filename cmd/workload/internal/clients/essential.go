package clients

import (
	"cmp"
	"context"
	"slices"
	"time"

	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// Checkers need some writes, a linearizable read and a deregistered ephemeral instance. Most loads produce them by
// chance. The others get the operations in this file, in addition to those that their rate and read share ask for.
const (
	// A load writes rarely if its share of reads is above mostlyReads, or if a client can expect fewer than fewWrites
	// writes. A load that never stops is taken to run for usualLength.
	mostlyReads = 0.75
	fewWrites   = 5
	usualLength = 40 * time.Second
	// openingWrites is how many writes of each kind such a load begins with. A persistent client pauses for about
	// openingPause before each.
	openingWrites = 12
	openingPause  = 50 * time.Millisecond
	// An absence begins absentAfter after the warm-up, if it fits there. It lasts absentFor, three times the default of
	// bounds.sync.
	absentAfter = 20 * time.Second
	absentFor   = 15 * time.Second
)

// writesRarely reports whether a load has operations, but may draw too few writes for a verdict.
func writesRarely(load model.Load) bool {
	busy := cmp.Or(load.Stop, load.WarmUp+usualLength) - load.WarmUp
	writes := load.OperationsPerSecond * (1 - load.ReadShare) * busy.Seconds()
	return load.OperationsPerSecond > 0 &&
		(load.ReadShare > mostlyReads || writes < fewWrites*float64(load.EphemeralInstances()+load.PersistentClients))
}

// openingWritesOf returns how many writes a client begins with, given the number of clients of its kind.
func openingWritesOf(load model.Load, clients, number int) int {
	if !writesRarely(load) || number > openingWrites {
		return 0
	}
	return (openingWrites + clients - number) / clients
}

// begin writes until the client's opening writes are acknowledged, and then reads them. It returns early if the client
// must stop.
func (c *persistentClient) begin(ctx context.Context) {
	for moment := c.At(c.Load.WarmUp); ; {
		moment = moment.Add(c.Jitter(openingPause))
		if !c.end.IsZero() && !moment.Before(c.end) || !c.Until(ctx, moment) || c.MustStop() {
			return
		}
		before := c.acknowledged
		switch {
		case before >= c.opening:
			c.read(ctx)
			return
		case c.open != nil:
			c.write(ctx, *c.open)
		default:
			c.write(ctx, c.draw())
		}
		switch moment = time.Now(); {
		case c.open != nil:
			moment = c.open.againAt
		case c.writeAt.After(moment):
			moment = c.writeAt
		case c.acknowledged == before:
			moment = moment.Add(worker.FirstBackoff)
		}
	}
}

// conclude makes a linearizable read at the stop, if the load asks for such reads and none has succeeded.
func (c *persistentClient) conclude(ctx context.Context) {
	queries := c.pace > 0 && c.Load.ReadShare > 0
	if queries && slices.Contains(c.reads, model.ReadLinearizable) && !c.History.HasRead() {
		c.Query(ctx, c.service, false, model.ReadLinearizable)
	}
}

// departing returns the number of the ephemeral client that must deregister, or 0. If another is likely to do so for
// long enough, it is only a substitute, and leaves at the stop if none has.
func departing(load model.Load) (number int, substitute bool) {
	if load.OperationsPerSecond == 0 || load.Leaving > 0 && load.Stop > 0 {
		return 0, false
	}
	var restless, steady int // the last of each sort that never falls silent
	for number := load.EphemeralClients; number > 0 && (restless == 0 || steady == 0); number-- {
		switch {
		case slices.ContainsFunc(load.Silences, func(s model.Silence) bool { return s.Client == number }):
		case mayBeRestless(load, number):
			restless = cmp.Or(restless, number)
		default:
			steady = cmp.Or(steady, number)
		}
	}
	expires := slices.ContainsFunc(load.Silences, func(s model.Silence) bool { return s.For == 0 })
	if restless+steady == 0 && !expires {
		return load.EphemeralClients, false
	}
	returns := load.Stop == 0 || load.WarmUp+(stayHeartbeats+awayHeartbeats)*load.BeatInterval <= load.Stop
	return cmp.Or(steady, restless),
		restless > 0 && returns && !writesRarely(load) && awayHeartbeats*load.BeatInterval > absentFor/2
}

// planDeparture makes the client leave when the load stops, since faults are usually over by then. If the load never
// stops or has no other instance to list, or if a silence needs the instance, the client is absent for a while instead.
func (c *ephemeralClient) planDeparture() {
	if c.load.Stop > 0 && c.load.EphemeralClients > 1 && len(c.silences) == 0 {
		c.leaves = true
	} else if from, fits := absence(*c.load, c.silences); fits {
		c.absentAt = c.At(from)
	}
}

// absence returns the beginning of an absence that avoids a client's silences and ends before the stop, and reports
// whether there is room for one.
func absence(load model.Load, silences []model.Silence) (from time.Duration, fits bool) {
	const margin = 2 * time.Second // for the client to register
	times := []time.Duration{load.WarmUp + absentAfter}
	for _, s := range silences {
		times = append(times, s.From+s.For+margin, s.From-margin-absentFor)
	}
	for _, from := range append(times, load.Stop-margin-absentFor) {
		overlaps := func(s model.Silence) bool { return s.From < from+absentFor+margin && from < s.From+s.For }
		if from >= load.WarmUp+margin && (load.Stop == 0 || from+absentFor < load.Stop) &&
			!slices.ContainsFunc(silences, overlaps) {
			return from, true
		}
	}
	return 0, false
}

// beAbsent deregisters the client's instances, does nothing for a while, and registers them again.
func (c *ephemeralClient) beAbsent(ctx context.Context) {
	c.absentAt = time.Time{}
	if c.hasStopped || slices.ContainsFunc(c.all, func(one *ephemeralClient) bool { return !one.mayLeave() }) {
		return
	}
	for _, one := range c.all {
		one.leave(ctx)
	}
	if !c.Until(ctx, time.Now().Add(absentFor)) {
		return
	}
	for _, one := range c.all {
		one.wanted = true
		one.renew()
		one.register(ctx)
	}
}
