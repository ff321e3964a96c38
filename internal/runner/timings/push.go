package timings

import (
	"fmt"
	"time"

	"muster/model"
	"muster/scenarios"
)

const (
	// subscribedBefore is how early subscribers start. Their second poll, after 1 s, is then over, and the next is far
	// off.
	subscribedBefore = 3 * time.Second
	// pushedWithin is how long a push may take.
	pushedWithin = 5 * time.Second
)

// pushes returns the experiments on UDP pushes.
func pushes() []Experiment {
	return []Experiment{
		{
			Name: "udp-push", Profile: scenarios.Nacos2,
			Claim:    "How soon a registration is pushed to 1.x subscribers over UDP.",
			scenario: pushScenario, measure: measurePush,
		},
		{
			Name: "nacos1-udp-push", Profile: scenarios.Nacos1,
			Claim:    "How soon nodes with the 1.x profile push a registration to their subscribers.",
			scenario: pushScenario, measure: measurePush,
		},
	}
}

// pushScenario subscribes each service at each node, and then registers an instance at its owner.
func pushScenario(shift time.Duration) scenarios.Scenario {
	from := injectAt/2 + shift
	var clients, listeners []model.Scripted
	var end time.Duration
	for _, s := range ownedServices(webService) {
		at := from + time.Duration(s.place)*610*time.Millisecond
		end = at + pushedWithin
		clients = append(clients, model.Scripted{
			Name: s.service + "-client", Node: s.owner, Owner: s.owner, Number: 1, Service: s.service, Ephemeral: true,
			Actions: []model.Action{{At: at, Do: model.Register}},
		})
		for node := 1; node <= nodes; node++ {
			listeners = append(listeners, model.Scripted{
				Name: fmt.Sprintf("subscriber-%s-%d", s.service, node), Node: node, Service: s.service, Ephemeral: true,
				Actions: []model.Action{{At: at - subscribedBefore, Do: model.Pushed}},
			})
		}
	}
	s := scenario(load(clients, listeners), end)
	s.Bounds.MinOperations = nodes * perOwner
	return s
}

func measurePush(o *observed, m *meter) {
	for _, s := range ownedServices(webService) {
		registered := o.registrations(s.service + "-client")[0]
		at := parts("subscriber at other node", map[string]string{scenarios.NodeName(s.owner): "subscriber at owner"})
		for _, node := range o.nodes {
			answered := registered.Completed.T
			m.took("HTTP register push", at(node),
				o.pushed(place{s.service, node}, answered, answered+pushedWithin,
					listing(registered.Invoked.Instance.Address())))
		}
	}
}
