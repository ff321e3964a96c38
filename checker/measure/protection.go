package measure

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/lapse"
	"muster/model"
)

// This file finds the lists in which a protection threshold may show an unhealthy instance as healthy.

// alwaysProtected reports whether each listed service of ephemeral instances has a threshold of 1 from before the first
// fault, if there is one, to the end.
func alwaysProtected(in history.Input) bool {
	firstFault := facts.Never
	if effective, _ := facts.FaultsByEffect(in.Plan); len(effective) > 0 {
		firstFault = effective[0].At
	}
	lists, found := lapse.OfLists(in), false
	for id := range lists.Owners {
		if len(lists.Viewers[id.Service]) == 0 {
			continue
		}
		since := facts.Never
		for _, w := range allowed.Of(in).Services[id.Service].Settings.Writes {
			if thresholdOf(w) < 1 {
				since = facts.Never
			} else if w.Acknowledged() {
				since = min(since, w.Returned)
			}
		}
		if since >= firstFault {
			return false
		}
		found = true
	}
	return found
}

// firstProtected returns the first list of ephemeral instances in which a threshold above 0 may have been reached.
func firstProtected(in history.Input) (_ facts.View, found bool) {
	m := allowed.Of(in)
	var checks []allowed.Check
	for _, v := range in.Record(true).Views {
		service := m.Services[v.Service]
		protects := func(w facts.Action) bool { return w.Invoked <= v.Answered && thresholdOf(w) > 0 }
		if service == nil || v.Service.IsSteady() || !slices.ContainsFunc(service.Settings.Writes, protects) {
			continue
		}
		if slices.ContainsFunc(v.Listed, func(i model.Instance) bool { return !i.Healthy }) {
			continue
		}
		checks = m.ChecksOf(*v, true, checks)
		if slices.ContainsFunc(checks, func(c allowed.Check) bool { return c.Entry != nil && c.States.MayProtect }) {
			return *v, true
		}
	}
	return facts.View{}, false
}

// thresholdOf returns the threshold that a write of a service leaves.
func thresholdOf(w facts.Action) float64 {
	if w.Settings == nil {
		return 0
	}
	return w.Settings.ProtectThreshold
}
