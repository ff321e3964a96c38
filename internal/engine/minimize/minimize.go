// Package minimize removes from a list what a failure does not need.
package minimize

import "slices"

// List returns a sublist of items for which fails is true. It tries removing all of them, then halves, and so on down
// to single items. fails must be true for items itself.
func List[T any](items []T, fails func([]T) bool) []T {
	return ListBy(items, func(items []T, from, to int) []T { return slices.Concat(items[:from], items[to:]) }, fails)
}

// ListBy is like List for items that depend on each other. without returns a new list that lacks as much of
// items[from:to] as the others can spare.
func ListBy[T any](items []T, without func(items []T, from, to int) []T, fails func([]T) bool) []T {
	for size := len(items); size > 0; size /= 2 {
		// From the end, because later items tend to depend on earlier ones.
		for to := len(items); to > 0; to -= size {
			if fewer := without(items, max(to-size, 0), to); len(fewer) < len(items) && fails(fewer) {
				items = fewer
			}
		}
	}
	return items
}
