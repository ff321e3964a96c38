package timings

import (
	"fmt"
	"slices"
	"time"

	"muster/model"
	"muster/scenarios"
)

// perOwner is the number of services per owner. In Nacos 1.x nodes own services, not instances.
const perOwner = 3

// nacos1Experiments returns the experiments with Nacos 1.x.
func nacos1Experiments() []Experiment {
	return []Experiment{
		{
			Name: "nacos1-visibility", Profile: scenarios.Nacos1,
			Claim:    "How soon nodes with the 1.x profile list a registration and a deregistration.",
			scenario: nacos1Visibility, measure: measureNacos1Visibility,
		},
		{
			Name: "nacos1-expiry", Profile: scenarios.Nacos1,
			Claim:    "When nodes with the 1.x profile mark an instance without heartbeats unhealthy, and remove it.",
			scenario: nacos1Expiry, measure: measureNacos1Expiry,
		},
		{
			Name: "nacos1-kill-leader", Profile: scenarios.Nacos1,
			Claim: "What happens to live instances when the leader, which is responsible for them, is killed, and " +
				"when it returns.",
			scenario: nacos1Kill, measure: measureNacos1Kill,
		},
	}
}

func ownedService(kind string, owner, number int) string {
	for i, found := 1, 0; ; i++ {
		name := fmt.Sprintf("%s-%d", kind, i)
		if scenarios.Responsible(model.DefaultGroup+"@@"+name, nodes) != owner-1 {
			continue
		}
		if found++; found == number {
			return name
		}
	}
}

// owned is a service, its owner, and another node.
type owned struct {
	service      string
	owner, other int
	// place is its index among all services.
	place int
}

func ownedServices(kind string) []owned {
	var all []owned
	for owner := 1; owner <= nodes; owner++ {
		for number := 1; number <= perOwner; number++ {
			all = append(all, owned{ownedService(kind, owner, number), owner, owner%nodes + 1, len(all)})
		}
	}
	return all
}

// ownerPart labels nodes by whether they own a service.
func ownerPart(owner int, own string) func(string) string {
	return parts("other node", map[string]string{scenarios.NodeName(owner): own})
}

const (
	// nacos1Step is the time between the steps of one service. Replication takes 2 s or more.
	nacos1Step = 6 * time.Second
	nacos1Poll = 40 * time.Millisecond
)

func nacos1Visibility(shift time.Duration) scenarios.Scenario {
	from := injectAt/2 + shift
	var clients []model.Scripted
	for _, kind := range []string{webService, durableService} {
		for _, s := range ownedServices(kind) {
			at := from + time.Duration(s.place)*430*time.Millisecond
			ephemeral := kind == webService
			first := model.Scripted{
				Name: s.service + "-first", Node: s.owner, Number: 1, Service: s.service, Ephemeral: ephemeral,
				Actions: []model.Action{{At: at, Do: model.Register}},
			}
			until := at + visibleWithin
			clients = append(clients, first)
			if ephemeral {
				second := first
				second.Name, second.Node = s.service+"-second", s.other
				second.Actions = []model.Action{{At: at + nacos1Step, Do: model.Register}}
				clients[len(clients)-1].Actions = append(clients[len(clients)-1].Actions, model.Action{
					At: at + 2*nacos1Step, Do: model.Deregister,
				})
				clients = append(clients, second)
				until = at + 2*nacos1Step + visibleWithin
			}
			clients = append(clients, polls(s.service, ephemeral, nacos1Poll, at-100*time.Millisecond, until)...)
		}
	}
	return scenario(load(clients), from+4*nacos1Step)
}

func measureNacos1Visibility(o *observed, m *meter) {
	step := func(quantity string, s owned, own, client string, call model.Call, shows func(string) func(look) bool) {
		op := o.calls(client, call)[0]
		name := ownerPart(s.owner, own)
		for _, node := range o.nodes {
			m.took(quantity, name(node),
				o.first(place{s.service, node}, op.Completed.T, op.Completed.T+visibleWithin,
					shows(op.Invoked.Instance.Address())))
		}
	}
	const asked = "asked node (owner)"
	for _, s := range ownedServices(webService) {
		step("HTTP register on owner, new service", s, asked, s.service+"-first", model.Register, listed)
		step("HTTP register on non-owner, known service", s, "owner", s.service+"-second", model.Register, listed)
		step("HTTP deregister on owner", s, asked, s.service+"-first", model.Deregister, unlisted)
	}
	for _, s := range ownedServices(durableService) {
		step("persistent register on owner", s, asked, s.service+"-first", model.Register, listed)
	}
}

func nacos1Expiry(shift time.Duration) scenarios.Scenario {
	from := registerFrom + shift + 5*time.Second
	var clients []model.Scripted
	end := from + 60*time.Second
	for _, s := range ownedServices(webService) {
		at := from + time.Duration(s.place)*610*time.Millisecond
		// A service's checks are timed from its creation. Another client creates it, so that the registrations meet all
		// phases.
		clients = append(clients, model.Scripted{
			Name: s.service + "-creator", Node: s.owner, Number: 1, Service: s.service, Ephemeral: true,
			Actions: []model.Action{{At: at - time.Duration(s.place+1)*510*time.Millisecond, Do: model.Register}},
		}, model.Scripted{
			Name: s.service + "-client", Node: s.owner, Number: 1, Service: s.service, Ephemeral: true,
			Actions: []model.Action{{At: at, Do: model.Register}, {At: at + time.Second, Do: model.ClientSilent}},
		})
		clients = append(clients, polls(s.service, true, expiryPoll, at+13*time.Second, end)...)
	}
	return scenario(load(clients), end)
}

