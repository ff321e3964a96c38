package explore

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// usage is one way in which a case may use the registry. Each is drawn on its own (swarm testing), so that any two
// meet in some cases, and each is sometimes absent and cannot hide the effects of another.
type usage struct {
	name string
	// percent is its chance in the cases that it fits.
	percent int
	// mixes is set if it costs little and hides nothing, so that dense cases have it more often.
	mixes bool
	// witness is set if its clients only make visible what a node has missed.
	witness bool
	// needs names what the nodes must offer; see Space.has.
	needs []string
	// fits, if not nil, reports whether the usage makes sense together with the earlier ones.
	fits func(*Case) bool
	add  clients
	// in reports whether a case has the usage. It reads only what a corpus stores.
	in func(*Case) bool
}

// mix changes the chances of the usages for one case. A bug often needs several usages, whose chances multiply while
// their costs only add up. But sparse cases try the most faults for their cost.
type mix struct {
	// density multiplies the odds of the usages that mix.
	density float64
	// percents replaces the chances of some usages, by name.
	percents map[string]int
}

// checkup tests every duty of every node after the faults, with as few requests as possible.
var checkup = mix{3, map[string]int{
	"providers": 100, "visitors": 100, "servers": 85, "late outage": 100, "low rate": 100, "standing fault": 40,
	"writers": 0, "shared services": 0, "ballast": 0, "administration": 0, "late silence": 0, "leases": 0,
}}

var mixes = []mix{{density: 1}, {density: 1}, {density: 3}, {density: 9}, checkup}

// registryOdds multiplies the odds of some usages for a Space.Registry. Without audits of its own, a server shows a
// missed push or expiry only to the clients that wait for one. Released servers are expensive even when idle.
var registryOdds = map[string]float64{
	"shared services": 2, "consumers": 4, "watchers": 3, "providers": 2, "silences": 3,
	"long quiet": 0.3, "long aftermath": 0.3,
}

// chance returns the probability of a usage in a case that it fits.
func (m mix) chance(u usage) float64 {
	if percent, replaced := m.percents[u.name]; replaced {
		return float64(percent) / 100
	}
	with, without := float64(u.percent), float64(100-u.percent)
	if u.mixes {
		with *= m.density
	}
	return with / (with + without)
}

// clients changes a case, and expects the properties that the change tests.
type clients func(*Case, *rand.Rand)

