package servers

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Unblocked judges whether goroutines of the nodes are blocked for good at the end of a run.
//
// A goroutine can never resume if nothing that can run refers to what it waits for. That is proof, even during a fault.
// A lock is usually still referred to, so waiting for one is judged by time, and only once all faults are over.
//
// It cannot see a goroutine that waits in vain for a channel that is still referred to, or for the network.
func Unblocked(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{
		Property: verdict.Unblocked, Guarantee: "In the end, no goroutine of a node is blocked for good.",
	}
	found := in.Run.Blockage
	if found == nil || len(found.Machines) == 0 {
		return conclude.Undecided(result, verdict.CauseUnsupported,
			"no node was examined; that needs a simulated run that reaches its end")
	}
	result.Guarantee = fmt.Sprintf("In the end, no goroutine of a node waits for one lock for %s, or for something "+
		"that no other goroutine can reach.", words.Bound(found.Patience))
	rules := tolerance.Unblocked.For(in, "goroutine")
	rules.Subject = "It"
	result = rules.AddTo(result)
	active := slices.IndexFunc(in.Plan.Injections, func(s run.Injection) bool {
		stallsAtEnd := s.Kind.Family() == run.SchedulingFamily && s.HadEffect && s.Until >= in.End()
		return facts.OutlastsRun(s) || stallsAtEnd
	})
	var deadlocked, leaked, excused, doubtful []run.Blocked
	for _, b := range found.Blocked {
		switch {
		case !b.Unreachable && active >= 0:
			doubtful = append(doubtful, b)
		case b.Deadlocked():
			deadlocked = append(deadlocked, b)
		case rules.Find(b) != "":
			excused = append(excused, b)
		default:
			leaked = append(leaked, b)
		}
	}
	for _, b := range slices.Concat(deadlocked, leaked, doubtful) {
		result.Evidence = append(result.Evidence, blockedEvidence(in, b))
	}
	for n, b := range slices.Concat(deadlocked, leaked) {
		place := b.Caller.Function
		if b.Deadlocked() {
			place = packageOf([]run.Blocked{b})
		}
		result.Incidents = append(result.Incidents, incident.About(place, verdict.Stuck, result.Evidence[n]))
	}
	// The place is the subject and part of the wording, so that different bugs have different signatures.
	literal := strings.NewReplacer("%", "%%").Replace
	switch {
	case len(deadlocked) > 0:
		result = conclude.About(conclude.Violated(result, verdict.CauseDeadlock,
			"a deadlock in "+literal(packageOf(deadlocked))+" blocks %s", goroutines(deadlocked)),
			packageOf(deadlocked))
	case len(leaked) > 0:
		result = conclude.About(conclude.Violated(result, verdict.CauseLeak,
			"a leak in "+literal(leaked[0].Caller.Function)+" blocks %s", goroutines(leaked[:1])),
			leaked[0].Caller.Function)
	case len(doubtful) > 0:
		result = conclude.Undecided(result, verdict.CauseFaultRemains,
			"%s kept waiting for a lock, but a fault was still active at the end: %s",
			goroutines(doubtful), in.Plan.Injections[active].Text)
	case len(excused) > 0:
		result = conclude.Holds(result, "no goroutine of %s is deadlocked", words.ListOf(found.Machines))
	default:
		result = conclude.Holds(result, "no goroutine of %s is deadlocked or leaked", words.ListOf(found.Machines))
	}
	if len(excused) > 0 {
		first := blockedEvidence(in, excused[0])
		result.Excused = []verdict.Excuse{
			{Tolerance: verdict.GoroutineLeak, Count: countBlocked(excused), First: first},
		}
		result.Reason += fmt.Sprintf("; %s allowed: %s (%s)", goroutines(excused), verdict.GoroutineLeak, first.Text)
	}
	return result
}

func blockedEvidence(in history.Input, b run.Blocked) verdict.Evidence {
	e := verdict.Evidence{T: in.End(), Text: b.String(), Stack: b.Traceback()}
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
	return slices.MaxFunc(facts.SortedKeys(places, cmp.Compare[string]), func(a, b string) int {
		return cmp.Compare(places[a], places[b])
	})
}
