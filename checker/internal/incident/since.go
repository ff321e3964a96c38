package incident

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model/run"
)

// earlierFault is a fault that began before an incident.
//
//	fault      [== lasted ==]
//	delay                   <- gap ->[-- bound --|-- mismatches --]
type earlierFault struct {
	run.Injection
	lasted time.Duration
	// gap is 0 if the fault was still in force when the incident or its delay began.
	gap time.Duration
	// targets are the nodes that it hit. Those of a partition are the nodes outside its largest side.
	targets []string
	// role is run.OnLeader if the leader was among the targets, run.OnFollower if it was not, and otherwise "".
	role string
}

// earlierFaults returns the faults that began before an incident, in the order of time.
func earlierFaults(in history.Input, i verdict.Incident) (all []earlierFault) {
	leaderships := history.Leaderships(in.Events)
	for _, s := range in.Plan.Injections {
		if s.Skipped != "" || !s.Harms() || s.At > i.From {
			continue
		}
		f := earlierFault{Injection: s, targets: targetsOf(in.Run, s)}
		f.lasted = min(cmp.Or(s.Until, i.From), i.From) - s.At
		f.gap = max(began(i)-facts.InForce(s).To, 0)
		if leader := leaderAt(leaderships, s.At); slices.Contains(f.targets, leader) {
			f.role = run.OnLeader
		} else if leader != "" && len(f.targets) > 0 {
			f.role = run.OnFollower
		}
		all = append(all, f)
	}
	return all
}

// began returns when an incident or its delay began.
func began(i verdict.Incident) time.Duration { return min(i.From, i.To-i.Duration) }

func targetsOf(r run.Run, s run.Injection) []string {
	targets := nodesAmong(r, s.Machines)
	if s.Kind != run.KindPartition {
		return targets
	}
	for _, side := range s.Sides {
		if 2*len(nodesAmong(r, side)) > len(r.Nodes()) {
			return slices.DeleteFunc(targets, func(node string) bool { return slices.Contains(side, node) })
		}
	}
	return targets
}

// nodesAmong returns those of some machines or viewers that are nodes.
func nodesAmong(r run.Run, names []string) []string {
	return slices.DeleteFunc(r.Nodes(), func(node string) bool { return !slices.Contains(names, node) })
}

// leaderAt returns the node that led just before a moment, or "". leaderships come from history.Leaderships.
func leaderAt(leaderships []run.NodeEvent, at time.Duration) string {
	for _, e := range slices.Backward(leaderships) {
		if e.T < at && history.Leads(e) {
			return e.Machine
		} else if e.T < at {
			break
		}
	}
	return ""
}

// unmetSince returns the first key of a required fault that no fault before an incident meets, or "".
func unmetSince(in history.Input, required run.EarlierFault, i verdict.Incident) string {
	if len(required.Faults) == 0 {
		return ""
	}
	faults := earlierFaults(in, i)
	lost := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(required.Lost), `\*`, `\S*`))
	recent := facts.Span{From: began(i) - in.Bounds.Converge, To: i.To}
	for _, key := range []struct {
		name  string
		meets func(earlierFault) bool
	}{
		{"faults", func(f earlierFault) bool { return slices.Contains(required.Faults, f.Kind) }},
		{"at_least", func(f earlierFault) bool { return f.lasted >= required.AtLeast }},
		{"within", func(f earlierFault) bool { return required.Within == nil || f.gap <= *required.Within }},
		{"on", func(f earlierFault) bool { return required.On == "" || f.role == required.On }},
		{"lost", func(f earlierFault) bool { return lost.MatchString(cmp.Or(f.AllLosses, f.Losses)) }},
		{"logged", func(f earlierFault) bool {
			return logged(in, required.Logged, f.targets, facts.Span{From: max(f.At, recent.From), To: recent.To})
		}},
	} {
		if faults = slices.DeleteFunc(faults, func(f earlierFault) bool { return !key.meets(f) }); len(faults) == 0 {
			return key.name
		}
	}
	if required.ShownBy != "" && !isShownBy(in, i, required.ShownBy, faults...) {
		return "shown_by"
	}
	return ""
}

