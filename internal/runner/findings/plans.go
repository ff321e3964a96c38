package findings

import (
	"slices"
	"time"

	"muster/scenarios"
)

// preempting returns a plan that preempts nodes between two times, around other steps. The seed chooses the sites.
func preempting(from, until time.Duration, preempt scenarios.Fault, meanwhile ...scenarios.Step) scenarios.Plan {
	return slices.Concat(scenarios.Plan{scenarios.At(from, preempt)}, meanwhile,
		scenarios.Plan{scenarios.At(until, scenarios.PreemptOff(scenarios.Victims))})
}

// killing returns steps that kill nodes and restart them, once in each period between two times.
func killing(from, until, period time.Duration, roles ...scenarios.Role) (plan scenarios.Plan) {
	const within = 200 * time.Millisecond
	for at := from; at < until; at += period {
		plan = append(plan,
			scenarios.Around(at, within, scenarios.Kill(roles...)),
			scenarios.At(at+within, scenarios.Restart(scenarios.Victims)))
	}
	return plan
}
