package reports

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"muster/checker"
	"muster/model/run"
)

// columns are the heads of the properties' columns: as narrow as can be read.
var columns = map[checker.Property]string{
	checker.Linearizable: "linear", checker.LocalReads: "local", checker.Durable: "durab", checker.Converged: "conv",
	checker.NoLoss: "no-loss", checker.Kept: "kept", checker.NoGhost: "no-ghost", checker.Expiry: "expiry",
	checker.Probed: "probed", checker.Stored: "stored", checker.KeysLinearizable: "keys", checker.Fresh: "fresh",
	checker.Watched: "watch", checker.Leased: "lease", checker.Alike: "alike", checker.Running: "runs",
	checker.OneLeader: "lead", checker.Exercised: "exerc",
}

// Table writes results as a table of at most 120 columns, a row a run, and below it a line for every verdict that is
// not the one expected; what is undecided in a run that ended early has one line. colour adds a terminal's colours;
// symbols tell the same without them: ✓ holds, ✗ violated, ? undecided, each with a ! where something else was
// expected, and – where a run was not judged by the property.
func Table(w io.Writer, results []Result, colour bool) error {
	all := groups(results)
	seen := map[checker.Property]bool{}
	for _, g := range all {
		for _, property := range g.properties() {
			seen[property] = true
		}
	}
	properties := propertiesIn(seen)
	writer := emptyTable(properties)
	var lines []string
	broken := map[string]bool{}
	unexpectedRuns, told := 0, 0
	for _, g := range all {
		for i, r := range g.results {
			name := ""
			if i == 0 {
				name = g.title()
			}
			row := table.Row{name, r.Seed()}
			for _, property := range properties {
				row = append(row, tableCell(r, property, colour))
			}
			row = append(row, lastedOf(r), r.missing())
			writer.AppendRow(row)
			if !r.AsExpected() {
				unexpectedRuns++
			}
			if defects := r.Defects(); defects != "" {
				broken[defects] = true
			}
			lines = append(lines, unexpectedLines(g.title(), r, colour)...)
			if r.Judged && told < mostToldRuns && (len(results) <= mostToldRuns || !r.AsExpected()) {
				told++
				lines = append(lines, tellRun(g, r, len(results) <= mostToldRuns)...)
			}
		}
	}
	summary := fmt.Sprintf("%s, every verdict as expected", plural(len(results), "run", "runs"))
	if unexpectedRuns > 0 {
		summary = fmt.Sprintf("%s, %d of them not as expected", plural(len(results), "run", "runs"), unexpectedRuns)
	}
	if speed := speedOf(results); speed != "" {
		summary += "; " + speed + " simulated seconds per CPU second"
	}
	const legend = "✓ holds   ✗ violated   ? undecided   ! not what the scenario expects\n" +
		"missing: the node that did not list living instances for longest, how many, and for how long"
	var below strings.Builder
	for _, defects := range slices.Sorted(maps.Keys(broken)) {
		fmt.Fprintf(&below, "nodes that were broken on purpose: %s\n", defects)
	}
	for _, line := range lines {
		below.WriteString(line + "\n")
	}
	_, err := fmt.Fprintf(w, "%s\n%s\n%s%s\n", writer.Render(), legend, &below, summary)
	return err
}

// unexpectedLines returns the lines below the table about a run: one for each verdict that is not the one expected.
func unexpectedLines(title string, r Result, colour bool) []string {
	if !r.Judged {
		return []string{fmt.Sprintf("%s seed %s was not judged\n    %s", title, r.Seed(), r.Folder)}
	}
	var lines []string
	early := r.EndedEarly()
	undecided := 0
	for _, v := range r.Unexpected() {
		if early != "" && v.Outcome == checker.Undecided {
			undecided++ // for one reason, which is told once
			continue
		}
		lines = append(lines, fmt.Sprintf("%s seed %s: %s is %s, expected %s: %s\n    %s", title, r.Seed(), v.Property,
			coloured(strings.ToUpper(string(v.Outcome)), v, colour), v.Expected, v.Reason, r.Folder))
	}
	if undecided > 0 {
		lines = append(lines, fmt.Sprintf("%s seed %s ended early, with %s undecided: %s\n    %s",
			title, r.Seed(), plural(undecided, "property", "properties"), early, r.Folder))
	}
	return lines
}

