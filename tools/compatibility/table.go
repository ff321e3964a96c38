package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/model/markdown"
	"muster/model/text"
	"muster/sim/guest"
)

const (
	tableBegin = "<!-- written by make programs -->\n"
	failure    = "**fails**"
)

// firstCell returns the cell that begins a program's row.
func firstCell(p program) string { return "`" + p.name + "`" }

// shortWays has the page's words for the usual ways in which a package differs. The page explains them.
var shortWays = map[string]string{"Go code in place of its assembly": "no assembly"}

// row returns the line of the table for a result.
func (r result) row() string {
	passes, powerCut := "passes", ""
	if limit, raised := memoryLimits[r.name]; raised {
		passes += fmt.Sprintf(", with a memory limit of %d MiB", limit>>20)
	}
	if r.stores {
		powerCut = outcome(r.powerCut, "keeps synced writes")
	}
	return markdown.Row(firstCell(r.program), cmp.Or(strings.Join(r.releases, ", "), "standard library"), r.does,
		outcome(r.smoke, passes), powerCut, grouped(r.differences))
}

// grouped lists packages by the way in which they differ.
func grouped(differences []guest.Obstacle) string {
	packages := map[string][]string{}
	for _, d := range differences {
		what := strings.TrimPrefix(d.What, "uses ")
		packages[what] = append(packages[what], strings.TrimPrefix(d.Package, "github.com/"))
	}
	var groups []string
	for _, what := range slices.Sorted(maps.Keys(packages)) {
		slices.Sort(packages[what])
		groups = append(groups, cmp.Or(shortWays[what], what)+": "+strings.Join(packages[what], ", "))
	}
	return strings.Join(groups, "; ")
}

// outcome returns the cell for a test.
func outcome(err error, passes string) string {
	switch {
	case err == nil:
		return passes
	case errors.Is(err, errNotRun):
		return err.Error()
	}
	reason, rest, _ := strings.Cut(err.Error(), "\n")
	if strings.HasSuffix(reason, ":") { // it only introduces the reason
		next, _, _ := strings.Cut(rest, "\n")
		reason += " " + strings.TrimSpace(next)
	}
	return failure + ": " + text.Markdown(reason)
}

// withRow returns a table with the row of a result added or replaced. It drops the rows of unknown programs.
func withRow(table string, r result) string {
	var rows []string
	passed := 0
	for _, p := range catalog {
		for line := range strings.Lines(r.row() + table) {
			if strings.HasPrefix(line, "| "+firstCell(p)) {
				rows = append(rows, line)
				if !strings.Contains(line, failure) {
					passed++
				}
				break
			}
		}
	}
	header := markdown.Header("program", "version", "the smoke test", "result", "power cut", "other code than on Linux")
	return fmt.Sprintf("\n**%d of %d programs pass.**\n\n%s%s\n", passed, len(rows), header, strings.Join(rows, ""))
}
