package timings

import (
	"fmt"
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/scenarios"
)

// The services of the experiments, one for each kind of instance.
const (
	webService     = "web"     // ephemeral, over HTTP, kept alive by heartbeats
	rpcService     = "rpc"     // ephemeral, over gRPC
	durableService = "durable" // persistent
)

// The schedule of a run before its shift. The cluster has a leader by observeFrom.
const (
	observeFrom  = 9 * time.Second
	registerFrom = 10 * time.Second
	// injectAt is when the fault is injected. By then registrations have settled and sent several heartbeats.
	injectAt = 30 * time.Second
)

// load returns a load of scripted clients alone.
func load(scripted ...[]model.Scripted) model.Load {
	// A request that waits for a leader is answered within 5 s, and one that is forwarded within 2 s more.
	l := model.Load{Timeout: 10 * time.Second, BeatInterval: 5 * time.Second}
	number := 0
	for _, group := range scripted {
		for _, s := range group {
			if s.Number > 0 {
				number++
				s.Number = number
			}
			l.Scripted = append(l.Scripted, s)
		}
	}
	return l
}

// scenario builds an experiment's scenario. It expects only Exercised, since times are not judged.
func scenario(l model.Load, lasts time.Duration, plan ...scenarios.Step) scenarios.Scenario {
	return scenarios.Scenario{
		Load: l, Plan: plan, Lasts: lasts, Expect: scenarios.Expect{verdict.Exercised: verdict.Holds},
		Bounds: history.Bounds{MinOperations: 10},
	}
}

// polls returns one client per node that polls a service.
func polls(service string, ephemeral bool, every time.Duration, from, until time.Duration) []model.Scripted {
	var all []model.Scripted
	for node := 1; node <= nodes; node++ {
		// Stagger the polls, as in the real measurement, so that the first node is not always seen first.
		turn := every * time.Duration(node-1) / nodes
		all = append(all, model.Scripted{
			Name: fmt.Sprintf("poll-%s-%d", service, node), Node: node, Service: service, Ephemeral: ephemeral,
			Actions: []model.Action{{At: from + turn, Do: model.Observe, Every: every, Until: until}},
		})
	}
	return all
}

// webClients returns an HTTP client with heartbeats for each pair of owner and entry node. They register over 5 s,
// which spreads their heartbeats.
func webClients(from time.Duration) []model.Scripted {
	var all []model.Scripted
	for owner := 1; owner <= nodes; owner++ {
		for through := 1; through <= nodes; through++ {
			all = append(all, model.Scripted{
				Name: fmt.Sprintf("web-%d-%d", owner, through), Node: through, Owner: owner, Number: 1,
				Service: webService, Ephemeral: true,
				Actions: []model.Action{{At: from + time.Duration(len(all))*550*time.Millisecond, Do: model.Register}},
			})
		}
	}
	return all
}

// rpcClients returns one gRPC client per node, each with an instance. Pinned clients do not fail over.
func rpcClients(name string, pinned bool, from time.Duration) []model.Scripted {
	var all []model.Scripted
	for node := 1; node <= nodes; node++ {
		all = append(all, model.Scripted{
			Name: fmt.Sprintf("%s-%d", name, node), Protocol: model.GRPC, Node: node, Pinned: pinned, Number: 1,
			Service: rpcService, Ephemeral: true,
			Actions: []model.Action{{At: from + time.Duration(node)*300*time.Millisecond, Do: model.Register}},
		})
	}
	return all
}

// span is an interval of true time.
type span struct{ from, until time.Duration }

// writers returns a client for each pair of owner and entry node. Each keeps registering new persistent instances.
func writers(every time.Duration, when ...span) []model.Scripted {
	var all []model.Scripted
	for owner := 1; owner <= nodes; owner++ {
		for through := 1; through <= nodes; through++ {
			s := model.Scripted{
				Name: fmt.Sprintf("write-%d-%d", owner, through), Node: through, Owner: owner,
				Number: 1, Service: durableService,
			}
			for _, w := range when {
				turn := every * time.Duration(len(all)) / (nodes * nodes)
				s.Actions = append(s.Actions, model.Action{
					At: w.from + turn, Do: model.Register, Every: every, Until: w.until,
				})
			}
			all = append(all, s)
		}
	}
	return all
}
