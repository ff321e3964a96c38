package exercise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// examineStop looks for nodes that answer while they should not run. One that has never failed to answer refutes the
// fault. Any other has left late, or has returned early.
func examineStop(in history.Input, s run.Injection) (found finding) {
	for _, node := range s.Machines {
		during := certainlyInForce(in, onlyAt(s, node))
		answers, failures := presence(in, node, facts.Span{From: s.At, To: during.To})
		answered, hasAnswered := firstAfter(answers, during.From)
		if len(failures) == 0 {
			if hasAnswered {
				return finding{refutation: fmt.Sprintf("%s answered a call at %s", node, words.Tenths(answered))}
			}
			continue
		}
		inGrace, _ := slices.BinarySearch(failures, during.From) // a node that shuts down may fail some calls first
		left := failures[max(inGrace-1, 0)]
		if hasAnswered && answered < left {
			late := fmt.Sprintf("began late: %s still answered at %s", node, words.Tenths(answered))
			found.shortfall = cmp.Or(found.shortfall, late)
			found.isErratic = true
		}
		if back, isBack := firstAfter(answers, left); isBack {
			found.returns = append(found.returns, contact{node, back})
			found.shortfall = cmp.Or(found.shortfall, during.shortfall(node+" answered again", back))
			leftAgain := slices.Max(failures) > back
			mayHaveRestarted := !s.Kind.NeedsBoot() // a supervisor ends a pause in that way
			found.isErratic = found.isErratic || leftAgain || mayHaveRestarted
		}
	}
	return found
}

// presence returns the calls of its observers and of the stage's polls that a node answered within a period, and when
// the calls began that it did not answer, in order.
func presence(in history.Input, node string, within facts.Span) (answers []facts.Span, failures []time.Duration) {
	for _, o := range in.Operations() {
		overlaps := o.Completed.T >= within.From && o.Invoked.T < within.To
		switch {
		case o.Invoked.Call != model.Observe || history.NodeOf(o) != node || !overlaps:
		case o.Completed.Phase != model.OK:
			failures = append(failures, max(o.Invoked.T, within.From))
		case o.Completed.T < within.To:
			answers = append(answers, facts.Span{From: o.Invoked.T, To: o.Completed.T})
		}
	}
	slices.Sort(failures)
	for _, e := range in.Events { // the polls log a node that serves after it has not answered
		if e.Name != run.EventNodeReady || e.Machine != node || e.T <= within.From || e.T >= within.To {
			continue
		}
		answers = append(answers, facts.Span{From: e.T, To: e.T})
		if len(failures) == 0 || failures[0] > e.T {
			failures = slices.Insert(failures, 0, e.T)
		}
	}
	return answers, failures
}

// firstAfter returns the first answer to a call that began at or after a time.
func firstAfter(answers []facts.Span, from time.Duration) (at time.Duration, exists bool) {
	at = facts.Never
	for _, answer := range answers {
		if answer.From >= from {
			at = min(at, answer.To)
		}
	}
	return at, at != facts.Never
}

// endEarly ends the stop with an index when its nodes returned. It takes them out of the steps that were to start them,
// and returns steps that do so in time.
func endEarly(steps []run.Injection, index int, returns []contact) []run.Injection {
	if len(returns) == 0 {
		return nil
	}
	s := &steps[index]
	kind := s.Kind.Remedy()
	var until time.Duration
	for _, node := range s.Machines {
		planned := remedyOf(steps, onlyAt(*s, node))
		returned := slices.IndexFunc(returns, func(c contact) bool { return c.node == node })
		switch {
		case returned >= 0:
			until = max(until, returns[returned].at)
			if planned >= 0 && steps[planned].Kind == kind { // an upgrade still replaces its program
				isBack := func(machine string) bool { return machine == node }
				rest := slices.DeleteFunc(slices.Clone(steps[planned].Machines), isBack)
				steps[planned].Machines = rest
				steps[planned].Text = fmt.Sprintf("%s %s", kind, strings.Join(rest, ", "))
			}
		case planned >= 0:
			until = max(until, steps[planned].At)
		default:
			until = facts.Never
		}
	}
	if until != facts.Never {
		s.Until = until
	}
	return remediesOf(kind, returns)
}

// remediesOf returns steps of a kind that start some nodes when they returned. Nodes that return together share one.
func remediesOf(kind run.Kind, returns []contact) (all []run.Injection) {
	slices.SortStableFunc(returns, func(a, b contact) int { return cmp.Compare(a.at, b.at) })
	for _, c := range returns {
		if len(all) == 0 || c.at-all[len(all)-1].Began > minGrace {
			all = append(all, run.Injection{
				Began: c.at, Kind: kind, HadEffect: true, Evidence: "they answered before muster undid the fault",
			})
		}
		last := &all[len(all)-1]
		last.At = c.at
		last.Machines = words.SortedNames(append(last.Machines, c.node))
		last.Text = fmt.Sprintf("%s %s", kind, strings.Join(last.Machines, ", "))
	}
	return all
}

// withRemedies inserts the steps from endEarly in order of time, and removes those that have no node left to start.
func withRemedies(steps, remedies []run.Injection) []run.Injection {
	for _, remedy := range remedies {
		steps = slices.DeleteFunc(steps, func(s run.Injection) bool {
			return s.Kind == remedy.Kind && s.Skipped == "" && len(s.Machines) == 0
		})
		at := slices.IndexFunc(steps, func(s run.Injection) bool { return s.At > remedy.At })
		if at < 0 {
			at = len(steps)
		}
		steps = slices.Insert(steps, at, remedy)
	}
	return steps
}
