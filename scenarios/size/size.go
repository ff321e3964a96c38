// Package size estimates what a load costs before it runs: its calls, its history and its memory. Scenario files are
// refused by these estimates, and the simulated stage prepares its machines by them. They aim above the real figures.
package size

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"muster/model"
	"muster/model/changes"
)

// Run is what the cost of a run depends on.
type Run struct {
	Load  model.Load
	Nodes int
	Lasts time.Duration
	// Retrying is for how long faults make all heartbeats fail, so that clients repeat them.
	Retrying time.Duration
}

// Source is an amount that one field of a scenario is responsible for.
type Source struct {
	// Field is its path, such as "load.subscribers".
	Field  string
	Amount float64
}

// Sources are the parts of one amount.
type Sources []Source

// Total returns their sum.
func (s Sources) Total() (sum float64) {
	for _, one := range s {
		sum += one.Amount
	}
	return sum
}

// Largest returns the first source with the largest amount.
func (s Sources) Largest() (largest Source) {
	for _, one := range s {
		if one.Amount > largest.Amount {
			largest = one
		}
	}
	return largest
}

// weighed returns the sources with their amounts multiplied.
func (s Sources) weighed(factor float64) (all Sources) {
	for _, one := range s {
		all = append(all, Source{one.Field, one.Amount * factor})
	}
	return all
}

// plus returns the sum of two amounts, field by field.
func (s Sources) plus(more Sources) Sources {
	all := s.weighed(1)
	for _, one := range more {
		if at := slices.IndexFunc(all, func(had Source) bool { return had.Field == one.Field }); at >= 0 {
			all[at].Amount += one.Amount
		} else {
			all = append(all, one)
		}
	}
	return all
}

// Bytes per unit. The memory includes garbage that has not been collected yet.
const (
	// A call and an instance in a list, in the history's file.
	callBytes, listedBytes = 520, 140
	// The same in memory while the run is judged, and a second in which a subscriber holds a list.
	callMemory, listedMemory, sampleMemory = 4200, 200, 6000
	// A client on its machine, and its connections at the nodes.
	httpClient, httpServed = 110 << 10, 100 << 10
	grpcClient, grpcServed = 230 << 10, 200 << 10
	// An instance at each node, and in each list that is held by a subscriber or is being pushed to it.
	instanceMemory, heldMemory = 6 << 10, 2 << 10
	// A node without clients.
	idleNode = 32 << 20
)

// The clients' and the nodes' times.
const (
	// retryEvery is the pause between the attempts of a heartbeat.
	retryEvery = 500 * time.Millisecond
	// pushEvery is the shortest time between two pushes of a service.
	pushEvery = 500 * time.Millisecond
)

// steadyKinds is about how many calls the steady clients make in an interval, at one place.
const steadyKinds = 5

// providerInstances is about how many instances a provider has.
const providerInstances = 3

// Clients returns the number of a load's clients, apart from scripted ones and the few that belong to a node.
func Clients(l model.Load) int {
	v := l.Variety
	return l.EphemeralClients + l.PersistentClients + l.Subscribers + l.Servers +
		v.Providers + v.Consumers + v.Operators + v.Rivals + v.Batchers + len(changes.Of(v))
}

// times returns how often something happens in a span. It is 0 if either time is not positive.
func times(span, every time.Duration) float64 {
	if every <= 0 || span <= 0 {
		return 0
	}
	return float64(span) / float64(every)
}

// running returns for how long clients run, and busy for how long they make operations.
func (r Run) running() time.Duration { return r.Lasts - r.Load.WarmUp }
func (r Run) busy() time.Duration    { return cmp.Or(r.Load.Stop, r.Lasts) - r.Load.WarmUp }

func (r Run) operations() float64 { return r.Load.OperationsPerSecond * times(r.busy(), time.Second) }

