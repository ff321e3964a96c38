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
	"muster/internal/base/visible"
	"muster/internal/base/words"
	"muster/internal/results/narrative"
	"muster/model/run"
)

// Table writes the verdicts of runs for a terminal of 120 columns: a list for one run, and a row for each of several.
// A line for each unexpected verdict follows. colour adds ANSI colours. What the runs left out is named once for all of
// them, with the reasons. Control characters in the runs' text are escaped.
func Table(w io.Writer, results []Result, colour bool) error {
	all := groups(results)
	heading := takeCommonRegistry(all)
	var verdicts string
	if len(results) == 1 {
		verdicts = listVerdicts(all[0].title(), results[0], colour)
	} else {
		verdicts = tabulateVerdicts(all, results, colour)
	}
	var lines []string
	broken := map[string]bool{}
	described := 0
	for _, g := range all {
		for _, r := range g.results {
			if defects := r.Defects(); defects != "" {
				broken[defects] = true
			}
			lines = append(lines, unexpectedLines(g.title(), r, colour)...)
			if r.Judged && described < maxDescribedRuns && (len(results) <= maxDescribedRuns || !r.AsExpected()) {
				described++
				lines = append(lines, showIncidents(r.Unexpected()).lines()...)
				lines = append(lines, describeRun(g, r, len(results) == 1)...)
			}
		}
	}
	count := countRuns(results)
	summary, _ := count.headline()
	if count.failed > 0 {
		summary = fmt.Sprintf("%s, %d of them not as expected%s",
			words.Counted(count.runs, "run"), count.failed, count.uncheckedNote())
	}
	if speed := speedOf(results); speed != "" {
		summary += "; " + speed + " simulated seconds per CPU second"
	}
	var below strings.Builder
	below.WriteString(objectiveTables(results, colour))
	for _, defects := range slices.Sorted(maps.Keys(broken)) {
		fmt.Fprintf(&below, "enabled defects: %s\n", escaped(defects))
	}
	for _, line := range lines {
		below.WriteString(line + "\n")
	}
	if note := coverageNote(results); note != "" {
		below.WriteString(wrapped(note))
	}
	for _, line := range append(uncheckedNotes(results), omissionsOf(results...).lines()...) {
		below.WriteString(wrapped(line))
	}
	if slices.ContainsFunc(results, func(r Result) bool { return r.Run.Options[run.OptionAsNacos] != "" }) {
		below.WriteString("--as-nacos only imitates Nacos, and misses some of its failures; see docs/timings.md\n")
	}
	if at := slices.IndexFunc(results, Result.explainable); at >= 0 {
		fmt.Fprintln(&below, "to look for the cause:",
			escaped(run.CommandLine("muster", "explain", string(results[at].Folder))))
	}
	_, err := fmt.Fprintf(w, "%s%s%s%s\n", visible.Text(heading), verdicts, &below, summary)
	return err
}

// takeCommonRegistry removes the registry from the titles of several groups that all have the same, and returns a line
// that names it.
func takeCommonRegistry(all []group) (line string) {
	if len(all) < 2 || all[0].results[0].Run.Registry() == "" ||
		slices.ContainsFunc(all, func(g group) bool { return g.nodes != all[0].nodes }) {
		return ""
	}
	line = all[0].nodes + "\n"
	for i := range all {
		all[i].nodes = ""
	}
	return line
}

// tableWidth is the width of a terminal, in columns.
const tableWidth = 120

// wrapped breaks a note into lines that fit a terminal.
func wrapped(note string) (lines string) {
	for line := range strings.Lines(text.WrapSoft(visible.Text(note), tableWidth)) {
		lines += strings.TrimRight(line, " \n") + "\n"
	}
	return lines
}

// unexpectedLines returns the lines below the table about a run: one for each verdict that is not the one expected.
func unexpectedLines(title string, r Result, colour bool) []string {
	name, folder := escaped(title+" seed "+r.Seed()), escaped(r.Folder)
	if !r.Judged {
		return []string{fmt.Sprintf("%s was not judged\n    %s", name, folder)}
	}
	var lines []string
	early := r.EndedEarly()
	undecided := 0
	for _, v := range r.Unexpected() {
		if early != "" && v.Outcome == checker.Undecided {
			undecided++ // the interruption is reported once
			continue
		}
		if v.Objective != nil {
			lines = append(lines, fmt.Sprintf("%s: the objective %s is %s: %s\n    %s", name, escaped(v.Property),
				coloured(strings.ToUpper(v.Word()), v, colour), escaped(v.Reason), folder))
			continue
		}
		lines = append(lines, fmt.Sprintf("%s: %s is %s, expected %s: %s\n    %s", name, escaped(v.Property),
			coloured(escaped(strings.ToUpper(string(v.Outcome))), v, colour), escaped(v.Expected), escaped(v.Reason),
			folder))
	}
	if undecided > 0 {
		lines = append(lines, fmt.Sprintf("%s ended early, with %s undecided: %s\n    %s",
			name, words.Plural(undecided, "property", "properties"), escaped(early), folder))
	}
	return lines
}

// escaped returns a value as visible text on one line. The table has colours, so no writer can escape it as a whole.
func escaped[Text ~string](value Text) string { return visible.Line(string(value)) }

// EndedEarly returns why the run ended early, or "". Log paths in it are relative to the working directory.
func (r Result) EndedEarly() string {
	logs := run.LogsFolder + "/" // run.json has paths relative to the run folder
	return strings.ReplaceAll(r.Run.Interrupted, " "+logs, " "+r.Folder.Path(run.LogsFolder)+"/")
}

// plainTable returns a table without borders.
func plainTable() table.Writer {
	writer := table.NewWriter()
	writer.SetStyle(table.StyleLight)
	writer.Style().Format.Header = text.FormatDefault
	writer.Style().Options = table.Options{SeparateHeader: true}
	return writer
}

// symbol returns an outcome's symbol, for terminals and pages.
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

var moodColours = map[string]text.Colors{
	"quiet": {text.Faint}, "good": {text.FgGreen}, "unsure": {text.FgYellow, text.Bold}, "bad": {text.FgRed, text.Bold},
}

func coloured(cell string, v checker.Verdict, colour bool) string {
	if !colour {
		return cell
	}
	return moodColours[mood(v)].EscapeSeq() + cell + text.EscapeReset
}

// speedOf returns the range of the runs' speeds, such as "14 to 38", or "" if no run has a speed.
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
	format := func(speed float64) string {
		if speed < 9.5 {
			return fmt.Sprintf("%.2g", speed)
		}
		return fmt.Sprintf("%.0f", speed)
	}
	slowest, fastest := format(slices.Min(speeds)), format(slices.Max(speeds))
	if slowest == fastest {
		return slowest
	}
	return slowest + " to " + fastest
}

func lastedOf(r Result) string {
	if r.Run.Lasted == 0 {
		return "–" // the run was killed
	}
	return seconds(r.Run.Lasted)
}

// maxDescribedRuns limits the runs described below a table. If there are more, only unexpected ones are described.
const maxDescribedRuns = 3

// describeRun returns a run's story, or only its summary if the run passed. A run that is alone needs no title.
func describeRun(g group, r Result, alone bool) []string {
	sentences := r.wholeStory()
	if r.AsExpected() {
		sentences = r.summary(sentences)
	}
	lines := narrative.Lines(sentences)
	if len(lines) == 0 || alone {
		return lines
	}
	return append([]string{escaped(fmt.Sprintf("%s seed %s, what happened:", g.title(), r.Seed()))}, lines...)
}
