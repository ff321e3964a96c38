package reports

import (
	"fmt"
	"slices"

	"muster/checker"
	"muster/internal/results/narrative"
)

// wholeStory returns the run's story. Older builds did not say what clients suffered, so it derives that part from the
// history, if the folder still has one.
func (r Result) wholeStory() []checker.Sentence {
	aboutClients := func(s checker.Sentence) bool { return s.About == checker.AboutClients }
	if !r.Judged || len(narrative.Summary(r.Story)) > 0 || slices.ContainsFunc(r.Story, aboutClients) {
		return r.Story
	}
	in, _, err := checker.ReadInput(r.Folder)
	if err != nil {
		return r.Story // the page says what the folder lacks
	}
	derived := checker.Tell(in, r.Verdicts)
	summary := narrative.Summary(derived)
	clients := slices.DeleteFunc(derived, func(s checker.Sentence) bool { return !aboutClients(s) })
	return slices.Concat(summary, clients, r.Story)
}

// summary returns the summary of a story with a violation. Older builds wrote none, so it is then derived.
func (r Result) summary(whole []checker.Sentence) []checker.Sentence {
	if sentences := narrative.Summary(whole); len(sentences) > 0 {
		return sentences
	}
	r.Story = nil
	return narrative.Summary(r.wholeStory())
}

// missing describes the longest absence of live instances at a node or subscriber: "3 at n1 for 12 s".
func (r Result) missing() string {
	switch all := r.Figures.Missing; {
	case r.Run.Interrupted != "":
		return "interrupted"
	case len(all) > 0:
		worst := all[0]
		for _, impact := range r.Figures.Impacts { // unlike Missing, it has no allowance
			if impact.Name != "live_missing" || impact.Worst == nil {
				continue
			}
			at := slices.IndexFunc(all, func(m checker.MissingFigures) bool { return m.Node == impact.Worst.Node })
			worst = all[max(at, 0)]
			worst.Longest = impact.Value
		}
		return fmt.Sprintf("%d at %s for %.0f s", worst.Instances, worst.Node, max(1, worst.Longest/1000))
	case r.Figures.Living > 0:
		return "none"
	}
	return "–"
}
