package checker

import (
	"cmp"
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
)

// runInput is a run as the checkers read it. Its first fields are those of checker.Input.
type runInput struct {
	Run        run.Run
	Plan       run.Plan
	History    model.History
	Events     []run.NodeEvent
	Delays     []run.Delay
	Assertions []run.Assertion
	DataLoss   DataLoss
	Sometimes  []Condition
	Folder     run.Folder
	// Bounds have their defaults once the input is indexed.
	Bounds Bounds
	// withheld is a tolerance that the groups do not apply, although the run has it.
	withheld Tolerance

	index *index
}

// index holds what all checkers derive from a run. Building it costs more than most checks.
type index struct {
	operations, probes    []*model.Operation
	ephemeral, persistent record
	subscriptions         []*subscription
	end                   time.Duration
	scenario              scenarioDetails
	tolerances            []Tolerance
	derived               map[any]any
}

// indexed returns the input with a new index, which its copies share. All other methods need it.
func (in runInput) indexed() runInput {
	x := &index{
		end: cmp.Or(in.Run.Lasted, in.History.Header.End), subscriptions: subscriptionsOf(in.History),
		scenario: scenarioOf(in.Run), tolerances: TolerancesOf(in.Run), derived: map[any]any{},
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
	x.ephemeral, x.persistent = recordOf(x.operations, true), recordOf(x.operations, false)
	x.ephemeral.Views = append(x.ephemeral.Views, subscriberViews(x.subscriptions)...)
	in.index, in.Bounds = x, boundsOf(in)
	return in
}

// cached returns what build derives from a run, and calls build only once for each key. As with the keys of a context,
// each caller uses a type of its own.
func cached[T any](in runInput, key any, build func(runInput) T) T {
	value, found := in.index.derived[key].(T)
	if !found {
		value = build(in)
		in.index.derived[key] = value
	}
	return value
}

// end returns the run's length, from run.json, the history's header or its last record.
func (in runInput) end() time.Duration { return in.index.end }

// operations returns the history's operations in the order of invocation.
func (in runInput) operations() []*model.Operation { return in.index.operations }

// probes returns the writes of the failover probe, which are not among the operations.
func (in runInput) probes() []*model.Operation { return in.index.probes }

// subscriptions returns the history's subscriptions, in the order in which they began.
func (in runInput) subscriptions() []*subscription { return in.index.subscriptions }

// scenario returns the run's scenario. It is empty for a run without one, such as a Go test's.
func (in runInput) scenario() scenarioDetails { return in.index.scenario }

// record returns the operations on ephemeral or on persistent instances.
func (in runInput) record(ephemeral bool) record {
	if ephemeral {
		return in.index.ephemeral
	}
	return in.index.persistent
}

// tolerates reports whether the run has a tolerance.
func (in runInput) tolerates(name Tolerance) bool { return slices.Contains(in.index.tolerances, name) }

// groupsTolerate reports whether the groups may apply a tolerance.
func (in runInput) groupsTolerate(name Tolerance) bool {
	return name != in.withheld && in.tolerates(name)
}

// lists returns every list of ephemeral or of persistent instances that a node sent: answers, filtered or not, and
// pushes.
func (in runInput) lists(ephemeral bool) []view {
	r := in.record(ephemeral)
	views := append(slices.DeleteFunc(slices.Clone(r.Views), view.Pushed), r.Selections...)
	for _, s := range in.subscriptions() {
		if s.ephemeral == ephemeral {
			views = append(views, s.pushes...)
		}
	}
	return views
}

// probed reports whether the failover probe had written to a service by a moment.
func (in runInput) probed(service model.Service, by time.Duration) bool {
	probes := in.probes()
	return len(probes) > 0 && probes[0].Invoked.Service == service && probes[0].Invoked.T <= by
}
