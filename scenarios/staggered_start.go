package scenarios

import (
	"slices"
	"time"
)

// Nodes that start together run their periodic tasks in the same instants for ever, which real nodes never do. A bug
// that needs one node's check to fall between two tasks of another then stays hidden.

// usualStartWithin lets the difference of two starts take any value in the period of the nodes' tasks, shortPeriod.
const usualStartWithin = 3 * time.Second

// forming is the time that a cluster gets from the start of its last node to its first clients or faults.
const forming = warmUp - usualStartWithin

// defaultStartWithin returns as much of usualStartWithin as leaves the cluster time to form before anything happens.
func (s Scenario) defaultStartWithin() time.Duration {
	busyFrom := s.Load.WarmUp
	if len(s.Plan) > 0 {
		busyFrom = min(busyFrom, s.Plan[0].At)
	}
	if s.Draw != nil {
		busyFrom = min(busyFrom, s.Draw.From)
	}
	for _, client := range s.Load.Scripted {
		for _, action := range client.Actions {
			busyFrom = min(busyFrom, action.At)
		}
	}
	return min(max(busyFrom-forming-s.travel(), 0), usualStartWithin)
}

// StartDelays returns when each member first starts, as the seed chooses within Cluster.StartWithin. The earliest one
// starts at once.
func (d Deployment) StartDelays() []time.Duration {
	delays := make([]time.Duration, d.Cluster.Nodes)
	within := min(d.Cluster.StartWithin, d.Load.WarmUp-forming)
	if within <= 0 {
		return delays
	}
	random := seeding{seed: d.Seed}.stream("starts") // without the name, because scenarios share their start
	for i := range delays {
		delays[i] = time.Duration(random.Int64N(int64(within))).Truncate(time.Millisecond)
	}
	earliest := slices.Min(delays)
	for i := range delays {
		delays[i] -= earliest
	}
	return delays
}
