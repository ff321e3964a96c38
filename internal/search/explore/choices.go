package explore

import (
	"math/rand/v2"
	"time"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/seeded"
	"muster/scenarios"
)

// What the choices of a registry may need.
const (
	etcdLibrary  = "etcd's client library"
	chosenLeases = "leases that clients choose"
	markers      = "markers of expired instances"
	longPolls    = "watches by long polling"
	readModes    = "several read modes"
	presets      = "settings that muster changes"
)

// choices are the usages of a registry's driver: the options of its clients, and whether its server keeps its own
// defaults. They are drawn after the other usages. A case expects only what its choices promise.
var choices = []usage{
	{name: "new leases", percent: 50, needs: []string{etcdLibrary}, fits: (*Case).provides,
		add: func(c *Case, _ *rand.Rand) { c.load().Etcd.NewLeases = true },
		in:  func(c *Case) bool { return c.load().Etcd.NewLeases }},
	{name: "leaderless watches", percent: 50, needs: []string{etcdLibrary},
		add: func(c *Case, _ *rand.Rand) { c.load().Etcd.RequireLeader = new(false) },
		in:  func(c *Case) bool { return c.load().Etcd.RequireLeader != nil }},
	{name: "no keepalives", percent: 10, needs: []string{etcdLibrary}, add: noKeepalives,
		in: func(c *Case) bool { return c.load().Etcd.Keepalives != nil }},
	{name: "impatient keepalives", percent: 20, needs: []string{etcdLibrary},
		fits: func(c *Case) bool { return c.load().Etcd.Keepalives == nil },
		add:  func(c *Case, _ *rand.Rand) { c.load().Etcd.KeepaliveTimeout = 2 * time.Second },
		in:   func(c *Case) bool { return c.load().Etcd.KeepaliveTimeout > 0 }},
	// With the short timeout, a dead connection is noticed no later than by default.
	{name: "rare keepalives", percent: 50, needs: []string{etcdLibrary},
		fits: func(c *Case) bool { return c.load().Etcd.KeepaliveTimeout > 0 },
		add:  func(c *Case, _ *rand.Rand) { c.load().Etcd.KeepaliveTime = 15 * time.Second },
		in:   func(c *Case) bool { return c.load().Etcd.KeepaliveTime > 0 }},
	{name: "short lease", percent: 25, needs: []string{chosenLeases}, fits: (*Case).provides, add: shortLease,
		in: func(c *Case) bool { return c.load().Lease > 0 }},
	{name: "short markers", percent: 25, needs: []string{markers}, fits: (*Case).provides, add: shortMarkers,
		in: func(c *Case) bool { return c.load().MarkerTTL > 0 && c.load().MarkerTTL < watchedMarkerTTL }},
	{name: "watched markers", percent: 5, needs: []string{markers},
		fits: func(c *Case) bool { return c.provides() && c.load().MarkerTTL == 0 },
		add:  func(c *Case, _ *rand.Rand) { c.load().MarkerTTL = watchedMarkerTTL },
		in:   func(c *Case) bool { return c.load().MarkerTTL == watchedMarkerTTL }},
	{name: "reads through the leader", percent: 35, needs: []string{readModes}, fits: (*Case).provides,
		add: leaderReads, in: func(c *Case) bool { return len(c.load().EphemeralReadModes) > 0 }},
	{name: "long watches", percent: 40, needs: []string{longPolls},
		fits: func(c *Case) bool { return !c.load().WatchesLeader() }, // a deposed leader may hold such a query
		add:  func(c *Case, _ *rand.Rand) { c.load().WatchWait = 5 * time.Minute },
		in:   func(c *Case) bool { return c.load().WatchWait > 0 }},
	{name: "server defaults", percent: 30, needs: []string{presets},
		add: func(c *Case, _ *rand.Rand) { c.Scenario.Cluster.Defaults = scenarios.ServerDefaults },
		in:  func(c *Case) bool { return c.Scenario.Cluster.Defaults == scenarios.ServerDefaults }},
}

// noKeepalives makes the clients keep a connection to a machine that has lost power, as the library does by default.
func noKeepalives(c *Case, _ *rand.Rand) { c.load().Etcd.Keepalives = new(false) }

func shortLease(c *Case, random *rand.Rand) {
	load := c.load()
	load.Lease = seeded.Pick[time.Duration](random, 9, 12) * time.Second
	load.BeatInterval = load.Lease / 3
}

// shortMarkers lets faults outlast the markers that tell of expired instances.
func shortMarkers(c *Case, random *rand.Rand) { c.load().MarkerTTL = seconds(random, 5, 20) }

// watchedMarkerTTL has room for a fault that outlasts a lease, and for a watcher's recovery from that fault.
const watchedMarkerTTL = time.Minute

// mayMissMarkers reports whether a watcher may be away for longer than the markers that the clients have chosen. It
// does not depend on the plan, because the variations of a case must share its load.
func (c *Case) mayMissMarkers() bool {
	ttl := c.load().MarkerTTL
	away := c.Until - c.from() + c.Scenario.Bounds.OrDefaults().Converge
	returnsInTime := c.heals() && away <= ttl
	return ttl > 0 && !returnsInTime
}

// reliesOnMarkers reports whether the case may have watchers although its clients have shortened the markers.
func (c *Case) reliesOnMarkers() bool { return c.load().MarkerTTL > 0 && !c.mayMissMarkers() }

// leaderReads sends some or all look-ups of ephemeral services through the leader. With all, watches go there too.
func leaderReads(c *Case, random *rand.Rand) {
	c.load().EphemeralReadModes = seeded.Pick(random,
		[]model.ReadMode{model.ReadLeader},
		[]model.ReadMode{model.ReadLocal, model.ReadLeader, model.ReadLinearizable})
}

// dropUnpromised removes the expectations that the clients' options or a single node void, and the clients that nothing
// could judge then.
func (c *Case) dropUnpromised() {
	load := c.load()
	if !c.isCluster() {
		c.ignore(verdict.Spread)
	}
	if c.mayMissMarkers() { // a watcher that misses an expiry lists that instance for ever
		load.Variety.Watchers = false
		load.Variety.Consumers = 0
		c.ignore(verdict.Pushed)
	}
}

// oneNodeEvery is how many cases of a registry there are for each with a single node.
const oneNodeEvery = 8

// maybeOneNode may give a registry's case a single node, which no replica can repair or hide. It must come before the
// usages.
func (s Space) maybeOneNode(c *Case, random *rand.Rand) {
	if s.has(singleNode) && random.IntN(oneNodeEvery) == 0 {
		c.Scenario.Cluster.Nodes = 1
	}
}

func (c *Case) isCluster() bool { return c.Scenario.Cluster.Nodes > 1 }
