package checker

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
	"muster/model/run"
)

// shortfall is one way in which a run tested too little.
type shortfall struct {
	Evidence
	cause   Cause
	subject string
}

func shortfallf(cause Cause, subject string, at time.Duration, text string, arguments ...any) shortfall {
	return shortfall{Evidence{T: at, Text: fmt.Sprintf(text, arguments...)}, cause, subject}
}

// fallsShort concludes a verdict with shortfalls. The first gives it its cause.
func (v Verdict) fallsShort(shortfalls []shortfall) Verdict {
	var texts []string
	v.Evidence = nil
	for _, s := range shortfalls {
		texts, v.Evidence = append(texts, s.Text), append(v.Evidence, s.Evidence)
	}
	return v.undecided(shortfalls[0].cause, "%s", strings.Join(texts, "; ")).about(shortfalls[0].subject)
}

// exercised judges the run itself. A run with little traffic, an ineffective fault or an unmet condition proves nothing
// about the registry. Such a run is Undecided, never Violated.
func exercised(_ context.Context, in runInput) Verdict {
	verdict := Verdict{Property: Exercised, Guarantee: fmt.Sprintf(
		"At least %s succeeded, including a tenth of that number for each kind that the run claims to test. Every "+
			"planned fault that the stage supports and that is not optional was injected and had an effect, a "+
			"client's call met a fault, and every condition that the scenario requires occurred.",
		words.Counted(in.Bounds.MinOperations, "operation"))}
	var shortfalls []shortfall
	report := func(cause Cause, subject string, at time.Duration, text string, arguments ...any) {
		shortfalls = append(shortfalls, shortfallf(cause, subject, at, text, arguments...))
	}
	end := in.end()
	if in.Run.Interrupted != "" {
		report(CauseInterrupted, "", end, "the run ended early: %s", in.Run.Interrupted)
	}
	if stopped, ok := fellSilent(in.History, end); ok {
		report(CauseUnobserved, "", stopped, "all clients and observers fell silent at %s, although the run continued "+
			"until %s", words.Seconds(stopped), words.Seconds(end))
	}
	_, succeeded := countOperations(in)
	for _, kind := range append([]Kind{""}, claimed(in.Run)...) {
		what := words.Counted(succeeded[kind], "operation")
		if kind != "" {
			what += " of kind " + string(kind)
		}
		if needed := in.Bounds.needed(kind); succeeded[kind] < needed {
			report(CauseNothingToJudge, string(kind), end, "%s succeeded, fewer than %d", what, needed)
		}
	}
	required := idleSteps(in)
	for _, s := range required {
		shortfalls = append(shortfalls, noEffect(s))
	}
	effective, idle := facts.FaultsByEffect(in.Plan)
	switch injected := func(s run.Injection) bool { return s.Skipped == "" }; {
	case len(effective) > 0 || len(idle) == 0:
	case !slices.ContainsFunc(idle, injected):
		report(CauseFaultSkipped, "", 0, "none of the scenario's faults was injected")
	case len(required) == 0:
		report(CauseFaultIdle, "", 0, "none of the scenario's faults had an effect")
	}
	missedFaults := unmet(in, effective)
	shortfalls = append(shortfalls, noneMet(effective, missedFaults)...)
	for _, condition := range in.Sometimes {
		if why := missed(condition, in); why != "" {
			report(CauseConditionMissed, string(condition), end, "%s did not occur: %s", condition, why)
		}
	}
	if len(shortfalls) > 0 {
		return verdict.fallsShort(shortfalls)
	}
	faults := words.Counted(len(effective), "fault")
	if len(idle) > 0 {
		faults = fmt.Sprintf("%d of %s", len(effective), words.Counted(len(effective)+len(idle), "fault"))
	}
	return verdict.holds("%s succeeded, %s had an effect, %s occurred%s",
		words.Counted(succeeded[""], "operation"), faults, words.Counted(len(in.Sometimes),
			"condition"), unmetText(missedFaults))
}

// anyFaultEffective judges Exercised for a run whose scenario does not list that property. One fault with an effect is
// enough, if a call met it: in a random plan some faults hit a node that is down or a link without traffic, and the
// others still test the system. The ineffective ones are listed as evidence.
func anyFaultEffective(_ context.Context, in runInput) Verdict {
	verdict := Verdict{
		Property: Exercised, Guarantee: "At least one fault of the plan had an effect, and a client's call met it.",
	}
	effective, idle := facts.FaultsByEffect(in.Plan)
	for _, s := range idle {
		verdict.Evidence = append(verdict.Evidence, noEffect(s).Evidence)
	}
	if len(effective) == 0 {
		first := noEffect(idle[0])
		return verdict.undecided(first.cause, "no fault had an effect (%d planned), so the run cannot pass: %s",
			len(idle), first.Text)
	}
	missedFaults := unmet(in, effective)
	if shortfalls := noneMet(effective, missedFaults); len(shortfalls) > 0 {
		return verdict.fallsShort(shortfalls)
	}
	return verdict.holds("%d of %s had an effect%s", len(effective), words.Counted(len(effective)+len(idle), "fault"),
		unmetText(missedFaults))
}

