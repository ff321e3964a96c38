package checker

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"muster/model"
	"muster/model/run"
)

func faultsInjected(a adviser) advice {
	if slices.ContainsFunc(a.Plan.Strikes, unsupported) {
		return advice{instruction: "use a stage and a system that support the fault, or remove it from plan"}
	}
	return advice{
		suspicion:   "either the nodes failed to reach the state that the step needs, or the step does not fit the run",
		instruction: "fix the nodes, or change that step's at or roles in plan",
	}
}

func faultsHaveEffect(adviser) advice {
	return advice{
		suspicion:   "either the nodes failed to do what the fault would disturb, or the step misses it",
		instruction: "fix the nodes, or let that step of plan last longer or hit other machines",
	}
}

func conditionsOccur(a adviser) advice {
	return advice{
		suspicion:   "either the nodes failed to react to the faults, or no fault provokes the condition",
		instruction: "fix the nodes, or add such a fault to plan",
		edits:       []Edit{{Field: "sometimes." + a.verdict.Subject}},
	}
}

// callsMeetFaults asks for clients that call from before the first fault until after its start.
func callsMeetFaults(a adviser) advice {
	faults, _ := faultsByEffect(a.Plan)
	first := exposure(a.Input, faults[0])
	stop := first.from + a.Bounds.Sync
	switch {
	case !a.paced():
		return advice{edits: a.withClients("ephemeral", advisedClients, a.load.EphemeralServices)}
	case a.load.Stop > 0 && a.load.Stop < stop:
		last := slices.MaxFunc(faults, func(a, b run.Injection) int { return cmp.Compare(a.Until, b.Until) })
		stop = max(stop, last.Until)
		return advice{edits: append([]Edit{setTo("load.stop", stop)}, a.lasts(stop+2*a.Bounds.Sync).edits...)}
	case a.load.WarmUp > first.from:
		return advice{edits: []Edit{setTo("load.warm_up", first.from/2)}}
	}
	return advice{instruction: "let the faults of plan last longer, or raise load.operations_per_second"}
}

// sources lists what a load needs to make operations of each kind.
var sources = map[Kind][]precondition{
	"":               {hasOperations},
	PersistentWrite:  {hasPersistent, hasOperations, hasWrites},
	LinearizableRead: {hasPersistent, hasOperations, hasReads, hasReadMode(model.ReadLinearizable)},
	LocalRead:        {hasPersistent, hasOperations, hasReads, hasReadMode(model.ReadLocal)},
	EphemeralWrite:   {hasEphemeral, hasOperations, hasWrites},
	Heartbeat:        {hasEphemeral},
	StoreWrite:       {hasStore},
	StoreRead:        {hasStore},
}

func hasStore(adviser) advice {
	return advice{instruction: "remove the properties of key-value stores from expect"}
}

// hasTraffic asks for more operations, in total or of the kind that is the verdict's subject. More do not help if
// enough were invoked and too many failed.
func hasTraffic(a adviser) advice {
	if a.verdict.Cause != CauseNothingToJudge {
		return advice{}
	}
	kind := Kind(a.verdict.Subject)
	if found := a.first(sources[kind]...); found.exists() {
		return found
	}
	invoked, succeeded := countOperations(a.Input)
	lower := setTo("bounds.min_operations", max(1, min(succeeded[""], 10*succeeded[kind])))
	switch missed := missedRate(a.Input); {
	case invoked[kind] >= a.Bounds.needed(kind):
		return advice{
			suspicion: fmt.Sprintf("%d were invoked, so either the nodes failed to serve them, or the faults left "+
				"too little time", invoked[kind]),
			instruction: "fix the nodes, or shorten the faults of plan",
		}
	case kind == Heartbeat && succeeded[kind] == 0:
		return outlastsHeartbeats(a)
	case kind == Heartbeat || !a.paced() || missed != nil && missed.Peak > 0: // a higher rate would not be reached
		return advice{edits: []Edit{lower}}
	}
	rate := math.Ceil(2 * max(a.load.OperationsPerSecond, float64(a.Bounds.MinOperations)/a.busy().Seconds()))
	return advice{edits: []Edit{setTo("load.operations_per_second", rate)}}
}
