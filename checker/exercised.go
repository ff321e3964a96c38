package checker

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
)

// exercised judges the run itself. A run with little traffic, an ineffective fault or an unmet condition proves nothing
// about the registry. Such a run is Undecided, never Violated.
func exercised(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: Exercised, Guarantee: fmt.Sprintf(
		"At least %s succeeded, including a tenth of that number for each kind that the run claims to test. Every "+
			"planned fault that the stage supports was injected and had an effect, and every condition that the "+
			"scenario requires occurred.",
		counted(in.Bounds.MinOperations, "operation"))}
	var shortfalls []string
	report := func(e Evidence) {
		shortfalls = append(shortfalls, e.Text)
		verdict.Evidence = append(verdict.Evidence, e)
	}
	if in.Run.Interrupted != "" {
		report(Evidence{T: endOf(in), Text: "the run ended early: " + in.Run.Interrupted})
	}
	if stopped, ok := fellSilent(in.History, endOf(in)); ok {
		report(Evidence{T: stopped,
			Text: fmt.Sprintf("all clients and observers fell silent at %s, although the run continued until %s",
				seconds(stopped), seconds(endOf(in)))})
	}
	total := traffic(in, report)
	for _, s := range in.Plan.Strikes {
		if s.Skipped == "" && !s.Bit || s.Skipped != "" && !excused(in.Run, s) {
			report(noEffect(s))
		}
	}
	effective, idle := faultsByEffect(in.Plan)
	injected := func(s run.Strike) bool { return s.Skipped == "" }
	if len(effective) == 0 && len(idle) > 0 && !slices.ContainsFunc(idle, injected) {
		report(Evidence{Text: "none of the scenario's faults was injected"})
	}
	for _, condition := range in.Sometimes {
		if why := missed(condition, in); why != "" {
			report(Evidence{T: endOf(in), Text: fmt.Sprintf("%s did not occur: %s", condition, why)})
		}
	}
	if len(shortfalls) > 0 {
		return verdict.undecided(CauseNothingToJudge, "%s", strings.Join(shortfalls, "; "))
	}
	return verdict.holds("%s succeeded, %s had an effect, %s occurred",
		counted(total, "operation"), counted(len(effective), "fault"), counted(len(in.Sometimes), "condition"))
}

// anyFaultEffective judges Exercised for a run whose scenario does not list that property. One fault with an effect is
// enough: in a random plan some faults hit a node that is down or a link without traffic, and the others still test the
// system. The ineffective ones are listed as evidence.
func anyFaultEffective(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: Exercised, Guarantee: "At least one fault of the plan had an effect."}
	effective, idle := faultsByEffect(in.Plan)
	for _, s := range idle {
		verdict.Evidence = append(verdict.Evidence, noEffect(s))
	}
	if len(effective) == 0 {
		return verdict.undecided(CauseNothingToJudge, "no fault had an effect (%d planned), so the run cannot pass: %s",
			len(idle), verdict.Evidence[0].Text)
	}
	return verdict.holds("%d of %s had an effect", len(effective), counted(len(effective)+len(idle), "fault"))
}

// faultsByEffect splits a plan's faults into those that had an effect, and those that had none or were skipped. Steps
// that undo or prepare a fault are in neither.
func faultsByEffect(plan run.Plan) (effective, idle []run.Strike) {
	for _, s := range plan.Strikes {
		switch {
		case !s.Harms():
		case s.Skipped == "" && s.Bit:
			effective = append(effective, s)
		default:
			idle = append(idle, s)
		}
	}
	return effective, idle
}

// noEffect returns evidence that a step of the plan was skipped or changed nothing.
func noEffect(s run.Strike) Evidence {
	if s.Skipped != "" {
		return Evidence{T: s.At, Text: fmt.Sprintf("%s at %s was not injected: %s", s.Text, seconds(s.At), s.Skipped)}
	}
	return Evidence{T: s.At, Text: fmt.Sprintf("%s at %s had no effect: %s", s.Text, seconds(s.At), s.Evidence)}
}

