package reach

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model/run"
)

// Under a half-open cut, what a link delivers depends on which end opens the connections. So it is impaired. A system
// with the trait AnyNodeServes promises more for ephemeral instances:
//
//	n1 cannot connect to n2                  |=========================================|
//	each node shows what it has acknowledged |=========================================|
//	both treat the link as severed           |<- Detect ->|============================|

// halfOpenChanges returns the changes that sever the links of a half-open cut, once their ends must have noticed it.
// That lasts until the next step, after which they may have to notice it again.
func (c *cluster) halfOpenChanges(s run.Injection, later []run.Injection) []Change {
	if !s.HalfOpen || s.Period > 0 || !c.anyNodeServes || c.reachesClients(s) {
		return nil
	}
	noticed := run.Injection{At: s.At + c.bounds.Detect, Until: s.Until}
	if len(later) > 0 {
		noticed.Until = later[0].At
	}
	if len(later) > 0 && noticed.Until <= noticed.At {
		return nil
	}
	affectsDistro := s.Port == 0 || s.Port == run.MembersPort
	links, _ := c.linksOf(s)
	return whileInForce(noticed, func(n int) { // all protocols need the same epochs
		if c.protocol != distro || !affectsDistro {
			return
		}
		if n > 0 {
			links = slices.DeleteFunc(links, func(link *linkState) bool { return link.impairments > 1 })
		}
		for _, link := range links {
			link.cuts += n
		}
	})
}

// halfOpenPeriods returns when half-open cuts were in force.
func halfOpenPeriods(in history.Input) (periods []facts.Span) {
	for _, s := range in.Plan.Injections {
		if s.HalfOpen && s.Skipped == "" {
			periods = append(periods, facts.InForce(s))
		}
	}
	return periods
}

// IsOwnWrite reports whether a node must show an ephemeral write or heartbeat when it is due, because the node itself
// has acknowledged it under a half-open cut.
func (g *Groups) IsOwnWrite(node int, write facts.Action) bool {
	isUnderCut := func(cut facts.Span) bool { return cut.From <= write.Invoked && write.Invoked < cut.To }
	if !g.anyNodeServes || !slices.ContainsFunc(g.halfOpenCuts, isUnderCut) {
		return false
	}
	if write.Node != g.Nodes[node] || g.UsesConnection(write.Client) {
		return false
	}
	return g.Always(facts.Span{From: write.Invoked, To: g.Due(write)}, func(e *Epoch) bool {
		return e.CertainPeers[node].Has(node) && !e.ResetNodes.Has(node)
	})
}