func measureNacos1Expiry(o *observed, m *meter) {
	for _, s := range ownedServices(webService) {
		client := s.service + "-client"
		last, instance, name := o.lastSign(client), o.instanceOf(client), ownerPart(s.owner, "own node")
		for _, node := range o.nodes {
			// Polling starts long after the registration, so an absence is not a replication delay.
			m.took("HTTP beats stop unhealthy", name(node),
				o.first(place{s.service, node}, last, o.end, unhealthy(instance)))
			m.took("HTTP beats stop removed", name(node),
				o.first(place{s.service, node}, last, o.end, unlisted(instance)))
		}
	}
}

// The kill follows the registrations as in the real measurement. The leader returns after the cluster has settled.
const (
	nacos1KillAfter  = 35 * time.Second
	nacos1DeadFor    = 35 * time.Second
	nacos1BackLooked = 45 * time.Second
)

func nacos1Kill(shift time.Duration) scenarios.Scenario {
	kill := registerFrom + nacos1KillAfter + shift
	back := kill + nacos1DeadFor
	end := back + nacos1BackLooked
	var clients []model.Scripted
	for _, s := range ownedServices(webService) {
		// Use two entry nodes, so that one survives whichever node is killed.
		for _, through := range []int{s.other, s.other%nodes + 1} {
			clients = append(clients, model.Scripted{
				Name: fmt.Sprintf("%s-%d", s.service, through), Node: through, Number: 1,
				Service: s.service, Ephemeral: true,
				Actions: []model.Action{
					{At: registerFrom + shift + time.Duration(len(clients)%9)*550*time.Millisecond, Do: model.Register},
				},
			})
		}
		clients = append(clients, polls(s.service, true, faultPoll, kill-time.Second, end)...)
	}
	return scenario(load(clients, writers(600*time.Millisecond, span{kill, kill + 20*time.Second}),
		polls(durableService, false, time.Second, kill, back)), end,
		scenarios.At(kill, scenarios.Kill(scenarios.Leader)), scenarios.At(back, scenarios.Restart(scenarios.Victims)))
}

func measureNacos1Kill(o *observed, m *meter) {
	dead, killed, back := o.injections[0].Machines[0], o.injections[0].At, o.injections[0].Until
	survivors := o.others(dead)
	for _, node := range survivors {
		m.took("member down", "survivor", o.saw(node, dead, "DOWN", killed, back))
		m.took("new leader known", "survivor", o.knew(node, dead, killed, back))
		var wrote lag
		for _, w := range o.clients(durableService) {
			if l := o.wrote(w.Name, killed, back); l.came && scenarios.NodeName(w.Node) == node &&
				(!wrote.came || l.after < wrote.after) {
				wrote = l
			}
		}
		m.took("first write ok", "survivor", wrote)
		missing, first, last := o.missing(node, dead, killed, back)
		m.took("beating instance of dead owner removed", "survivor", lag{first, missing > 0})
		m.took("last moment an instance was missing", "survivor", lag{last, missing > 0})
		missing, _, _ = o.missing(node, dead, back, o.end)
		m.counted("after the return: beating instances removed", "survivor", float64(missing))
	}
	m.took("last beat that failed", "survivor", o.lastHeartbeatFailed(survivors, killed, back))
	measureReturn(o, m, dead, back)
}

// measureReturn times a restarted node's lists and its peers' view of it, from its first answer.
func measureReturn(o *observed, m *meter, node string, back time.Duration) {
	answered, ok := o.answered(node, back)
	whole := time.Duration(0)
	for _, s := range ownedServices(webService) {
		var beating []string // clients that use only this node were silent while it was dead
		for _, c := range o.clients(s.service) {
			if scenarios.NodeName(c.Node) != node {
				beating = append(beating, o.instanceOf(c.Name))
			}
		}
		listed := o.first(place{s.service, node}, answered, o.end, allListed(beating))
		whole, ok = max(whole, listed.after), ok && listed.came
	}
	m.took("after the return: all instances listed", "returned node", lag{whole, ok})
	var up time.Duration
	known := true
	for _, other := range o.others(node) {
		seen := o.saw(other, node, "UP", back, o.end)
		up, known = max(up, back+seen.after-answered), known && seen.came
	}
	m.took("after the return: member up", "all survivors", lag{up, known})
	missing, _, _ := o.missing(node, node, answered, o.end)
	m.counted("after the return: beating instances removed", "returned node", float64(missing))
}

// missing counts the instances in owner's services that node failed to list at least once. It also returns the first
// and last such time, relative to from.
func (o *observed) missing(node, owner string, from, until time.Duration) (instances int, first, last time.Duration) {
	for _, s := range ownedServices(webService) {
		if scenarios.NodeName(s.owner) != owner {
			continue
		}
		for _, client := range o.clients(s.service) {
			once, gone := false, unlisted(o.instanceOf(client.Name))
			for _, l := range o.within(place{s.service, node}, from, until) {
				if !gone(l) {
					continue
				}
				if after := l.received - from; instances == 0 && !once || after < first {
					first = after
				}
				last, once = max(last, l.received-from), true
			}
			if once {
				instances++
			}
		}
	}
	return instances, first, last
}

// lastHeartbeatFailed returns the time until the last failed heartbeat at the given nodes.
func (o *observed) lastHeartbeatFailed(at []string, from, until time.Duration) (l lag) {
	for _, op := range o.operations {
		if op.Invoked.Call == model.Heartbeat && op.Completed.Phase != model.OK &&
			slices.Contains(at, op.Invoked.Node) && op.Invoked.T >= from && op.Completed.T <= until {
			l = lag{max(l.after, op.Completed.T-from), true}
		}
	}
	return l
}
