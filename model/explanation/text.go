package explanation

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"muster/model/words"
)

// Top is the number of source lines that are shown. The file has more.
const Top = 5

// TopLines returns the source lines that are shown.
func (e Explanation) TopLines() []Suspect { return e.Lines[:min(len(e.Lines), Top)] }

// CauseRows returns the sentences on the cause.
func (e Explanation) CauseRows() []Row { return e.Cause.Rows(e.Property) }

// OriginalSentences say what becomes of the original run without each of its faults.
func (e Explanation) OriginalSentences() (sentences []string) {
	for _, result := range []struct {
		without Share
		text    string
	}{
		{Share{0, 1}, "does not fail"}, {Share{1, 1}, "still fails"},
		{Share{}, "fails in another way or cannot be judged"},
	} {
		if faults := textsOf(e.Original, func(f Fault) bool { return f.Without == result.without }); len(faults) > 0 {
			sentences = append(sentences,
				fmt.Sprintf("The original run %s without %s.", result.text, strings.Join(faults, "; or without ")))
		}
	}
	return sentences
}

func textsOf(faults []Fault, selects func(Fault) bool) (texts []string) {
	for _, f := range faults {
		if selects(f) {
			texts = append(texts, f.Text)
		}
	}
	return texts
}

// FaultsText says which faults the reduced run needs. It is empty if that adds nothing to OriginalSentences.
func (e Explanation) FaultsText() string {
	if len(e.Faults) == 0 {
		return "None of a node or a link is needed: what the clients do is enough."
	}
	needed := textsOf(e.Faults, Fault.Needed)
	likely := textsOf(e.Faults, func(f Fault) bool { return f.Without == Share{0, 1} })
	optional := textsOf(e.Faults, func(f Fault) bool { return f.Without.Count > 0 })
	untested := textsOf(e.Faults, func(f Fault) bool { return f.Without.Of == 0 })
	isAsBefore := slices.EqualFunc(e.Original, e.Faults, func(a, b Fault) bool {
		return a.Text == b.Text && a.Without.Of > 0 && a.Without.Count == b.Without.Count
	})
	isSettled := len(likely)+len(untested) == 0
	wereAllTestedBefore := len(e.Original) >= len(e.Faults)
	switch {
	case isAsBefore && isSettled && len(needed) > 0:
		return "Runs with other seeds need the same faults."
	case isAsBefore && len(needed) == 0, wereAllTestedBefore && len(untested) == len(e.Faults):
		return ""
	}
	var sentences []string
	if len(needed) > 0 {
		sentences = append(sentences, "Needed: "+strings.Join(needed, "; ")+".")
	}
	if len(likely) > 0 {
		sentences = append(sentences, "Needed in the only run that was judged: "+strings.Join(likely, "; ")+".")
	}
	if len(optional) > 0 {
		sentences = append(sentences,
			words.Plural(len(optional), "other fault of the run is", "other faults of the run are")+" not needed.")
	}
	if len(untested) > 0 {
		sentences = append(sentences, "Not tested: "+words.SomeOf(untested)+".")
	}
	return strings.Join(sentences, " ")
}

// SettingsText names the settings that shrinking has left.
func (e Explanation) SettingsText() string {
	return "The reduced run still has " + words.SomeOf(e.Settings) + "."
}

// MomentText says when the failure became certain.
func (e Explanation) MomentText() string {
	m, shown := e.Moment, words.Seconds(e.Shown)
	switch {
	case m == nil:
		return "Not found. The failure shows at " + shown + "."
	case m.Certain == 0:
		return fmt.Sprintf("Certain from the start: %v variations fail. It shows at %s.", m.After, shown)
	case m.After.Of == 0:
		return fmt.Sprintf("Still avoidable at %s, and shows at %s: %v variations fail.",
			words.Seconds(m.Avoidable), shown, m.Before)
	}
	return fmt.Sprintf("Avoidable at %s, certain from %s, shows at %s. %v earlier and %v later variations fail.",
		words.Seconds(m.Avoidable), words.Seconds(m.Certain), shown, m.Before, m.After)
}

// Text says how many seeds would confirm a fix.
func (c Check) Text() string {
	switch {
	case c.Seeds == 0:
		return "Unknown, because no new seed was judged."
	case c.Failed.Count == 0:
		return fmt.Sprintf("At least %d clean seeds of %s, and perhaps far more: %v new seeds fail now.",
			c.Seeds, c.Case, c.Failed)
	}
	return fmt.Sprintf("%s of %s would confirm a fix with 99 %% confidence: %v new seeds fail now.",
		words.Counted(c.Seeds, "clean seed"), c.Case, c.Failed)
}

// Place returns a source line's folder, file and number: "storage/log.go:88".
func (s Suspect) Place() string {
	return fmt.Sprintf("%s:%d", path.Join(path.Base(path.Dir(s.File)), path.Base(s.File)), s.Line)
}

// Counts says which runs executed the line.
func (s Suspect) Counts() string {
	counts := fmt.Sprintf("in %v failing and %v passing runs, %s", s.Failing, s.Passing, s.Period)
	if s.Passing.Of == 0 {
		counts = fmt.Sprintf("in %v failing runs, %s; no passing run to compare", s.Failing, s.Period)
	}
	if s.Damage {
		counts += "; only reports damage"
	}
	return counts
}

// CountNotes say why shown lines are counted in fewer runs than were made.
func (e Explanation) CountNotes() (notes []string) {
	for _, s := range slices.Concat(e.TopLines(), e.Logs) {
		note := fmt.Sprintf("Counts %q leave out %s.", s.Period, s.LeftOut)
		if s.LeftOut != "" && s.Failing.Of+s.Passing.Of < e.Runs.Of && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}

// NodesText returns a clause about the reduced run if its cluster is smaller, and otherwise "".
func (e Explanation) NodesText() string {
	if e.Nodes.Count >= e.Nodes.Of {
		return ""
	}
	return fmt.Sprintf(", whose cluster shrank from %d nodes to %d", e.Nodes.Of, e.Nodes.Count)
}
