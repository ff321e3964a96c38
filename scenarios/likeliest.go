package scenarios

import (
	"cmp"
	"slices"
)

// likeliest names the scenarios that catch bugs of tools/patches/subtle, roughly in the order of the bugs that each
// adds per CPU second.
var likeliest = []string{
	"prompt-changes", "members-change", "crash-restart", "one-way-cut", "connections-silent",
	"connections-prompt-changes", "full-disk", "unlisted-node", "torn-write", "far-leader", "clock-storm",
	"connections-long-quiet",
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
