package scenarios

import (
	"time"
)

// Nodes that start together run their periodic tasks in the same instants for ever, which real nodes never do. A bug
// that needs one node's check to fall between two tasks of another then stays hidden.

// usualStartWithin lets the difference of two starts take any value in the period of the nodes' tasks, shortPeriod.
const usualStartWithin = 3 * time.Second

// Forming is the time that a cluster gets from the start of its last node to its first clients or faults.
const Forming = warmUp - usualStartWithin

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
	return min(max(busyFrom-Forming-s.travel(), 0), usualStartWithin)
}
