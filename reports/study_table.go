package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"muster/checker/verdict"
	"muster/model/words"
)

// Varies reports whether the results have several values of --vary for one scenario.
func Varies(results []Result) bool { return slices.ContainsFunc(studies(results), study.varies) }

// WhatIf writes a table for each varied scenario, with a row for each combination of values and a column for each
// objective. Below it, one run stands for each property that is not as expected, and one for the first objective that
// is missed. WhatIf returns a line for each scenario that says which values meet all objectives, so that the caller can
// print these last. colour and control characters are as in Table.
func WhatIf(w io.Writer, results []Result, colour bool) (answers string, err error) {
	var out strings.Builder
	all := studies(results)
	for _, s := range all {
		out.WriteString(s.table(colour) + s.notes() + s.worstMiss())
		answer, _ := s.answer()
		if len(all) > 1 {
			answer = s.title + ": " + answer
		}
		answers += escaped(answer) + "\n"
	}
	out.WriteString(commonNotes(results) + imitationLines(results))
	_, err = io.WriteString(w, out.String())
	return answers, err
}

// objectiveTables returns a table for each scenario that has objectives and several seeds.
func objectiveTables(results []Result, colour bool) (tables string) {
	for _, s := range studies(results) {
		if len(s.objectives) > 0 && s.severalSeeds() {
			tables += s.table(colour)
		}
	}
	return tables
}

// table returns the study's heading and table. To fit a terminal, it stacks the parts of each cell, and then omits
// objectives that all runs meet.
func (s study) table(colour bool) string {
	heading := s.title + ", " + words.Counted(len(s.results()), "run")
	if legend := s.legend(); legend != "" {
		heading += ": " + legend
	}
	columns, zero := s.columns()
	rows := s.rows(columns, false, colour)
	if text.LongestLineLen(rows) > words.Width {
		rows = s.rows(columns, true, colour)
	}
	var hidden []verdict.Property
	for at := len(columns) - 1; at >= 0 && text.LongestLineLen(rows) > words.Width; at-- {
		if (combination{results: s.results()}).overSeeds(columns[at]).outcome() == verdict.Holds {
			hidden, columns = slices.Insert(hidden, 0, columns[at]), slices.Concat(columns[:at], columns[at+1:])
			rows = s.rows(columns, true, colour)
		}
	}
	return words.Paragraph(escaped(heading)) + rows +
		words.Paragraph(noteOn(hidden, "hidden because all runs meet them")) + words.Paragraph(noteOn(zero, alwaysZero))
}

const symbolsLegend = "✓ holds   ✗ violated   ? undecided   ! not what the scenario expects\n"

// valueWidth limits the columns of the varied fields.
const valueWidth = 22

func (s study) rows(columns []verdict.Property, stacked, colour bool) string {
	paint := func(cell, mood string) string {
		if !colour || mood == "" {
			return cell
		}
		return moodColours[mood].EscapeSeq() + cell + text.EscapeReset
	}
	writer := plainTable()
	writer.Style().Box.PaddingLeft, writer.Style().Box.PaddingRight = "", "  "
	var head table.Row
	for _, field := range s.fields {
		head = append(head, wrapValue(field))
	}
	for _, name := range columns {
		head = append(head, strings.TrimSpace(escaped(name)+"\n"+s.limit(name)))
	}
	if s.varies() { // otherwise the table of verdicts has them
		head = append(head, "properties")
	}
	writer.AppendHeader(head)
	for _, c := range s.combinations {
		var row table.Row
		for _, value := range c.Values {
			row = append(row, wrapValue(value.Text))
		}
		for _, name := range columns {
			o := c.overSeeds(name)
			parts := o.parts(s.severalSeeds())
			for i := range parts {
				parts[i] = paint(parts[i], o.mood())
			}
			switch {
			case !stacked:
				row = append(row, strings.Join(parts, " / "))
			case o.objective != nil: // below the value, not below its symbol
				row = append(row, strings.Join(parts, "\n  "))
			default:
				row = append(row, strings.Join(parts, "\n"))
			}
		}
		remarks := []string{paint(symbol(verdict.Holds), "good")}
		for i, r := range c.remarks() {
			remarks = append(remarks[:i], paint(escaped(r.text(c)), r.mood))
		}
		writer.AppendRow(append(row, strings.Join(remarks, "\n"))[:len(head)])
	}
	var rows strings.Builder
	for line := range strings.Lines(writer.Render()) {
		rows.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	return rows.String()
}

// wrapValue returns a field's name or value as visible text that fits its column.
func wrapValue(value string) string {
	return wrapCell(escaped(words.Truncated(value, 4*valueWidth)), valueWidth)
}

// notes returns the lines below a study's table. They explain the first run with each unexpected verdict, except a
// missed objective; see worstMiss.
func (s study) notes() (legend string) {
	results := slices.Clone(s.results())
	for i, r := range results {
		if slices.ContainsFunc(r.Verdicts, func(v verdict.Verdict) bool {
			return v.Objective == nil && (v.Outcome != verdict.Holds || !v.AsExpected())
		}) {
			legend = symbolsLegend
		}
		results[i].Verdicts = slices.DeleteFunc(slices.Clone(r.Verdicts), func(v verdict.Verdict) bool {
			return v.Objective != nil && v.Outcome == verdict.Violated
		})
	}
	return legend + screens(results)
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

const alwaysZero = "hidden because they are 0 in all runs that measure them"

// noteOn names the figures that a table leaves out for a reason. It returns "" if there are none.
func noteOn(figures []verdict.Property, reason string) (note string) {
	for _, name := range figures {
		note = cmp.Or(note, reason+":") + " " + string(name) + ","
	}
	return strings.TrimSuffix(note, ",")
}
