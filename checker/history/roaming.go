package history

import (
	"slices"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// Roaming returns the input as objectives count it: without the steady clients that stay at one node, and without the
// lists of their services. Those clients insist on a node that is down, which no user's client does. History is whole.
func (in Input) Roaming() Input {
	type key struct{}
	return Cached(in, key{}, func(in Input) Input {
		isOmitted := func(o *model.Operation) bool {
			isPoll := o.Invoked.Call == model.Observe && o.Invoked.Service.IsSteady()
			return isPoll || model.IsPinned(o.Invoked.Client)
		}
		if !slices.ContainsFunc(in.Operations(), isOmitted) {
			return in
		}
		x := *in.index
		x.operations = omitting(x.operations, isOmitted)
		x.effects = omitting(x.effects, func(o *model.Operation) bool { return o.Invoked.Service.IsSteady() })
		x.subscriptions = omitting(x.subscriptions, func(s *Subscription) bool { return s.Service.IsSteady() })
		for _, r := range []*facts.Record{&x.ephemeral, &x.persistent} {
			r.Actions = omitting(r.Actions, func(a facts.Action) bool { return a.ID.Service.IsSteady() })
			r.Views = omitting(r.Views, func(v *facts.View) bool { return v.Service.IsSteady() })
		}
		in.Events = omitting(in.Events, func(e run.NodeEvent) bool {
			return e.Name == run.EventInstanceExpired && model.Service{Name: e.Text("service")}.IsSteady()
		})
		x.derived = map[any]any{}
		in.index = &x
		x.derived[key{}] = in
		return in
	})
}

func omitting[T any](all []T, omitted func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), omitted)
}
