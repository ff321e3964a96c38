package reports

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/run"
)

// varies reports whether all results come from --vary, with several values for some scenario.
func varies(results []Result) bool {
	all := studies(results)
	return slices.ContainsFunc(all, study.varies) &&
		!slices.ContainsFunc(all, func(s study) bool { return len(s.fields) == 0 })
}

// whatIf returns the parts of the screen of varied runs. The first says which values meet all objectives. Below each
// scenario's grid, one run stands for each property that is not as expected, and one for the first objective that is
// missed.
func whatIf(results []Result, colour bool) []string {
	parts := []string{""}
	all := studies(results)
	for _, s := range all {
		g := s.grid(unlinked)
		if len(all) > 1 {
			g.Answer = s.title + ": " + g.Answer
		}
		parts[0] += escaped(g.Answer) + "\n"
		parts = append(parts, g.text(colour), screens(withoutMisses(s.results())), s.worstMiss())
	}
	return parts
}

// withoutMisses returns the runs without their missed objectives, which a grid has.
func withoutMisses(results []Result) (all []Result) {
	for _, r := range results {
		r.Verdicts = slices.DeleteFunc(slices.Clone(r.Verdicts), func(v verdict.Verdict) bool {
			return v.Objective != nil && v.Outcome == verdict.Violated
		})
		all = append(all, r)
	}
	return all
}

// latestFirst sorts studies by the time at which their last varied run was written.
func latestFirst(all []study) []study {
	written := map[string]time.Time{}
	for _, s := range all {
		for _, r := range s.results() {
			if info, err := os.Stat(r.Folder.Path(run.RunFile)); err == nil && r.Run.Varied.Study != "" &&
				info.ModTime().After(written[studyOf(r)]) {
				written[studyOf(r)] = info.ModTime()
			}
		}
	}
	slices.SortStableFunc(all, func(a, b study) int {
		return written[studyOf(b.combinations[0].results[0])].Compare(written[studyOf(a.combinations[0].results[0])])
	})
	return all
}

// grid returns a row for each combination of values, and a column for each objective. A figure links to the run with
// its worst value, and a remark to the first run that has it.
func (s study) grid(linkOf func(Result) string) grid {
	g := grid{Heading: "Objectives of " + s.title, Keys: s.fields}
	if len(s.fields) > 0 {
		g.Heading = fmt.Sprintf("%s, by %s", s.title, strings.Join(s.fields, " and "))
		g.Answer, g.Mood = s.answer()
	}
	columns, zero := s.columns()
	for _, name := range columns {
		g.Columns = append(g.Columns, gridColumn{string(name), s.limit(name)})
	}
	g.Columns = append(g.Columns, gridColumn{Name: "properties"})
	legend := []string{s.legend(), "", ""}
	for _, c := range s.combinations {
		var row gridRow
		for _, value := range c.Values {
			row.Names = append(row.Names, value.Text)
		}
		for _, name := range columns {
			o := c.overSeeds(name)
			cell := gridCell{{strings.Join(o.parts(s.severalSeeds()), " / "), o.mood(), o.link(linkOf)}}
			if len(o.measured) > 0 && atSubscribers(o.worst()) != "" {
				link := combination{results: []Result{o.worstRun}}.overSeeds(name.In(measure.Subscribers)).link(linkOf)
				cell = append(cell, gridLine{Text: atSubscribers(o.worst()), Link: link})
			}
			row.Cells = append(row.Cells, cell)
		}
		remarks := gridCell{{symbol(verdict.Holds), "good", linkOf(c.results[0])}}
		for i, r := range c.remarks() {
			remarks = append(remarks[:i], gridLine{r.text(c), r.mood, linkOf(r.first)})
			legend[1] = "✓ holds, ✗ violated, ? undecided, ! not what the scenario expects."
		}
		row.Cells = append(row.Cells, remarks)
		g.Rows = append(g.Rows, row)
	}
	if len(zero) > 0 {
		legend[2] = "Hidden because they are 0 in all runs that measure them: " + strings.Join(zero, ", ") + "."
	}
	g.Legend = sentences(legend...)
	return g
}

// worstMiss returns the table of the run with the highest value of the first objective that is missed, or "".
func (s study) worstMiss() string {
	for _, name := range s.objectives {
		var worst Result
		highest := -1.0
		for _, r := range s.results() {
			for _, v := range r.Verdicts {
				if v.Property == name && v.Outcome == verdict.Violated && v.Objective.Measured != nil &&
					verdict.Rank(*v.Objective.Measured) > highest {
					worst = r
					highest = verdict.Rank(*v.Objective.Measured)
				}
			}
		}
		if highest < 0 {
			continue
		}
		title := fmt.Sprintf("%s seed %s has the worst %s", worst.Run.Varied, worst.Seed(), name)
		return tableText(title, worst.table(maxHarms))
	}
	return ""
}
