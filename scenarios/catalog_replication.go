package scenarios

import (
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
)

// expectEphemeral holds the verdicts of a correct registry whose clients have only ephemeral instances.
var expectEphemeral = expectCorrect.Without(verdict.Linearizable).Without(verdict.Durable)

// promptSync is a tight Bounds.Sync. It is below the interval of verifications, which therefore cannot make up for a
// sync that was not sent. A Nacos 2.5.1 cluster listed a change everywhere within 2 s.
const promptSync = 3 * time.Second

// skipSync is the defect with which a scenario makes nodes lose what they send to their first peer.
const skipSync = "distro/skipSync"

// replicationScenarios returns the scenarios in which one mechanism of replication or pushing has to work alone.
func replicationScenarios() []Scenario {
	prompt := Scenario{
		Name:   "prompt-changes",
		Claim:  "With no faults, every kind of change reaches all nodes and subscribers within 3 s.",
		Source: "Verification repairs a change that was never sent within 5 s, which hides it from looser bounds.",
		Load:   variedLoad(),
		Bounds: history.Bounds{Sync: promptSync, MinOperations: 20},
		Expect: expectUnderVariedLoad.Without(verdict.Released),
	}
	// Each provider writes again before a timer that its last write has started can fire.
	prompt.Load.Variety.Pace = time.Second / 10
	promptConnections := withDefaults(prompt).Over(model.GRPC)
	prompt.Profiles, promptConnections.Name = bothProfiles, "connections-"+prompt.Name
	return []Scenario{
		lostChanges(model.HTTP), lostChanges(model.GRPC), writesOnBothSides(), prompt, promptConnections,
		connectionsClose(), pushedOnce(), serviceRecreated(),
	}
}

// lostChanges returns the scenario in which each kind of change is a client's last, and its sync is lost.
func lostChanges(protocol model.Protocol) Scenario {
	const at = 32 * time.Second
	s := Scenario{
		Name:  "connections-lost-changes",
		Claim: "A change whose replication is lost reaches all nodes, although no later change follows it.",
		Source: "Distro's verification compares revisions, or in 1.x checksums. They must cover every field " +
			"(DistroUtils.hash leaves out health).",
		Load: changingLoad(at, "grpc-ephemeral-register-",
			overConnections(atEachNode("dies", 1, registers, hangsUp(at))...)),
		Plan: Plan{
			At(at-soon, Failpoint(skipSync, Node(1), Node(2), Node(3))),
			At(at+model.ChangesWithin+2*time.Second, FailpointOff(Victims)),
		},
		Bounds:    history.Bounds{Converge: 13 * time.Second, MinOperations: fewOperations},
		Expect:    expectEphemeral,
		Sometimes: []history.Condition{history.ViewsDiffered},
	}
	if protocol == model.GRPC {
		return s
	}
	s.Name = "lost-changes"
	s.Profiles = bothProfiles
	// One address leaves one of its two services. Another address is unhealthy by then, and recovers.
	s.Load = changingLoad(at, "http-ephemeral-register-",
		[]model.Scripted{
			script("leaves", 1, 1, 1, registers, does(at, model.Deregister)), script("stays", 1, 2, 1, registers),
		},
		atEachNode("fades", 2, registers, does(warmUp+time.Second/2, model.ClientSilent)),
		atEachNode("recovers", 2, does(at, model.Register)))
	return s
}

