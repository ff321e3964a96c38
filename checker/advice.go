package checker

import (
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
)

// Advise returns the change of the run's scenario that is most likely to decide an undecided verdict. It removes one
// obstacle, so the changed scenario may get further advice. It returns nothing if no change is known to help.
func Advise(in Input, v Verdict) []Edit {
	in.Bounds = boundsOf(in)
	return adviceOn(in, v).edits
}

// advice is what a user can do about an undecided verdict. The zero value is no advice.
type advice struct {
	// suspicion says how the system under test, rather than the scenario, may be to blame.
	suspicion string
	// instruction is a remedy that cannot be given as edits. If there are edits too, they are the alternative.
	instruction string
	edits       []Edit
}

func (a advice) exists() bool { return a.suspicion != "" || a.instruction != "" || len(a.edits) > 0 }

// String returns the advice as the end of a reason.
func (a advice) String() string {
	var text string
	if a.suspicion != "" {
		text = "; " + a.suspicion
	}
	var remedies, edits []string
	if a.instruction != "" {
		remedies = append(remedies, a.instruction)
	}
	for _, e := range a.edits {
		edits = append(edits, e.String())
	}
	if len(edits) > 0 {
		remedies = append(remedies, listOf(edits))
	}
	if len(remedies) > 0 {
		text += "; to decide it, " + strings.Join(remedies, ", or ")
	}
	return text
}

// unless returns advice to make edits, or none if met is true.
func unless(met bool, edits ...Edit) advice {
	if met {
		return advice{}
	}
	return advice{edits: edits}
}

// advised appends advice to the reason of an undecided verdict.
func advised(in Input, v Verdict) Verdict {
	v.Reason += adviceOn(in, v).String()
	return v
}

func adviceOn(in Input, v Verdict) advice {
	if v.Outcome != Undecided || in.Run.Interrupted != "" || v.Cause == CauseCheckerFailed {
		return advice{}
	}
	load, ok := loadOf(in)
	if !ok {
		return advice{}
	}
	a := adviser{Input: in, load: load, times: timesOf(in), verdict: v}
	return a.first(slices.Concat(byCause[v.Cause], preconditions[v.Property], []precondition{nodesAnswer})...)
}

// adviser is what advice depends on.
type adviser struct {
	Input
	load    model.Load
	times   times
	verdict Verdict
}

// precondition returns the advice that would meet it, or none if it is met.
type precondition func(adviser) advice

// first returns the advice of the first precondition that is not met.
func (a adviser) first(preconditions ...precondition) advice {
	for _, check := range preconditions {
		if found := check(a); found.exists() {
			return found
		}
	}
	return advice{}
}

// byCause lists the preconditions that a cause points at, whatever the property. They come first.
var byCause = map[Cause][]precondition{
	CauseFaultRemains:    {faultsEnd},
	CauseNoMajority:      {faultsEnd},
	CauseLoadStopped:     {loadOutlastsRecovery},
	CauseTooManyOrders:   {searchable},
	CauseFaultSkipped:    {faultsInjected},
	CauseFaultIdle:       {faultsHaveEffect},
	CauseFaultUnmet:      {hasOperations, callsMeetFaults},
	CauseConditionMissed: {conditionsOccur},
}

