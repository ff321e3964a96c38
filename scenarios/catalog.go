package scenarios

import (
	"fmt"
	"slices"
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/spelling"
)

// The catalog's clients wait while the cluster boots and elects a leader. Faults are injected at slightly random times.
// All later times follow from the bounds; see schedule.go.
const (
	warmUp = 8 * time.Second
	// In most scenarios the first fault is injected up to injectWithin after injectFrom.
	injectFrom   = 15 * time.Second
	injectWithin = 2 * time.Second
	// held stands for the time of a last step that waits until the cluster has been seen to cope with the one before.
	held = time.Duration(-1)
	// firstInstance is what the first ephemeral client of a workload provides.
	firstInstance = "10.1.0.1:8080"
	// firstService is the service of firstInstance. In nacos1 its name decides which node is responsible.
	firstService = "DEFAULT_GROUP@@ephemeral-1"
)

// bothProfiles is for the scenarios that suit both generations of Nacos.
var bothProfiles = []Profile{Nacos2, Nacos1}

// defaultLoad returns the default load: six ephemeral and four persistent clients. Two ephemeral clients
// deregister when they stop. The services have equal names in different scopes.
func defaultLoad() model.Load {
	return model.Load{
		EphemeralClients: 6, PersistentClients: 4, EphemeralServices: 3, PersistentServices: 2,
		OperationsPerSecond: 12, ReadShare: 0.5, ReadModes: []model.ReadMode{model.ReadLinearizable},
		Timeout: 3 * time.Second, BeatInterval: 5 * time.Second, ObserveInterval: 2 * time.Second,
		WarmUp: warmUp, Leaving: 2, Variety: model.Variety{Scopes: true},
	}
}

// expectCorrect holds the verdicts of a correct registry that has a majority in the end.
var expectCorrect = Expect{
	verdict.Linearizable: verdict.Holds,
	verdict.Durable:      verdict.Holds,
	verdict.Converged:    verdict.Holds,
	verdict.NoLoss:       verdict.Holds,
	verdict.NoGhost:      verdict.Holds,
	verdict.Expiry:       verdict.Holds,
	verdict.Pushed:       verdict.Holds,
	verdict.AsWritten:    verdict.Holds,
	verdict.Scoped:       verdict.Holds,
	verdict.Available:    verdict.Holds,
	verdict.Steady:       verdict.Holds,
	verdict.Exercised:    verdict.Holds,
}

// expectKept also demands that live instances stay listed during the faults.
var expectKept = expectCorrect.With(Expect{verdict.Kept: verdict.Holds})

// tightBounds is tighter than the default bounds, so that more of a run's end is judged. Lists of a Nacos 2.5.1 cluster
// converged 5.6 to 11.2 s after a heal, and were complete 6.2 to 14.8 s after a restart.
var tightBounds = history.Bounds{Converge: 15 * time.Second}

// Catalog returns all scenarios, in the order in which they are listed and run.
//
// To add a scenario, append it to the list that suits it, with a Name, a Claim and a Source, and try it with eight
// seeds. Omitted fields default to three nodes, the usual load and the verdicts of a correct registry. Each part of
// the claim needs a row in tools/patches/blunt/claims.txt.
func Catalog() []Scenario {
	all := bareCatalog()
	for i := range all {
		all[i] = withDefaults(all[i])
	}
	return all
}

// bareCatalog returns the scenarios without their defaults, which take far longer to derive.
func bareCatalog() []Scenario {
	return slices.Concat(everydayScenarios(), networkScenarios(), clockScenarios(), machineScenarios(), diskScenarios(),
		clientScenarios(), varietyScenarios(), replicationScenarios(), recoveryScenarios(), incidentScenarios(),
		standingScenarios(), operationScenarios(), drawnScenarios())
}

// withDefaults fills in the catalog's defaults: three nacos2 nodes, defaultLoad, expectCorrect and the schedule.
func withDefaults(s Scenario) Scenario {
	if s.open.moves { // it has them
		return s.Scheduled(OwnNode())
	}
	if s.Profiles == nil {
		s.Profiles = []Profile{Nacos2}
	}
	if s.Cluster.Nodes == 0 {
		s.Cluster = Nodes(3)
	}
	if s.Load.Timeout == 0 {
		s.Load = defaultLoad()
	}
	if s.Expect == nil {
		s.Expect = expectCorrect
	}
	s.Load.RandomPhases = true
	s.Cluster.StartWithin = s.defaultStartWithin()
	s.open = open{stop: s.Load.Stop == 0, lasts: true, moves: true, derived: derivedTimes{held: held}}
	s.open.held = len(s.Plan) > 0 && s.Plan.lastTime() == held
	if !s.becomesCalm() {
		s.Expect = s.Expect.Without(verdict.Steady)
	}
	return s.WithSteadyCalls(s.Load.SteadyCalls).Scheduled(OwnNode())
}

