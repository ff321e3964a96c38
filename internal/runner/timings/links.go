package timings

import (
	"time"

	"muster/model"
	"muster/scenarios"
)

// linkCutFor is how long a link between two nodes is cut.
const linkCutFor = time.Minute

// links returns the experiments that cut two nodes apart while the third reaches both.
func links() []Experiment {
	one := scenarios.Cut(scenarios.Node(1), scenarios.Node(2))
	both := scenarios.Partition(scenarios.Side(scenarios.Node(1)), scenarios.Side(scenarios.Node(2)))
	return []Experiment{
		link("one-way",
			"The effects of cutting one direction between two nodes while the third reaches both. For TCP, this cuts "+
				"both directions.",
			one),
		link("partial", "The effects of cutting both directions between two nodes while the third reaches both.", both),
	}
}

func link(name, claim string, cut scenarios.Fault) Experiment {
	return Experiment{
		Name: name, Claim: claim, Profile: scenarios.Nacos2, measure: measureLink,
		scenario: func(shift time.Duration) scenarios.Scenario {
			at := injectAt + shift
			heal := at + linkCutFor
			end := heal + afterHeal(linkCutFor)
			return scenario(load(webClients(registerFrom), rpcClients("rpc", true, registerFrom),
				late(rpcClients("rpc", true, 0), at), writers(2*time.Second, span{at - time.Second, heal}),
				polls(webService, true, faultPoll, observeFrom, end),
				polls(rpcService, true, faultPoll, observeFrom, end),
				polls(durableService, false, 4*faultPoll, at-2*time.Second, end)), end,
				scenarios.At(at, cut), scenarios.At(heal, scenarios.Heal()))
		},
	}
}

// Labels of the nodes in a cut of one link.
const (
	cutEnd    = "cut end"
	thirdNode = "third node"
)

func measureLink(o *observed, m *meter) {
	ends, cut, heal := o.injections[0].Machines, o.injections[0].At, o.injections[0].Until
	part := parts(thirdNode, map[string]string{ends[0]: cutEnd, ends[1]: cutEnd})
	for _, node := range o.nodes {
		for _, peer := range o.others(node) {
			at := cutEnd + " of the other"
			switch {
			case part(node) == thirdNode:
				at = "third node of a cut end"
			case part(peer) == thirdNode:
				at = "cut end of the third node"
			}
			m.took("member suspicious", at, o.saw(node, peer, "SUSPICIOUS", cut, heal))
			m.took("member down", at, o.saw(node, peer, "DOWN", cut, heal))
		}
		for _, c := range o.clients(webService) {
			m.took("removed: living HTTP instance", part(node),
				o.first(place{webService, node}, cut, heal, unlisted(o.instanceOf(c.Name))))
		}
		for _, c := range o.clients(rpcService) {
			own := scenarios.NodeName(c.Node)
			if !isLate(c) || part(own) == thirdNode {
				continue
			}
			at := "other cut end"
			switch {
			case node == own:
				at = "own node"
			case part(node) == thirdNode:
				at = thirdNode
			}
			m.took("new gRPC instance at a cut end appears", at,
				o.first(place{rpcService, node}, cut, heal, listed(o.instanceOf(c.Name))))
		}
	}
	measureHeal(o, m, webService, "HTTP instances", heal, o.end, part)
	measureHeal(o, m, rpcService, "gRPC instances", heal, o.end, part)
	measureIdentical(o, m, heal)
	measureHarm(o, m, heal, o.end)
	countOutcomes(o, m, o.nodes)
}

// measureIdentical times how soon after a heal all nodes list the same persistent instances, and keep doing so.
func measureIdentical(o *observed, m *meter, heal time.Duration) {
	var wanted []string
	for _, node := range o.nodes {
		wanted = append(wanted, o.listedAt(place{durableService, node}, o.end)...)
	}
	last := lag{came: true}
	for _, node := range o.nodes {
		last = last.and(o.settled(place{durableService, node}, heal, o.end, allListed(wanted)))
	}
	m.took("after the heal: persistent instances identical", "all", last)
}