// preconditions lists those of each property, the most basic first.
var preconditions = map[Property][]precondition{
	Linearizable: {
		hasPersistent, hasOperations, hasWrites, hasReads, hasReadMode(model.ReadLinearizable), callsOften,
	},
	LocalReads:     {hasPersistent, hasOperations, hasWrites, hasReads, hasReadMode(model.ReadLocal), callsOften},
	MonotonicReads: {hasPersistent, hasOperations, hasWrites, hasReads, callsOften},
	Durable: {
		hasPersistent, hasOperations, hasWrites, hasObservers, faultsEnd, outlastsRecovery, observedOften, loadStops,
		callsOften,
	},
	Converged: {hasEphemeral, hasObservers, faultsEnd, outlastsRecovery, observedOften, loadStops},
	NoLoss:    {hasEphemeral, hasObservers, faultsEnd, outlastsRecovery, observedOften, loadStops, outlastsHeartbeats},
	Kept:      {hasEphemeral, hasHeartbeats, hasObservers, observedOften, outlastsHeartbeats},
	Spread:    {hasEphemeral, hasOperations, hasWrites, hasObservers, observedOften, faultsEnd, losesNode, loadStops},
	NoGhost:   {hasEphemeral, hasObservers, faultsEnd, outlastsRecovery, observedOften, hasDepartures},
	Expiry:    {hasEphemeral, hasObservers, faultsEnd, hasSilence, observedOften, outlastsExpiry},
	Probed:    {hasObservers, faultsEnd, hasOutage, observedOften},
	AsWritten: {hasObservers, hasOperations, hasWrites, faultsEnd, outlastsRecovery, observedOften},
	Scoped:    {hasObservers, hasOperations, hasWrites, observedOften},
	Services:  {hasOperators, hasObservers, faultsEnd, outlastsRecovery, loadStops},
	Pushed:    {hasSubscribers, hasObservers, faultsEnd, outlastsRecovery, observedOften, loadStops},
	NoRepeat:  {hasSubscribers, faultsEnd, outlastsRecovery, loadStops},
	Available: {faultsEnd, outlastsRecovery, hasObservers, observedOften},
	OneLeader: {outlastsElection, otherwiseRemove("use a node that logs its elections")},
	Released:  {otherwiseRemove("use muster simulate")},
	Unblocked: {otherwiseRemove("use muster simulate")},
	Asserted:  {otherwiseRemove("use a node that has such assertions")},
	Exercised: {hasTraffic, observedOften},

	Stored: ofStores, KeysLinearizable: ofStores, Fresh: ofStores, Watched: ofStores, Leased: ofStores, Alike: ofStores,
}

var ofStores = []precondition{otherwiseRemove("use muster find, whose clients use a key-value store")}

// otherwiseRemove returns a precondition that no scenario can meet.
func otherwiseRemove(instruction string) precondition {
	return func(a adviser) advice {
		return advice{instruction: instruction, edits: []Edit{{Field: "expect." + string(a.verdict.Property)}}}
	}
}

// nodesAnswer is the last resort, if the scenario meets all preconditions.
func nodesAnswer(adviser) advice {
	return advice{suspicion: "no change of load, plan or lasts is known to decide it, so check in the report whether " +
		"the nodes answered"}
}

// faultsEnd undoes a fault that keeps the run from settling, since no length of the run would help.
func faultsEnd(a adviser) advice {
	blamed := a.verdict.Cause == CauseFaultRemains || a.verdict.Cause == CauseNoMajority
	if !blamed && a.recovers() {
		return advice{}
	}
	i := slices.IndexFunc(a.Plan.Strikes, func(s run.Injection) bool {
		return s.Skipped == "" && s.Kind.Lasts() && s.Until == 0 && !s.Kind.Observed() && !a.survives(s)
	})
	if i < 0 {
		return advice{}
	}
	at, undo := a.afterPlan(), a.Plan.Strikes[i].Kind.UndoneBy()[0]
	step := addTo("plan", "{at: %s, fault: {kind: %s%s}}", wholeSeconds(at), undo, a.targets(undo, a.Plan.Strikes[i]))
	return advice{edits: append([]Edit{step}, a.lasts(at+a.Bounds.Converge+2*a.Bounds.Sync).edits...)}
}

// survives reports whether the property can be judged although a fault is never undone.
func (a adviser) survives(s run.Injection) bool {
	if a.verdict.Property == Released || a.verdict.Property == Unblocked {
		return !outlastsRun(s) && s.Kind.Family() != run.SchedulingFamily
	}
	return excusesNothing(s, a.Bounds) || s.Kind.Fault().Stops && groupsOf(a.Input).final().hasStableMajority()
}

// recovers reports whether a long enough run would end in a state in which the property can be judged.
func (a adviser) recovers() bool {
	g := groupsOf(a.Input)
	if slices.Contains([]Property{Durable, Expiry, Probed, Services}, a.verdict.Property) {
		return g.final().hasStableMajority()
	}
	return !g.survivors().empty()
}

