package incident

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model/words"
)

// severity orders the kinds, from 0 for the worst.
func severity(kind verdict.IncidentKind) int {
	return slices.Index([]verdict.IncidentKind{verdict.Wrong, verdict.Stuck, verdict.Late}, kind)
}

func worstFirst(a, b verdict.Incident) int {
	return cmp.Or(cmp.Compare(severity(a.Kind), severity(b.Kind)), cmp.Compare(a.From, b.From))
}

// together is by how much the starts and the ends of two viewers' incidents may differ if they are one event. Observers
// poll each node on their own schedule.
const together = 2500 * time.Millisecond

// Group joins incidents of one kind, and returns them with the worst kind first. It joins those that overlap at a
// viewer, unless the result could not name all viewers, and then those that several viewers had together.
func Group(all []verdict.Incident) []verdict.Incident {
	all = joinIf(all, func(a, b verdict.Incident) bool {
		shared := slices.ContainsFunc(a.Viewers, func(viewer string) bool { return slices.Contains(b.Viewers, viewer) })
		sameViewer := shared || len(a.Viewers)+len(b.Viewers) == 0
		keepsViewers := func() bool { return len(join(a, b).Viewers) == len(union(a.Viewers, b.Viewers)) }
		return sameViewer && b.From <= a.To && keepsViewers()
	})
	return joinIf(all, func(a, b verdict.Incident) bool {
		return a.What != "" && a.What == b.What && b.From-a.From <= together && (a.To-b.To).Abs() <= together
	})
}

// WithoutFalseRecoveries joins each late incident to a stuck one that overlaps it, and has all its viewers. The
// incidents must be grouped.
func WithoutFalseRecoveries(all []verdict.Incident) (kept []verdict.Incident) {
	for _, next := range all {
		at := slices.IndexFunc(kept, func(stuck verdict.Incident) bool {
			hasViewers := len(next.Viewers) > 0 && len(union(stuck.Viewers, next.Viewers)) == len(stuck.Viewers)
			isSame := stuck.Subject == next.Subject && stuck.Known == next.Known
			return stuck.Kind == verdict.Stuck && isSame && hasViewers && stuck.From <= next.To && next.From <= stuck.To
		})
		if next.Kind == verdict.Late && at >= 0 {
			kept[at].Properties = union(kept[at].Properties, next.Properties)
		} else {
			kept = append(kept, next)
		}
	}
	return kept
}

// joinIf joins each incident with the last earlier one of its kind to which it belongs.
func joinIf(all []verdict.Incident, belongs func(earlier, later verdict.Incident) bool) (joined []verdict.Incident) {
	for _, next := range slices.SortedStableFunc(slices.Values(all), worstFirst) {
		at := len(joined) - 1
		for at >= 0 && !(mayJoin(joined[at], next) && belongs(joined[at], next)) {
			at--
		}
		if at < 0 {
			joined = append(joined, next)
		} else {
			joined[at] = join(joined[at], next)
		}
	}
	return joined
}

// mayJoin reports whether two incidents may be joined at all.
func mayJoin(a, b verdict.Incident) bool {
	return a.Kind == b.Kind && a.Subject == b.Subject && a.Known == b.Known
}

// join returns an incident that covers both, and describes the one that exceeds its bound by more.
func join(a, b verdict.Incident) verdict.Incident {
	both := a
	if excess(b) > excess(a) {
		both = b
	}
	if longest := max(a.Longest, a.Duration, b.Longest, b.Duration); longest > both.Duration {
		both.Longest = longest
	}
	both.From, both.To = min(a.From, b.From), max(a.To, b.To)
	both.Properties = union(a.Properties, b.Properties)
	both.Symptoms = union(a.Symptoms, b.Symptoms)
	if a.What == b.What || both.What == "" { // What must be true of each viewer
		both.Viewers = words.SortedNames(union(a.Viewers, b.Viewers))
	}
	return both
}

