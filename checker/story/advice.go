package story

import (
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// Advice is what a user can do about an undecided verdict. The zero value is no advice.
type Advice struct {
	// suspicion says what has caused the verdict, or may have.
	suspicion string
	// instruction is a remedy that leaves the scenario as it is, and rewrite a change of the scenario that cannot be
	// given as edits. Each of them, and Edits, is an alternative.
	instruction, rewrite string
	Edits                []Edit
}

func (a Advice) exists() bool { return a.String() != "" }

// ForBuiltIn returns the advice without its changes of the scenario, for one that is not the user's.
func (a Advice) ForBuiltIn() Advice {
	if a.exists() && a.instruction == "" {
		a.instruction = "try other seeds; if they are undecided too, the report shows which calls did not succeed"
	}
	return Advice{suspicion: a.suspicion, instruction: a.instruction}
}

// String returns the advice as the end of a reason.
func (a Advice) String() string {
	var text string
	if a.suspicion != "" {
		text = "; " + a.suspicion
	}
	if remedies := a.remedies(); len(remedies) > 0 {
		text += "; to decide it, " + strings.Join(remedies, ", or ")
	}
	return text
}

// remedies returns the alternatives, the edits last.
func (a Advice) remedies() []string {
	var edits []string
	for _, e := range a.Edits {
		edits = append(edits, e.String())
	}
	return distinct(a.instruction, a.rewrite, words.ListOf(edits))
}

// distinct returns the texts that are not empty, each once.
func distinct(texts ...string) (all []string) {
	for _, text := range texts {
		if text != "" && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all
}

// and returns the advice to follow both. It keeps an alternative only if that covers both.
func (a Advice) and(b Advice) Advice {
	suspicion := strings.Join(distinct(a.suspicion, b.suspicion), "; ")
	both := func(first, second string) string {
		if first == "" || second == "" {
			return ""
		}
		return strings.Join(distinct(first, second), " and ")
	}
	switch first, second := a.remedies(), b.remedies(); {
	case len(first) == 0:
		a = b
	case len(second) == 0:
	case len(a.Edits) > 0 && len(b.Edits) > 0:
		kept := slices.DeleteFunc(slices.Clone(a.Edits), func(earlier Edit) bool {
			return slices.ContainsFunc(b.Edits, func(e Edit) bool { return e.replaces(earlier) })
		})
		a = Advice{rewrite: both(a.rewrite, b.rewrite), Edits: append(kept, b.Edits...)}
	default:
		a = Advice{
			instruction: both(a.instruction, b.instruction), rewrite: both(first[len(first)-1], second[len(second)-1]),
		}
	}
	a.suspicion = suspicion
	return a
}

// givesUp reports whether the advice is to no longer expect a property.
func (a Advice) givesUp() bool {
	return slices.ContainsFunc(a.Edits, func(e Edit) bool { return strings.HasPrefix(e.Field, "expect.") })
}

// unless returns advice to make edits, or none if met is true.
func unless(met bool, edits ...Edit) Advice {
	if met {
		return Advice{}
	}
	return Advice{Edits: edits}
}

// Adviser holds an undecided verdict of a scenario's run, and what advice on it depends on.
type Adviser struct {
	Property verdict.Property
	Cause    verdict.Cause
	Subject  string

	Run    run.Run
	Plan   run.Plan
	Load   model.Load
	Bounds Bounds
	// DefaultLinearize is the default of Bounds.Linearize.
	DefaultLinearize time.Duration
	// Nodes is the size of the cluster at the start.
	Nodes int
	// End is the length of the run. LastStep is the latest time at which a step of the plan may come, and Settled is
	// when the nodes that survive must have recovered from all faults.
	End, LastStep, Settled time.Duration
	// Recovers is set if a long enough run would end in a state in which the property can be judged.
	Recovers bool
	// Obstacles are the faults that are never undone and keep the property from being judged.
	Obstacles []run.Injection
	// Steps are the steps of the plan that keep the verdict undecided, because they were skipped or had no effect.
	Steps []run.Injection
	// Invoked and Succeeded count the operations of each kind; the empty kind has the total. Needed is how many of the
	// kind that Subject names must succeed.
	Invoked, Succeeded map[facts.Kind]int
	Needed             int
	// Saturated is set if the clients made calls, but never came close to the load's rate.
	Saturated bool
}

// Advise returns the advice of all preconditions that the scenario does not meet.
func (a Adviser) Advise() Advice { return a.AddTo(Advice{}) }

// AddTo is Advise for a verdict that already has advice on its other causes. The steps come with the first cause.
func (a Adviser) AddTo(earlier Advice) Advice {
	if a.judgesApplications() && len(a.Steps) == 0 {
		return a.onApplications()
	}
	advice := earlier.and(a.after(earlier.Edits).unmet(slices.Concat(byCause[a.Cause], preconditions[a.Property])...))
	if !earlier.exists() {
		for _, s := range a.Steps {
			advice = advice.and(a.onIdleStep(s))
		}
	}
	if !advice.exists() {
		advice.suspicion = "no change of load, plan or lasts is known to decide it, so check in the report whether " +
			"the nodes answered"
	}
	return advice
}

// precondition is something that a scenario needs for a verdict to be decided. The function returns the advice that
// would provide it, or no advice if the scenario has it.
type precondition func(Adviser) Advice

// unmet returns the advice of the preconditions that are not met. Each assumes the edits of those before it, so advice
// without edits is the last. Giving up is advised only if nothing else is.
func (a Adviser) unmet(preconditions ...precondition) (all Advice) {
	for _, check := range preconditions {
		switch found := check(a); {
		case !found.exists():
		case found.givesUp() && all.exists():
			return all
		case found.givesUp(), len(found.Edits) == 0:
			return all.and(found)
		default:
			all = all.and(found)
			a = a.after(found.Edits)
		}
	}
	return all
}

// byCause lists the preconditions that a cause points at, whatever the property. They come first.
var byCause = map[verdict.Cause][]precondition{
	verdict.CauseFaultRemains:    {faultsEnd},
	verdict.CauseNoMajority:      {faultsEnd},
	verdict.CauseLoadStopped:     {hasSteadyCalls, outlastsRecovery},
	verdict.CauseTooManyOrders:   {searchable},
	verdict.CauseFaultUnmet:      {hasOperations, callsMeetFaults},
	verdict.CauseConditionMissed: {conditionsOccur},
}

// preconditions lists the preconditions of each property, the most basic first.
var preconditions = map[verdict.Property][]precondition{
	verdict.Linearizable: {
		offersLinearizableReads, hasPersistent, hasOperations, hasWrites, hasReads, hasReadMode(model.ReadLinearizable),
		callsOften,
	},
	verdict.LocalReads: {hasPersistent, hasOperations, hasWrites, hasReads, hasReadMode(model.ReadLocal),
		callsOften},
	verdict.MonotonicReads: {hasPersistent, hasOperations, hasWrites, hasReads, callsOften},
	verdict.Durable: {
		hasPersistent, hasOperations, hasWrites, hasObservers, faultsEnd, outlastsRecovery, observedOften, loadStops,
		callsOften,
	},
	verdict.Converged: {hasEphemeral, hasObservers, faultsEnd, outlastsRecovery, observedOften, loadStops},
	verdict.NoLoss:    {hasEphemeral, hasObservers, faultsEnd, outlastsRecovery, observedOften, loadStops},
	verdict.Kept:      {hasEphemeral, hasHeartbeats, hasObservers, outlastsRecovery, lastsAsScheduled, observedOften},
	verdict.Spread: {hasEphemeral, hasObservers, observedOften, faultsEnd, losesNode, hasSteadyCalls,
		outlastsRecovery},
	verdict.NoGhost: {hasEphemeral, hasObservers, faultsEnd, hasSteadyCalls, outlastsRecovery, observedOften},
	verdict.Expiry: {hasEphemeral, hasObservers, faultsEnd, hasSteadyCalls, hasDeaths, outlastsRecovery,
		observedOften},
	verdict.Probed:     {hasObservers, faultsEnd, hasOutage, observedOften},
	verdict.AsWritten:  {hasObservers, hasOperations, hasWrites, faultsEnd, outlastsRecovery, observedOften},
	verdict.Scoped:     {hasObservers, hasOperations, hasWrites, observedOften},
	verdict.Services:   {hasOperators, hasObservers, faultsEnd, outlastsRecovery, loadStops},
	verdict.Listed:     {otherwiseRemove("add applications with a provider")},
	verdict.Served:     {otherwiseRemove("add applications with a request")},
	verdict.Pushed:     {hasSubscribers, hasObservers, faultsEnd, outlastsRecovery, observedOften, loadStops},
	verdict.NoRepeat:   {hasSubscribers, faultsEnd, outlastsRecovery, loadStops},
	verdict.Available:  {faultsEnd, outlastsRecovery, hasObservers, observedOften},
	verdict.Steady:     {faultsEnd, outlastsRecovery, hasObservers, observedOften},
	verdict.WellFormed: {hasObservers, observedOften, otherwiseRemove("use a node with Nacos's API")},
	verdict.Answers:    {otherwiseRemove("let a script send requests that docs/reference/properties.md covers")},
	verdict.OneLeader:  {outlastsElection, otherwiseRemove("use a node that logs its elections")},
	verdict.Released:   {otherwiseRemove("use muster simulate")},
	verdict.Unblocked:  {otherwiseRemove("use muster simulate")},
	verdict.Asserted:   {otherwiseRemove("use a node that has such assertions")},
	verdict.Exercised:  {hasTraffic, observedOften},

	verdict.Stored: ofStores, verdict.KeysLinearizable: ofStores, verdict.Fresh: ofStores,
	verdict.Watched: ofStores, verdict.Leased: ofStores, verdict.Alike: ofStores,
}

var ofStores = []precondition{otherwiseRemove("use a store, such as --registry etcd-store")}

// otherwiseRemove returns a precondition that no scenario can meet. It advises following the instruction, or else no
// longer expecting the property.
func otherwiseRemove(instruction string) precondition {
	return func(a Adviser) Advice {
		return Advice{instruction: instruction, Edits: []Edit{{Field: "expect." + string(a.Property)}}}
	}
}

// faultsEnd asks for steps that undo the faults that keep the run from settling, since no length of the run would help.
func faultsEnd(a Adviser) (advice Advice) {
	blamed := a.Cause == verdict.CauseFaultRemains || a.Cause == verdict.CauseNoMajority
	mayRemain := !blamed && a.Recovers
	if len(a.Obstacles) == 0 || mayRemain {
		return Advice{}
	}
	at := a.afterPlan()
	for _, s := range a.Obstacles {
		undo := s.Kind.UndoneBy()[0]
		step := addTo("plan", "{at: %s, fault: {kind: %s%s}}", wholeSeconds(at), undo, a.targets(undo, s))
		advice = advice.and(Advice{Edits: []Edit{step}})
	}
	return advice.and(outlastsRecovery(a.after(advice.Edits)))
}

// targets returns the field "on" for a step of kind undo that ends the fault s. It is empty if that kind has no
// targets.
func (a Adviser) targets(undo run.Kind, s run.Injection) string {
	if undo.Fault().Names == run.NamesNobody {
		return ""
	}
	var roles []string
	for _, machine := range s.Machines {
		role := "clients"
		if facts.HitsNode(a.Run, run.Injection{Machines: []string{machine}}) {
			role = `"node:` + strings.TrimPrefix(machine, "n") + `"`
		}
		for _, m := range a.Run.Applications() {
			if m.Name == machine {
				role = `"` + m.Role + ":" + strings.TrimPrefix(machine, m.Role) + `"`
			}
		}
		roles = append(roles, role)
	}
	return ", on: [" + strings.Join(slices.Compact(roles), ", ") + "]"
}

// afterPlan returns a time for a further step of the plan, by which the clients have started.
func (a Adviser) afterPlan() time.Duration {
	return (max(a.Load.WarmUp, a.LastStep) + a.Bounds.Sync).Round(time.Second)
}

// losesNode asks for a node that is down while a client registers at another.
func losesNode(a Adviser) Advice {
	if slices.ContainsFunc(a.Plan.Injections, func(s run.Injection) bool { return s.Kind.NeedsBoot() }) {
		return Advice{}
	}
	nodes := max(a.Nodes, 3)
	kill := addTo("plan", `{at: %s, fault: {kind: kill, on: ["node:%d"]}}`, wholeSeconds(a.afterPlan()), nodes)
	return Advice{Edits: append(unless(a.Nodes == nodes, setTo("cluster.nodes", nodes)).Edits, kill)}
}

// lasts asks for a longer run, unless the run is long enough. All advice on the length comes from here, so none asks
// for a longer run without knowing how long is enough.
func (a Adviser) lasts(enough time.Duration) Advice {
	return unless(a.End >= enough, setTo("lasts", enough))
}

// lastsAsScheduled asks for the length that the schedule would give the run.
func lastsAsScheduled(a Adviser) Advice { return a.lasts(max(a.LastStep, a.Load.WarmUp) + a.Run.Tail) }

// outlastsRecovery is lastsAsScheduled for a cluster that must recover first. It gives no advice if the cluster never
// recovers, since no length would be enough.
func outlastsRecovery(a Adviser) Advice {
	if !a.Recovers {
		return Advice{}
	}
	recovered := a.lasts(a.calmFrom() + 2*a.Bounds.Sync) // a run of an earlier release has no tail
	return recovered.and(lastsAsScheduled(a.after(recovered.Edits)))
}

func outlastsElection(a Adviser) Advice { return a.lasts(a.Bounds.Converge) }

// within asks for an edit that names a time, and for a run that lasts until end. A file is checked against its own
// lasts, so the advice has that field too if muster has made the run longer than the file says.
func (a Adviser) within(end time.Duration, edit Edit) Advice {
	restarts := slices.ContainsFunc(a.Plan.Injections, func(s run.Injection) bool {
		return s.Kind.HasOnly(run.Boots) || s.Kind.Has(run.ChangesBuild)
	})
	isLiveRegistry := a.Run.Stage == "live" && a.Run.Registry() != ""
	restartsLikeNacos := restarts && a.Run.Options[run.OptionAsNacos] != ""
	if isLiveRegistry || restartsLikeNacos {
		return Advice{Edits: []Edit{edit, setTo("lasts", max(end, a.End))}}
	}
	return Advice{Edits: append([]Edit{edit}, a.lasts(end).Edits...)}
}
