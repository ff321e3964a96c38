package history

import (
	"cmp"
	"slices"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// Measured returns the input without the roll calls, except in its History. Their clients insist on nodes that are
// down, and die on purpose, so they would distort what the figures say about a user's clients.
func (in Input) Measured() Input {
	type key struct{}
	load, _ := in.Load()
	if len(load.RollCalls) == 0 {
		return in
	}
	return Cached(in, key{}, func(in Input) Input {
		measured := in.without(model.OfRollCall)
		measured.index.whole = &in
		measured.index.derived[key{}] = measured
		return measured
	})
}

// OnlyRollCalls returns what Measured leaves out. found is false if the run has no roll calls, or has applications.
func (in Input) OnlyRollCalls() (_ Input, found bool) {
	type key struct{}
	if len(in.Measured().Operations()) == len(in.Operations()) || in.HasApplications() {
		return in, false
	}
	return Cached(in, key{}, func(in Input) Input {
		return in.without(func(client string, s model.Service) bool { return !model.OfRollCall(client, s) })
	}), true
}

// without returns the input without some clients and services, except in its History.
func (in Input) without(omitted func(client string, s model.Service) bool) Input {
	operation := func(o *model.Operation) bool { return omitted(o.Invoked.Client, o.Invoked.Service) }
	x := *in.index
	x.operations = omitting(x.operations, operation)
	x.effects = omitting(x.effects, operation)
	x.subscriptions = omitting(x.subscriptions, func(s *Subscription) bool { return omitted(s.Client, s.Service) })
	for _, r := range []*facts.Record{&x.ephemeral, &x.persistent} {
		r.Actions = omitting(r.Actions, func(a facts.Action) bool { return omitted(a.Client, a.ID.Service) })
		r.Views = omitting(r.Views, func(v *facts.View) bool { return omitted(v.Client, v.Service) })
	}
	in.Events = omitting(in.Events, func(e run.NodeEvent) bool {
		return e.Name == run.EventInstanceExpired && omitted("", model.Service{Name: e.Text("service")})
	})
	x.derived = map[any]any{}
	in.index = &x
	return in
}

// Whole undoes Measured.
func (in Input) Whole() Input { return *cmp.Or(in.index.whole, &in) }

func omitting[T any](all []T, omitted func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), omitted)
}