// Calls returns the operations, heartbeats and observations that the load asks for.
func (r Run) Calls() Sources {
	l, variety, running, busy := r.Load, r.Load.Variety, r.running(), r.busy()
	scripted := map[string]bool{}
	for _, client := range l.Scripted {
		scripted[client.Service] = true
	}
	observed := max(1, l.EphemeralServices+l.PersistentServices+len(scripted)+len(changes.Of(variety)))
	calls := Sources{
		{"load.operations_per_second", r.operations()},
		{"load.heartbeat_interval", float64(l.EphemeralInstances()+variety.Providers) * times(running, l.BeatInterval)},
		{"load.observe_interval", float64(r.Nodes*observed) * times(running, l.ObserveInterval)},
		{"load.steady_calls.interval", steadyKinds * float64(r.Nodes) * times(running, l.SteadyCalls.Interval)},
		{"load.steady_calls.roaming_interval", steadyKinds * times(running, l.SteadyCalls.RoamingInterval)},
		{"load.failover_probe", times(busy, l.FailoverProbe)},
		{"load.variety.maintenance", times(busy, variety.Maintenance)},
		{"load.variety.rival_pace",
			float64(2*variety.Rivals) * times(busy, cmp.Or(variety.RivalPace, model.DefaultPace))},
	}
	if variety.Shares() {
		calls = append(calls, Source{"load.variety.pace", times(busy, cmp.Or(variety.Pace, model.DefaultPace))})
	}
	for i, client := range l.Scripted {
		for j, action := range client.Actions {
			calls = append(calls, Source{fmt.Sprintf("load.scripted[%d].actions[%d].every", i, j),
				times(min(action.Until, r.Lasts)-action.At, action.Every)})
		}
	}
	return calls
}

// Instances returns the number of ephemeral instances.
func (r Run) Instances() int {
	return r.Load.EphemeralInstances() + providerInstances*r.Load.Variety.Providers
}

// Writes returns the number of registrations and other writes, without heartbeats.
func (r Run) Writes() int {
	return r.Instances() + int((1-r.Load.ReadShare)*r.operations()+times(r.busy(), r.Load.FailoverProbe)+
		2*float64(max(r.Nodes, 3)+1)*times(r.running(), r.Load.SteadyCalls.Interval))
}

// recorded is like Calls, with the registrations, and the heartbeats that are repeated. A connection repeats none.
func (r Run) recorded() Sources {
	instances := float64(r.Instances())
	more := Sources{{"load.ephemeral_clients", instances}}
	if r.Load.Protocol != model.GRPC {
		more = append(more, Source{"plan", instances * times(min(r.Retrying, r.running()), retryEvery)})
	}
	return r.Calls().plus(more)
}

// Lists returns the number of instances in a service of each kind, by the field that decides it.
func (r Run) Lists() Sources {
	return Sources{
		{"load.ephemeral_services", r.ephemeralList()},
		{"load.persistent_services", math.Ceil(r.persistent() / float64(max(r.Load.PersistentServices, 1)))},
		{"load.servers", float64(r.Load.Servers)},
		{"load.variety.providers", float64(r.Load.Variety.Providers)},
	}
}

func (r Run) ephemeralList() float64 {
	if r.Load.Store != "" {
		return 0
	}
	return math.Ceil(float64(r.Load.EphemeralInstances()) / float64(max(r.Load.EphemeralServices, 1)))
}

// persistent returns the number of persistent instances. A client rewrites three addresses, and adds further ones at
// pauses that begin with 5 s and grow by a quarter. It has no more than it writes.
func (r Run) persistent() float64 {
	l, each := r.Load, 3.0
	if l.Store != "" {
		return 0
	}
	if !l.RewriteAll {
		each += 1 + math.Log1p(times(r.busy(), 20*time.Second))/math.Log(1.25)
	}
	return min(each*float64(l.PersistentClients), (1-l.ReadShare)*r.operations()*r.share(l.PersistentClients))
}

// share returns the share of the operations that some clients make.
func (r Run) share(clients int) float64 {
	return float64(clients) / float64(max(r.Load.EphemeralClients+r.Load.PersistentClients, 1))
}

