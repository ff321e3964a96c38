package reports

import "slices"

// firstOf returns the first item that matches, and whether there is one.
func firstOf[T any](items []T, matches func(T) bool) (item T, found bool) {
	if at := slices.IndexFunc(items, matches); at >= 0 {
		return items[at], true
	}
	return item, false
}

// partition separates the items that match from the others. Both keep their order.
func partition[T any](items []T, matches func(T) bool) (matching, others []T) {
	for _, item := range items {
		if matches(item) {
			matching = append(matching, item)
		} else {
			others = append(others, item)
		}
	}
	return matching, others
}

// groupedBy gathers the items that have the same key. The groups are in the order of their first items.
func groupedBy[T any, K comparable](items []T, keyOf func(T) K) (all [][]T) {
	places := map[K]int{}
	for _, item := range items {
		key := keyOf(item)
		if _, isSeen := places[key]; !isSeen {
			places[key] = len(all)
			all = append(all, nil)
		}
		all[places[key]] = append(all[places[key]], item)
	}
	return all
}

// entryOf returns a map's entry. It creates the map and the entry if they are missing.
func entryOf[K comparable, V any](in *map[K]*V, key K) *V {
	if *in == nil {
		*in = map[K]*V{}
	}
	if (*in)[key] == nil {
		(*in)[key] = new(V)
	}
	return (*in)[key]
}