// excused reports whether skipping a fault leaves the run meaningful. The live stage may skip what it cannot do: its
// processes share one clock and cannot lose power. Skipping an undo hides nothing either: a missing fault is judged on
// its own, and one that continues counts as lasting to the end.
func excused(r run.Run, s run.Strike) bool {
	return s.Ends() || r.Stage == "live" && strings.Contains(s.Skipped, run.Unsupported)
}

// traffic calls report if too few operations succeeded, in total or of a kind that the run claims to test. It returns
// the total, excluding heartbeats and observers.
func traffic(in Input, report func(Evidence)) int {
	succeeded, total := map[Kind]int{}, 0
	for _, o := range in.operations() {
		kind, ok := KindOf(o.Invoked)
		if !ok || o.Completed.Phase != model.OK {
			continue
		}
		succeeded[kind]++
		if kind != Heartbeat {
			total++
		}
	}
	if total < in.Bounds.MinOperations {
		report(Evidence{
			T:    endOf(in),
			Text: fmt.Sprintf("%s succeeded, fewer than %d", counted(total, "operation"), in.Bounds.MinOperations),
		})
	}
	least := max(1, in.Bounds.MinOperations/10)
	for _, kind := range claimed(in.Run) {
		if succeeded[kind] < least {
			report(Evidence{
				T: endOf(in), Text: fmt.Sprintf("%s of kind %s succeeded, fewer than %d",
					counted(succeeded[kind], "operation"), kind, least),
			})
		}
	}
	return total
}

// silentTail is how long before the end of a run a history with observers may stop. They ask several times a second,
// but an answer may take seconds.
const silentTail = 10 * time.Second

// fellSilent returns the time of the last record and reports whether it is too early. Observers run to the end, so an
// early stop means that the workload hung or died.
func fellSilent(h model.History, end time.Duration) (at time.Duration, silent bool) {
	observed := false
	for _, r := range h.Records {
		at = max(at, r.T)
		observed = observed || r.Call == model.Observe
	}
	return at, observed && at < end-silentTail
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
var conditions = map[Condition]func(Input) string{
	LeaderChanged: func(in Input) string {
		leaders := map[string]bool{}
		for _, e := range leaderEvents(in.Events) {
			leaders[e.Machine] = true
		}
		if len(leaders) > 1 {
			return ""
		}
		return fmt.Sprintf("%s logged becoming leader", counted(len(leaders), "node"))
	},
	WriteRefused: func(in Input) string {
		for _, o := range in.operations() {
			if kind, ok := KindOf(o.Invoked); ok && kind == PersistentWrite && o.Completed.Phase != model.OK {
				return ""
			}
		}
		return "every persistent write was acknowledged"
	},
	MemberDown: func(in Input) string {
		return noEvent(in, "no node saw a peer DOWN", func(e run.NodeEvent) bool {
			return e.Name == run.EventMemberState && e.Text("state") == "DOWN"
		})
	},
	InstanceExpired: func(in Input) string {
		const missing = "no node expired a silent instance or connection"
		return noEvent(in, missing, func(e run.NodeEvent) bool {
			return e.Name == run.EventInstanceExpired || e.Name == run.EventClientExpired
		})
	},
	SnapshotLoaded: func(in Input) string {
		return noEvent(in, "no node loaded a snapshot from a peer", func(e run.NodeEvent) bool {
			return e.Name == run.EventDistroLoaded
		})
	},
	ViewsDiffered: func(in Input) string {
		found := differences(in.record(true).observed(), nil, 0, look)
		for _, d := range found {
			if d.span.length() > time.Second {
				return ""
			}
		}
		return "no two nodes listed an ephemeral instance differently for over 1 s"
	},
}

// Conditions returns all conditions, sorted.
func Conditions() []Condition { return slices.Sorted(maps.Keys(conditions)) }

// missed returns why a condition was not met, or "".
func missed(condition Condition, in Input) string {
	judge, known := conditions[condition]
	if !known {
		return fmt.Sprintf("unknown condition; this build supports %v", Conditions())
	}
	return judge(in)
}

func noEvent(in Input, none string, matches func(run.NodeEvent) bool) string {
	if slices.ContainsFunc(in.Events, matches) {
		return ""
	}
	return none
}
