package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"muster/internal/engine/facts"
	"muster/internal/engine/words"
	"muster/model"
)

// convergence judges whether the nodes of each stable group list the same ephemeral instances. Views may still differ
// for Bounds.Sync after an operation on an instance, or after a change such as an expiry.
func convergence(_ context.Context, in Input) Verdict {
	audit := newAudit(in, "list", wallClock(in))
	excused := newExcuses(in, "instance", divergedConnection(in))
	return audit.addTo(excused.addTo(judgeConvergence(in, audit, excused)))
}

func judgeConvergence(in Input, audit *audit, excused *excuses[difference]) Verdict {
	verdict := Verdict{Property: Converged, Guarantee: fmt.Sprintf(
		"Nodes that reach each other list the same ephemeral instances, and a change reaches all of them within %s. "+
			"This applies from %s after their group has lost a node, and %s after a start or a heal.",
		words.Bound(in.Bounds.Sync), words.Bound(in.Bounds.Detect), words.Bound(in.Bounds.Converge))}
	times, g := timesOf(in), groupsOf(in)
	ephemeral := in.record(true)
	observed := ephemeral.Observed()
	for _, v := range observed {
		audit.count(g.calm(v.During()) || !v.Pushed() && g.stable(v))
	}
	found := in.registry().withoutProtection(differences(observed, ephemeral.Actions, 0, lookAll), ephemeral.Actions)
	for _, d := range oddOneLast(in.registry().lasting(found)) {
		evidence := d.evidence()
		evidence.T = d.owed                            // until then a correct registry may differ, too
		d.owed = max(d.owed, d.span.To-in.Bounds.Sync) // an excuse must last as long as the difference
		if tolerance := excused.find(d); tolerance != "" {
			excused.count(excusedCase{tolerance: tolerance, id: d.id}, evidence)
		} else if !slices.ContainsFunc(d.nodes[:], func(node string) bool {
			return audit.excuses(view{Node: node, Asked: d.owed, Answered: d.owed}, d.id, evidence)
		}) {
			verdict.Evidence = append(verdict.Evidence, evidence)
		}
	}
	observed = slices.DeleteFunc(observed, func(v view) bool { return v.Asked < min(times.healed, times.settled) })
	instances, listed := compared(in, observed, ephemeral.Actions, times.settled)
	switch why := unobserved(in, observed, times.settled); {
	case len(verdict.Evidence) > 0:
		return verdict.violated(CauseDiverged,
			"nodes disagree for longer than %s although they reach each other, in %s",
			in.Bounds.Sync, words.Counted(len(verdict.Evidence), "case"))
	case why.exists():
		return verdict.undecidedBy(why)
	case !g.final().stable.contains(g.survivors()):
		return verdict.undecidedBy(cmp.Or(neverSettles(in), doubtf(CauseFaultRemains, "no group of nodes is stable")))
	case instances == 0 && unsettled(in, times.settled).exists():
		return verdict.undecidedBy(unsettled(in, times.settled))
	case listed == 0:
		return verdict.undecided(CauseNothingToJudge,
			"no node listed any ephemeral instance after %s", words.Seconds(times.healed))
	case instances == 0:
		return verdict.undecided(CauseNothingToJudge,
			"nothing can be compared: of %s listed, none went unchanged for more than %s while all nodes were "+
				"observed after %s",
			words.Counted(listed, "instance"), in.Bounds.Sync, words.Seconds(times.settled))
	case times.settled == 0:
		return verdict.holds("%s listed identically by "+
			"%s", words.Counted(instances, "instance"), words.Counted(len(survivors(in)), "node"))
	}
	if g.survivors() != g.final().members {
		return verdict.holds("%s listed identically by the survivors, %s", words.Counted(instances, "instance"),
			words.ListOf(survivors(in)))
	}
	return verdict.holds("%s listed identically by %s, starting %s after the last fault",
		words.Counted(instances, "instance"), words.Counted(len(survivors(in)), "node"),
		words.Seconds(in.convergedAt(observed, times)-times.healed))
}

// withoutProtection cuts the differences that the protect threshold may explain at each write to their service. The
// threshold lists all instances as healthy when too few are. So a write of another instance, or of the threshold,
// changes the health that this instance is listed with:
//
//	b is registered   ====  ====  ====
//	n1 lists a            ↑     ↑        as healthy, because no instance is
//	n2 lists a          ↑     ↑     ↑    as unhealthy, beside b
func (m *registryModel) withoutProtection(all []difference, actions []action) (found []difference) {
	writes := map[model.Service][]span{}
	for _, d := range all {
		if !d.protected {
			found = append(found, d)
			continue
		}
		changing, cached := writes[d.id.Service]
		if !cached {
			var settings []action
			if service := m.services[d.id.Service]; service != nil {
				settings = service.settings.writes
			}
			for _, a := range settings {
				changing = append(changing, span{From: a.Invoked, To: a.Returned})
			}
			for _, a := range actions {
				if a.ID.Service == d.id.Service && a.Call != model.Beat {
					changing = append(changing, span{From: a.Invoked, To: a.Returned})
				}
			}
			changing = joined(changing)
			writes[d.id.Service] = changing
		}
		for _, d.span = range d.span.Without(changing) {
			found = append(found, d)
		}
	}
	return found
}

