package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// convergence judges whether the nodes of each stable group list the same ephemeral instances. Views may still differ
// for Bounds.Sync after an operation on an instance, or after a change such as an expiry.
func convergence(_ context.Context, in Input) Verdict {
	audit := newAudit(in, "list", wallClock(in))
	m := in.registry()
	long := func(s span) bool { return s.Length() > m.sync(s.From) }
	timeouts := peerTimeoutsOf(in)
	uncommitted := ofCommits(timeouts, func(d difference) (span, bool) {
		return d.span, m.dependsOnCommits(d.id) && !slices.ContainsFunc(d.span.Without(timeouts.electing), long)
	})
	r := in.record(true)
	found := m.withoutProtection(differences(r.Observed(), r.Actions, 0, m.bounds.Sync, lookAll), r.Actions)
	rules := append(slices.Concat(m.lateSubscribers(long), uncommitted, m.driftedTimers(in)), divergedConnection(in))
	excused := newExcuses(in, "instance", slices.Concat(rules, m.unseenHealth(r, found), m.unseenReturns(r, found))...)
	return audit.addTo(excused.addTo(judgeConvergence(in, found, audit, excused)))
}

func judgeConvergence(in Input, found []difference, audit *audit, excused *excuses[difference]) Verdict {
	verdict := Verdict{Property: Converged, Guarantee: fmt.Sprintf(
		"Nodes that reach each other list the same ephemeral instances, and a change reaches all of them within %s. "+
			"This applies from %s after their group has lost a node, and %s after a start or a heal.",
		words.Bound(in.Bounds.Sync), words.Bound(in.Bounds.Detect), words.Bound(in.Bounds.Converge))}
	m, ephemeral := in.registry(), in.record(true)
	times, observed := m.times, ephemeral.Observed()
	for _, d := range oddOneLast(m.lasting(found)) {
		evidence := d.evidence()
		evidence.T = d.owed                           // until then a correct registry may differ, too
		d.owed = max(d.owed, m.replicated(d.span.To)) // an excuse must last as long as the difference
		if tolerance := excused.find(d); tolerance != "" {
			excused.count(excusedCase{tolerance: tolerance, id: d.id}, evidence)
		} else if !slices.ContainsFunc(d.nodes[:], func(node string) bool {
			return audit.excuses(view{Node: node, Asked: d.owed, Answered: d.owed}, d.id, evidence)
		}) {
			verdict.Evidence = append(verdict.Evidence, evidence)
		}
	}
	instances, late, listed := m.compared(observed, ephemeral.Actions, &audit.Coverage)
	observed = slices.DeleteFunc(observed, func(v view) bool { return v.Asked < min(times.healed, times.settled) })
	ending := cmp.Or(unobserved(in, observed, times.settled), unsettled(in, times.settled))
	switch {
	case ending.exists():
	case !m.final().stable.contains(m.survivors()):
		ending = cmp.Or(neverSettles(in), doubtf(CauseFaultRemains, "no group of nodes is stable"))
	case late == 0 && instances > 0:
		ending = doubtf(CauseNothingToJudge, "no instance went unchanged for %s after %s", in.Bounds.Sync,
			words.Seconds(times.settled))
	}
	counted := words.Counted(instances, "instance")
	switch {
	case len(verdict.Evidence) > 0:
		return verdict.violated(CauseDiverged,
			"nodes disagree for longer than %s although they reach each other, in %s",
			in.Bounds.Sync, words.Counted(len(verdict.Evidence), "case"))
	case listed == 0:
		return verdict.undecided(CauseNothingToJudge, "no node listed any ephemeral instance").without(ending)
	case instances == 0:
		return verdict.undecided(CauseNothingToJudge, "nothing can be compared: of %s listed, none went unchanged for "+
			"more than %s while two nodes of a stable group were observed",
			words.Counted(listed, "instance"), in.Bounds.Sync).without(ending)
	case ending.exists():
		return verdict.holds("%s listed identically in stable groups", counted).without(ending)
	case times.settled == 0:
		return verdict.holds("%s listed identically by %s", counted, words.Counted(len(survivors(in)), "node"))
	case m.survivors() != m.final().members:
		return verdict.holds("%s listed identically by the survivors, %s", counted, words.ListOf(survivors(in)))
	}
	return verdict.holds("%s listed identically by %s, starting %s after the last fault", counted,
		words.Counted(len(survivors(in)), "node"), words.Seconds(in.convergedAt(observed, times)-times.healed))
}

// withoutProtection cuts the differences that the protect threshold may explain at each write to their service. The
// threshold lists all instances as healthy when too few are. So a write of another instance, or of the threshold,
// changes the health that this instance is listed with:
//
//	b is registered   ====  ====  ====
//	n1 lists a            ↑     ↑        as healthy, because no instance is
//	n2 lists a          ↑     ↑     ↑    as unhealthy, beside b
func (m *registryModel) withoutProtection(all []difference, actions []action) (found []difference) {
	changing := m.serviceWrites(actions)
	for _, d := range all {
		if !d.protected {
			found = append(found, d)
			continue
		}
		for _, d.span = range d.span.Without(changing[d.id.Service]) {
			found = append(found, d)
		}
	}
	return found
}

