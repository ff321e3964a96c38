package lists

import (
	"maps"
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/model"
	"muster/model/words"
)

// checkSwitch compares the reads of a switch in the majority with the writes that they can reflect. The clients of a
// run use one switch only.
func (a *serviceAudit) checkSwitch() {
	m, in := a.m, a.in
	var writes []facts.Action
	for _, o := range in.Operations() {
		if o.Invoked.Call == model.SetSwitch && o.Invoked.Settings != nil && o.Completed.Phase != model.Fail {
			writes = append(writes, history.ActionOf(o))
		}
	}
	written := allowed.TimelineOf(m.Groups, writes, facts.Action.Effective, nil)
	for _, o := range in.Operations() {
		if o.Invoked.Call != model.ReadSwitch || o.Completed.Phase != model.OK || o.Completed.Settings == nil {
			continue
		}
		v, shown := history.ViewOf(o), o.Completed.Settings.Metadata
		possible, unwritten := written.Possible(allowed.Reading{Span: v.During()})
		explains := func(w *facts.Action) bool { return maps.Equal(w.Settings.Metadata, shown) }
		if !a.coverage.Count(m.IsFromMajority(v)) {
			continue
		}
		if unwritten || slices.ContainsFunc(possible, explains) {
			a.addRight(v, model.Service{})
			continue
		}
		last := possible[0]
		for _, name := range slices.Sorted(maps.Keys(shown)) {
			a.addStale(v, model.Service{}, possible[len(possible)-1].Returned,
				"has the switch %s at %s, but %s set it to %s at %s",
				name, shown[name], last.Client, last.Settings.Metadata[name], words.Seconds(last.Returned))
		}
	}
}
