package checker

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model/run"
)

// unblocked judges whether goroutines of the nodes are blocked for good at the end of a run.
//
// A goroutine can never resume if nothing that can run refers to what it waits for. That is proof, even during a fault.
// A lock is usually still referred to, so waiting for one is judged by time, and only once all faults are over.
//
// It cannot see a goroutine that waits in vain for a channel that is still referred to, or for the network.
func unblocked(_ context.Context, in runInput) Verdict {
	verdict := Verdict{Property: Unblocked, Guarantee: "In the end, no goroutine of a node is blocked for good."}
	found := in.Run.Blockage
	if found == nil || len(found.Machines) == 0 {
		return verdict.undecided(CauseUnsupported,
			"no node was examined; that needs a simulated run that reaches its end")
	}
	verdict.Guarantee = fmt.Sprintf("In the end, no goroutine of a node waits for one lock for %s, or for something "+
		"that no other goroutine can reach.", words.Bound(found.Patience))
	rules := newExcuses[run.Blocked](in, Unblocked, "goroutine")
	rules.subject = "It"
	verdict = rules.addTo(verdict)
	active := slices.IndexFunc(in.Plan.Strikes, func(s run.Injection) bool {
		stallsAtEnd := s.Kind.Family() == run.SchedulingFamily && s.Bit && s.Until >= in.end()
		return facts.OutlastsRun(s) || stallsAtEnd
	})
	var deadlocked, leaked, excused, doubtful []run.Blocked
	for _, b := range found.Blocked {
		switch {
		case !b.Unreachable && active >= 0:
			doubtful = append(doubtful, b)
		case b.Deadlocked():
			deadlocked = append(deadlocked, b)
		case rules.find(b) != "":
			excused = append(excused, b)
		default:
			leaked = append(leaked, b)
		}
	}
	for _, b := range slices.Concat(deadlocked, leaked, doubtful) {
		verdict.Evidence = append(verdict.Evidence, blockedEvidence(in, b))
	}
	// The place is the subject and part of the wording, so that different bugs have different signatures.
	literal := strings.NewReplacer("%", "%%").Replace
	switch {
	case len(deadlocked) > 0:
		verdict = verdict.violated(CauseDeadlock,
			"a deadlock in "+literal(packageOf(deadlocked))+" blocks %s", goroutines(deadlocked)).
			about(packageOf(deadlocked))
	case len(leaked) > 0:
		verdict = verdict.violated(CauseLeak,
			"a leak in "+literal(leaked[0].Caller.Function)+" blocks %s", goroutines(leaked[:1])).
			about(leaked[0].Caller.Function)
	case len(doubtful) > 0:
		verdict = verdict.undecided(CauseFaultRemains,
			"%s kept waiting for a lock, but a fault was still active at the end: %s",
			goroutines(doubtful), in.Plan.Strikes[active].Text)
	case len(excused) > 0:
		verdict = verdict.holds("no goroutine of %s is deadlocked", words.ListOf(found.Machines))
	default:
		verdict = verdict.holds("no goroutine of %s is deadlocked or leaked", words.ListOf(found.Machines))
	}
	if len(excused) > 0 {
		first := blockedEvidence(in, excused[0])
		verdict.Excused = []Excuse{{Tolerance: GoroutineLeak, Count: countBlocked(excused), First: first}}
		verdict.Reason += fmt.Sprintf("; %s excused: %s (%s)", goroutines(excused), GoroutineLeak, first.Text)
	}
	return verdict
}

func blockedEvidence(in runInput, b run.Blocked) Evidence {
	e := Evidence{T: in.end(), Text: b.String(), Stack: b.Traceback()}
	if len(b.Machines) == 1 {
		e.Node = b.Machines[0]
	}
	return e
}

func countBlocked(groups []run.Blocked) (count int) {
	for _, b := range groups {
		count += b.Goroutines
	}
	return count
}

func goroutines(groups []run.Blocked) string { return words.Counted(countBlocked(groups), "goroutine") }

// packageOf returns the package in which goroutines wait at the most places. It identifies a deadlock better than a
// function does, because it depends on the seed which callers queue up behind the goroutines that caused the deadlock.
func packageOf(deadlocked []run.Blocked) string {
	places := map[string]int{}
	for _, b := range deadlocked {
		folder, function := path.Split(b.Caller.Function)
		name, _, _ := strings.Cut(function, ".")
		places[folder+name]++
	}
	return slices.MaxFunc(sortedKeys(places, cmp.Compare[string]), func(a, b string) int {
		return cmp.Compare(places[a], places[b])
	})
}