// countOperations counts the operations of each kind. The empty kind has the total, excluding heartbeats and observers.
func countOperations(in runInput) (invoked, succeeded map[Kind]int) {
	invoked, succeeded = map[Kind]int{}, map[Kind]int{}
	count := func(counts map[Kind]int, kind Kind) {
		counts[kind]++
		if kind != Heartbeat {
			counts[""]++
		}
	}
	for _, o := range in.operations() {
		if kind, ok := KindOf(o.Invoked); ok {
			count(invoked, kind)
			if o.Completed.Phase == model.OK {
				count(succeeded, kind)
			}
		}
	}
	return invoked, succeeded
}

// needed returns how many operations of a claimed kind must succeed, or in total for the empty kind.
func (b Bounds) needed(kind Kind) int {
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
var claims = map[Property][]Kind{
	Linearizable:     {PersistentWrite, LinearizableRead},
	LocalReads:       {PersistentWrite, LocalRead},
	Durable:          {PersistentWrite},
	Converged:        {EphemeralWrite},
	NoLoss:           {EphemeralWrite, Heartbeat},
	Kept:             {EphemeralWrite, Heartbeat},
	NoGhost:          {EphemeralWrite},
	Expiry:           {Heartbeat},
	Stored:           {StoreWrite},
	Fresh:            {StoreWrite, StoreRead},
	Alike:            {StoreWrite},
	Watched:          {StoreWrite},
	KeysLinearizable: {StoreWrite, StoreRead},
}

// claimed returns the kinds of operations that the run's expected verdicts need.
func claimed(r run.Run) []Kind {
	var kinds []Kind
	for _, kind := range Kinds {
		for property, outcome := range r.Expect {
			if outcome != string(Undecided) && slices.Contains(claims[Property(property)], kind) {
				kinds = append(kinds, kind)
				break
			}
		}
	}
	return kinds
}

// conditions holds a check for each condition. It returns why the condition was not met, or "".
var conditions = map[Condition]func(runInput) string{
	LeaderChanged: func(in runInput) string {
		leaders := map[string]bool{}
		for _, e := range leaderEvents(in.Events) {
			leaders[e.Machine] = true
		}
		if len(leaders) > 1 {
			return ""
		}
		return fmt.Sprintf("%s logged becoming leader", words.Counted(len(leaders), "node"))
	},
	WriteRefused: func(in runInput) string {
		for _, o := range in.operations() {
			if kind, ok := KindOf(o.Invoked); ok && kind == PersistentWrite && o.Completed.Phase != model.OK {
				return ""
			}
		}
		return "every persistent write was acknowledged"
	},
	MemberDown: func(in runInput) string {
		return noEvent(in, "no node saw a peer DOWN", func(e run.NodeEvent) bool {
			return e.Name == run.EventMemberState && e.Text("state") == "DOWN"
		})
	},
	InstanceExpired: func(in runInput) string {
		const missing = "no node expired a silent instance or connection"
		return noEvent(in, missing, func(e run.NodeEvent) bool {
			return e.Name == run.EventInstanceExpired || e.Name == run.EventClientExpired
		})
	},
	SnapshotLoaded: func(in runInput) string {
		return noEvent(in, "no node loaded a snapshot from a peer", func(e run.NodeEvent) bool {
			return e.Name == run.EventDistroLoaded
		})
	},
	ViewsDiffered: func(in runInput) string {
		found := differences(in.record(true).Observed(), nil, 0, time.Second, look)
		for _, d := range found {
			if d.span.Length() > time.Second {
				return ""
			}
		}
		return "no two nodes listed an ephemeral instance differently for over 1 s"
	},
}

// Conditions returns all conditions, sorted.
func Conditions() []Condition { return slices.Sorted(maps.Keys(conditions)) }

// missed returns why a condition was not met, or "".
func missed(condition Condition, in runInput) string {
	judge, known := conditions[condition]
	if !known {
		return fmt.Sprintf("unknown condition; this build supports %v", Conditions())
	}
	return judge(in)
}

func noEvent(in runInput, none string, matches func(run.NodeEvent) bool) string {
	if slices.ContainsFunc(in.Events, matches) {
		return ""
	}
	return none
}
