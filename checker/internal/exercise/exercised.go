package exercise

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// shortfall is one way in which a run tested too little.
type shortfall struct {
	verdict.Evidence
	cause   verdict.Cause
	subject string
}

func shortfallf(cause verdict.Cause, subject string, at time.Duration, text string, arguments ...any) shortfall {
	return shortfall{verdict.Evidence{T: at, Text: fmt.Sprintf(text, arguments...)}, cause, subject}
}

// fallsShort concludes a verdict with shortfalls. The first gives it its cause.
func fallsShort(v verdict.Verdict, shortfalls []shortfall) verdict.Verdict {
	var texts []string
	v.Evidence = nil
	for _, s := range shortfalls {
		texts, v.Evidence = append(texts, s.Text), append(v.Evidence, s.Evidence)
	}
	return conclude.About(conclude.Undecided(v, shortfalls[0].cause, "%s", strings.Join(texts, "; ")),
		shortfalls[0].subject)
}

// Exercised judges the run itself. A run with little traffic, an ineffective fault or an unmet condition proves nothing
// about the registry. Such a run is Undecided, never Violated.
func Exercised(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Exercised, Guarantee: fmt.Sprintf(
		"At least %s succeeded, including a tenth of that number for each kind that the run claims to test. Every "+
			"planned fault that the stage supports and that is not optional was injected and had an effect, a "+
			"client's call met a fault, and every condition that the scenario requires occurred.",
		words.Counted(in.Bounds.MinOperations, "operation"))}
	if shortfalls := shortfallsOf(in); len(shortfalls) > 0 {
		return fallsShort(result, shortfalls)
	}
	_, succeeded := CountOperations(in)
	effective, idle := facts.FaultsByEffect(in.Plan)
	faults := words.Counted(len(effective), "fault")
	if len(idle) > 0 {
		faults = fmt.Sprintf("%d of %s", len(effective), words.Counted(len(effective)+len(idle), "fault"))
	}
	return conclude.Holds(result, "%s succeeded, %s had an effect, %s occurred%s",
		words.Counted(succeeded[""], "operation"), faults, words.Counted(len(in.Sometimes), "condition"),
		unmetText(unmet(in, effective)))
}

// isListed reports whether the scenario lists Exercised, and so is not judged by AnyFaultEffective.
func isListed(in history.Input) bool {
	_, listed := in.Run.Expect[string(verdict.Exercised)]
	return listed
}

// Causes returns all causes of an undecided verdict with their subjects, its own first. Only Exercised has several.
func Causes(in history.Input, v verdict.Verdict) iter.Seq2[verdict.Cause, string] {
	return func(yield func(verdict.Cause, string) bool) {
		if !yield(v.Cause, v.Subject) || v.Property != verdict.Exercised || !isListed(in) {
			return
		}
		for _, s := range shortfallsOf(in) {
			isOwn := s.cause == v.Cause && s.subject == v.Subject
			if !isOwn && !yield(s.cause, s.subject) {
				return
			}
		}
	}
}

// shortfallsOf returns all ways in which a run tested too little.
func shortfallsOf(in history.Input) (shortfalls []shortfall) {
	report := func(cause verdict.Cause, subject string, at time.Duration, text string, arguments ...any) {
		shortfalls = append(shortfalls, shortfallf(cause, subject, at, text, arguments...))
	}
	end := in.End()
	if in.Run.Interrupted != "" {
		report(verdict.CauseInterrupted, "", end, "the run ended early: %s", in.Run.Interrupted)
	}
	if stopped, ok := fellSilent(in.History, end); ok {
		report(verdict.CauseUnobserved, "", stopped,
			"all clients and observers fell silent at %s, although the run continued "+
				"until %s", words.Seconds(stopped), words.Seconds(end))
	}
	_, succeeded := CountOperations(in)
	for _, kind := range append([]facts.Kind{""}, claimed(in.Run)...) {
		what := words.Counted(succeeded[kind], "operation")
		if kind != "" {
			what += " of kind " + string(kind)
		}
		if needed := Needed(in.Bounds, kind); succeeded[kind] < needed {
			report(verdict.CauseNothingToJudge, string(kind), end, "%s succeeded, fewer than %d", what, needed)
		}
	}
	shortfalls = append(shortfalls, unmadeChanges(in)...)
	required := idleSteps(in)
	for _, s := range required {
		shortfalls = append(shortfalls, noEffect(s))
	}
	effective, idle := facts.FaultsByEffect(in.Plan)
	switch injected := func(s run.Injection) bool { return s.Skipped == "" }; {
	case len(effective) > 0 || len(idle) == 0:
	case !slices.ContainsFunc(idle, injected):
		report(verdict.CauseFaultSkipped, "", 0, "none of the scenario's faults was injected")
	case len(required) == 0:
		report(verdict.CauseFaultIdle, "", 0, "none of the scenario's faults had an effect")
	}
	shortfalls = append(shortfalls, noneMet(effective, unmet(in, effective))...)
	anyFallsShort := slices.ContainsFunc(required, run.Injection.FallsShort)
	for _, condition := range in.Sometimes {
		if why := missed(condition, in); why != "" && !anyFallsShort { // the missing fault explains it
			report(verdict.CauseConditionMissed, string(condition), end, "%s did not occur: %s", condition, why)
		}
	}
	return shortfalls
}