// isShownBy reports whether all viewers of an incident fit a value of run.EarlierFault.ShownBy, given some faults. A
// viewer without a known node fits none.
func isShownBy(in history.Input, i verdict.Incident, who string, faults ...earlierFault) bool {
	var targets []string
	for _, f := range faults {
		targets = append(targets, f.targets...)
	}
	misfits := func(viewer string) bool {
		nodes := nodesBehind(in, i, viewer)
		isTarget := slices.ContainsFunc(nodes, func(node string) bool { return slices.Contains(targets, node) })
		switch who {
		case run.ShownByTargets:
			return !isTarget
		case run.ShownByOthers:
			return isTarget || len(nodes) == 0
		}
		return !slices.ContainsFunc(nodes, func(node string) bool { return dependsOn(in, i, node, targets) })
	}
	return len(i.Viewers) > 0 && !slices.ContainsFunc(i.Viewers, misfits)
}

// nodesBehind returns the viewer if that is a node, and otherwise the senders of the lists that it held in an incident.
func nodesBehind(in history.Input, i verdict.Incident, viewer string) []string {
	names := []string{viewer}
	for _, s := range in.Subscriptions() {
		for n, push := range s.Pushes {
			endsIncident := push.Answered > i.From && push.Answered >= i.To
			if s.Client == viewer && s.Until(n) >= i.From && !endsIncident {
				names = append(names, push.Sender)
			}
		}
	}
	return nodesAmong(in.Run, names)
}

// dependsOn reports whether a node reaches no healthy majority without some others, from the start of an incident
// until Bounds.Converge before its end.
func dependsOn(in history.Input, i verdict.Incident, node string, others []string) bool {
	g := reach.Of(in)
	return g.Always(facts.Span{From: i.From, To: i.To - in.Bounds.Converge}, func(e *reach.Epoch) bool {
		rest := e.CertainPeers[g.Numbers[node]].Minus(e.FaultyDisks)
		for _, other := range others {
			rest.Set(g.Numbers[other], false)
		}
		return !e.IsMajority(rest)
	})
}

// narrowestSince describes the fault that is most likely to have caused an incident, which must have its Before. That
// is the last one of the most relevant kind, at a node that shows the incident if there is such a fault.
func narrowestSince(in history.Input, i verdict.Incident) run.EarlierFault {
	faults := earlierFaults(in, i)
	if len(i.Before.Faults) > 0 {
		faults = slices.DeleteFunc(faults, func(f earlierFault) bool { return f.Kind != i.Before.Faults[0] })
	}
	hasOnlySubject := len(i.Before.Faults) == 0 && i.Subject != "" // that says more than a fault of long ago
	if len(faults) == 0 || hasOnlySubject {
		return run.EarlierFault{}
	}
	isElsewhere := func(f earlierFault) bool { return !isShownBy(in, i, run.ShownByTargets, f) }
	if atViewers := slices.DeleteFunc(slices.Clone(faults), isElsewhere); len(atViewers) > 0 {
		faults = atViewers
	}
	slices.Reverse(faults)
	f := slices.MinFunc(faults, func(a, b earlierFault) int { return cmp.Compare(a.gap, b.gap) })
	since := run.EarlierFault{Faults: []run.Kind{f.Kind}, Within: &f.gap, On: f.role}
	if isShownBy(in, i, run.ShownByTargets, f) {
		since.ShownBy = run.ShownByTargets
	} else if isShownBy(in, i, run.ShownByOthers, faults...) {
		since.ShownBy = run.ShownByOthers
	}
	return since
}

// logged reports whether one of some nodes has logged a text in a period. The empty text needs no line.
func logged(in history.Input, text string, nodes []string, during facts.Span) bool {
	hasText := func(line run.LogLine) bool {
		return during.From <= line.T && line.T <= during.To && strings.Contains(line.Text, text)
	}
	return text == "" ||
		slices.ContainsFunc(nodes, func(node string) bool { return slices.ContainsFunc(in.Logs[node], hasText) })
}
