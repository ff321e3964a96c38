// Package facts describes what happened in a run, without judging it: the clients' writes, the lists that they saw, the
// periods in which lists were wrong or calls failed, and the effects of faults. Package checker derives verdicts from
// these facts, and package measure counts them.
package facts

import (
	"maps"
	"slices"
	"time"

	"muster/model"
)

// Record holds the operations on either ephemeral or persistent instances, in the order of invocation.
type Record struct {
	// Actions excludes failed operations, which had no effect.
	Actions []Action
	// Views excludes unanswered and filtered lists.
	Views []*View
	// Selections are the answered lists that had a filter.
	Selections []*View
}

// AcknowledgedWrites counts the acknowledged actions other than heartbeats.
func (r Record) AcknowledgedWrites() (n int) {
	for _, a := range r.Actions {
		if a.Acknowledged() && a.Call != model.Heartbeat {
			n++
		}
	}
	return n
}

// Observed returns the observers' views.
func (r Record) Observed() []*View {
	observed := make([]*View, 0, len(r.Views))
	for _, v := range r.Views {
		if v.Call == model.Observe {
			observed = append(observed, v)
		}
	}
	return observed
}

// ByInstance groups the actions by instance and returns the sorted instances.
func (r Record) ByInstance() (map[InstanceID][]Action, []InstanceID) {
	return Grouped(r.Actions, func(a Action) InstanceID { return a.ID }, CompareIDs)
}

// Services returns the services of all actions and views, sorted.
func (r Record) Services() []model.Service {
	seen := map[model.Service]bool{}
	for _, a := range r.Actions {
		seen[a.ID.Service] = true
	}
	for _, v := range r.Views {
		seen[v.Service] = true
	}
	return slices.SortedFunc(maps.Keys(seen), model.Service.Compare)
}

// SilentTail is how long before the end of a run a history with observers may stop. They ask several times a second,
// but an answer may take seconds.
const SilentTail = 10 * time.Second

// Silences returns each client's silent periods.
func Silences(h model.History, end time.Duration) map[string][]Span {
	all := map[string][]Span{}
	since := map[string]time.Duration{}
	for i := range h.Records {
		r := &h.Records[i]
		if r.Phase != model.Event {
			continue
		}
		switch r.Call {
		case model.ClientSilent:
			if _, already := since[r.Client]; !already {
				since[r.Client] = r.T
			}
		case model.ClientResumed:
			if from, silent := since[r.Client]; silent {
				all[r.Client] = append(all[r.Client], Span{from, r.T})
				delete(since, r.Client)
			}
		}
	}
	for client, from := range since {
		all[client] = append(all[client], Span{from, end})
	}
	return all
}

// Grouped groups values by name, keeping their order, and returns the sorted names. It sizes the groups first, because
// histories are large.
func Grouped[V any, K comparable](values []V, name func(V) K, compare func(a, b K) int) (map[K][]V, []K) {
	numbers, sizes := map[K]int{}, []int{} // groups are numbered by first appearance
	of := make([]int, len(values))
	for i, value := range values {
		key := name(value)
		number, known := numbers[key]
		if !known {
			number = len(sizes)
			numbers[key], sizes = number, append(sizes, 0)
		}
		of[i] = number
		sizes[number]++
	}
	sorted := make([][]V, len(sizes))
	for number, size := range sizes {
		sorted[number] = make([]V, 0, size)
	}
	for i, value := range values {
		sorted[of[i]] = append(sorted[of[i]], value)
	}
	groups := make(map[K][]V, len(sizes))
	for key, number := range numbers {
		groups[key] = sorted[number]
	}
	return groups, slices.SortedFunc(maps.Keys(groups), compare)
}

// Percentile returns the nearest-rank percentile of sorted values.
func Percentile[T any](sorted []T, percent int) T {
	rank := (len(sorted)*percent + 99) / 100
	return sorted[max(rank, 1)-1]
}

// SortedKeys returns the keys of m in the order of compare.
func SortedKeys[K comparable, V any](m map[K]V, compare func(a, b K) int) []K {
	return slices.SortedFunc(maps.Keys(m), compare)
}