// everydayScenarios returns the scenarios of the most common faults.
func everydayScenarios() []Scenario {
	return []Scenario{
		{
			Name:     "calm",
			Claim:    "With no faults, nothing is lost, no live instance expires and all nodes agree.",
			Source:   "The baseline that all other scenarios are compared with.",
			Profiles: bothProfiles,
		},
		{
			Name:  "leader-isolated",
			Claim: "A leader cut off from its followers acknowledges nothing; the others elect a new one and continue.",
			Source: "Ongaro, Consensus: Bridging Theory and Practice, 6.2: a deposed leader must stop answering. A " +
				"Nacos node reports itself as leader until it hears of another.",
			Profiles:  bothProfiles,
			Load:      withManyWriters(defaultLoad()),
			Plan:      heldFault(Isolate(Leader), Heal()),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.LeaderChanged, history.WriteRefused, history.MemberDown},
		},
		{
			Name: "split",
			Claim: "When five nodes split two to three, with the leader in the minority, only the majority accepts " +
				"writes; after the heal all five agree.",
			Source: "alibaba/nacos#10808: Distro's views differ during a partition by design, but must converge " +
				"afterwards.",
			Profiles: bothProfiles,
			Cluster:  Nodes(5),
			Plan:     heldFault(Partition(Side(Leader, Follower), Side(Others)), Heal()),
			Bounds:   tightBounds,
			Expect:   expectKept,
			Sometimes: []history.Condition{
				history.LeaderChanged, history.WriteRefused, history.MemberDown, history.ViewsDiffered,
			},
		},
		{
			Name: "one-way-cut",
			Claim: "When a follower cannot hear the leader but the leader hears it, every node keeps accepting " +
				"ephemeral instances, the leader keeps serving, and no acknowledged write or instance is lost.",
			Source: "alibaba/nacos#5020 and #10808: nodes that see each other differently forward requests in " +
				"circles; Cloudflare's outage of 2020-11-02 was such a cut.",
			Profiles:  bothProfiles,
			Plan:      heldFault(Cut(Leader, Follower), Heal()),
			Bounds:    tightBounds,
			Expect:    expectKept,
			Sometimes: []history.Condition{history.MemberDown, history.WriteRefused},
		},
		{
			Name: "long-isolation",
			Claim: "When a node is isolated until each side has expired the other's instances, the heal removes no " +
				"live instance.",
			Source: "Healing a cut of 60 s removed 4 to 6 of 9 live instances from all nodes of a Nacos 2.5.1 " +
				"cluster for up to 8.6 s: each side had expired the other's.",
			Profiles: bothProfiles,
			Load:     withManyInstances(defaultLoad()),
			// Each side must notice the cut, and then wait for a whole lease.
			Plan:      oneFault(Isolate(Follower), 85*time.Second, Heal()),
			Expect:    expectKept,
			Sometimes: []history.Condition{history.WriteRefused, history.MemberDown, history.ViewsDiffered},
		},
		{
			Name: "clock-skew",
			Claim: "A node whose clock is 40 s ahead and 1 % fast expires its dead instances and none of its live " +
				"ones.",
			Source: "Each node times heartbeats by its own clock; nacos-sdk-go drops pushes whose lastRefTime is " +
				"older than its list.",
			Profiles: bothProfiles,
			Load: silent(defaultLoad(),
				model.Silence{Client: 1, From: 18 * time.Second},
				model.Silence{Client: 4, From: 18 * time.Second, For: 21 * time.Second}),
			Plan: Plan{
				Around(12*time.Second, injectWithin, ClockOffset(ResponsibleFor(firstInstance), 40*time.Second)),
				At(14*time.Second, ClockDrift(ResponsibleFor(firstInstance), 10_000)),
				At(held, ClockReset(Victims)),
			},
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.InstanceExpired},
		},
		{
			Name:  "crash-restart",
			Claim: "A node that loses power under load and restarts loses no acknowledged write, and catches up.",
			Source: "alibaba/nacos#12012 and #15857: a restarted node stays inconsistent with its peers, or removes " +
				"the instances of live clients.",
			Profiles:  bothProfiles,
			Plan:      oneFault(Crash(Follower), 27*time.Second, Restart(Victims)),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.SnapshotLoaded},
		},
		{
			Name:      "rolling-restart",
			Claim:     "A rolling restart, as in an upgrade, loses no acknowledged write and no live instance.",
			Source:    "alibaba/nacos#15857: after several nodes restart, live clients keep only some of their services.",
			Profiles:  bothProfiles,
			Plan:      rolling(run.KindKill, run.KindRestart, 15*time.Second, 3*time.Second),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.LeaderChanged, history.SnapshotLoaded},
		},
		{
			Name: "leader-killed",
			Claim: "When the leader's process is killed, another takes over, " +
				"and what was acknowledged is still there.",
			Source: "A killed leader of a Nacos 2.5.1 cluster was replaced after 5.6 to 8.4 s; " +
				"alibaba/nacos#11950: clusters that never found a leader again.",
			Profiles:  bothProfiles,
			Load:      withManyWriters(defaultLoad()),
			Plan:      heldFault(Kill(Leader), Restart(Victims)),
			Bounds:    tightBounds,
			Expect:    expectKept,
			Sometimes: []history.Condition{history.LeaderChanged, history.MemberDown, history.SnapshotLoaded},
		},
		{
			Name: "node-paused",
			Claim: "A leader that is paused for 12 s, as in a long garbage collection, serves no stale read when it " +
				"resumes believing that it still leads.",
			Source: "Kleppmann, How to do distributed locking (2016); alibaba/nacos#10209: " +
				"a node's long pause made it push empty lists.",
			Profiles: bothProfiles,
			Plan: Plan{
				Around(injectFrom, injectWithin, Pause(Leader)),
				Around(28*time.Second, injectWithin, Resume(Victims)),
			},
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.LeaderChanged},
		},
		{
			Name: "stale-local-reads",
			Claim: "An isolated follower answers local reads with stale data, while linearizable reads in the same " +
				"run stay correct.",
			Source: "An isolated node of a Nacos 2.5.1 cluster kept listing 21 instances, with status 200, while the " +
				"majority had 307.",
			Profiles:  bothProfiles,
			Load:      withLocalReads(defaultLoad()),
			Plan:      oneFault(Isolate(Follower), 36*time.Second, Heal()),
			Bounds:    tightBounds,
			Expect:    expectCorrect.With(Expect{verdict.LocalReads: verdict.Violated}),
			Sometimes: []history.Condition{history.WriteRefused, history.MemberDown},
		},
		{
			Name: "silent-clients",
			Claim: "An instance whose client goes silent turns unhealthy after 15 s and is removed after 30 s, on " +
				"every node, and no sooner.",
			Source: "Nacos's own guarantee (preserved.heart.beat.timeout, preserved.ip.delete.timeout); " +
				"alibaba/nacos#5169: nodes expired instances that they did not own.",
			Profiles: bothProfiles,
			Load: silent(defaultLoad(),
				model.Silence{Client: 1, From: 14 * time.Second},
				model.Silence{Client: 2, From: 16 * time.Second},
				model.Silence{Client: 3, From: 15 * time.Second, For: 21 * time.Second}),
			Sometimes: []history.Condition{history.InstanceExpired},
		},
	}
}

