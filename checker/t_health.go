package checker

import (
	"fmt"
	"slices"
)

// protectThreshold lets a list show all instances as healthy when none is.
func protectThreshold(runInput) []widening {
	when := "it shows an instance as healthy while no instance of the service is known to be healthy"
	return []widening{{when, func(c *check, s *states) {
		protectable := c.ephemeral || c.nacos1
		if protectable && c.surelyHealthy == 0 {
			s.mayProtect = true
		}
	}}}
}

// probeTimeout returns the rule of ProbeTimeout, or none if the links to the servers are never slow enough. The servers
// run beside the clients.
func probeTimeout(in runInput) []rule[view] {
	g := groupsOf(in)
	failing := joined(slices.Concat(clientsBehind(in, probeLimit, probeTrips), g.clientLosses))
	if len(failing) == 0 {
		return nil
	}
	when := fmt.Sprintf("it shows the health that checks find if they time out after %s on a slow or lossy link",
		probeLimit)
	return []rule[view]{{when, func(v view) bool {
		return len(span{From: g.earliest(v.Asked, in.Bounds.ProbedUp), To: v.Answered}.Among(failing)) > 0
	}}}
}
