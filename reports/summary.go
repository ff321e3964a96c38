package reports

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"muster/checker"
)

// clientView describes the run from the clients' side: availability on each side of a cut, silent nodes, and missing
// live instances.
func (r Result) clientView() []string {
	var said []string
	cuts := slices.DeleteFunc(slices.Clone(r.Figures.Cuts), func(cut checker.CutFigures) bool {
		return len(cut.Sides) == 0
	})
	for i, cut := range cuts {
		if i == mostCuts {
			said = append(said,
				plural(len(cuts)-mostCuts, "more cut is", "more cuts are")+" in figures.json.")
			break
		}
		var sides []string
		for _, side := range cut.Sides {
			var calls []string
			for _, c := range side.Calls {
				calls = append(calls, fmt.Sprintf("%d of %d %s", c.OK, c.Total, kindName(c.Kind)))
			}
			off := ""
			if side.Off {
				off = " (cut off)"
			}
			sides = append(sides,
				fmt.Sprintf("%s%s: %s", strings.Join(side.Nodes, ", "), off, strings.Join(calls, ", ")))
		}
		said = append(said, fmt.Sprintf("%s, %s to %s. Successful calls in that period at %s.",
			cut.Text, milliseconds(cut.From), milliseconds(cut.To), strings.Join(sides, "; at ")))
	}
	for _, node := range r.Figures.Silent {
		long := slices.DeleteFunc(slices.Clone(node.Windows), func(w checker.Window) bool {
			return math.Round(w.To-w.From) < shortestSilence
		})
		for i, w := range long {
			if i == mostCuts {
				said = append(said, fmt.Sprintf("That happened %s more at %s.", times(len(long)-mostCuts), node.Node))
				break
			}
			said = append(said, fmt.Sprintf("No call to %s succeeded for %s, starting at %s.",
				node.Node, milliseconds(w.To-w.From), milliseconds(w.From)))
		}
	}
	for _, m := range r.Figures.Missing {
		said = append(said, fmt.Sprintf("%s did not list %s for up to %s, starting at %s.", m.Node,
			plural(m.Instances, "live instance", "live instances"), milliseconds(m.Longest), milliseconds(m.From)))
	}
	if len(r.Figures.Missing) == 0 && r.Figures.Living > 0 {
		during := "whenever it answered"
		if r.EndedEarly() != "" {
			during += ", until the run ended early"
		}
		said = append(said,
			fmt.Sprintf("Every node listed all live instances %s (%d in total).", during, r.Figures.Living))
	}
	if subject := r.subject(); subject.Name == "registry" {
		said = append(said, "The nodes ran "+subject.Value+".")
	}
	return said
}

// shortestSilence is how many milliseconds a node must go without a successful call for a summary to mention it.
const shortestSilence = 1000

// mostCuts is how many cuts, and silences of a node, a summary describes.
const mostCuts = 3

// missing returns the table cell for the longest absence of live instances, as node, count and time: "n1 3, 12 s".
func (r Result) missing() string {
	switch all := r.Figures.Missing; {
	case r.Run.Interrupted != "":
		return "interrupted"
	case len(all) > 0:
		return fmt.Sprintf("%s %d, %.0f s", all[0].Node, all[0].Instances, max(1, all[0].Longest/1000))
	case r.Figures.Living > 0:
		return "none"
	}
	return "–"
}

// storyOf returns the story of one property, or the whole story if property is empty.
func (r Result) storyOf(property checker.Property) string {
	isAbout := func(s checker.Sentence) bool { return s.Property == property }
	if property != "" && !slices.ContainsFunc(r.Story, isAbout) {
		return ""
	}
	var text []string
	for _, s := range r.Story {
		if property == "" || s.Property == "" || s.Property == property {
			text = append(text, s.Text)
		}
	}
	return strings.Join(text, " ")
}

// happened explains an unexpected verdict.
func (r Result) happened(v checker.Verdict) string {
	described := r.storyOf(v.Property)
	switch {
	case described != "":
		return described
	case len(v.Evidence) > 0:
		return v.Evidence[0].Text + "."
	}
	return v.Reason
}

// example explains an unexpected verdict and adds the replay command.
func (r Result) example(v checker.Verdict) string {
	happened := r.happened(v)
	if r.Run.Replay != "" {
		happened = strings.TrimSpace(happened + " Replay: `" + r.Run.Replay + "`")
	}
	return happened
}

// refused lists the most common reasons for which calls did not succeed, as the run's page does.
func (r Result) refused() string {
	history, err := r.Folder.ReadHistory()
	if err != nil {
		return "" // the page says what the folder lacks
	}
	rows := refusalsOf(history.Operations())
	total := 0
	for _, row := range rows {
		total += row.Count
	}
	var common []string
	named := 0
	for _, row := range rows[:min(len(rows), mostCuts)] {
		named += row.Count
		common = append(common,
			fmt.Sprintf("%s at %s %s: %s (%s)", row.Kind, row.Node, row.Outcome, row.Text, times(row.Count)))
	}
	if total == 0 {
		return ""
	}
	part := ""
	if named < total {
		part = fmt.Sprintf(", including these %d", named)
	}
	return fmt.Sprintf("%s did not succeed%s: %s.", plural(total, "call", "calls"), part, strings.Join(common, "; "))
}
