package history

import (
	"slices"

	"muster/internal/base/facts"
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
		operation := func(o *model.Operation) bool { return model.OfRollCall(o.Invoked.Client, o.Invoked.Service) }
		action := func(a facts.Action) bool { return model.OfRollCall(a.Client, a.ID.Service) }
		view := func(v facts.View) bool { return model.OfRollCall(v.Client, v.Service) }
		subscription := func(s *Subscription) bool { return model.OfRollCall(s.Client, s.Service) }
		x := *in.index
		x.rollCalls = omitting(x.operations, func(o *model.Operation) bool { return !operation(o) })
		x.operations = omitting(x.operations, operation)
		x.effects = omitting(x.effects, operation)
		x.subscriptions = omitting(x.subscriptions, subscription)
		for _, r := range []*facts.Record{&x.ephemeral, &x.persistent} {
			r.Actions = omitting(r.Actions, action)
			r.Views = omitting(r.Views, view)
		}
		in.Events = omitting(in.Events, func(e run.NodeEvent) bool {
			return e.Name == run.EventInstanceExpired && model.OfRollCall("", model.Service{Name: e.Text("service")})
		})
		in.index = &x
		x.derived = map[any]any{key{}: in}
		return in
	})
}

// RollCalls returns the operations that Measured has left out of the input.
func (in Input) RollCalls() []*model.Operation { return in.index.rollCalls }

func omitting[T any](all []T, omitted func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), omitted)
}