// targets returns the field of a step that undoes a fault on its machines, if the kind of step has one.
func (a adviser) targets(undo run.Kind, s run.Injection) string {
	if undo.Fault().Names == run.NamesNobody {
		return ""
	}
	var roles []string
	for _, machine := range s.Machines {
		role := "clients"
		if hitsNode(a.Run, run.Injection{Machines: []string{machine}}) {
			role = `"node:` + strings.TrimPrefix(machine, "n") + `"`
		}
		roles = append(roles, role)
	}
	return ", on: [" + strings.Join(slices.Compact(roles), ", ") + "]"
}

// afterPlan returns a time for a further step of the plan, by which the clients have started.
func (a adviser) afterPlan() time.Duration {
	last := a.load.WarmUp
	for _, step := range scenarioOf(a.Input).Plan {
		last = max(last, step.At+step.Within)
	}
	for _, s := range a.Plan.Strikes {
		last = max(last, s.At)
	}
	return (last + a.Bounds.Sync).Round(time.Second)
}

// losesNode asks for a node that is down while a client registers at another. Only a script does so for certain, and
// released registries run none.
func losesNode(a adviser) advice {
	if slices.ContainsFunc(a.Plan.Strikes, func(s run.Injection) bool { return needsBoot(s.Kind) }) {
		return advice{}
	}
	at, nodes := max(a.afterPlan(), a.times.settled), max(len(a.times.nodes), 3)
	edits := unless(len(a.times.nodes) == nodes, setTo("cluster.nodes", nodes)).edits
	edits = append(edits, addTo("plan", `{at: %s, fault: {kind: kill, on: ["node:%d"]}}`, wholeSeconds(at), nodes))
	if a.Run.Registry() == "" {
		edits = append(append(edits, a.withBeats()...), addTo("load.scripted",
			"{name: late, node: 1, service: late, ephemeral: true, number: %d, actions: [{at: %s, do: register}]}",
			model.MaxClients, wholeSeconds(at+time.Second)))
	}
	return advice{edits: append(edits, a.lasts(at+a.quiet()).edits...)}
}

// lasts asks for a run of a length. It is the only source of that advice, and its callers know a time that is enough.
func (a adviser) lasts(enough time.Duration) advice {
	return unless(a.times.end >= enough, setTo("lasts", enough))
}

// outlastsRecovery is met if the cluster never recovers, since no length would be enough.
func outlastsRecovery(a adviser) advice {
	if !a.recovers() {
		return advice{}
	}
	return a.lasts(max(a.times.settled, a.load.WarmUp) + 2*a.Bounds.Sync)
}

func loadOutlastsRecovery(a adviser) advice {
	stop := a.times.settled + 2*a.Bounds.Sync
	if a.load.Stop == 0 {
		return a.lasts(stop)
	}
	return advice{edits: append([]Edit{setTo("load.stop", stop)}, a.lasts(stop+a.quiet()).edits...)}
}

func outlastsElection(a adviser) advice { return a.lasts(a.Bounds.Converge) }

func outlastsHeartbeats(a adviser) advice {
	return a.lasts(a.load.WarmUp + 2*a.load.BeatInterval + 2*a.Bounds.Sync)
}

// outlastsExpiry asks for a run in which the last silence leads to a removal.
func outlastsExpiry(a adviser) advice {
	from := a.load.WarmUp
	for _, s := range a.load.Silences {
		from = max(from, s.From)
	}
	for _, s := range a.load.Scripted {
		for _, d := range s.Deeds {
			if d.Do == model.ClientSilent {
				from = max(from, d.At)
			}
		}
	}
	if a.recovers() {
		from = max(from, a.times.settled)
	}
	return a.lasts(from + a.expiry() + 2*a.Bounds.Sync)
}

// expiry returns how long after its last heartbeat an instance must be gone.
func (a adviser) expiry() time.Duration { return a.Bounds.RemovedAfter + a.Bounds.ExpirySlack }
