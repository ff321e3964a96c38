package tolerance

import (
	"fmt"
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
)

// protectThreshold lets a list show all instances as healthy when none is.
//
//	true health   a and b   only a   neither
//	listed so     a and b   only a   a and b
func protectThreshold(history.Input) []Widening {
	when := "it shows an instance as healthy while no instance of the service is known to be healthy"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		protectable := c.Instance.IsEphemeral || c.Model.Traits.AlwaysProtects
		if protectable && c.List.MinHealthy == 0 {
			s.MayProtect = true
		}
	}}}
}

// probeTimeout returns the rule of ProbeTimeout, or none if the links to the servers are never slow enough. The servers
// run beside the clients. One node's slow link reaches all lists, because the node that checks a server commits the
// result.
//
//	a slow link             |========|<- ProbedUp ->|
//	a live server may seem   down ...................
func probeTimeout(in history.Input) []rule[facts.View] {
	g := reach.Of(in)
	failing := facts.Joined(slices.Concat(reach.ClientsBehind(in, history.ProbeLimit, history.ProbeTrips),
		g.ClientLosses))
	if len(failing) == 0 {
		return nil
	}
	when := fmt.Sprintf("it shows the health that checks find if they time out after %s on a slow or lossy link",
		history.ProbeLimit)
	return []rule[facts.View]{{when, func(v facts.View) bool {
		return len(facts.Span{From: g.Earliest(v.Asked, in.Bounds.ProbedUp), To: v.Answered}.Among(failing)) > 0
	}}}
}