// serviceWrites returns the merged spans of the writes to each service and its instances.
func (m *registryModel) serviceWrites(actions []action) map[model.Service][]span {
	changing := map[model.Service][]span{}
	for id, spans := range changingTimes(actions, 0) {
		changing[id.Service] = append(changing[id.Service], spans...)
	}
	for name, s := range m.services {
		for _, a := range s.settings.writes {
			changing[name] = append(changing[name], span{From: a.Invoked, To: a.Returned})
		}
		changing[name] = joined(changing[name])
	}
	return changing
}

// pair is two viewers of a service. committed is set if they are compared on something that a majority must commit.
type pair struct {
	viewers   [2]string
	service   model.Service
	committed bool
}

// together returns the periods in which two viewers must agree: two nodes in one stable group, or a subscriber with any
// viewer while the cluster is calm.
func (m *registryModel) together(p pair) []span {
	if all, cached := m.pairs[p]; cached {
		return all
	}
	a, knownA := m.numbers[p.viewers[0]]
	b, knownB := m.numbers[p.viewers[1]]
	var all, behind []span
	for _, viewer := range p.viewers {
		if _, known := m.numbers[viewer]; !known {
			behind = joined(slices.Concat(behind, m.catchingUp(viewer, p.service), m.clientLosses))
		}
	}
	for _, period := range m.periods(func(e *epoch) bool {
		if knownA && knownB {
			canAgree := !p.committed || e.commits(a)
			return e.stable.has(a) && e.reach[a].has(b) && canAgree
		}
		runsA := !knownA || e.running.has(a)
		runsB := !knownB || e.running.has(b)
		return e.calm && runsA && runsB
	}) {
		all = append(all, period.Without(behind)...)
	}
	m.pairs[p] = all
	return all
}

// lasting returns the differences that lasted longer than Bounds.Sync, and into a period in which their viewers had to
// agree. The time that a group has to converge counts towards that length.
func (m *registryModel) lasting(all []difference) (found []difference) {
	for _, d := range all {
		if d.span.Length() <= m.bounds.Sync {
			continue
		}
		for _, period := range d.span.Among(m.together(pair{d.nodes, d.id.Service, m.dependsOnCommits(d.id)})) {
			part := d
			part.span = span{From: max(d.span.From, period.From-m.bounds.Converge), To: min(d.span.To, period.To)}
			part.owed = max(part.span.From, period.From)
			if part.span.Length() > m.sync(part.span.From) && part.span.To > part.owed {
				found = append(found, part)
			}
		}
	}
	return found
}

// convergedAt returns when the views converged after the last fault, ignoring changes younger than Bounds.Sync.
// observed must start at the end of that fault.
func (in Input) convergedAt(observed []view, t times) time.Duration {
	in = in.indexed()
	if in.index.converged == 0 {
		in.index.converged = t.healed
		for _, d := range differences(observed, in.record(true).Actions, in.Bounds.Sync, 0, look) {
			if d.span.From <= t.settled || d.span.Length() > in.Bounds.Sync {
				in.index.converged = max(in.index.converged, d.span.To)
			}
		}
	}
	return in.index.converged
}

// compared counts the instances that could be compared, those among them that could be after the last fault, and all
// listed ones. That requires a viewer and a node that must agree, and are observed for longer than Bounds.Sync with no
// write of the instance in flight. The lists of such periods count as judged. A sole survivor agrees with itself.
func (m *registryModel) compared(observed []view, actions []action, coverage *Coverage) (instances, late, listed int) {
	changing, survivors := changingTimes(actions, 0), m.named(m.survivors())
	ofService, services := byService(observed)
	for _, service := range services {
		ofNode, viewers := facts.ByNode(ofService[service])
		var all []span
		for _, viewer := range viewers {
			var own []span
			for _, node := range m.nodes {
				a, b := ofNode[viewer], ofNode[node]
				needsPeer := viewer == node && !slices.Equal(survivors, []string{node})
				if len(b) == 0 || needsPeer {
					continue
				}
				common := span{From: max(a[0].Asked, b[0].Asked), To: min(a[len(a)-1].Answered, b[len(b)-1].Answered)}
				own = append(own, common.Within(m.together(pair{[2]string{viewer, node}, service, false}))...)
			}
			own = joined(own)
			for _, v := range ofNode[viewer] {
				coverage.count(len(v.During().Among(own)) > 0)
			}
			all = append(all, own...)
		}
		all = joined(all)
		for _, key := range listedKeys(ofService[service]) {
			comparable := func(periods []span) bool {
				return slices.ContainsFunc(periods, func(p span) bool {
					return slices.ContainsFunc(p.Without(changing[instanceID{Service: service, Key: key}]),
						func(s span) bool { return s.Length() > m.sync(s.From) })
				})
			}
			listed++
			if comparable(all) {
				instances++
			}
			if comparable(span{From: m.times.settled, To: never}.Within(all)) {
				late++
			}
		}
	}
	return instances, late, listed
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
