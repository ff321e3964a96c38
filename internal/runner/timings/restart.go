package timings

import (
	"time"

	"muster/model"
	"muster/scenarios"
)

const (
	// deadBeforeRestart is how long a node is down: about as long as the measured nodes took to start, and long enough
	// to be DOWN.
	deadBeforeRestart = 20 * time.Second
	// restartLooked is how long to observe after a start. A slow node begins to report after a minute.
	restartLooked = 75 * time.Second
)

// restartOne times the restart of one follower.
func restartOne() Experiment {
	return Experiment{
		Name: "restart-one", Profile: scenarios.Nacos2,
		Claim: "What a killed follower lists after its restart, and how the restart affects the instances of other " +
			"nodes.",
		scenario: func(shift time.Duration) scenarios.Scenario {
			kill := injectAt + shift
			start := kill + deadBeforeRestart
			end := start + restartLooked
			return scenario(load(webClients(registerFrom), rpcClients("rpc", false, registerFrom),
				writers(time.Second, span{registerFrom, registerFrom + 4*time.Second}),
				polls(webService, true, faultPoll, observeFrom, end),
				polls(rpcService, true, faultPoll, observeFrom, end),
				polls(durableService, false, faultPoll, kill-2*time.Second, end)), end,
				scenarios.At(kill, scenarios.Kill(scenarios.Follower)),
				scenarios.At(start, scenarios.Restart(scenarios.Victims)))
		},
		measure: measureRestartOne,
	}
}

func measureRestartOne(o *observed, m *meter) {
	dead, killed, started := o.injections[0].Machines[0], o.injections[0].At, o.injections[0].Until
	for _, kind := range restarted(o, killed) {
		m.firstAnswers(o, kind, dead, started)
	}
	part := parts("others", map[string]string{dead: "restarted"})
	for _, node := range o.nodes {
		removed := 0
		answered, ok := o.answered(node, started)
		for _, c := range o.clients(webService) {
			at := place{webService, node}
			// Instances that send heartbeats only to the dead node have expired, and will register again.
			if scenarios.NodeName(c.Node) == dead {
				continue
			}
			if o.first(at, answered, o.end, unlisted(o.instanceOf(c.Name))).came {
				removed++
			}
		}
		if ok {
			m.counted("after the start: living HTTP instances removed", part(node), float64(removed))
		}
		if node != dead {
			m.took("after the start: member up", part(node), o.saw(node, dead, "UP", started, o.end))
		}
	}
}

// complete holds the test for a complete list of one kind of instance.
type complete struct {
	service, name string
	shown         func(look) bool
}

// restarted returns the kinds of instances that a node should list when it has started again.
func restarted(o *observed, killed time.Duration) []complete {
	durable := o.listedAt(place{durableService, o.nodes[0]}, killed)
	return []complete{
		{durableService, "persistent instances", allListed(durable)},
		{webService, "HTTP instances", all(o.instances(webService))},
		{rpcService, "gRPC instances", all(o.instances(rpcService))},
	}
}

// firstAnswers records the time from a node's first answer until its list of a kind of instance stays complete.
func (m *meter) firstAnswers(o *observed, kind complete, node string, started time.Duration) {
	answered, ok := o.answered(node, started)
	if !ok {
		m.took("from the first answer: "+kind.name+" complete", "restarted", lag{})
		return
	}
	// It may have been ready right after the previous poll.
	from := answered - faultPoll
	l := o.settled(place{kind.service, node}, from, o.end, kind.shown)
	m.took("from the first answer: "+kind.name+" complete", "restarted", lag{max(0, l.after-faultPoll), l.came})
}

// restartAll times the restart of all nodes at once.
func restartAll() Experiment {
	return Experiment{
		Name: "restart-all", Profile: scenarios.Nacos2,
		Claim: "What each node lists and pushes, and how soon that is complete, after all three are killed and " +
			"restarted at once.",
		scenario: func(shift time.Duration) scenarios.Scenario {
			kill := injectAt + shift
			start := kill + 2*time.Second
			end := start + 45*time.Second
			every := []scenarios.Role{scenarios.Node(1), scenarios.Node(2), scenarios.Node(3)}
			return scenario(load(webClients(registerFrom), subscribed(rpcClients("rpc", false, registerFrom)),
				writers(time.Second, span{registerFrom, registerFrom + 4*time.Second}),
				polls(webService, true, faultPoll, observeFrom, end),
				polls(rpcService, true, faultPoll, observeFrom, end),
				polls(durableService, false, faultPoll, kill-2*time.Second, end)), end,
				scenarios.At(kill, scenarios.Kill(every...)), scenarios.At(start, scenarios.Restart(every...)))
		},
		measure: measureRestartAll,
	}
}

// subscribed makes clients subscribe to their own service.
func subscribed(clients []model.Scripted) []model.Scripted {
	for i, c := range clients {
		clients[i].Actions = append(c.Actions, model.Action{
			At: c.Actions[len(c.Actions)-1].At + 100*time.Millisecond, Do: model.Pushed,
		})
	}
	return clients
}

func measureRestartAll(o *observed, m *meter) {
	killed, started := o.injections[0].At, o.injections[0].Until
	for _, node := range o.nodes {
		for _, kind := range restarted(o, killed) {
			m.firstAnswers(o, kind, node, started)
		}
		answered, ok := o.answered(node, started)
		if !ok {
			continue
		}
		known := o.knew(node, "", started, o.end)
		m.took("from the first answer: leader known", "restarted", lag{
			max(0, started+known.after-answered), known.came,
		})
	}
	measurePushes(o, m, started)
}

// measurePushes measures the pushes that existing subscribers receive after from.
func measurePushes(o *observed, m *meter, from time.Duration) {
	wanted := o.instances(rpcService)
	empty := 0
	for _, c := range o.clients(rpcService) {
		first, whole := time.Duration(-1), time.Duration(-1)
		for _, push := range o.pushes {
			if push.Client != c.Name || push.T < from {
				continue
			}
			if first < 0 {
				first = push.T
				if len(push.Instances) == 0 {
					empty++
				}
			}
			if whole < 0 && len(push.Instances) == len(wanted) {
				whole = push.T
			}
		}
		m.took("from the first push: gRPC instances complete", "subscriber", lag{whole - first, whole >= 0})
	}
	m.counted("subscribers that are pushed an empty list first", "all", float64(empty))
}
