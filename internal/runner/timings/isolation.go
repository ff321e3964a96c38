package timings

import (
	"strings"
	"time"

	"muster/model"
	"muster/scenarios"
)

// lateAfter is how long after a fault new clients register.
const lateAfter = 5 * time.Second

// isolations returns the experiments that isolate one node.
func isolations() []Experiment {
	return []Experiment{
		isolation("isolate-leader-20s", "The effects of isolating the leader for 20 s, during and after the cut.",
			scenarios.Leader, 20*time.Second),
		isolation("isolate-leader-60s", "The same for 60 s: long enough for each side to expire the other's instances.",
			scenarios.Leader, 60*time.Second),
		isolation("isolate-follower-20s", "The effects of isolating a follower for 20 s, during and after the cut.",
			scenarios.Follower, 20*time.Second),
		isolation("isolate-follower-60s", "The same for 60 s.", scenarios.Follower, 60*time.Second),
		{
			Name: "isolate-leader-20s-soon-after-60s", Profile: scenarios.Nacos2,
			Claim: "Whether the majority elects a leader if the leader is isolated 22 s after the isolation of the " +
				"previous leader has healed.",
			scenario: isolatedAgain, measure: measureIsolatedAgain,
		},
	}
}

// afterHeal returns how long to observe after a heal. TCP's retransmission backoff can be as long as the cut.
func afterHeal(cut time.Duration) time.Duration { return cut + 15*time.Second }

// writeFor is how long clients write after a cut or heal. More would only lengthen the lists.
const writeFor = 25 * time.Second

// readAfter is how long polling continues after the last write, so that it reaches every node.
const readAfter = 8 * time.Second

func isolation(name, claim string, whom scenarios.Role, length time.Duration) Experiment {
	return Experiment{
		Name: name, Claim: claim, Profile: scenarios.Nacos2,
		scenario: func(shift time.Duration) scenarios.Scenario {
			cut := injectAt + shift
			heal := cut + length
			end := heal + afterHeal(length)
			return scenario(isolationLoad(cut, end, span{cut - time.Second, min(cut+writeFor, heal)},
				span{heal, end - readAfter}), end,
				scenarios.At(cut, scenarios.Isolate(whom)), scenarios.At(heal, scenarios.Heal()))
		},
		measure: func(o *observed, m *meter) { measureIsolation(o, m, 0) },
	}
}

// isolationLoad returns clients of all kinds, and further clients that arrive 5 s into the cut.
func isolationLoad(cut, end time.Duration, writes ...span) model.Load {
	return load(webClients(registerFrom), rpcClients("rpc", false, registerFrom), late(webClients(0), cut),
		late(rpcClients("rpc", true, 0), cut),
		writers(time.Second, writes...),
		polls(webService, true, faultPoll, observeFrom, end), polls(rpcService, true, faultPoll, observeFrom, end),
		polls(durableService, false, 4*faultPoll, cut-2*time.Second, end))
}

// latePrefix begins the names of clients that come during a fault.
const latePrefix = "late-"

// late renames clients and makes them all register lateAfter a fault.
func late(clients []model.Scripted, fault time.Duration) []model.Scripted {
	for i := range clients {
		clients[i].Name = latePrefix + clients[i].Name
		clients[i].Actions[0].At = fault + lateAfter
	}
	return clients
}

// isLate reports whether a client comes during a fault.
func isLate(c model.Scripted) bool { return strings.HasPrefix(c.Name, latePrefix) }

// cutOff returns the target, start and end of the fault at an index.
func (o *observed) cutOff(number int) (node string, cut, heal time.Duration) {
	injection := o.injections[number]
	return injection.Machines[0], injection.At, injection.Until
}

func measureIsolation(o *observed, m *meter, number int) {
	isolated, cut, heal := o.cutOff(number)
	majority := o.others(isolated)
	before := o.led(cut)
	end := o.end
	if number+2 < len(o.injections) {
		end = o.injections[number+2].At
	}
	for _, node := range majority {
		seen := func(state string, from, until time.Duration, quantity string) {
			m.took(quantity, "majority of isolated", o.saw(node, isolated, state, from, until))
			m.took(quantity, "isolated of majority", o.saw(isolated, node, state, from, until))
		}
		seen("SUSPICIOUS", cut, heal, "member suspicious")
		seen("DOWN", cut, heal, "member down")
		seen("UP", heal, end, "after the heal: member up")
	}
	if before == isolated {
		measureSuccession(o, m, isolated, cut, heal)
		m.took("after the heal: new leader known", "old leader", o.knew(isolated, isolated, heal, end))
	}
	for _, w := range o.clients(durableService) {
		if scenarios.NodeName(w.Node) != isolated {
			continue
		}
		whose := "key of majority"
		if scenarios.NodeName(w.Owner) == isolated {
			whose = "own key"
		}
		m.took("after the heal: first write ok "+whose, "through isolated", o.wrote(w.Name, heal, end))
	}
	wanted := o.listedAt(place{durableService, majority[0]}, heal)
	m.took("after the heal: persistent instances caught up", "isolated",
		o.first(place{durableService, isolated}, heal, end, allListed(wanted)))
	where := func(node string) string { return side(node == isolated) }
	measureHeal(o, m, webService, "HTTP instances", heal, end, where)
	measureHeal(o, m, rpcService, "gRPC instances", heal, end, where)
	measureDuring(o, m, isolated, cut, heal)
	measureHarm(o, m, heal, end)
	countOutcomes(o, m, o.nodes)
}