// AnyFaultEffective judges Exercised for a run whose scenario does not list that property. One fault with an effect is
// enough, if a call met it: in a random plan some faults hit a node that is down or a link without traffic, and the
// others still test the system. The ineffective ones are listed as evidence.
func AnyFaultEffective(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{
		Property:  verdict.Exercised,
		Guarantee: "At least one fault of the plan had an effect, and a client's call met it.",
	}
	effective, idle := facts.FaultsByEffect(in.Plan)
	for _, s := range idle {
		result.Evidence = append(result.Evidence, noEffect(s).Evidence)
	}
	var skipped []shortfall
	for _, s := range SkippedSteps(in) {
		skipped = append(skipped, noEffect(s))
	}
	if len(skipped) > 0 {
		return fallsShort(result, skipped)
	}
	if len(effective) == 0 {
		first := noEffect(idle[0])
		return conclude.Undecided(result, first.cause,
			"no fault had an effect (%d planned), so the run cannot pass: %s",
			len(idle), first.Text)
	}
	missedFaults := unmet(in, effective)
	if shortfalls := noneMet(effective, missedFaults); len(shortfalls) > 0 {
		return fallsShort(result, shortfalls)
	}
	return conclude.Holds(result, "%d of %s had an effect%s", len(effective),
		words.Counted(len(effective)+len(idle), "fault"),
		unmetText(missedFaults))
}

// CountOperations counts the operations of each kind. The empty kind has the total, excluding heartbeats and observers.
func CountOperations(in history.Input) (invoked, succeeded map[facts.Kind]int) {
	invoked, succeeded = map[facts.Kind]int{}, map[facts.Kind]int{}
	count := func(counts map[facts.Kind]int, kind facts.Kind) {
		counts[kind]++
		if kind != facts.Heartbeat {
			counts[""]++
		}
	}
	for _, o := range in.Operations() {
		if kind, ok := facts.KindOf(o.Invoked); ok {
			if kind == facts.LinearizableRead && o.Invoked.Ephemeral { // the property is judged on persistent services
				kind = facts.EphemeralRead
			}
			count(invoked, kind)
			if o.Completed.Phase == model.OK {
				count(succeeded, kind)
			}
		}
	}
	return invoked, succeeded
}

// Needed returns how many operations of a claimed kind must succeed, or in total for the empty kind.
func Needed(b history.Bounds, kind facts.Kind) int {
	if kind == "" {
		return b.MinOperations
	}
	return max(1, b.MinOperations/10)
}

// fellSilent returns the time of the last record and reports whether it is too early. Observers run to the end, so an
// early stop means that the workload hung or died.
func fellSilent(h model.History, end time.Duration) (at time.Duration, silent bool) {
	observed := false
	for _, r := range h.Records {
		at = max(at, r.T)
		observed = observed || r.Call == model.Observe
	}
	return at, observed && at < end-facts.SilentTail
}

// claims lists the kinds of operations needed to test each property.
var claims = map[verdict.Property][]facts.Kind{
	verdict.Linearizable:     {facts.PersistentWrite, facts.LinearizableRead},
	verdict.LocalReads:       {facts.PersistentWrite, facts.LocalRead},
	verdict.Durable:          {facts.PersistentWrite},
	verdict.Converged:        {facts.EphemeralWrite},
	verdict.NoLoss:           {facts.EphemeralWrite, facts.Heartbeat},
	verdict.Kept:             {facts.EphemeralWrite, facts.Heartbeat},
	verdict.NoGhost:          {facts.EphemeralWrite},
	verdict.Expiry:           {facts.Heartbeat},
	verdict.Stored:           {facts.StoreWrite},
	verdict.Fresh:            {facts.StoreWrite, facts.StoreRead},
	verdict.Alike:            {facts.StoreWrite},
	verdict.Watched:          {facts.StoreWrite},
	verdict.KeysLinearizable: {facts.StoreWrite, facts.StoreRead},
}

// claimed returns the kinds of operations that the run's expected verdicts need.
func claimed(r run.Run) []facts.Kind {
	var kinds []facts.Kind
	for _, kind := range facts.Kinds {
		for property, outcome := range r.Expect {
			if outcome != string(verdict.Undecided) && slices.Contains(claims[verdict.Property(property)], kind) {
				kinds = append(kinds, kind)
				break
			}
		}
	}
	return kinds
}
