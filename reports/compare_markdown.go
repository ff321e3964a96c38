package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"muster/checker"
	"muster/internal/engine/words"
)

// WriteMarkdown writes the comparison for a pull request: the changes first, then all verdicts, then all figures in a
// collapsed section.
func (c Comparison) WriteMarkdown(w io.Writer) error {
	var text strings.Builder
	fmt.Fprintf(&text, "## muster: %s\n\n", c.headline())
	if few := c.count(TooFew); few > 0 {
		fmt.Fprintf(&text, "**Too few runs** to tell a change from chance in %s; add %s.\n\n",
			words.Counted(few, "comparison"), describeMoreRuns(c.BaselineWants, c.CurrentWants))
	}
	c.writeChanged(&text)
	c.writeVerdicts(&text)
	c.writeFigures(&text)
	if len(c.Notes) > 0 {
		text.WriteString("### Notes\n\n")
		for _, note := range c.Notes {
			fmt.Fprintf(&text, "- %s\n", cell(note))
		}
		text.WriteString("\n")
	}
	fmt.Fprintf(&text, "<sub>%s</sub>\n", c.Method())
	_, err := io.WriteString(w, bounded(text.String(), "Compare fewer scenarios at a time to see them."))
	return err
}

// headline summarizes the comparison in a line, including verdicts that already fail in the baseline.
func (c Comparison) headline() string {
	var parts []string
	if n := c.count(Regressed); n > 0 {
		parts = append(parts, words.Counted(n, "regression"))
	}
	if n := c.count(Failing); n > 0 {
		parts = append(parts, words.Plural(n, "new verdict fails", "new verdicts fail")+" (not in the baseline)")
	}
	if c.Disjoint {
		return strings.Join(append(parts, "nothing was compared: the two sides have no scenario in common"), "; ")
	}
	if len(parts) == 0 {
		parts = append(parts, "nothing got worse")
		if n := c.count(Improved); n > 0 {
			parts = append(parts, words.Counted(n, "improvement"))
		}
	}
	alreadyFailing := 0
	for _, v := range c.Verdicts {
		if v.Judgement != Regressed && v.Judgement != Failing && v.Current.unexpected() > 0 {
			alreadyFailing++
		}
	}
	if alreadyFailing > 0 {
		parts = append(parts, words.Plural(alreadyFailing, "verdict fails", "verdicts fail")+" as in the baseline")
	}
	if n := c.uncheckedScenarios(); n > 0 {
		parts = append(parts, fmt.Sprintf("but %s in %s", nothingChecked, words.Counted(n, "scenario")))
	}
	if left := c.uncompared(); len(left) > 0 {
		return strings.Join(parts, ", ") + "; not compared: " + strings.Join(left, ", ")
	}
	return strings.Join(parts, ", ")
}

// uncompared counts the scenarios and verdicts that only one side has.
func (c Comparison) uncompared() (parts []string) {
	gone := 0
	for _, v := range c.Verdicts {
		if v.Judgement == Gone {
			gone++
		}
	}
	if c.OnlyBaseline > 0 {
		parts = append(parts, words.Counted(c.OnlyBaseline, "scenario")+" without current runs")
	}
	if c.OnlyCurrent > 0 {
		parts = append(parts, words.Counted(c.OnlyCurrent, "scenario")+" without a baseline")
	}
	if gone > 0 {
		parts = append(parts, words.Plural(gone, "verdict that is", "verdicts that are")+" no longer judged")
	}
	return parts
}

// uncheckedScenarios counts the scenarios whose current runs decided no property other than Exercised.
func (c Comparison) uncheckedScenarios() (n int) {
	checked := map[string]bool{}
	for _, v := range c.Verdicts {
		checked[v.Scenario] = checked[v.Scenario] ||
			v.Current.Property != checker.Exercised && v.Current.Holds+v.Current.Violated > 0
	}
	for _, ok := range checked {
		if !ok {
			n++
		}
	}
	return n
}

// Method describes how the comparison judges.
func (c Comparison) Method() string {
	o := c.Options
	return fmt.Sprintf(
		"A verdict regressed if it has an outcome worse than any in the baseline. A figure regressed if its values "+
			"rank worse than the baseline's, in one scenario or across all (Wilcoxon-Mann-Whitney test, "+
			"corrected for multiple tests: unchanged code raises a false alarm in at most %g of 100 "+
			"comparisons), and its median is worse by at least %g %% and by a minimum absolute amount.",
		100*o.FalseAlarm, 100*o.RelevantShare)
}

func (c Comparison) count(j Judgement) int {
	n := 0
	for _, v := range c.Verdicts {
		if v.Judgement == j {
			n++
		}
	}
	for _, f := range c.Figures {
		if f.Judgement == j {
			n++
		}
	}
	for _, t := range c.Tendencies {
		if t.Judgement == j {
			n++
		}
	}
	return n
}

// writeChanged lists what got worse or better, worse first.
func (c Comparison) writeChanged(text *strings.Builder) {
	if c.count(Failing)+c.count(Regressed)+c.count(Improved) == 0 {
		return
	}
	text.WriteString("| | scenario | what | baseline | current | why |\n|---|---|---|---|---|---|\n")
	for _, j := range []Judgement{Failing, Regressed, Improved} {
		for _, v := range c.Verdicts {
			if v.Judgement == j {
				why := v.Because
				if v.Current.Example != "" {
					why += ". " + v.Current.Example
				}
				fmt.Fprintf(text, "| %s | %s | %s | %s | %s | %s |\n",
					sign(j), cell(v.Scenario), cell(string(v.Baseline.Property)), v.Baseline.counts(),
					v.Current.counts(), cell(why))
			}
		}
		for _, t := range c.Tendencies {
			if t.Judgement == j {
				fmt.Fprintf(text, "| %s | %s | %s | | %s | %s |\n",
					sign(j), words.Counted(t.Scenarios, "scenario")+" together", cell(t.Name),
					t.summary(), cell(t.Because))
			}
		}
		for _, f := range c.Figures {
			if f.Judgement == j {
				fmt.Fprintf(text, "| %s | %s | %s | %s | %s | %s |\n",
					sign(j), cell(f.Scenario), cell(f.Baseline.Name), f.Baseline.summary(),
					f.Current.summary(), cell(f.Because))
			}
		}
	}
	text.WriteString("\n")
}

