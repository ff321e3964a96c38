package scenarios

import (
	"fmt"
	"slices"
	"time"

	"muster/checker/verdict"
	"muster/model"
)

// pairObserveInterval is long, because the observers' lists would otherwise be most of the cost of a run.
const pairObserveInterval = 4 * time.Second

// soon is how long after the start of a fault something changes that the fault is to hold up.
const soon = 100 * time.Millisecond

// aroundFaults returns a scenario with some rounds of faults, light clients of both protocols, writes around each
// fault, and an end that uses what is older than all faults.
func aroundFaults(rounds []Plan, timing Timing) Scenario {
	const outage = 15 * time.Second // outlasts a probe
	bounds := tightBounds.OrDefaults()
	plan := slices.Concat(rounds...).expanded()
	stable := plan.lastTime() + timing.Converge + time.Second
	expired := stable + bounds.RemovedAfter + bounds.ExpirySlack + pairWatch
	scripts := slices.Concat(oldClients(plan, stable), youngClients(stable), oppositeWriters(rounds, stable),
		visitors(rounds, expired))
	for i := range scripts {
		scripts[i].Number = i + 1
	}
	silence := model.Silence{Client: 1, From: plan.lastTime() + time.Second}
	plan = append(plan, At(expired, Kill(Leader))) // the leader has a vote, and each other node is now needed
	stop := expired + timing.Converge
	rate, rivalPace := paces(rounds)
	s := Scenario{
		Profiles: []Profile{Nacos2},
		Cluster:  Nodes(pairNodes),
		Load: model.Load{
			EphemeralClients: 3, PersistentClients: 6, EphemeralServices: 1, PersistentServices: 1, Subscribers: 2,
			OperationsPerSecond: rate, ReadShare: 0.5, ReadModes: []model.ReadMode{model.ReadLinearizable},
			Timeout: 3 * time.Second, BeatInterval: heartbeatEvery, ObserveInterval: pairObserveInterval,
			RandomPhases: true, WarmUp: warmUp, Stop: stop,
			Scripted: scripts, Silences: []model.Silence{silence},
			Servers: 4, Outages: []model.Outage{
				{Server: 3, From: rounds[0].lastTime() + soon}, // when all faults of the first round have begun
				{Server: 1, From: stable}, {Server: 2, From: stable, For: outage},
			},
			Variety: model.Variety{GRPCShare: 0.5, Rivals: pairNodes, RivalPace: rivalPace, CanaryAt: stop},
		},
		Plan:   plan,
		Lasts:  max(stop+bounds.Sync, expired+bounds.Detect+pairWatch) + pairWatch,
		Bounds: tightBounds,
		Expect: expectCorrect.With(Expect{verdict.Probed: verdict.Holds}),
	}
	s.Cluster.StartWithin = s.defaultStartWithin()
	s.open.moves = true
	return s
}

// paces returns the rate of the load, and the time between two writes of a rival. A node behind a cut that rejects
// answers at once, and is back at once, so only frequent calls meet it just after the cut and just after the heal. A
// long fault cannot afford them.
func paces(rounds []Plan) (operationsPerSecond float64, rivalPace time.Duration) {
	rejects := slices.ContainsFunc(slices.Concat(rounds...), func(s Step) bool { return s.Fault.Rejects })
	if isPair := len(rounds) > 1; isPair && rejects {
		return 8, 250 * time.Millisecond
	}
	return float64(len(rounds)), 2 * time.Second
}

// withHabits gives the clients some of the habits that add no calls. Each bit of turn decides about one.
func withHabits(s Scenario, turn int) Scenario {
	v := &s.Load.Variety
	for i, habit := range []*bool{&v.Subscribing, &v.Omissions, &v.FullHeartbeats} {
		*habit = turn>>i&1 == 1
	}
	if turn%5 == 0 {
		s.Cluster = s.Cluster.WithAccounts()
		s.Cluster.Accounts.Login = Login{Name: "nacos", Password: "nacos"} // servers need an administrator
	}
	return s
}

// withImpatientClients lets all clients give up early. One that waits would make a node notice a silent peer for all of
// them. While the first fault may go unnoticed, further clients send frequent heartbeats that their nodes must forward.
func withImpatientClients(s Scenario) Scenario {
	s.Load.Timeout /= 4
	from := s.Plan[0].At
	until := from + tightBounds.Converge
	heartbeats := model.Action{At: from + soon, Do: model.Heartbeat, Every: 2 * time.Second, Until: until}
	for _, client := range forEachOtherOwner("forwarded", registers, heartbeats, does(until, model.ClientSilent)) {
		client.Number = len(s.Load.Scripted) + 1
		s.Load.Scripted = append(s.Load.Scripted, client)
	}
	return s
}

// withAllFeatures adds the clients that use the rest of the registry, and the checks for leaks.
func withAllFeatures(s Scenario, timing Timing) Scenario {
	v := &s.Load.Variety
	v.Providers = 4
	v.Consumers = 3
	v.Operators = 1
	v.Batchers = 1
	v.Pace = 3 * time.Second
	v.NewestAPI = 3
	v.Patches = true
	v.Repeats = true
	v.SmallChanges = true
	s.Plan = append(s.Plan, At(s.Load.Stop, Restart(Victims))) // a leak shows only without faults
	s.Load.Stop += timing.Converge + pairWatch
	v.CanaryAt = s.Load.Stop
	// The other clients have left the restarted node, and may never try it again.
	s = s.WithSteadyCalls(model.SteadyCalls{Interval: rareCalls.Interval, From: s.Load.Stop - pairWatch})
	s.open.lasts = true
	s.open.derived.lasts = s.Lasts
	s.Expect = s.Expect.With(Expect{
		verdict.Services: verdict.Holds, verdict.Released: verdict.Holds, verdict.Unblocked: verdict.Holds,
	})
	return s.Scheduled(OwnNode())
}