// oneFault returns a plan with one fault at the usual time and its remedy at until.
func oneFault(fault Fault, until time.Duration, remedy Fault) Plan {
	return Plan{Around(injectFrom, injectWithin, fault), At(until, remedy)}
}

// heldFault is like oneFault for a scenario about failover. The rest of the cluster must serve before the remedy comes.
func heldFault(fault, remedy Fault) Plan { return oneFault(fault, held, remedy) }

// silent returns the load with silences.
func silent(load model.Load, silences ...model.Silence) model.Load {
	load.Silences = silences
	return load
}

// withManyWriters returns the load with more persistent clients, at the same total rate. A client leaves a node when a
// call fails. So it takes many for some write to reach a leader between its isolation and its resignation.
// A call that waits for a leader holds its client, so it also takes many to see when a failover ends.
func withManyWriters(load model.Load) model.Load {
	load.PersistentClients = 18
	load.ReadShare = 0.3
	load.ObserveInterval = time.Second
	return load
}

// withManyInstances returns the load with so many ephemeral clients that some call each node for an instance for which
// another is responsible.
func withManyInstances(load model.Load) model.Load {
	load.EphemeralClients = 12
	return load
}

// withLocalReads returns the load with mostly persistent clients, which read in both modes.
func withLocalReads(load model.Load) model.Load {
	load.EphemeralClients, load.PersistentClients = 3, 7
	load.ReadModes = []model.ReadMode{model.ReadLocal, model.ReadLinearizable}
	return load
}

// Find returns the catalog's scenario with a name. If there is none, the error suggests similar names.
func Find(name string) (Scenario, error) {
	var names []string
	for _, s := range bareCatalog() {
		if s.Name == name {
			return withDefaults(s), nil
		}
		names = append(names, s.Name)
	}
	for _, s := range slices.Concat(familyEntries(), ApplicationCatalog()) {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	for _, t := range Topics() {
		names = append(names, t.Name)
	}
	if guess := spelling.Guess(name, names); guess != "" {
		return Scenario{}, fmt.Errorf("unknown scenario %q: %s", name, guess)
	}
	return Scenario{}, fmt.Errorf("unknown scenario %q; `muster scenarios` lists them all", name)
}
