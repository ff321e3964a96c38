package checker

import (
	"maps"
	"slices"

	"muster/internal/base/words"
	"muster/model"
)

// checkSwitch compares the reads of a switch in the majority with the writes that they can reflect. The clients of a
// run use one switch only.
func (m *registryModel) checkSwitch(in runInput, wrong *wrongViews, coverage *counter) {
	var writes []action
	for _, o := range in.operations() {
		if o.Invoked.Call == model.SetSwitch && o.Invoked.Settings != nil && o.Completed.Phase != model.Fail {
			writes = append(writes, actionOf(o))
		}
	}
	written := m.timelineOf(writes, action.Effective, nil)
	for _, o := range in.operations() {
		if o.Invoked.Call != model.ReadSwitch || o.Completed.Phase != model.OK || o.Completed.Settings == nil {
			continue
		}
		v, shown := viewOf(o), o.Completed.Settings.Metadata
		possible, unwritten := written.possible(reading{span: v.During()})
		explains := func(w *action) bool { return maps.Equal(w.Settings.Metadata, shown) }
		if !coverage.count(m.current(v)) || unwritten || slices.ContainsFunc(possible, explains) {
			continue
		}
		last := possible[0]
		for _, name := range slices.Sorted(maps.Keys(shown)) {
			wrong.addOfService(v, model.Service{}, "has the switch %s at %s, but %s set it to %s at %s",
				name, shown[name], last.Client, last.Settings.Metadata[name], words.Seconds(last.Returned))
		}
	}
}