// followers returns how many subscribers each ephemeral service has.
func (r Run) followers() float64 {
	l, services := r.Load, max(r.Load.EphemeralServices, 1)
	subscribers := l.Subscribers
	if l.Variety.Subscribing {
		subscribers += l.EphemeralClients
	}
	if l.Variety.Watchers {
		subscribers += r.Nodes * services
	}
	return float64(subscribers) / float64(services)
}

// held returns the number of instances in the lists of all subscribers at one moment.
func (r Run) held() Sources {
	return Sources{
		{"load.subscribers", r.followers() * float64(r.Load.EphemeralServices) * r.ephemeralList()},
		{"load.variety.consumers", float64(r.Load.Variety.Consumers * r.Load.Variety.Providers)},
	}
}

// listed returns the number of instances in all lists of the history.
func (r Run) listed() Sources {
	l, lists, held := r.Load, r.Lists(), r.held()
	all := r.ephemeralList()*float64(l.EphemeralServices) + r.persistent() +
		float64(l.Servers+providerInstances*l.Variety.Providers)
	ephemeral := r.share(l.EphemeralClients)
	// Lists also change while the clients register, and after faults.
	const usualPushes = 5
	changes := (1 - l.ReadShare) * r.operations() * ephemeral / float64(max(l.EphemeralServices, 1))
	pushes := usualPushes + min(changes, times(r.busy(), pushEvery))
	return Sources{
		{"load.observe_interval", float64(r.Nodes) * all * times(r.running(), l.ObserveInterval)},
		{"load.operations_per_second",
			l.ReadShare * r.operations() * (ephemeral*lists[0].Amount + (1-ephemeral)*lists[1].Amount)},
		{held[0].Field, held[0].Amount * pushes},
		{held[1].Field, held[1].Amount * (usualPushes + times(r.busy(), cmp.Or(l.Variety.Pace, model.DefaultPace)))},
	}
}

// History returns the bytes of the history, before compression.
func (r Run) History() Sources {
	return r.recorded().weighed(callBytes).plus(r.listed().weighed(listedBytes))
}

// Judging returns the bytes of memory that the checkers need. The machines have ended by then.
func (r Run) Judging() Sources {
	sampled := Sources{{"load.subscribers", float64(r.Load.Subscribers) * times(r.running(), time.Second)}}
	return r.recorded().weighed(callMemory).plus(r.listed().weighed(listedMemory)).plus(sampled.weighed(sampleMemory))
}

// clients returns the memory of all clients, given that of one over each protocol.
func (r Run) clients(overHTTP, overGRPC float64) Sources {
	l, each := r.Load, overGRPC
	if l.Protocol != model.GRPC {
		each = overHTTP + l.Variety.GRPCShare*(overGRPC-overHTTP)
	}
	others := Clients(l) - l.EphemeralClients - l.PersistentClients - l.Subscribers - l.Servers
	return Sources{
		{"load.ephemeral_clients", float64(l.EphemeralClients)},
		{"load.persistent_clients", float64(l.PersistentClients)},
		{"load.subscribers", float64(l.Subscribers)},
		{"load.servers", float64(l.Servers)},
		{"load.variety", float64(others)},
	}.weighed(each)
}

// instances returns the memory of all instances at one node.
func (r Run) instances() Sources {
	field := "load.ephemeral_clients"
	if r.Load.InstancesPerClient > 1 {
		field = "load.instances_per_client"
	}
	return Sources{
		{field, float64(r.Load.EphemeralInstances())}, {"load.persistent_clients", r.persistent()},
	}.weighed(instanceMemory)
}

// Node returns the bytes of memory that the load takes on a node which serves all clients, as it may after faults.
func (r Run) Node() Sources {
	return r.clients(httpServed, grpcServed).plus(r.instances()).plus(r.held().weighed(heldMemory))
}

// Machines returns the bytes of memory that all machines need together.
func (r Run) Machines() Sources {
	nodes := float64(r.Nodes)
	return r.Node().plus(r.clients(httpClient, grpcClient)).plus(r.held().weighed(heldMemory)).
		plus(r.instances().weighed(nodes)).plus(Sources{{"cluster.nodes", nodes * idleNode}})
}