// lasting returns the differences that lasted longer than Bounds.Sync, and into a period in which their nodes were in
// one stable group. The time that a group has to converge counts towards that length. A subscriber must agree with all
// nodes while the cluster is calm.
func (m *registryModel) lasting(all []difference) (found []difference) {
	type pair struct {
		nodes     [2]string
		committed bool
	}
	g, together := m.groups, map[pair][]span{}
	for _, d := range all {
		if d.span.Length() <= g.bounds.Sync {
			continue
		}
		p := pair{d.nodes, m.dependsOnCommits(d.id)}
		if _, cached := together[p]; !cached {
			a, knownA := g.numbers[d.nodes[0]]
			b, knownB := g.numbers[d.nodes[1]]
			together[p] = g.periods(func(e *epoch) bool {
				if knownA && knownB {
					return e.stable.has(a) && e.reach[a].has(b) && (!p.committed || e.commits(a))
				}
				return e.calm && (!knownA || e.running.has(a)) && (!knownB || e.running.has(b))
			})
		}
		for _, period := range d.span.Among(together[p]) {
			part := d
			part.span = span{From: max(d.span.From, period.From-g.bounds.Converge), To: min(d.span.To, period.To)}
			part.owed = max(part.span.From, period.From)
			if part.span.Length() > g.bounds.Sync && part.span.To > part.owed {
				found = append(found, part)
			}
		}
	}
	return found
}

// convergedAt returns when the views converged after the last fault, ignoring changes younger than Bounds.Sync.
// observed must start at the end of that fault.
func (in Input) convergedAt(observed []view, t times) time.Duration {
	if in = in.indexed(); in.index.converged == 0 {
		in.index.converged = t.healed
		for _, d := range differences(observed, in.record(true).Actions, in.Bounds.Sync, look) {
			if d.span.From <= t.settled || d.span.Length() > in.Bounds.Sync {
				in.index.converged = max(in.index.converged, d.span.To)
			}
		}
	}
	return in.index.converged
}

// compared counts the listed instances, and the listed instances that can be compared after from. That requires
// observing all nodes for longer than Bounds.Sync with no operation on the instance in flight. An instance that is
// written more often could differ everywhere unnoticed.
func compared(in Input, observed []view, actions []action, from time.Duration) (instances, listed int) {
	changing := changingTimes(actions, 0)
	ofService, services := byService(observed)
	for _, service := range services {
		common := span{From: from, To: never}
		ofNode, _ := facts.ByNode(ofService[service])
		for _, node := range survivors(in) {
			first, last := never, time.Duration(0)
			for _, v := range ofNode[node] {
				first, last = min(first, v.Answered), max(last, v.Asked)
			}
			common = span{From: max(common.From, first), To: min(common.To, last)}
		}
		for _, key := range listedKeys(ofService[service]) {
			listed++
			if slices.ContainsFunc(common.Without(changing[instanceID{Service: service, Key: key}]), func(s span) bool {
				return s.Length() > in.Bounds.Sync
			}) {
				instances++
			}
		}
	}
	return instances, listed
}

// changingTimes returns, for each instance, the merged spans of its writes, each extended by after.
func changingTimes(actions []action, after time.Duration) map[instanceID][]span {
	changing := map[instanceID][]span{}
	for _, a := range actions {
		if a.Call != model.Heartbeat {
			changing[a.ID] = append(changing[a.ID], span{From: a.Invoked, To: a.Returned + after})
		}
	}
	for id, spans := range changing {
		changing[id] = joined(spans)
	}
	return changing
}

// unobserved explains which node was observed too little since from. There is no doubt if every node listed every
// observed service at least twice. A single list cannot show lasting agreement.
func unobserved(in Input, observed []view, from time.Duration) doubt {
	looks := map[place]int{}
	services := map[model.Service]bool{}
	for _, v := range observed {
		if v.Asked >= from {
			looks[place{v.Service, v.Node}]++
			services[v.Service] = true
		}
	}
	if len(nodes(in)) == 0 {
		return doubtf(CauseUnobserved, "the run names no nodes")
	}
	if len(services) == 0 {
		return cmp.Or(unsettled(in, from),
			doubtf(CauseUnobserved, "no observer listed a relevant service after %s", words.Seconds(from)))
	}
	for _, service := range sortedKeys(services, model.Service.Compare) {
		for _, node := range survivors(in) {
			if n := looks[place{service, node}]; n < 2 {
				return cmp.Or(unsettled(in, from), doubtf(CauseUnobserved,
					"%s listed %s to its observer %s after %s; at least 2 lists are needed",
					node, service, words.Counted(n, "time"), words.Seconds(from)))
			}
		}
	}
	return doubt{}
}
