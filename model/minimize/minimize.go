// Package minimize removes from a list what a failure does not need. It has muster's only delta-debugging loop.
package minimize

import (
	"iter"
	"slices"
)

// List returns a sublist of items for which fails is true. It tries removing all of them, then halves, and so on down
// to single items. fails must be true for items itself.
func List[T any](items []T, fails func([]T) bool) []T { return ListBy(items, Without, fails) }

// Without returns a new list that lacks items[from:to].
func Without[T any](items []T, from, to int) []T { return slices.Concat(items[:from], items[to:]) }

// ListBy is like List for items that depend on each other. without returns a new list that lacks as much of
// items[from:to] as the others can spare.
func ListBy[T any](items []T, without func(items []T, from, to int) []T, fails func([]T) bool) []T {
	return ListAhead(items, without, func(candidates iter.Seq[[]T]) int {
		index := 0
		for fewer := range candidates {
			if fails(fewer) {
				return index
			}
			index++
		}
		return -1
	})
}

// ListAhead is like ListBy for a caller that tries several lists at a time. first returns the index of the first
// candidate that fails, or -1.
func ListAhead[T any](items []T, without func(items []T, from, to int) []T, first func(iter.Seq[[]T]) int) []T {
	for size := len(items); size > 0; size /= 2 {
		// From the end, because later items tend to depend on earlier ones.
		for next := len(items); next > 0; {
			var ends []int
			failed := first(func(yield func([]T) bool) {
				for to := next; to > 0; to -= size {
					if fewer := without(items, max(to-size, 0), to); len(fewer) < len(items) {
						ends = append(ends, to)
						if !yield(fewer) {
							return
						}
					}
				}
			})
			if failed < 0 {
				break
			}
			items = without(items, max(ends[failed]-size, 0), ends[failed])
			next = min(ends[failed]-size, len(items))
		}
	}
	return items
}
