package incident

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/internal/history"
	"muster/internal/base/facts"
	"muster/internal/base/verdict"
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
	for _, s := range in.Plan.Strikes {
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
	faults, showing := earlierFaults(in, i), nodesAmong(in.Run, i.Viewers)
	recent := facts.Span{From: began(i) - in.Bounds.Converge, To: i.To}
	for _, key := range []struct {
		name  string
		meets func(earlierFault) bool
	}{
		{"faults", func(f earlierFault) bool { return slices.Contains(required.Faults, f.Kind) }},
		{"at_least", func(f earlierFault) bool { return f.lasted >= required.AtLeast }},
		{"within", func(f earlierFault) bool { return required.Within == nil || f.gap <= *required.Within }},
		{"on", func(f earlierFault) bool { return required.On == "" || f.role == required.On }},
		{"lost", func(f earlierFault) bool { return strings.Contains(cmp.Or(f.AllLosses, f.Losses), required.Lost) }},
		{"logged", func(f earlierFault) bool {
			return logged(in, required.Logged, f.targets, facts.Span{From: max(f.At, recent.From), To: recent.To})
		}},
	} {
		if faults = slices.DeleteFunc(faults, func(f earlierFault) bool { return !key.meets(f) }); len(faults) == 0 {
			return key.name
		}
	}
	if required.ShownBy != "" && !isShownBy(required.ShownBy, faults, showing) {
		return "shown_by"
	}
	return ""
}

// isShownBy reports whether the nodes that show an incident are all targets of some faults, if who is
// run.ShownByTargets. Otherwise it reports whether one of the faults has hit none of them.
func isShownBy(who string, faults []earlierFault, showing []string) bool {
	spared := slices.Clone(showing)
	for _, f := range faults {
		isTarget := func(node string) bool { return slices.Contains(f.targets, node) }
		if who == run.ShownByOthers && !slices.ContainsFunc(showing, isTarget) {
			return true
		}
		spared = slices.DeleteFunc(spared, isTarget)
	}
	return who == run.ShownByTargets && len(spared) == 0
}

// narrowestSince describes the fault that is most likely to have caused an incident, which must have its Before. That
// is the last one of the most relevant kind, at a node that shows the incident if there is such a fault.
func narrowestSince(in history.Input, i verdict.Incident) (since run.EarlierFault) {
	faults, showing := earlierFaults(in, i), nodesAmong(in.Run, i.Viewers)
	if len(i.Before.Faults) > 0 {
		faults = slices.DeleteFunc(faults, func(f earlierFault) bool { return f.Kind != i.Before.Faults[0] })
	} else if i.Subject != "" { // it says more than a fault of long ago
		return since
	}
	if len(faults) == 0 {
		return since
	}
	isElsewhere := func(f earlierFault) bool { return !isShownBy(run.ShownByTargets, []earlierFault{f}, showing) }
	if atViewers := slices.DeleteFunc(slices.Clone(faults), isElsewhere); len(atViewers) > 0 {
		faults, since.ShownBy = atViewers, run.ShownByTargets
	}
	slices.Reverse(faults)
	f := slices.MinFunc(faults, func(a, b earlierFault) int { return cmp.Compare(a.gap, b.gap) })
	if since.ShownBy == "" && isShownBy(run.ShownByOthers, []earlierFault{f}, showing) {
		since.ShownBy = run.ShownByOthers
	}
	if len(showing) == 0 {
		since.ShownBy = ""
	}
	since.Faults, since.Within, since.On = []run.Kind{f.Kind}, &f.gap, f.role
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
