package story

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func faultsInjected(a Adviser) Advice {
	if slices.ContainsFunc(a.Plan.Injections, facts.Unsupported) {
		return Advice{instruction: "use a stage and a system that support the fault, or remove it from plan"}
	}
	return Advice{
		suspicion:   "either the nodes failed to reach the state that the step needs, or the step does not fit the run",
		instruction: "fix the nodes, or change that step's at or roles in plan",
	}
}

func faultsHaveEffect(a Adviser) Advice {
	commands := a.Run.Options[run.OptionCommands]
	switch at := slices.IndexFunc(a.Plan.Injections, run.Injection.FallsShort); {
	case at < 0:
	case a.Plan.Injections[at].Refuted:
		return Advice{instruction: "correct the commands or the nodes' names in " + commands}
	case a.Plan.Injections[at].Assumed:
		return Advice{instruction: "check the commands in " + commands + " and let the fault last longer; if " +
			"muster cannot see its kind (docs/reference/properties.md), run it without --target"}
	default:
		return Advice{instruction: "make the commands in " + commands + " hold the fault until its undo, also " +
			"against a supervisor"}
	}
	return Advice{
		suspicion:   "either the nodes failed to do what the fault would disturb, or the step misses it",
		instruction: "fix the nodes, or let that step of plan last longer or hit other machines",
	}
}

func conditionsOccur(a Adviser) Advice {
	return Advice{
		suspicion:   "either the nodes failed to react to the faults, or no fault provokes the condition",
		instruction: "fix the nodes, or add such a fault to plan",
		Edits:       []Edit{{Field: "sometimes." + a.Subject}},
	}
}

// callsMeetFaults asks for clients that call from before the first fault until after its start.
func callsMeetFaults(a Adviser) Advice {
	faults, _ := facts.FaultsByEffect(a.Plan)
	first := faults[0].At
	stop := first + a.Bounds.Sync
	switch {
	case !a.paced():
		return Advice{Edits: a.withClients("ephemeral", advisedClients, a.Load.EphemeralServices)}
	case a.Load.Stop > 0 && a.Load.Stop < stop:
		last := slices.MaxFunc(faults, func(a, b run.Injection) int { return cmp.Compare(a.Until, b.Until) })
		stop = max(stop, last.Until)
		return a.within(stop+2*a.Bounds.Sync, setTo("load.stop", stop))
	case a.Load.WarmUp > first:
		return Advice{Edits: []Edit{setTo("load.warm_up", first/2)}}
	}
	return Advice{instruction: "let the faults of plan last longer, or raise load.operations_per_second"}
}

// sources lists what a load needs to make operations of each kind.
var sources = map[facts.Kind][]precondition{
	"":                    {hasOperations},
	facts.PersistentWrite: {hasPersistent, hasOperations, hasWrites},
	facts.LinearizableRead: {offersLinearizableReads, hasPersistent, hasOperations, hasReads,
		hasReadMode(model.ReadLinearizable)},
	facts.LocalRead:      {hasPersistent, hasOperations, hasReads, hasReadMode(model.ReadLocal)},
	facts.EphemeralWrite: {hasEphemeral, hasOperations, hasWrites},
	facts.Heartbeat:      {hasEphemeral},
	facts.StoreWrite:     {hasStore},
	facts.StoreRead:      {hasStore},
}

func hasStore(Adviser) Advice {
	return Advice{instruction: "remove the properties of key-value stores from expect"}
}

// hasTraffic asks for more operations, in total or of the kind that is the verdict's subject. More operations do not
// help if enough were invoked and too many failed.
func hasTraffic(a Adviser) Advice {
	if a.Cause != verdict.CauseNothingToJudge {
		return Advice{}
	}
	kind := facts.Kind(a.Subject)
	if found := a.first(sources[kind]...); found.exists() {
		return found
	}
	invoked, succeeded := a.Invoked, a.Succeeded
	switch {
	case invoked[kind] >= a.Needed:
		return Advice{
			suspicion: fmt.Sprintf("%d were invoked, so either the nodes failed to serve them, or the faults left "+
				"too little time", invoked[kind]),
			instruction: "fix the nodes, or shorten the faults of plan",
		}
	case kind == facts.Heartbeat && succeeded[kind] == 0:
		return outlastsHeartbeats(a)
	case kind == facts.Heartbeat || !a.paced() || a.Saturated: // a higher rate would not be reached
		reached := max(1, min(succeeded[""], 10*succeeded[kind]))
		if reached >= a.Bounds.MinOperations {
			return Advice{suspicion: "no value of bounds.min_operations or load.operations_per_second helps"}
		}
		return Advice{Edits: []Edit{setTo("bounds.min_operations", reached)}}
	}
	rate := math.Ceil(2 * max(a.Load.OperationsPerSecond, float64(a.Bounds.MinOperations)/a.busy().Seconds()))
	return Advice{Edits: []Edit{setTo("load.operations_per_second", rate)}}
}
