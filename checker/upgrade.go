package checker

import (
	"cmp"
	"path"

	"muster/checker/account"
	"muster/checker/measure"
	"muster/checker/story"
	"muster/checker/verdict"
	"muster/model/run"
)

// This file has all that muster knows about the figures and stories of earlier releases.

// redefined maps each format to the figures whose meaning it has changed, as patterns of path.Match.
var redefined = map[int][]string{
	// Format 1 does not say which release wrote it, so this has every figure that any of them measured differently.
	2: {
		// Outages were those of one kind of call, without the roll calls.
		"*_unavailable_*", "silent_nodes_ms", "probe_outage_*", "failover_ms",
		// Metadata updates counted as ephemeral writes, and calls that muster had cut short as refused.
		"ephemeral_write_*", "*_refused_count",
		// Other rules decided when a list was up to date.
		"convergence_ms", "push_delay_*", "*_instance_seconds",
	},
}

// Redefined returns the family of a figure, such as "*_unavailable_*", if its meaning has changed since a format of
// figures.json and baselines. Otherwise it returns "".
func Redefined(figure string, format int) string {
	for later := format + 1; later <= measure.FiguresFormat; later++ {
		for _, pattern := range redefined[later] {
			if matches, _ := path.Match(pattern, figure); matches { // the pattern is valid
				return pattern
			}
		}
	}
	return ""
}

// Upgrade returns the story and the figures of a run as this build derives them, given those that its folder holds. It
// reads the run's records only if those are missing or of an earlier format, and returns them unchanged if it cannot.
// It neither writes nor judges: stored verdicts stand until the run is checked again.
func Upgrade(
	folder run.Folder, story []story.Sentence, verdicts []verdict.Verdict, figures measure.Figures,
) ([]story.Sentence, measure.Figures, error) {
	isOutdated := figures.Format < measure.FiguresFormat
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
		hadImpacts := len(figures.Impacts) > 0
		figures = figuresOf(indexed, onlyAvailable(indexed))
		if indexed.IsGoTest() && !hadImpacts { // they describe the clients of a registry
			figures.Impacts = nil
		}
		// Today's standings could contradict the stored verdicts.
		figures.Account.Outages = stored.Outages
		figures.Account.Unjudged = stored.Unjudged
	}
	return story, figures, nil
}