func excess(i verdict.Incident) time.Duration {
	if i.Bound == nil {
		return i.Duration
	}
	return i.Duration - i.Bound.Limit
}

func union[T comparable](a, b []T) []T {
	return slices.Concat(a, slices.DeleteFunc(slices.Clone(b), func(e T) bool { return slices.Contains(a, e) }))
}

// Complete groups the incidents that a checker has added to a violated verdict, and puts the evidence of the worst
// first. A checker that compares no times adds none. Its verdict gets them from its evidence.
func Complete(v verdict.Verdict) verdict.Verdict {
	if v.Outcome == verdict.Violated && len(v.Incidents) == 0 {
		v.Incidents = ofEvidence(v)
	}
	v.Evidence = v.Evidence[:min(len(v.Evidence), conclude.MaxEvidence)]
	if v.Outcome != verdict.Violated || v.Objective != nil {
		v.Incidents = nil
		return v
	}
	for n, i := range v.Incidents {
		if len(i.Symptoms) == 0 {
			v.Incidents[n].Symptoms = []verdict.Symptom{usualSymptom(v.Property, i.Kind)}
		}
		v.Cases = append(v.Cases, verdict.Case{Evidence: i.Evidence, From: i.From, To: i.To})
	}
	v.Incidents = Group(v.Incidents)
	for n := range v.Incidents {
		v.Incidents[n].Properties = []verdict.Property{v.Property}
	}
	if worst := v.Incidents[0]; worst.Kind != v.Incidents[len(v.Incidents)-1].Kind {
		v.Evidence = withFirst(v.Evidence, worst.Evidence)
	}
	return v
}

// withFirst moves or adds one piece of evidence to the front.
func withFirst(all []verdict.Evidence, first verdict.Evidence) []verdict.Evidence {
	rest := slices.Clone(all)
	at := slices.IndexFunc(all, func(e verdict.Evidence) bool { return e.T == first.T && e.Text == first.Text })
	if at >= 0 {
		first, rest = all[at], slices.Delete(rest, at, at+1)
	}
	return append([]verdict.Evidence{first}, rest[:min(len(rest), conclude.MaxEvidence-1)]...)
}

// ofEvidence returns an incident for each episode of a verdict's evidence. It is wrong unless something has leaked.
func ofEvidence(v verdict.Verdict) []verdict.Incident {
	kind, evidence := verdict.Wrong, v.Evidence
	if v.Cause == verdict.CauseLeak {
		kind = verdict.Stuck
	}
	if len(evidence) == 0 {
		evidence = []verdict.Evidence{{Text: v.Reason}}
	}
	return Episodes(kind, v.Subject, evidence)
}

// Episodes returns an incident for each series of evidence without a pause. subject is for evidence that has none.
func Episodes(kind verdict.IncidentKind, subject string, evidence []verdict.Evidence) (all []verdict.Incident) {
	for _, e := range evidence {
		all = append(all, About(cmp.Or(e.Subject, subject), kind, e))
	}
	return JoinSeries(all)
}

// JoinSeries joins the incidents that follow each other without a pause.
func JoinSeries(all []verdict.Incident) []verdict.Incident {
	return joinIf(all, func(a, b verdict.Incident) bool { return b.From-a.To <= 2*together })
}

// About is like Of for an incident with a subject.
func About(subject string, kind verdict.IncidentKind, e verdict.Evidence) verdict.Incident {
	i := Of(kind, e)
	i.Subject = subject
	return i
}

// Of returns an incident that consists of one piece of evidence.
func Of(kind verdict.IncidentKind, e verdict.Evidence) verdict.Incident {
	// These are long, and the verdict has them.
	e.Orders = ""
	e.Conflict = nil
	e.Stack = ""
	i := verdict.Incident{Kind: kind, From: e.T, To: e.T, Evidence: e, Subject: e.Subject}
	if e.Node != "" {
		i.Viewers = []string{e.Node}
	}
	return i
}
