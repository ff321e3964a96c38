package history

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// Input is a run as the checkers read it. Its first fields are those of checker.Input.
type Input struct {
	Run        run.Run
	Plan       run.Plan
	History    model.History
	Events     []run.NodeEvent
	Delays     []run.Delay
	Assertions []run.Assertion
	Logs       map[string][]run.LogLine
	DataLoss   DataLoss
	Sometimes  []Condition
	// Bounds have their defaults once the input is indexed.
	Bounds Bounds
	// Withheld are the tolerances that do not apply, although the run has recorded them.
	Withheld []verdict.Tolerance

	index *index
}

// index holds what all checkers derive from a run. Building it costs more than most checks.
type index struct {
	operations, probes    []*model.Operation
	effects               []*model.Operation
	routine               []facts.Routine
	ephemeral, persistent facts.Record
	presences             presences
	subscriptions         []*Subscription
	end                   time.Duration
	scenario              Scenario
	tolerances            []verdict.Tolerance
	traits                run.Traits
	// declared are the bounds without their defaults.
	declared Bounds
	// moved are the tolerances that have moved a bound, and unmoved the bounds before that.
	moved   []verdict.Tolerance
	unmoved Bounds
	derived map[any]any
}

// Indexed returns the input with a new index, which its copies share. All other methods need it.
func (in Input) Indexed() Input {
	x := &index{
		end:      cmp.Or(in.Run.Lasted, in.History.Header.End),
		scenario: scenarioOf(in.Run), traits: *cmp.Or(in.Run.Traits, &run.Traits{}), declared: in.Bounds,
	}
	for i := range in.History.Records {
		x.end = max(x.end, in.History.Records[i].T)
	}
	all := sequenced(in.History)
	x.operations = make([]*model.Operation, 0, len(all))
	for i := range all {
		if all[i].Invoked.Call == model.ProbeWrite {
			x.probes = append(x.probes, &all[i])
		} else {
			x.operations = append(x.operations, &all[i])
		}
	}
	slices.SortStableFunc(x.operations, func(a, b *model.Operation) int {
		return cmp.Compare(a.Invoked.T, b.Invoked.T)
	})
	x.presences = presencesOf(in, x)
	x.operations = slices.DeleteFunc(x.operations, x.presences.failedByLeaving)
	x.subscriptions = subscriptionsOf(in.History, x)
	x.effects, x.routine = effectsOf(x.operations, x.traits)
	x.ephemeral, x.persistent = recordOf(x.effects, true), recordOf(x.effects, false)
	x.ephemeral.Views = append(x.ephemeral.Views, Samples(x.subscriptions, (*Subscription).Sampled)...)
	return in.withIndex(*x)
}

// Without returns the input without some more of its tolerances. It shares what the clients did and saw, and nothing
// that checkers have derived from that.
func (in Input) Without(names ...verdict.Tolerance) Input {
	in.Withheld = slices.Concat(in.Withheld, names)
	x := *in.index
	x.ephemeral.Views = slices.Clone(x.ephemeral.Views) // the groups decide which of them follow a gap
	x.persistent.Views = slices.Clone(x.persistent.Views)
	return in.withIndex(x)
}

// withIndex returns the input with the operations and lists of an index, and with its own tolerances and bounds.
func (in Input) withIndex(x index) Input {
	isWithheld := func(name verdict.Tolerance) bool { return slices.Contains(in.Withheld, name) }
	x.tolerances = slices.DeleteFunc(TolerancesOf(in.Run), isWithheld)
	x.moved = nil
	x.derived = map[any]any{}
	in.index = &x
	in.Bounds = x.declared
	in.Bounds = boundsOf(in)
	in.Bounds = in.withGrantedLease()
	in.moveBounds()
	return in
}

// Traits returns the traits of the system under test.
func (in Input) Traits() run.Traits { return in.index.traits }

// Cached returns what build derives from a run, and calls build only once for each key. As with the keys of a context,
// each caller uses a type of its own.
func Cached[T any](in Input, key any, build func(Input) T) T {
	value, found := in.index.derived[key].(T)
	if !found {
		value = build(in)
		in.index.derived[key] = value
	}
	return value
}

// End returns the run's length, from run.json, the history's header or its last record.
func (in Input) End() time.Duration { return in.index.end }

// Operations returns the history's operations in the order of invocation, except those that a client could not send
// because it had left.
func (in Input) Operations() []*model.Operation { return in.index.operations }

// Probes returns the writes of the failover probe, which are not among the operations.
func (in Input) Probes() []*model.Operation { return in.index.probes }

// Subscriptions returns the history's subscriptions, in the order in which they began.
func (in Input) Subscriptions() []*Subscription { return in.index.subscriptions }

// Scenario returns the run's scenario. It is empty for a run without one, such as a Go test's.
func (in Input) Scenario() Scenario { return in.index.scenario }

// Record returns the operations on ephemeral or on persistent instances.
func (in Input) Record(ephemeral bool) facts.Record {
	if ephemeral {
		return in.index.ephemeral
	}
	return in.index.persistent
}

// Tolerates reports whether the run has a tolerance.
func (in Input) Tolerates(name verdict.Tolerance) bool {
	return slices.Contains(in.index.tolerances, name)
}

// Lists returns every list of ephemeral or of persistent instances that a node sent: answers, filtered or not, and
// pushes.
func (in Input) Lists(ephemeral bool) []*facts.View {
	r := in.Record(ephemeral)
	views := append(slices.DeleteFunc(slices.Clone(r.Views), (*facts.View).Pushed), r.Selections...)
	for _, s := range in.Subscriptions() {
		if s.Ephemeral == ephemeral {
			views = append(views, s.Pushes...)
		}
	}
	return views
}

// Probed reports whether the failover probe had written to a service by a moment.
func (in Input) Probed(service model.Service, by time.Duration) bool {
	probes := in.Probes()
	return len(probes) > 0 && probes[0].Invoked.Service == service && probes[0].Invoked.T <= by
}