// scriptedService is the service of the scripts. It has no subscribers, who would each get its long list.
const scriptedService = 2

// atEachOwner returns a client at each node, which is responsible for it.
func atEachOwner(name string, protocol model.Protocol, actions ...model.Action) (all []model.Scripted) {
	for node := 1; node <= pairNodes; node++ {
		client := script(fmt.Sprintf("%s-%s", name, protocol), node, scriptedService, 0, actions...)
		client.Protocol = protocol
		client.Owner = node
		all = append(all, client)
	}
	return all
}

// registersAgain returns an action that registers an instance again, with other values.
func registersAgain(at time.Duration) model.Action {
	return model.Action{At: at, Do: model.Register, Weight: 2, Version: "changed"}
}

// oldClients returns clients that register before the faults. Some die just before the first one, and some change
// their instance during it. The others change nothing until the last one is over. They then die, or change their
// instance and leave once the cluster is stable.
func oldClients(plan Plan, stable time.Duration) (all []model.Scripted) {
	diesBefore := does(plan[0].At-time.Second, model.ClientSilent)
	diesAfter := does(plan.lastTime()+time.Second, model.ClientSilent)
	leaves := does(stable+2*pairObserveInterval, model.Deregister)
	for _, protocol := range []model.Protocol{model.HTTP, model.GRPC} {
		all = slices.Concat(all, atEachOwner("dies-before", protocol, registers, diesBefore),
			atEachOwner("dies-after", protocol, registers, diesAfter),
			atEachOwner("leaves", protocol, registers, registersAgain(stable), leaves))
	}
	return append(all, atEachOwner("changes", model.GRPC, registers, registersAgain(plan[0].At+pairWatch))...)
}

// youngClients returns clients that connect once the cluster has recovered, and die as it is stable.
func youngClients(stable time.Duration) []model.Scripted {
	arrives := does(stable-2*time.Second, model.Register)
	return atEachOwner("young", model.GRPC, arrives, does(stable, model.ClientSilent))
}

// oppositeWriters returns clients that register just after each fault has begun, and deregister while that request may
// still be held up. Others deregister just before the first fault, or make one write in each round, which stays.
func oppositeWriters(rounds []Plan, stable time.Duration) []model.Scripted {
	const later = 2 * time.Second
	var brief []model.Action
	lasting := []model.Action{registers}
	for i, round := range rounds {
		for _, step := range slices.CompactFunc(slices.Clone(round), func(a, b Step) bool { return a.At == b.At }) {
			brief = append(brief, does(step.At+soon, model.Register), does(step.At+later, model.Deregister))
		}
		opposite := []model.Call{model.Deregister, model.Register}[i%2]
		lasting = append(lasting, does(round.lastTime()+time.Second, opposite))
	}
	lasting = append(lasting, does(stable, model.Deregister)) // a script cannot leave a node that dies
	leavesBefore := does(rounds[0][0].At-3*soon, model.Deregister)
	return slices.Concat(forEachOtherOwner("brief", brief...),
		forEachOtherOwner("leaves-before", registers, leavesBefore), atEachOwner("alternates", model.HTTP, lasting...))
}

// forEachOtherOwner returns a client for each node and each other node that is responsible for it.
func forEachOtherOwner(name string, actions ...model.Action) (all []model.Scripted) {
	for node := 1; node <= pairNodes; node++ {
		for owner := 1; owner <= pairNodes; owner++ {
			if owner != node {
				client := script(fmt.Sprintf("%s-for-%s", name, NodeName(owner)), node, scriptedService, 0, actions...)
				client.Owner = owner
				all = append(all, client)
			}
		}
	}
	return all
}

// visitors returns clients that connect during a fault, and so have state that it has shaped. They hang up when the
// next ones come. The last ones come just before the last fault ends. They change their instances after the
// leader's death, so that a copy of a lost connection differs from its successor.
func visitors(rounds []Plan, leaderDies time.Duration) (all []model.Scripted) {
	const inside = 1500 * time.Millisecond
	const every = 45 * time.Second // without a change, a node answers from its cache, which hides what its timers do
	var arrivals []time.Duration
	for i, round := range rounds {
		if i < len(rounds)-1 {
			arrivals = append(arrivals, round[0].At+inside)
		}
		for at := round[0].At + every; at < round.expanded().lastTime()-every/2; at += every {
			arrivals = append(arrivals, at)
		}
	}
	arrivals = append(arrivals, rounds[len(rounds)-1].expanded().lastTime()-inside)
	for i, at := range arrivals {
		actions := []model.Action{does(at, model.Register)}
		if i+1 < len(arrivals) {
			actions = append(actions, hangsUp(arrivals[i+1]))
		} else {
			actions = append(actions, registersAgain(leaderDies+2*inside))
		}
		all = append(all, atEachOwner(fmt.Sprintf("visitor-%d", i+1), model.GRPC, actions...)...)
	}
	return all
}
