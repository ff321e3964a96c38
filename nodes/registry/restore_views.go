package registry

import (
	"slices"

	"muster/model"
)

// shownState is what the subscribers of a service know of it.
type shownState struct {
	view      *View
	threshold float32
}

// shownStates returns the state of each service that has subscribers, and no pending push. The caller holds mu.
func (r *Registry) shownStates() map[model.Service]shownState {
	all := map[model.Service]shownState{}
	for key := range r.subscribers {
		hasPendingPush := r.scheduledViews[key] != nil || r.heldViews[key] != nil
		if s := r.services[key]; s != nil && !hasPendingPush {
			all[key] = shownState{r.computeView(s), r.serviceMetadata[key].ProtectThreshold}
		}
	}
	return all
}

// cancelUnchangedViews cancels the views of the services that are as they were. A restore replaces every instance, and
// would otherwise push each list again. The caller holds mu.
func (r *Registry) cancelUnchangedViews(before map[model.Service]shownState) {
	for key, old := range before {
		s, scheduled := r.services[key], r.scheduledViews[key]
		if s == nil || scheduled == nil {
			continue
		}
		view := r.computeView(s)
		isSame := slices.EqualFunc(view.Hosts, old.view.Hosts, (*Host).equal) &&
			slices.Equal(view.Clusters, old.view.Clusters) && r.serviceMetadata[key].ProtectThreshold == old.threshold
		if isSame && scheduled.timer.Stop() {
			delete(r.scheduledViews, key)
			s.view, s.pushedHosts = view, view.Hosts
		}
	}
}
