package measure

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/checker/apimodel"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/api"
	"muster/model/words"
)

// This file finds what an operator has set, and how a list shows whether that is still in force. See lost_overrides.go.

// overridden names one value of an instance, or of a service if the key is zero.
type overridden struct {
	id   facts.InstanceID
	kind string
}

// The kinds of LostOverride.
const (
	kindOffline   = "offline state"
	kindWeight    = "weight"
	kindMetadata  = "metadata"
	kindHealth    = "health"
	kindThreshold = "protection threshold"
)

// override is a value that an operator has set.
type override struct {
	overridden
	// owner is the client of the instance. It may be empty.
	owner string
	// during lasts from the acknowledgement until somebody asks for another value.
	during facts.Span
	// set follows the subject in a sentence: "taken offline".
	set string
	// contradiction says how a list contradicts the value: "was online again". It is empty if the list agrees. known is
	// false if the list says nothing about the value.
	contradiction func(v *facts.View) (text string, known bool)
}

// overrideLog follows the operations of a run in the order of their invocations.
type overrideLog struct {
	all  []*override
	open map[overridden]*override
	// own holds the last write of each instance by its client. Operators repeat the values that they do not change.
	own map[facts.InstanceID]facts.Action
	// hides holds the services in which an instance was ever disabled.
	hides map[model.Service]bool
}

// overridesOf returns the values that the plan's operations and scripts have set, in the order of their requests.
func overridesOf(in history.Input) []*override {
	isRoutine := map[*model.Operation]bool{}
	for _, r := range in.Routine() {
		isRoutine[r.Operation] = true
	}
	l := overrideLog{
		open: map[overridden]*override{}, own: map[facts.InstanceID]facts.Action{}, hides: map[model.Service]bool{},
	}
	for _, o := range in.Effects() {
		if change, is := healthChangeOf(o); is {
			l.add(change, true)
		} else {
			l.add(o, isRoutine[o])
		}
	}
	return l.all
}

// healthChangeOf returns the SetHealth operation that a script has sent.
func healthChangeOf(o *model.Operation) (_ *model.Operation, is bool) {
	if o.Invoked.Call != model.Send || len(o.Invoked.Names) == 0 {
		return nil, false
	}
	change, is := apimodel.HealthChange(o.Invoked.Names[0], strings.Join(o.Invoked.Names[1:], ""))
	change.T = o.Invoked.T
	return &model.Operation{Invoked: change, Completed: o.Completed}, is
}

// add ends the overrides that an operation may replace, and begins those that an operator has been granted.
func (l *overrideLog) add(o *model.Operation, byOperator bool) {
	kinds := kindsSetBy(&o.Invoked)
	if len(kinds) == 0 && o.Invoked.Call != model.Register {
		return
	}
	a := history.ActionOf(o)
	if o.Invoked.Instance == nil {
		a.ID.Key = model.InstanceKey{}
	} else if !a.Instance.Enabled {
		l.hides[a.ID.Service] = true
	}
	writesInstance := a.Call == model.Register || a.Call == model.Update
	if writesInstance && !byOperator {
		l.own[a.ID] = a
	}
	if a.Phase == model.Fail {
		return
	}
	for _, kind := range kinds {
		what := overridden{a.ID, kind}
		if earlier := l.open[what]; earlier != nil {
			earlier.during.To = a.Invoked
			delete(l.open, what)
		}
		if !byOperator || !a.Acknowledged() {
			continue
		}
		if next := l.overrideOf(a, kind); next != nil {
			next.overridden = what
			next.owner = l.own[a.ID].Client
			next.during = facts.Span{From: a.Returned, To: facts.Never}
			l.all = append(l.all, next)
			l.open[what] = next
		}
	}
}

// kindsSetBy returns the kinds of value that a call sets on purpose. A registration sets none.
func kindsSetBy(r *model.Record) (kinds []string) {
	switch r.Call {
	case model.SetHealth:
		return []string{kindHealth}
	case model.CreateService, model.UpdateService, model.DeleteService:
		return []string{kindThreshold}
	case model.Update:
		for _, part := range [][2]string{
			{model.KeepsEnabled, kindOffline}, {model.KeepsWeight, kindWeight}, {model.KeepsMetadata, kindMetadata},
		} {
			if !slices.Contains(r.Names, part[0]) {
				kinds = append(kinds, part[1])
			}
		}
	}
	return kinds
}

// overrideOf describes one value of an operator's action. It returns nil if the value's loss would change nothing.
func (l *overrideLog) overrideOf(a facts.Action, kind string) *override {
	own := l.own[a.ID].Instance
	wanted := a.Instance
	ofEntry := func(set string, contradiction func(*model.Instance) string) *override {
		return &override{set: set, contradiction: func(v *facts.View) (string, bool) {
			if entry := v.Entry(a.ID.Key); entry != nil {
				return contradiction(entry), true
			}
			return "", kind == kindOffline // lists leave out an offline instance
		}}
	}
	switch {
	case kind == kindOffline && !wanted.Enabled:
		return ofEntry("taken offline", func(listed *model.Instance) string {
			return textIf(listed.Enabled, "was online")
		})
	case kind == kindWeight && wanted.Weight != own.Weight:
		return ofEntry(fmt.Sprintf("given the weight %g", wanted.Weight), func(listed *model.Instance) string {
			return textIf(listed.Weight != storedWeight(wanted.Weight), fmt.Sprintf("had the weight %g", listed.Weight))
		})
	case kind == kindMetadata:
		if keys := differingKeys(wanted.Metadata, own.Metadata); len(keys) > 0 {
			return ofEntry("given the metadata "+words.SomeOf(keys), func(listed *model.Instance) string {
				differs := func(key string) bool { return listed.Metadata[key] != wanted.Metadata[key] }
				return textIf(slices.ContainsFunc(keys, differs), "had other metadata")
			})
		}
	case kind == kindHealth:
		return ofEntry("marked as "+healthText(wanted.Healthy), func(listed *model.Instance) string {
			return textIf(listed.Healthy != wanted.Healthy, "was "+healthText(listed.Healthy))
		})
	case kind == kindThreshold && thresholdOf(a) > 0:
		return l.thresholdOverride(thresholdOf(a))
	}
	return nil
}

// thresholdOverride describes a protection threshold. Only a list that should have been protected shows its loss.
func (l *overrideLog) thresholdOverride(threshold float64) *override {
	set := fmt.Sprintf("given the protection threshold %g", threshold)
	return &override{set: set, contradiction: func(v *facts.View) (string, bool) {
		healthy := 0
		for _, i := range v.Listed {
			if i.Healthy {
				healthy++
			}
		}
		isUnprotected := healthy < len(v.Listed) && float64(healthy) <= threshold*float64(len(v.Listed))
		return textIf(isUnprotected, "was not protected"), !l.hides[v.Service] // hidden instances may count too
	}}
}

// storedWeight returns the weight that Nacos keeps for a requested one.
func storedWeight(weight float64) float64 {
	const lowest = 0.01
	if weight <= 0 {
		return 0
	}
	return min(max(weight, lowest), api.MaxWeight)
}

// differingKeys returns the sorted keys of wanted for which own has another value.
func differingKeys(wanted, own map[string]string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(wanted)), func(key string) bool { return own[key] == wanted[key] })
}

func healthText(healthy bool) string {
	if healthy {
		return "healthy"
	}
	return "unhealthy"
}

func textIf(condition bool, text string) string {
	if !condition {
		return ""
	}
	return text
}
