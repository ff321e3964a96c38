package compared

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"muster/model/markdown"
)

// tables holds the Markdown tables of a page.
type tables struct {
	// lines are the rows of each question, by its text.
	lines map[string][]string
	busy
}

// busy is the range of the host's load averages. It is reported because load slows everything down.
type busy struct {
	minimum, maximum float64
	// processors is the host's number of processors, or 0 if the load is unknown.
	processors int
}

const (
	heading  = "### "
	averages = "Load average of the computer meanwhile: "
)

// add widens the range to include other.
func (b *busy) add(other busy) {
	switch {
	case b.processors == 0:
		*b = other
	case other.processors != 0:
		*b = busy{min(b.minimum, other.minimum), max(b.maximum, other.maximum), other.processors}
	}
}

func tablesOf(rows []Row) tables {
	t := tables{lines: map[string][]string{}}
	for _, row := range rows {
		for _, text := range row.Loads {
			var of busy
			if _, err := fmt.Sscanf(text, "%f on %d processors", &of.minimum, &of.processors); err == nil {
				of.maximum = of.minimum
				t.busy.add(of)
			}
		}
		at := slices.IndexFunc(Questions(), func(q Question) bool { return q.Scenario == row.Scenario })
		if at < 0 || len(row.Outages)+len(row.Unmeasured) == 0 {
			continue
		}
		question := Questions()[at].Text
		cells := slices.Concat([]any{row.Registry}, markdown.Cells(row.Cells()), []any{"`" + row.Command + "`"})
		t.lines[question] = append(t.lines[question], markdown.Row(cells...))
	}
	return t
}

// parseTables reads what String wrote.
func parseTables(text string) tables {
	t := tables{lines: map[string][]string{}}
	question := ""
	for line := range strings.Lines(text) {
		if asked, begins := strings.CutPrefix(line, heading); begins {
			question = strings.TrimSpace(asked)
		}
		if registryOf(line) != "" {
			t.lines[question] = append(t.lines[question], line)
		}
		if between, says := strings.CutPrefix(line, averages); says {
			// A malformed line is ignored.
			_, _ = fmt.Sscanf(between, "%f to %f, on %d processors", &t.minimum, &t.maximum, &t.processors)
		}
	}
	return t
}

// registryOf returns the registry, minor version and stage with which a row begins, or "" if the line is not a row.
func registryOf(line string) string {
	cells := strings.Split(line, "|")
	if len(cells) < 2 || strings.TrimSpace(cells[0]) != "" {
		return ""
	}
	return patchLevel.ReplaceAllString(strings.Trim(cells[1], " -"), "$1")
}

// patchLevel matches a version. A row replaces that of another patch release.
var patchLevel = regexp.MustCompile(`(\d+\.\d+)\.\d+`)

// put replaces the rows of the same questions and registries, and adds the others.
func (t *tables) put(others tables) {
	stay := false
	for question, lines := range t.lines {
		for _, line := range lines {
			stay = stay || !slices.ContainsFunc(others.lines[question], sameRegistry(line))
		}
	}
	if !stay {
		t.busy = busy{}
	}
	t.busy.add(others.busy)
	for question, lines := range others.lines {
		for _, line := range lines {
			if at := slices.IndexFunc(t.lines[question], sameRegistry(line)); at >= 0 {
				t.lines[question][at] = line
			} else {
				t.lines[question] = append(t.lines[question], line)
			}
		}
	}
}

func sameRegistry(line string) func(string) bool {
	return func(other string) bool { return registryOf(line) == registryOf(other) }
}

// String returns the text of a page. It omits questions that have no rows.
func (t tables) String() string {
	var text strings.Builder
	columns := markdown.Header(Columns()...)
	for _, question := range Questions() {
		if lines := t.lines[question.Text]; len(lines) > 0 {
			fmt.Fprintf(&text, "\n%s%s\n\n%s%s", heading, question.Text, columns, strings.Join(lines, ""))
		}
	}
	if t.processors > 0 {
		fmt.Fprintf(&text, "\n%s%.1f to %.1f, on %d processors.\n", averages, t.minimum, t.maximum, t.processors)
	}
	return text.String()
}
