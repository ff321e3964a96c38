package history

import (
	"slices"
	"strings"

	"muster/checker/apimodel"
	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// Routine returns the routine operations in the order of invocation, failed ones included.
func (in Input) Routine() []facts.Routine { return in.index.routine }

// Effects is like Operations, but has the ordinary operation in place of each Send that is among Routine.
func (in Input) Effects() []*model.Operation { return in.index.effects }

// effectsOf returns the results of Effects and Routine.
func effectsOf(operations []*model.Operation, traits run.Traits) (effects []*model.Operation, routine []facts.Routine) {
	var known registered
	effects = slices.Clone(operations)
	for n, o := range operations {
		if model.IsOperator(o.Invoked.Client) {
			routine = append(routine, facts.Routine{Operation: o})
		}
		if o.Invoked.Call != model.Send || len(o.Invoked.Names) == 0 {
			continue
		}
		ordinary, ok := apimodel.Routine(o.Invoked.Names[0], strings.Join(o.Invoked.Names[1:], ""))
		isUnmodeled := traits.UpdateReplaces && len(ordinary.Names) > 0 // only an override can be partial
		if !ok || isUnmodeled {
			continue
		}
		if known.services == nil {
			known = registeredBy(operations)
		}
		if effect, concerns := known.effectOf(o, ordinary); concerns {
			effects[n] = effect
			routine = append(routine, facts.Routine{Operation: effect, Request: strings.Join(o.Invoked.Names, " ")})
		}
	}
	return effects, routine
}

// registered holds what clients have registered by other means than Send. The other writes of a script's own services
// are unknown, so only Answers can judge those services.
type registered struct {
	services    map[model.Service]bool
	isEphemeral map[facts.InstanceID]bool
}

func registeredBy(operations []*model.Operation) registered {
	r := registered{map[model.Service]bool{}, map[facts.InstanceID]bool{}}
	for _, o := range operations {
		if o.Invoked.Call == model.Register && o.Invoked.Instance != nil {
			r.services[o.Invoked.Service], r.isEphemeral[ActionOf(o).ID] = true, o.Invoked.Ephemeral
		}
	}
	return r
}

// effectOf returns a Send as the ordinary operation with the given arguments, and reports whether it concerns something
// that is registered.
func (r registered) effectOf(sent *model.Operation, ordinary model.Record) (_ *model.Operation, concerns bool) {
	concerns = r.services[ordinary.Service]
	if instance := ordinary.Instance; instance != nil {
		instance.Ephemeral, concerns = r.isEphemeral[facts.InstanceID{Service: ordinary.Service, Key: instance.Key()}]
		ordinary.Ephemeral = instance.Ephemeral
	}
	effect := *sent
	for _, record := range []*model.Record{&effect.Invoked, &effect.Completed} {
		record.Call, record.Service, record.Ephemeral = ordinary.Call, ordinary.Service, ordinary.Ephemeral
	}
	invoked := &effect.Invoked
	invoked.Instance, invoked.Settings, invoked.Names = ordinary.Instance, ordinary.Settings, ordinary.Names
	return &effect, concerns
}
