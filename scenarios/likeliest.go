package scenarios

import (
	"cmp"
	"slices"
)

// likeliest names the scenarios that have caught bugs of tools/patches/subtle. The short ones come first.
var likeliest = []string{
	"prompt-changes", "crash-restart", "far-leader", "connections-silent", "members-change", "connections-move",
	"unlisted-node", "full-disk",
}

// SortLikeliestFirst sorts jobs by their seeds, and then puts first the scenarios that most often show a bug.
func SortLikeliestFirst(jobs []Job) {
	rank := func(j Job) int {
		if at := slices.Index(likeliest, j.Scenario.Name); at >= 0 {
			return at
		}
		return len(likeliest)
	}
	slices.SortStableFunc(jobs, func(a, b Job) int {
		return cmp.Or(cmp.Compare(a.Seed, b.Seed), cmp.Compare(rank(a), rank(b)))
	})
}