// usages are drawn in this order: the frame, the clients, their behaviour, events, the settings of the nodes, and the
// background.
var usages = []usage{
	{name: "long faults", percent: 42, add: longFaults, in: (*Case).slow},
	{name: "single fault", percent: 45, fits: (*Case).slow, add: singleFault,
		in: func(c *Case) bool { return c.Single }},
	{name: "more nodes", percent: 15, fits: (*Case).isCluster, add: moreNodes,
		in: func(c *Case) bool { return c.Scenario.Cluster.Nodes > 3 }},
	{name: "nacos1", percent: 18, needs: []string{profileFlag, anyProfile}, add: nacos1, in: (*Case).nacos1},
	{name: "standing fault", percent: 100 / standingEvery, fits: (*Case).isCluster, add: (*Case).drawStanding,
		in: func(c *Case) bool { return c.Standing != nil }},

	{name: "writers", percent: 33, mixes: true, needs: []string{persistence}, add: writers,
		in: func(c *Case) bool { return c.load().PersistentClients > 0 }},
	{name: "providers", percent: 45, mixes: true, add: providers, in: (*Case).heartbeats},
	{name: "shared services", percent: 24, mixes: true, needs: []string{sharing}, add: sharedServices,
		in: (*Case).shares},
	{name: "consumers", percent: 70, mixes: true, needs: []string{subscriptions}, fits: (*Case).shares, add: consumers,
		in: func(c *Case) bool { return c.variety().Consumers > 0 }},
	{name: "operators", percent: 70, mixes: true, needs: []string{nacosAPI}, fits: (*Case).shares, add: operators,
		in: func(c *Case) bool { return c.variety().Operators > 0 }},
	{name: "servers", percent: 16, mixes: true, needs: []string{nacosAPI}, add: servers, in: (*Case).probes},
	{name: "rivals", percent: 35, mixes: true, needs: []string{persistence}, add: rivals,
		in: func(c *Case) bool { return c.variety().Rivals > 0 }},
	{name: "batches", percent: 35, mixes: true, needs: []string{someGRPC, batchRequests}, add: batchers,
		in:   (*Case).batches,
		fits: func(c *Case) bool { return c.nacos2() && c.heartbeats() }},
	option("ballast", 12, (*Case).batches, func(v *model.Variety) *bool { return &v.Ballast }, largeBatches),
	{name: "large values", percent: 20, needs: []string{basicCalls}, fits: (*Case).shares,
		add: func(c *Case, _ *rand.Rand) { c.variety().Ballast = true },
		in:  func(c *Case) bool { return c.variety().Ballast && c.variety().Basic }},
	{name: "watchers", percent: 60, mixes: true, witness: true, needs: []string{sharing, subscriptions}, add: watchers,
		in: func(c *Case) bool { return c.variety().Watchers }},
	{name: "sparse writes", percent: 40, mixes: true, witness: true, needs: []string{persistence}, add: sparseWriter,
		in: func(c *Case) bool { return c.variety().Sparse }},
	{name: "maintenance", percent: 25, needs: []string{raftRoute}, add: maintenance,
		in: func(c *Case) bool { return c.variety().Maintenance > 0 }},
	{name: "administration", percent: 20, mixes: true, needs: []string{serviceRoutes, switchRoutes},
		add: administration,
		in:  func(c *Case) bool { return c.variety().Administration }},

	{name: "gRPC", percent: 35, needs: []string{anyProtocol}, fits: (*Case).nacos2, add: overGRPC,
		in: func(c *Case) bool { return c.load().Protocol == model.GRPC }},
	{name: "mixed protocols", percent: 45, mixes: true, needs: []string{anyProtocol, grpcRequests}, add: mixedProtocols,
		fits: func(c *Case) bool { return c.nacos2() && c.load().Protocol != model.GRPC },
		in:   func(c *Case) bool { return c.variety().GRPCShare > 0 }},
	api(2, 25, version2),
	api(3, 45, version2, version3),
	mixing(option("scopes", 58, nil, func(v *model.Variety) *bool { return &v.Scopes })),
	mixing(option("retries", 50, nil, func(v *model.Variety) *bool { return &v.Retries })),
	option("roaming", 35, nil, func(v *model.Variety) *bool { return &v.Roaming }),
	mixing(option("subscribing", 50, (*Case).connects,
		func(v *model.Variety) *bool { return &v.Subscribing }, nacosAPI)),
	option("small changes", 60, func(c *Case) bool { return c.shares() || c.batches() },
		func(v *model.Variety) *bool { return &v.SmallChanges }),
	mixing(option("full heartbeats", 35, (*Case).heartbeatsOverHTTP,
		func(v *model.Variety) *bool { return &v.FullHeartbeats }, fullHeartbeats)),
	mixing(option("always full heartbeats", 35, (*Case).heartbeatsOverHTTP,
		func(v *model.Variety) *bool { return &v.AlwaysFullHeartbeats }, fullHeartbeats)),
	mixing(option("older pushes dropped", 60, (*Case).connects,
		func(v *model.Variety) *bool { return &v.DropOlderPushes }, nacosAPI)),
	mixing(option("leases", 35, (*Case).heartbeatsOverHTTP,
		func(v *model.Variety) *bool { return &v.Leases }, ownTimeouts)),
	mixing(option("patches", 65, func(c *Case) bool { return c.shares() && c.nacos2() },
		func(v *model.Variety) *bool { return &v.Patches }, patchRoutes)),
	mixing(option("omissions", 60, nil, func(v *model.Variety) *bool { return &v.Omissions }, omittedParameters)),
	mixing(option("extremes", 30, (*Case).shares, func(v *model.Variety) *bool { return &v.Extremes }, extremeValues)),
	mixing(option("lapses", 40, func(c *Case) bool { return c.shares() && c.load().Protocol != model.GRPC },
		func(v *model.Variety) *bool { return &v.Lapses })),
	mixing(option("repeats", 50, func(c *Case) bool { return c.shares() || c.batches() || c.variety().Rivals > 0 },
		func(v *model.Variety) *bool { return &v.Repeats })),
	probe(model.ProbeHTTP, 50, (*Case).probes, httpChecks),
	probe(model.ProbeBusy, 30, (*Case).probes, httpChecks),
	probe(model.ProbeMixed, 40, func(c *Case) bool { return c.load().ServersAlsoIn != "" }, httpChecks),
	probe(model.ProbeNone, 25, func(c *Case) bool { return c.probes() && c.nacos2() }, manualHealth),
	{name: "logins", percent: 12, needs: []string{loginRoute}, fits: (*Case).heals, add: logins,
		in: (*Case).logsIn},
	{name: "short timeouts", percent: 50, fits: func(c *Case) bool { return !c.provides() }, add: shortTimeouts,
		in: func(c *Case) bool { return c.load().Timeout < usualTimeout }},
	{name: "long timeouts", percent: 25,
		fits: func(c *Case) bool { return c.writes() && c.load().Timeout == usualTimeout },
		add:  func(c *Case, _ *rand.Rand) { c.load().Timeout = longTimeout },
		in:   func(c *Case) bool { return c.load().Timeout == longTimeout }},
	{name: "early stop", percent: 35, fits: (*Case).heals, add: earlyStop,
		in: func(c *Case) bool { return c.load().Stop <= c.Until }},
	{name: "late work", percent: 35, fits: func(c *Case) bool { return c.load().Stop > c.Until }, add: lateWork,
		in: func(c *Case) bool { return c.load().Stop > c.settled() }},
	{name: "long quiet", percent: 6, fits: (*Case).shares, add: longQuiet,
		in: func(c *Case) bool { return c.variety().QuietFor > 0 }},
	{name: "long aftermath", percent: 8, fits: func(c *Case) bool { return !c.heals() && c.provides() },
		add: longAftermath, in: func(c *Case) bool { return !c.heals() && c.outlastsTimers() }},
	{name: "low rate", percent: 20, add: lowRate, in: func(c *Case) bool { return c.rate() <= 3 }},

	{name: "departures", percent: 75, mixes: true, fits: (*Case).heartbeats, add: departures,
		in: func(c *Case) bool { return c.load().Leaving > 0 }},
	{name: "silences", percent: 40, mixes: true, fits: (*Case).heartbeats, add: silentClients, in: (*Case).fallsSilent},
	{name: "late silence", percent: 65, mixes: true, fits: (*Case).fallsSilent, add: lateSilence,
		in: func(c *Case) bool {
			return slices.ContainsFunc(c.load().Silences, func(s model.Silence) bool { return s.From > c.Until })
		}},
	{name: "visitors", percent: 10, needs: []string{nacosAPI}, fits: (*Case).heartbeats, add: visitors,
		in: (*Case).hasVisitors},
	{name: "late outage", percent: 60, mixes: true, fits: (*Case).probes, add: lateOutage, in: func(c *Case) bool {
		return slices.ContainsFunc(c.load().Outages, func(o model.Outage) bool { return o.From > c.Until })
	}},

	{name: "snapshots", percent: 65, needs: []string{snapshotFlag}, add: snapshots,
		in: func(c *Case) bool { return slices.Contains(c.Scenario.Cluster.Arguments, snapshotFlag) }},
	// This costs up to five more simulated minutes.
	{name: "leak check", percent: 22, fits: (*Case).heals,
		add: func(c *Case, _ *rand.Rand) { c.expect(verdict.Released) },
		in:  func(c *Case) bool { return c.Scenario.Expect[verdict.Released] == verdict.Holds }},

	{name: "resegmenting", percent: 35, add: func(c *Case, _ *rand.Rand) { c.Scenario.Cluster.Resegment = true },
		in: func(c *Case) bool { return c.Scenario.Cluster.Resegment }},
	{name: "latency", percent: 50, add: latency, in: hasBackground(run.KindSlowLink)},
	{name: "scrambled datagrams", percent: 20, needs: []string{nacosAPI}, add: scrambledDatagrams,
		in: hasBackground(run.KindDuplicatingLink),
		fits: func(c *Case) bool {
			return c.variety().Consumers > 0 || c.variety().Watchers && c.load().Protocol != model.GRPC
		}},
	{name: "sync time", percent: 40, needs: []string{persistence}, add: syncTime, in: hasBackground(run.KindSlowDisk)},
	{name: "clock jumps", percent: 50, needs: []string{nacosAPI}, add: clockJumps, in: hasBackground(run.KindClockJump),
		fits: func(c *Case) bool { return !c.logsIn() }},
}

