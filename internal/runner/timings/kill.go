package timings

import (
	"time"

	"muster/model"
	"muster/scenarios"
)

const (
	faultPoll = 200 * time.Millisecond
	// deadFor is long enough for peers to purge the dead leader's clients, which takes 180 s.
	deadFor = 200 * time.Second
)

// killLeader times the recovery after the leader is killed.
func killLeader() Experiment {
	return Experiment{
		Name: "kill-leader", Profile: scenarios.Nacos2,
		Claim: "How soon a new leader is elected and writes succeed after the leader is killed, and what happens to " +
			"the instances that it was responsible for.",
		scenario: killScenario, measure: measureKill,
	}
}

func killScenario(shift time.Duration) scenarios.Scenario {
	kill := injectAt + shift
	end := kill + deadFor
	return scenario(load(webClients(registerFrom), rpcClients("rpc", false, registerFrom),
		rpcClients("pinned", true, registerFrom),
		writers(500*time.Millisecond, span{kill - time.Second, kill + 20*time.Second}),
		polls(webService, true, faultPoll, observeFrom, kill+75*time.Second),
		polls(rpcService, true, faultPoll, observeFrom, end),
		polls(durableService, false, 4*faultPoll, kill-2*time.Second, kill+75*time.Second)), end,
		scenarios.At(kill, scenarios.Kill(scenarios.Leader)))
}

func measureKill(o *observed, m *meter) {
	dead, killed := o.injections[0].Machines[0], o.injections[0].At
	survivors := o.others(dead)
	measureSuccession(o, m, dead, killed, o.end)
	for _, node := range survivors {
		m.took("member suspicious", "survivor", o.saw(node, dead, "SUSPICIOUS", killed, o.end))
		m.took("member down", "survivor", o.saw(node, dead, "DOWN", killed, o.end))
		for _, c := range o.clients(webService) {
			if scenarios.NodeName(c.Owner) != dead {
				continue
			}
			which := "beating"
			if scenarios.NodeName(c.Node) == dead {
				which = "silent" // it sends heartbeats only to the dead node
			}
			m.took(which+" instance of dead owner unhealthy", "survivor",
				o.first(place{webService, node}, killed, o.end, unhealthy(o.instanceOf(c.Name))))
			m.took(which+" instance of dead owner removed", "survivor",
				o.first(place{webService, node}, killed, o.end, unlisted(o.instanceOf(c.Name))))
		}
		for _, c := range o.clients(rpcService) {
			if scenarios.NodeName(c.Node) != dead {
				continue
			}
			what := "live gRPC client of the dead node missing"
			if c.Pinned {
				what = "gRPC dead client of dead node removed"
			}
			m.took(what, "survivor", o.first(place{rpcService, node}, killed, o.end, unlisted(o.instanceOf(c.Name))))
		}
	}
	for _, c := range o.clients(rpcService) {
		if scenarios.NodeName(c.Node) != dead || c.Pinned {
			continue
		}
		for range survivors {
			m.took("gRPC live client reregistered", "survivor", o.registeredAgain(c.Name, killed))
		}
	}
	countOutcomes(o, m, survivors)
}

// registeredAgain returns the time until a client's first successful registration sent after from.
func (o *observed) registeredAgain(client string, from time.Duration) lag {
	for _, op := range o.registrations(client) {
		if op.Invoked.T > from && op.Completed.Phase == model.OK {
			return lag{op.Completed.T - from, true}
		}
	}
	return lag{}
}