func (c Comparison) writeVerdicts(text *strings.Builder) {
	text.WriteString(
		"### Verdicts\n\n| | scenario | property | expected | baseline | current | |\n|---|---|---|---|---|---|---|\n")
	for _, v := range c.Verdicts {
		expected := string(v.Current.Expected)
		if v.Judgement == Gone {
			expected = string(v.Baseline.Expected)
		}
		if expected == "" {
			expected = "–"
		}
		if !slices.Contains([]Judgement{New, Failing, Gone}, v.Judgement) && v.Baseline.Expected != v.Current.Expected {
			expected = fmt.Sprintf("%s (was: %s)", expected, cmp.Or(v.Baseline.Expected, "–"))
		}
		fmt.Fprintf(text, "| %s | %s | %s | %s | %s | %s | %s |\n",
			sign(v.Judgement), cell(v.Scenario), cell(string(v.Baseline.Property)), cell(expected),
			v.Baseline.counts(), v.Current.counts(), because(v.Judgement, v.Because))
	}
	text.WriteString("\n")
}

func (c Comparison) writeFigures(text *strings.Builder) {
	if len(c.Figures) == 0 {
		return
	}
	same := 0
	for _, f := range c.Figures {
		if f.Judgement == Same {
			same++
		}
	}
	title := words.Counted(len(c.Figures), "figure") + ", median (min to max; runs)"
	if same > 0 {
		title += fmt.Sprintf("; %d exactly the same", same)
	}
	fmt.Fprintf(text, "<details><summary>%s</summary>\n\n", title)
	text.WriteString("| | scenario | figure | baseline | current | change | |\n|---|---|---|---|---|---|---|\n")
	for _, f := range c.Figures {
		fmt.Fprintf(text, "| %s | %s | %s | %s | %s | %s | %s |\n", sign(f.Judgement),
			cell(f.Scenario), cell(f.Baseline.Name),
			f.Baseline.summary(), f.Current.summary(), f.change(), because(f.Judgement, f.Because))
	}
	text.WriteString("\n</details>\n\n")
}

func because(j Judgement, why string) string {
	if why == "" {
		return string(j)
	}
	return cell(fmt.Sprintf("%s: %s", j, why))
}

// sign returns the symbol of a judgement.
func sign(j Judgement) string {
	switch j {
	case Regressed, Failing:
		return "❌"
	case Improved:
		return "⬆️"
	case Same:
		return "="
	case Gone, TooFew:
		return "⚠️"
	default:
		return "·"
	}
}

// counts formats the outcomes: "18 holds, 2 undecided".
func (v VerdictSet) counts() string {
	var parts []string
	for _, one := range v.outcomes() {
		if one.count > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", one.count, one.outcome))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "–")
}

// summary formats the values: "3.2 s (2.9 to 4.1; 20)".
func (f FigureSet) summary() string {
	if len(f.Values) == 0 {
		return "–"
	}
	s := spreadOf(f.Values)
	if s.least == s.greatest {
		return fmt.Sprintf("%s (%d)", quantity(s.median, f.Unit), len(f.Values))
	}
	return fmt.Sprintf("%s (%s to %s; %d)",
		quantity(s.median, f.Unit), quantity(s.least, ""), quantity(s.greatest, ""), len(f.Values))
}

// summary formats the change: "worse by a median of 21 %; worse in 38 of them".
func (t FigureTendency) summary() string {
	if t.Change < 0 {
		return fmt.Sprintf("better by a median of %.3g %%", -100*t.Change)
	}
	return fmt.Sprintf("worse by a median of %.3g %%; worse in %d of them", 100*t.Change, t.Worse)
}

func (f FigureChange) change() string {
	if len(f.Baseline.Values) == 0 || len(f.Current.Values) == 0 {
		return ""
	}
	was, is := spreadOf(f.Baseline.Values).median, spreadOf(f.Current.Values).median
	switch {
	case was == is:
		return "0"
	case was == 0:
		text := quantity(is-was, f.Baseline.Unit)
		if is > was {
			text = "+" + text
		}
		return text
	default:
		return fmt.Sprintf("%+.1f %%", 100*(is-was)/was)
	}
}

// quantity formats a value with its unit, to about four digits.
func quantity(value float64, unit string) string {
	text := fmt.Sprintf("%.4g", value)
	if value >= 1000 || value <= -1000 {
		text = fmt.Sprintf("%.0f", value)
	}
	if unit == "" {
		return text
	}
	return text + " " + unit
}

// seedList formats seeds with ranges: "1-20, 42".
func seedList(seeds []uint64) string {
	sorted := slices.Compact(slices.Sorted(slices.Values(seeds)))
	var parts []string
	for i := 0; i < len(sorted); {
		j := i
		for j+1 < len(sorted) && sorted[j+1] == sorted[j]+1 {
			j++
		}
		if j-i >= 2 {
			parts = append(parts, fmt.Sprintf("%d-%d", sorted[i], sorted[j]))
		} else {
			for k := i; k <= j; k++ {
				parts = append(parts, fmt.Sprint(sorted[k]))
			}
		}
		i = j + 1
	}
	return strings.Join(parts, ", ")
}
