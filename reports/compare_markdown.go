package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/model/markdown"
	"muster/model/stats"
	"muster/model/words"
)

// WriteMarkdown writes the comparison for a pull request: its Changes, and then the details.
func (c Comparison) WriteMarkdown(w io.Writer) error {
	return c.WriteMarkdownWith(w, c.Changes(nil, nil))
}

// WriteMarkdownWith is like WriteMarkdown, for Changes that the caller has completed. A collapsed section has the
// verdicts that differ, the figures that clearly do, and the notes.
func (c Comparison) WriteMarkdownWith(w io.Writer, changes Changes) error {
	var text strings.Builder
	c.writeVerdicts(&text)
	c.writeFigures(&text)
	fmt.Fprintf(&text, "%s%s\n\n", markdownList(c.Notes), c.Method())
	whole := changes.markdown(text.String())
	_, err := io.WriteString(w, bounded(whole, "Compare fewer scenarios at a time to see them."))
	return err
}

// Method describes how the comparison judges.
func (c Comparison) Method() string {
	o := c.Options
	return fmt.Sprintf(
		"A verdict regressed if a simulated run fails with a seed that the baseline passes, in a way that the "+
			"baseline never does; or if it fails more often (exact Wilcoxon-Mann-Whitney test). A figure regressed if "+
			"its values rank worse than the baseline's, in one scenario or across all (permutation test over whole "+
			"seeds), and its median is worse by at least %g %% and by a minimum absolute amount, or a quarter of its "+
			"runs are far worse than any in the baseline. With unchanged code, all tests together raise a false "+
			"alarm in at most %g of 100 comparisons.",
		100*o.RelevantShare, 100*o.FalseAlarm)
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

func (c Comparison) writeVerdicts(text *strings.Builder) {
	differing := slices.DeleteFunc(slices.Clone(c.Verdicts), func(v VerdictChange) bool {
		return v.Judgement == Same || v.Judgement == New
	})
	if len(differing) == 0 {
		return
	}
	text.WriteString(markdown.Header("", "scenario", "property", "expected", "baseline", "current", ""))
	for _, v := range differing {
		expected := string(v.Current.Expected)
		if v.Judgement == Gone {
			expected = string(v.Baseline.Expected)
		}
		if expected == "" {
			expected = "–"
		}
		if v.Judgement != Failing && v.Judgement != Gone && v.Baseline.Expected != v.Current.Expected {
			expected = fmt.Sprintf("%s (was: %s)", expected, cmp.Or(v.Baseline.Expected, "–"))
		}
		text.WriteString(markdown.Row(sign(v.Judgement), cell(v.Scenario), cell(string(v.Baseline.Property)),
			cell(expected), v.Baseline.counts(), v.Current.counts(), because(v.Judgement, v.Because)))
	}
	text.WriteString("\n")
}

func (c Comparison) writeFigures(text *strings.Builder) {
	var rows strings.Builder
	for _, t := range c.Tendencies {
		if t.Judgement == Regressed || t.Judgement == Improved {
			rows.WriteString(markdown.Row(sign(t.Judgement), words.Counted(t.Scenarios, "scenario")+" together",
				cell(t.Name), nil, nil, t.summary(), because(t.Judgement, t.Because)))
		}
	}
	for _, f := range c.Figures {
		differs := f.Judgement == Regressed || f.Judgement == Improved || f.series().Large()
		if differs && f.omitted == "" {
			rows.WriteString(markdown.Row(sign(f.Judgement), cell(f.Scenario), cell(f.Baseline.Name),
				f.Baseline.summary(), f.Current.summary(), f.change(), because(f.Judgement, f.Because)))
		}
	}
	if rows.Len() > 0 {
		text.WriteString(markdown.Header("", "scenario", "figure", "baseline: median (min to max; runs)", "current",
			"change", "") + rows.String() + "\n")
	}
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
	if s.minimum == s.maximum {
		return fmt.Sprintf("%s (%d)", quantity(s.median, f.Unit), len(f.Values))
	}
	return fmt.Sprintf("%s (%s to %s; %d)",
		quantity(s.median, f.Unit), quantity(s.minimum, ""), quantity(s.maximum, ""), len(f.Values))
}

// summary formats the change: "worse by a median of 21 %; worse in 38 of them".
func (t FigureTendency) summary() string {
	if t.unrecovered > 0 && t.Change > 0 {
		return fmt.Sprintf("worse in %d of them; %s in %d", t.Worse, verdict.NeverRecovered, t.unrecovered)
	}
	if t.Change < 0 {
		return fmt.Sprintf("better by a median of %.3g %%", -100*t.Change)
	}
	return fmt.Sprintf("worse by a median of %.3g %%; worse in %d of them", 100*t.Change, t.Worse)
}

func (f FigureChange) change() string {
	if len(f.Baseline.Values) == 0 || len(f.Current.Values) == 0 {
		return ""
	}
	was, is := stats.Median(f.Baseline.Values), stats.Median(f.Current.Values)
	switch {
	case was == is:
		return "0"
	case verdict.IsNever(is):
		return verdict.NeverRecovered
	case verdict.IsNever(was):
		return "recovers"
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
	if verdict.IsNever(value) {
		return verdict.NeverRecovered
	}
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