// option returns the usage that sets a boolean field of the variety.
func option(name string, percent int, fits func(*Case) bool, field func(*model.Variety) *bool, needs ...string) usage {
	return usage{
		name: name, percent: percent, needs: needs, fits: fits,
		add: func(c *Case, _ *rand.Rand) { *field(c.variety()) = true },
		in:  func(c *Case) bool { return *field(c.variety()) },
	}
}

func mixing(u usage) usage {
	u.mixes = true
	return u
}

// api returns the usage of the HTTP API up to a version.
func api(version, percent int, needs ...string) usage {
	return usage{
		name: "API " + strconv.Itoa(version), percent: percent, needs: needs, fits: (*Case).nacos2,
		add: func(c *Case, _ *rand.Rand) { c.variety().NewestAPI = version },
		in:  func(c *Case) bool { return c.variety().NewestAPI >= version },
	}
}

// probe returns the usage of a kind of health check.
func probe(kind model.Probe, percent int, fits func(*Case) bool, needs ...string) usage {
	return usage{
		name: "probe " + string(kind), percent: percent, needs: needs, fits: fits,
		add: func(c *Case, _ *rand.Rand) { c.variety().Probe = kind },
		in:  func(c *Case) bool { return c.variety().Probe == kind },
	}
}

// uses returns the names of the case's usages, in a fixed order. That of a store has one, for its kind and its cluster.
func (c *Case) uses() (names []string) {
	if c.load().Store != "" {
		return []string{c.storeUsage()}
	}
	for _, u := range slices.Concat(usages, choices) {
		if u.in(c) {
			names = append(names, u.name)
		}
	}
	if !c.isCluster() {
		names = append(names, "one node")
	}
	return names
}