// writesOnBothSides returns the scenario in which the responsible node is cut off while the other nodes take writes,
// and learns of these writes only by verification.
func writesOnBothSides() Scenario {
	const at = 26 * time.Second // by then each side considers the other DOWN
	clients := []model.Scripted{
		// An address leaves one of its services on one side, and keeps the other alive on the other side.
		script("leaves", 1, 1, 1, registers, does(at-time.Second, model.ClientSilent)),
		script("leaves", 2, 1, 1, does(at, model.Deregister)),
		script("stays", 1, 2, 1, registers),
		script("dies", 2, 1, 2, does(at, model.Register), does(50*time.Second, model.ClientSilent)),
	}
	// These clients send no heartbeat that would make them register again at the responsible node.
	for service, name := range []string{"brief-a", "brief-b", "brief-c"} {
		clients = append(clients,
			script(name, 2, service+1, 3+service, does(at, model.Register), does(at+time.Second, model.ClientSilent)))
	}
	for i := range clients {
		clients[i].Owner = 1
	}
	return Scenario{
		Name: "writes-on-both-sides",
		Claim: "After a partition, the responsible node adopts the registrations and deregistrations that it " +
			"missed, and instances still expire on time.",
		Source: "alibaba/nacos#10808: each side of a partition takes over the other's clients, so both have changes " +
			"to merge.",
		Profiles: bothProfiles,
		Load:     scriptedLoad(clients, atEachNode("steady", 6, registers)),
		Plan: Plan{
			At(10*time.Second, Rejecting(Isolate(Node(1)))),
			At(at-time.Second, Failpoint(skipSync, Node(2), Node(3))),
			At(at+3*time.Second, FailpointOff(Victims)),
			At(at+3*time.Second, Heal()),
		},
		Bounds:    history.Bounds{MinOperations: fewOperations},
		Expect:    expectEphemeral,
		Sometimes: []history.Condition{history.MemberDown, history.ViewsDiffered},
	}
}

// connectionsClose returns the scenario of connections that begin and end at all phases of the verifications.
func connectionsClose() Scenario {
	var clients []model.Scripted
	for i, name := range []string{"a", "b", "c", "d", "e"} {
		later := time.Duration(i) * time.Second
		clients = append(clients, script("closes-"+name, 1+i%3, 1, 1+i,
			does(warmUp+later, model.Register), hangsUp(warmUp+8*time.Second+later)))
	}
	// Two live connections publish each of these instances. Either the later or the earlier connection closes.
	clients = append(clients,
		script("outlives", 1, 2, 6, registers),
		script("overlaps", 2, 2, 6, does(13*time.Second, model.Register), hangsUp(21*time.Second)),
		script("precedes", 2, 3, 7, registers, hangsUp(21*time.Second)),
		script("succeeds", 3, 3, 7, does(13*time.Second, model.Register)))
	s := Scenario{
		Name: "connections-close",
		Claim: "An instance appears and disappears with its connection at all nodes within 3 s, and stays while " +
			"another connection publishes it.",
		Source: "alibaba/nacos#11602: a client's old and new connection publish the same instance for a while.",
		Load:   scriptedLoad(overConnections(clients...)),
		Bounds: history.Bounds{Sync: promptSync, MinOperations: fewOperations},
		Expect: expectEphemeral,
	}
	s.Load.Protocol, s.Load.ObserveInterval = model.GRPC, time.Second/2
	return s
}

// pushedOnce returns the scenario in which subscribers follow an instance until it has expired.
func pushedOnce() Scenario {
	return Scenario{
		Name:   "pushed-once",
		Claim:  "Subscribers are pushed each step of an instance's expiry, and no unchanged lists in between.",
		Source: "A node checks heartbeats every 5 s. A push at every check would multiply by the subscribers.",
		Load: scriptedLoad(
			atEachNode("steady", 1, registers),
			atEachNode("dies", 4, registers, does(warmUp+time.Second, model.ClientSilent)),
			overConnections(atEachNode("subscriber", 7, does(warmUp+time.Second, model.Pushed))...)),
		Bounds: history.Bounds{MinOperations: fewOperations},
		Expect: expectEphemeral.With(Expect{verdict.NoRepeat: verdict.Holds}),
	}
}

// serviceRecreated returns the scenario in which services are deleted and used again.
func serviceRecreated() Scenario {
	load := changingLoad(20*time.Second, "http-persistent-service-")
	load.Variety.Watchers = true
	return Scenario{
		Name:     "service-recreated",
		Claim:    "Subscribers of a service that is deleted and at once used again are pushed its later changes.",
		Source:   "A deployment that removes its service and starts again. Nacos 1.x does not push the deletion.",
		Profiles: bothProfiles,
		Load:     load,
		Bounds:   history.Bounds{MinOperations: fewOperations},
		Expect:   expectEphemeral,
	}
}
