package checker

import (
	"cmp"
	"path"
	"slices"

	"muster/internal/base/account"
	"muster/model/run"
)

// This file has all that muster knows about the figures and stories of earlier releases.

// redefined maps each format to the figures whose meaning it has changed, as patterns of path.Match.
var redefined = map[int][]string{
	// Format 1 does not say which release wrote it, so this has every figure that any of them measured differently.
	2: {
		"ephemeral_write_*",                                                   // they included metadata updates
		"*_refused_count",                                                     // they included the calls that muster had cut short
		"*_unavailable_*", "silent_nodes_ms", "probe_outage_*", "failover_ms", // outages were those of one kind of call
		"convergence_ms", "push_delay_*", "*_instance_seconds",
	},
}

// IsRedefined reports whether a figure of a format, in figures.json or in a baseline, has another meaning today.
func IsRedefined(figure string, format int) bool {
	matches := func(pattern string) bool {
		isMatch, _ := path.Match(pattern, figure) // the pattern is valid
		return isMatch
	}
	for later := format + 1; later <= FiguresFormat; later++ {
		if slices.ContainsFunc(redefined[later], matches) {
			return true
		}
	}
	return false
}

// Upgrade returns the story and the figures of a run as this build derives them, given those that its folder holds. It
// reads the run's records only if those are missing or of an earlier format, and returns them unchanged if it cannot.
// It neither writes nor judges: stored verdicts stand until the run is checked again.
func Upgrade(folder run.Folder, story []Sentence, verdicts []Verdict, figures Figures) ([]Sentence, Figures, error) {
	isOutdated := figures.Format < FiguresFormat
	lacksStory := len(story) == 0 && len(verdicts) > 0
	if !isOutdated && !lacksStory {
		return story, figures, nil
	}
	in, _, err := ReadInput(folder)
	if err != nil {
		return story, figures, err
	}
	indexed := in.indexed()
	canRetell := len(verdicts) > 0 && !indexed.IsGoTest() // only the test knows all of its failures
	if lacksStory || canRetell {
		story = storyOf(indexed, verdicts)
	}
	if isOutdated {
		stored := cmp.Or(figures.Account, &account.Account{})
		figures = figuresOf(indexed, onlyAvailable(indexed))
		// Today's standings could contradict the stored verdicts.
		figures.Account.Outages = stored.Outages
		figures.Account.Unjudged = stored.Unjudged
	}
	return story, figures, nil
}
