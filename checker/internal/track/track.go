// Package track says what each viewer, a node or a subscriber, has listed of each instance. Lapses and incidents both
// read lists only through it.
//
//	n1 lists   -  -  a  a  a  A  A  -
//	phases    [    ][       ][    ][ ]
package track

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
)

// Viewer is a node or a subscriber with its lists of one service.
type Viewer struct {
	Name string
	// Lists are in the order of their requests.
	Lists []*facts.View
	// FromLeader are the other answers of a node, which it has fetched from the leader. They would hide that it lags.
	FromLeader []*facts.View
	// hasFilters is set if some list leaves out instances on request.
	hasFilters bool
}

// Viewers holds the viewers of each service, sorted by name.
type Viewers map[model.Service][]Viewer

// Of returns the members and subscribers that have listed ephemeral, or else persistent instances.
func Of(in history.Input, ephemeral bool) Viewers {
	type key bool
	return history.Cached(in, key(ephemeral), func(in history.Input) Viewers {
		isUnsampled := func(s *history.Subscription) bool { return s.Ephemeral == ephemeral && !s.Sampled() }
		r, g := in.Record(ephemeral), reach.Of(in)
		views := slices.Concat(r.Views, r.Selections, history.Samples(in.Subscriptions(), isUnsampled))
		return Group(slices.DeleteFunc(views, func(v *facts.View) bool { return !g.IsFromMember(*v) }))
	})
}

// Group returns the viewers of some lists. The leader's answers stand for those of a node that has shown no list of
// its own.
func Group(views []*facts.View) Viewers {
	all := Viewers{}
	for service, byName := range facts.ObservationsOf(views) {
		for _, name := range facts.SortedKeys(byName, strings.Compare) {
			facts.SortByRequest(byName[name])
			v := Viewer{Name: name}
			for _, list := range byName[name] {
				if list.FromLeader() {
					v.FromLeader = append(v.FromLeader, list)
				} else {
					v.Lists = append(v.Lists, list)
					v.hasFilters = v.hasFilters || list.Filter != model.Filter{}
				}
			}
			if len(v.Lists) == 0 {
				v.Lists, v.FromLeader = v.FromLeader, nil
			}
			all[service] = append(all[service], v)
		}
	}
	return all
}

// Named returns one viewer of a service. It has no lists if there is none.
func (all Viewers) Named(service model.Service, name string) Viewer {
	byName := func(v Viewer, name string) int { return cmp.Compare(v.Name, name) }
	if at, found := slices.BinarySearchFunc(all[service], name, byName); found {
		return all[service][at]
	}
	return Viewer{Name: name}
}

// IsSubscriber reports whether the viewer is no node.
func (v Viewer) IsSubscriber() bool { return v.Lists[0].Pushed() }

// ListsOf returns the lists from which no filter can hide an instance.
func (v Viewer) ListsOf(key model.InstanceKey) []*facts.View {
	if !v.hasFilters {
		return v.Lists
	}
	return slices.DeleteFunc(slices.Clone(v.Lists), func(list *facts.View) bool {
		return list.Filter.HealthyOnly || !list.Filter.Includes(key.Cluster)
	})
}

// Track is what one viewer has listed of one instance, in the order of time.
type Track []Phase

// Phase is a series of lists with the same entry, or with none.
type Phase struct {
	Entry        *model.Instance
	IsDuplicated bool
	Lists        []*facts.View
}

// Last returns the phase's last list.
func (p *Phase) Last() *facts.View { return p.Lists[len(p.Lists)-1] }

// Track returns what the viewer has listed of an instance.
func (v Viewer) Track(key model.InstanceKey) (t Track) {
	lists, first := v.ListsOf(key), 0
	for n, list := range lists {
		if n == 0 || !history.SharedList(list.Listed, lists[n-1].Listed) {
			entry := list.Entry(key)
			isDuplicated := entry != nil && list.ListsTwice(key)
			if last := len(t) - 1; n == 0 || !SameEntry(t[last].Entry, entry) || t[last].IsDuplicated != isDuplicated {
				t = append(t, Phase{Entry: entry, IsDuplicated: isDuplicated})
				first = n
			}
		}
		t[len(t)-1].Lists = lists[first : n+1]
	}
	return t
}

// At returns the index of the phase that the viewer was in at a moment, or -1 before its first list.
func (t Track) At(moment time.Duration) int {
	return sort.Search(len(t), func(n int) bool { return t[n].Lists[0].Asked > moment }) - 1
}

// SameEntry reports whether two entries are equal, or both nil.
func SameEntry(a, b *model.Instance) bool {
	if a == nil || b == nil {
		return a == b
	}
	return history.SameInstance(*a, *b)
}