func side(isolated bool) string {
	if isolated {
		return "isolated"
	}
	return "majority"
}

// measureSuccession times the loss of a leader: when each survivor knows the next leader, and when writes succeed
// again.
func measureSuccession(o *observed, m *meter, gone string, from, until time.Duration) {
	survivors := o.others(gone)
	next := ""
	for _, node := range survivors {
		if leader, l := o.successor(node, gone, from, until); l.came {
			next = leader
		}
	}
	role := parts("follower", map[string]string{next: "new leader"})
	for _, node := range survivors {
		m.took("new leader known", role(node), o.knew(node, gone, from, until))
	}
	for _, w := range o.clients(durableService) {
		through, owner := scenarios.NodeName(w.Node), scenarios.NodeName(w.Owner)
		if through == gone {
			continue
		}
		quantity := "first write ok key of other survivor"
		switch owner {
		case through:
			quantity = "first write ok own key"
		case gone:
			quantity = "first write ok key of lost node"
		}
		m.took(quantity, "through "+role(through), o.wrote(w.Name, from, until))
	}
}

// measureHeal times how soon lists are complete after a heal, per node and overall. at labels a node.
func measureHeal(o *observed, m *meter, service, name string, heal, end time.Duration, at func(node string) string) {
	wanted := o.instances(service)
	last := lag{came: true}
	for _, node := range o.nodes {
		l := o.settled(place{service, node}, heal, end, all(wanted))
		m.took("after the heal: "+name+" complete", at(node), l)
		last = last.and(l)
	}
	m.took("after the heal: "+name+" identical", "all", last)
}

// measureDuring times changes of the lists during an isolation, by each instance's owner and entry node.
func measureDuring(o *observed, m *meter, isolated string, cut, heal time.Duration) {
	for _, c := range o.clients(webService) {
		class, instance := classOf(c, isolated), o.instanceOf(c.Name)
		for _, node := range o.nodes {
			at := place{webService, node}
			if isLate(c) {
				m.took("appears: "+lateClassOf(c, isolated), side(node == isolated),
					o.first(at, cut, heal, listed(instance)))
				continue
			}
			m.took("unhealthy: "+class, side(node == isolated), o.first(at, cut, heal, unhealthy(instance)))
			m.took("removed: "+class, side(node == isolated), o.first(at, cut, heal, unlisted(instance)))
		}
	}
}

// lateClassOf is classOf for an instance that comes during the cut.
func lateClassOf(c model.Scripted, isolated string) string {
	owner := "owner in majority"
	if scenarios.NodeName(c.Owner) == isolated {
		owner = "owner isolated"
	}
	return "new through " + side(scenarios.NodeName(c.Node) == isolated) + ", " + owner
}

// classOf labels an instance by the sides of its owner and its entry node.
func classOf(c model.Scripted, isolated string) string {
	owner, through := scenarios.NodeName(c.Owner), scenarios.NodeName(c.Node)
	switch {
	case owner == isolated && through == isolated:
		return "owner isolated, beats through isolated"
	case owner == isolated:
		return "owner isolated, beats through majority"
	case through == isolated:
		return "owner in majority, beats through isolated"
	case through == owner:
		return "owner in majority, beats through owner"
	}
	return "owner in majority, beats through the third"
}

// measureHarm counts the live HTTP instances that were healthy at the heal and later missing or unhealthy.
func measureHarm(o *observed, m *meter, heal, end time.Duration) {
	count := func(harmed func(instance string) func(look) bool) float64 {
		found := map[string]bool{}
		for _, node := range o.nodes {
			at := place{webService, node}
			for _, instance := range o.healthyAt(at, heal) {
				if o.first(at, heal, end, harmed(instance)).came {
					found[instance] = true
				}
			}
		}
		return float64(len(found))
	}
	m.counted("after the heal: living HTTP instances removed", "any node", count(unlisted))
	m.counted("after the heal: living HTTP instances turned unhealthy", "any node", count(unhealthy))
}

// countOutcomes records the fate of persistent writes at the living nodes.
func countOutcomes(o *observed, m *meter, living []string) {
	refused, missing := o.outcomes(living)
	m.counted("refused writes that are listed in the end", "all nodes", float64(refused))
	m.counted("acknowledged writes missing in the end", "all nodes", float64(missing))
}

// betweenCuts is the time from the heal of a 60 s cut to the next cut. TCP retransmits the first cut's data no sooner
// than 42 s after its heal, when the second cut is over.
const betweenCuts = 22 * time.Second

func isolatedAgain(shift time.Duration) scenarios.Scenario {
	first := injectAt + shift
	heal := first + time.Minute
	again := heal + betweenCuts
	over := again + 20*time.Second
	end := over + afterHeal(time.Minute)
	return scenario(isolationLoad(again, end, span{again - time.Second, over}, span{over, over + writeFor}), end,
		scenarios.At(first, scenarios.Isolate(scenarios.Leader)), scenarios.At(heal, scenarios.Heal()),
		scenarios.At(again, scenarios.Isolate(scenarios.Leader)), scenarios.At(over, scenarios.Heal()))
}

func measureIsolatedAgain(o *observed, m *meter) { measureIsolation(o, m, 2) }