// pausedFor is how long a node is suspended.
const pausedFor = 30 * time.Second

// pause times the effects of suspending and resuming a node.
func pause() Experiment {
	return Experiment{
		Name: "pause", Profile: scenarios.Nacos2,
		Claim: "What happens to a node's instances while its process is paused for 30 s, and after it resumes.",
		scenario: func(shift time.Duration) scenarios.Scenario {
			stop := injectAt + shift
			end := stop + pausedFor + 30*time.Second
			return scenario(load(webClients(registerFrom), rpcClients("free", false, registerFrom),
				rpcClients("pinned", true, registerFrom),
				subscribers(webService, observeFrom), subscribers(rpcService, observeFrom),
				polls(webService, true, faultPoll, observeFrom, end),
				polls(rpcService, true, faultPoll, observeFrom, end)), end,
				scenarios.At(stop, scenarios.Pause(scenarios.Any)),
				scenarios.At(stop+pausedFor, scenarios.Resume(scenarios.Victims)))
		},
		measure: measurePause,
	}
}

func measurePause(o *observed, m *meter) {
	paused, stop, resume := o.injections[0].Machines[0], o.injections[0].At, o.injections[0].Until
	part := parts("others", map[string]string{paused: "paused"})
	for _, node := range o.others(paused) {
		m.took("member suspicious", "others of paused", o.saw(node, paused, "SUSPICIOUS", stop, resume))
		m.took("member down", "others of paused", o.saw(node, paused, "DOWN", stop, resume))
		m.took("after the resume: member up", "others of paused", o.saw(node, paused, "UP", resume, o.end))
	}
	for _, c := range o.clients(webService) {
		class := pausedClass(c, paused)
		if class == "" {
			continue
		}
		for _, node := range o.nodes {
			at := place{webService, node}
			m.took("unhealthy: "+class, part(node), o.first(at, stop, o.end, unhealthy(o.instanceOf(c.Name))))
			m.took("removed: "+class, part(node), o.first(at, stop, o.end, unlisted(o.instanceOf(c.Name))))
		}
	}
	for _, c := range o.clients(rpcService) {
		which := "client on other"
		switch {
		case scenarios.NodeName(c.Node) == paused && c.Pinned:
			which = "client pinned to paused"
		case scenarios.NodeName(c.Node) == paused:
			which = "client free, was on paused"
		}
		for _, node := range o.nodes {
			m.took("gRPC removed: "+which, part(node),
				o.first(place{rpcService, node}, stop, o.end, unlisted(o.instanceOf(c.Name))))
		}
	}
	for _, kind := range []struct{ service, name string }{{webService, "HTTP"}, {rpcService, "gRPC"}} {
		missing := o.missingInPushes(place{kind.service, paused}, resume, o.end)
		m.counted("after the resume: living "+kind.name+" instances missing in pushes", "paused", float64(missing))
	}
	for _, node := range o.nodes {
		m.took("after the resume: HTTP instances complete", part(node),
			o.settled(place{webService, node}, resume, o.end, all(o.instances(webService))))
		m.took("after the resume: gRPC instances complete", part(node),
			o.settled(place{rpcService, node}, resume, o.end, all(o.instances(rpcService))))
	}
}

// missingInPushes counts the instances of a service that some push of a node did not show.
func (o *observed) missingInPushes(at place, from, until time.Duration) (missing int) {
	for _, instance := range o.instances(at.service) {
		if o.pushed(at, from, until, without(instance)).came {
			missing++
		}
	}
	return missing
}

// pausedClass labels an instance by whether its owner and its entry node are paused. It returns "" for a case that was
// not measured.
func pausedClass(c model.Scripted, paused string) string {
	owner, through := scenarios.NodeName(c.Owner), scenarios.NodeName(c.Node)
	switch {
	case owner == paused && through == paused:
		return "owner paused, beats through paused"
	case owner == paused:
		return "owner paused, beats through other"
	case through == paused:
		return "owner other, beats through paused"
	case through == owner:
		return "owner other, beats through owner"
	}
	return ""
}