// longFaults leaves time for faults that outlast the timers of ephemeral instances.
func longFaults(c *Case, random *rand.Rand) { c.endFaultsAfter(seconds(random, 20, 65)) }

func moreNodes(c *Case, random *rand.Rand) { c.Scenario.Cluster.Nodes = seeded.Pick(random, 4, 5) }

func nacos1(c *Case, _ *rand.Rand) {
	c.Scenario.Profiles[0] = scenarios.Nacos1
	c.startWith(profileFlag, string(scenarios.Nacos1))
}

// writers adds clients of persistent instances. Raft reacts within a second, so their rate is high.
func writers(c *Case, random *rand.Rand) {
	load := c.load()
	load.PersistentServices = 1 + random.IntN(2)
	load.PersistentClients = load.PersistentServices * seeded.Pick(random, 3, 4)
	load.OperationsPerSecond, load.ReadShare = seeded.Pick(random, 10.0, 25, 60), seeded.Pick(random, 0.3, 0.5, 0.7)
	c.expect(verdict.Linearizable, verdict.Durable)
}

// providers adds clients of ephemeral instances.
func providers(c *Case, random *rand.Rand) {
	load := c.load()
	load.EphemeralServices, load.EphemeralClients = 1+random.IntN(2), max(load.EphemeralClients, 6+random.IntN(4))
	if load.PersistentClients == 0 {
		load.OperationsPerSecond, load.ReadShare = seeded.Pick(random, 4.0, 6), 0.3
	}
	c.expect(verdict.Converged, verdict.NoLoss, verdict.Kept, verdict.Spread, verdict.NoGhost)
}

// sharedServices adds the clients that have instances in several services, and change all their fields.
func sharedServices(c *Case, random *rand.Rand) {
	c.variety().Providers = 4 + random.IntN(4)
	c.variety().Pace = seeded.Pick(random, time.Second/2, time.Second, 2*time.Second)
	c.expect(verdict.Linearizable, verdict.Durable, verdict.Converged, verdict.NoLoss, verdict.NoGhost,
		verdict.Spread, verdict.Services)
}

func consumers(c *Case, random *rand.Rand) {
	c.variety().Consumers = 3 + random.IntN(4)
	c.expect(verdict.Pushed)
}

func operators(c *Case, _ *rand.Rand) { c.variety().Operators = 2 }

// servers adds servers that the registry has to probe. One goes down for a while. Three do so permanently, because
// each node probes only its share.
func servers(c *Case, random *rand.Rand) {
	load := c.load()
	load.Servers, load.ServersAlsoIn = 5, seeded.Pick(random, "", "staging")
	load.Outages = []model.Outage{
		{Server: 1, From: c.duringFaults(random), For: seconds(random, 5, 20)},
		{Server: 2, From: c.duringFaults(random)},
		{Server: 3, From: c.duringFaults(random)},
		{Server: 4, From: c.duringFaults(random)},
	}
	c.expect(verdict.Probed, verdict.Durable)
}

// rivals adds writers of the same instances at every node.
func rivals(c *Case, random *rand.Rand) {
	v := c.variety()
	v.Rivals, v.RivalPace = 2*c.Scenario.Cluster.Nodes, seeded.Pick(random, time.Second/5, time.Second/2)
	c.expect(verdict.Linearizable, verdict.Durable)
}

func batchers(c *Case, random *rand.Rand) { c.variety().Batchers = 1 + random.IntN(2) }