// EndedEarly explains why the run ended early, with the paths of its logs from the working directory; "" if it did not.
func (r Result) EndedEarly() string {
	logs := run.LogsFolder + "/" // the run folder tells of its own files by their paths in it
	return strings.ReplaceAll(r.Run.Interrupted, " "+logs, " "+r.Folder.Path(run.LogsFolder)+"/")
}

// emptyTable returns a table of runs that has its head only.
func emptyTable(properties []checker.Property) table.Writer {
	writer := table.NewWriter()
	writer.SetStyle(table.StyleLight)
	writer.Style().Format.Header = text.FormatDefault
	writer.Style().Options = table.Options{SeparateHeader: true}
	writer.Style().Box.PaddingLeft = ""
	head := table.Row{"scenario", "seed"}
	aligned := []table.ColumnConfig{
		{Number: 1, WidthMax: 24, WidthMaxEnforcer: text.WrapSoft},
		{Number: 2, Align: text.AlignRight, AlignHeader: text.AlignRight},
	}
	for _, property := range properties {
		name, ok := columns[property]
		if !ok {
			name = string(property)
		}
		head = append(head, name)
		aligned = append(aligned, table.ColumnConfig{
			Number: len(head), Align: text.AlignCenter, AlignHeader: text.AlignCenter,
		})
	}
	head = append(head, "lasted", "missing")
	for number := len(head) - 1; number <= len(head); number++ {
		aligned = append(aligned, table.ColumnConfig{
			Number: number, Align: text.AlignRight, AlignHeader: text.AlignRight,
		})
	}
	writer.AppendHeader(head)
	writer.SetColumnConfigs(aligned)
	return writer
}

func tableCell(r Result, property checker.Property, colour bool) string {
	v, ok := r.verdict(property)
	if !ok {
		return "–"
	}
	cell := symbol(v.Outcome)
	if !v.AsExpected() {
		cell += "!"
	}
	return coloured(cell, v, colour)
}

// symbol of an outcome, the same in the terminal and on pages.
func symbol(o checker.Outcome) string {
	switch o {
	case checker.Holds:
		return "✓"
	case checker.Violated:
		return "✗"
	default:
		return "?"
	}
}

func coloured(cell string, v checker.Verdict, colour bool) string {
	if !colour {
		return cell
	}
	switch {
	case v.Expected == "":
		return text.Colors{text.Faint}.EscapeSeq() + cell + text.EscapeReset
	case v.AsExpected():
		return text.Colors{text.FgGreen}.EscapeSeq() + cell + text.EscapeReset
	case v.Outcome == checker.Undecided:
		return text.Colors{text.FgYellow, text.Bold}.EscapeSeq() + cell + text.EscapeReset
	default:
		return text.Colors{text.FgRed, text.Bold}.EscapeSeq() + cell + text.EscapeReset
	}
}

// speedOf returns the range of the runs' speeds: "14 to 38"; "" where none has one.
func speedOf(results []Result) string {
	var speeds []float64
	for _, r := range results {
		if speed := r.Speed(); speed > 0 {
			speeds = append(speeds, speed)
		}
	}
	if len(speeds) == 0 {
		return ""
	}
	least, greatest := fmt.Sprintf("%.0f", slices.Min(speeds)), fmt.Sprintf("%.0f", slices.Max(speeds))
	if least == greatest {
		return least
	}
	return least + " to " + greatest
}

func lastedOf(r Result) string {
	if r.Run.Lasted == 0 {
		return "–" // it was killed before it could say
	}
	return seconds(r.Run.Lasted)
}

// mostToldRuns is how many runs a table describes in words: all if they are so few, otherwise the first that are not as
// expected.
const mostToldRuns = 3

// tellRun returns what happened in a run; with all, also what clients felt and were refused.
func tellRun(g group, r Result, all bool) []string {
	var said []string
	if story := r.told(""); story != "" {
		said = append(said, story)
	}
	if all {
		said = append(said, r.felt()...)
		if refused := r.refused(); refused != "" {
			said = append(said, refused)
		}
	}
	if len(said) == 0 {
		return nil
	}
	lines := []string{fmt.Sprintf("%s seed %s, what happened:", g.title(), r.Seed())}
	for _, one := range said {
		for line := range strings.Lines(text.WrapSoft(one, 116)) {
			lines = append(lines, "  "+strings.TrimRight(line, " \n"))
		}
	}
	return lines
}
