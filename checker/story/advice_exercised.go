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

// onIdleStep says why a step was skipped or had no effect, and how to change it. A run needs one fault with an effect,
// so a step can be optional only beside such a fault.
func (a Adviser) onIdleStep(s run.Injection) Advice {
	name, commands := stepName(s.Kind, s.At), a.Run.Options[run.OptionCommands]
	effective, _ := facts.FaultsByEffect(a.Plan)
	optional := unless(len(effective) == 0, Edit{Step: s.Kind, At: s.At, Field: "optional", Value: "true"}).Edits
	hider := slices.IndexFunc(effective, func(other run.Injection) bool { return hides(other, s) })
	switch {
	case facts.Unsupported(s):
		return Advice{instruction: "use a stage and a system that support the fault", rewrite: "remove " + name}
	case s.Refuted:
		return Advice{instruction: "correct the commands or the nodes' names in " + commands}
	case s.FallsShort() && s.Assumed:
		return Advice{
			instruction: "check the commands in " + commands + "; if muster cannot see that kind of fault " +
				"(docs/reference/properties.md), run it without --target",
			rewrite: "let " + name + " last longer",
		}
	case s.FallsShort():
		return Advice{instruction: "make the commands in " + commands + " hold the fault until its undo, also " +
			"against a supervisor"}
	case hider >= 0:
		return Advice{
			suspicion: fmt.Sprintf("%q was in force, and hid %s", effective[hider].Text, name),
			rewrite:   "move " + name, Edits: optional,
		}
	case s.Skipped != "":
		return Advice{rewrite: "give " + name + " another time or target", Edits: optional}
	case s.Partial():
		field, traffic := limitOf(s)
		return Advice{
			suspicion: fmt.Sprintf("%s cuts only %s, and those links carried none", name, traffic),
			Edits:     []Edit{{Step: s.Kind, At: s.At, Field: field}},
		}
	}
	return Advice{
		suspicion: "the machines of " + name + " did nothing meanwhile that it disturbs",
		rewrite:   "let " + name + " last longer or hit other machines", Edits: optional,
	}
}

// limitOf returns the field that limits a partial cut, and the traffic that it limits it to.
func limitOf(s run.Injection) (field, traffic string) {
	switch {
	case s.UDP:
		return "udp", "datagrams"
	case s.Port != 0:
		return "port", fmt.Sprint("the packets of port ", s.Port)
	}
	return "half_open", "the connections that the first side has opened"
}

// hides reports whether a fault left a step nothing to disturb: it was in force when the step began, and had stopped
// all its machines, or had cut all its links.
func hides(fault, s run.Injection) bool {
	if inForce := facts.InForce(fault); s.At < inForce.From || s.At >= inForce.To {
		return false
	}
	isRunning := func(machine string) bool { return !fault.Kind.Stops() || !slices.Contains(fault.Machines, machine) }
	for from, receivers := range s.Links {
		for _, to := range receivers {
			isCut := fault.Kind.Cuts() && !fault.Partial() && slices.Contains(fault.Links[from], to)
			if !isCut && isRunning(from) && isRunning(to) {
				return false
			}
		}
	}
	return len(s.Links) > 0 || len(s.Machines) > 0 && !slices.ContainsFunc(s.Machines, isRunning)
}

func conditionsOccur(a Adviser) Advice {
	return Advice{
		suspicion: "no fault of this run provoked it",
		rewrite:   "add such a fault to plan",
		Edits:     []Edit{{Field: "sometimes." + a.Subject}},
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
	return Advice{rewrite: "let the faults of plan last longer, or raise load.operations_per_second"}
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
	return Advice{rewrite: "remove the properties of key-value stores from expect"}
}

// hasTraffic asks for more operations, in total or of the kind that is the verdict's subject. More operations do not
// help if enough were invoked and too many failed.
func hasTraffic(a Adviser) Advice {
	if a.Cause != verdict.CauseNothingToJudge {
		return Advice{}
	}
	kind := facts.Kind(a.Subject)
	if found := a.unmet(sources[kind]...); found.exists() {
		return found
	}
	invoked, succeeded := a.Invoked, a.Succeeded
	switch {
	case invoked[kind] >= a.Needed:
		return Advice{
			suspicion: fmt.Sprintf("%d were invoked, so either the nodes failed to serve them, or the faults left "+
				"too little time", invoked[kind]),
			rewrite: "shorten the faults of plan",
		}
	case kind == facts.Heartbeat && succeeded[kind] == 0:
		return lastsAsScheduled(a)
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