func sparseWriter(c *Case, _ *rand.Rand) {
	c.variety().Sparse = true
	c.expect(verdict.Durable)
}

func watchers(c *Case, _ *rand.Rand) {
	c.variety().Watchers = true
	c.expect(verdict.Pushed)
}

func maintenance(c *Case, random *rand.Rand) {
	c.variety().Maintenance = seeded.Pick(random, time.Second/2, 2*time.Second, 5*time.Second)
}

func administration(c *Case, _ *rand.Rand) {
	c.variety().Administration = true
	c.expect(verdict.Services)
}

func mixedProtocols(c *Case, random *rand.Rand) {
	c.variety().GRPCShare = seeded.Pick(random, 0.4, 0.6, 0.7)
}

// logins turns on authentication. Clients that need more than one namespace log in as the administrator.
func logins(c *Case, _ *rand.Rand) {
	cluster, v := &c.Scenario.Cluster, c.variety()
	*cluster = cluster.WithAccounts()
	if v.Scopes || v.Shares() || v.Maintenance > 0 || v.Administration || c.probes() {
		cluster.Accounts.Login = scenarios.Login{Name: "nacos", Password: "nacos"}
	}
}

// lateOutage adds servers that die after the faults, when a restarted or a newly responsible node must notice them.
func lateOutage(c *Case, random *rand.Rand) {
	load := c.load()
	for range c.Scenario.Cluster.Nodes {
		load.Servers++
		load.Outages = append(load.Outages, model.Outage{Server: load.Servers, From: c.afterFaults(random)})
	}
}

// overGRPC also adds subscribers to the providers' services. Over HTTP these would back off for up to a minute, which
// is not the registry's fault.
func overGRPC(c *Case, _ *rand.Rand) { c.Scenario = c.Scenario.Over(model.GRPC) }

// shortTimeouts keeps clients busy during faults, and leaves more writes with an unknown outcome.
func shortTimeouts(c *Case, random *rand.Rand) {
	c.load().Timeout = seeded.Pick(random, time.Second/4, time.Second)
}

// earlyStop ends the writes before the faults end, so that no later write repairs a missed push or sync.
func earlyStop(c *Case, random *rand.Rand) {
	c.load().Stop = max(c.duringFaults(random), c.duringFaults(random))
}

// lateWork lets the clients continue, and depart, after the recovery, when most properties apply.
func lateWork(c *Case, random *rand.Rand) {
	c.load().Stop = max(c.load().Stop, c.settled()+seconds(random, 2, 15))
}

// longQuiet adds a phase without changes that outlasts every lease and timer of a node.
func longQuiet(c *Case, random *rand.Rand) {
	v := c.variety()
	v.QuietFrom, v.QuietFor = seeded.Pick(random, (faultsFrom+c.Until)/2, c.settled()), scenarios.LongQuiet
	c.load().Stop = v.QuietFrom + v.QuietFor + 15*time.Second
}

// lowRate leaves most data unchanged for longer than a fault lasts.
func lowRate(c *Case, random *rand.Rand) {
	load := c.load()
	load.OperationsPerSecond = min(load.OperationsPerSecond, seeded.Pick(random, 0.5, 1))
	load.Variety.RivalPace = 2 * time.Duration(load.Variety.Rivals) * time.Second
	if c.shares() {
		load.Variety.Pace = time.Duration(load.Variety.Providers) * time.Second
	}
}

func departures(c *Case, random *rand.Rand) { c.load().Leaving = 1 + random.IntN(3) }

// silentClients makes one provider fall silent permanently, and one for a while.
func silentClients(c *Case, random *rand.Rand) {
	first := 1 + random.IntN(2)
	c.load().Silences = []model.Silence{
		{Client: first, From: c.duringFaults(random)},
		{Client: 3 - first, From: c.duringFaults(random), For: seconds(random, 10, 40)},
	}
	c.expect(verdict.Expiry)
}

// lateSilence makes a provider fall silent after the faults.
func lateSilence(c *Case, random *rand.Rand) {
	c.load().Silences = append(c.load().Silences, model.Silence{Client: 3, From: c.afterFaults(random)})
}

// snapshots keeps the log so short that a node needs a snapshot after a few seconds of absence.
func snapshots(c *Case, random *rand.Rand) {
	entries := seeded.Pick(random, 2, 2, 4, 8)
	if min(c.rate(), c.highestRate()) > 20 {
		entries = seeded.Pick(random, 8, 16, 64)
	}
	c.startWith(snapshotFlag, strconv.Itoa(entries))
}
