package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/text"

	"muster/checker"
	"muster/internal/base/words"
	"muster/model/run"
)

// maxIncidents is how many of a run's incidents the terminal and the page show. verdicts.json has all.
const maxIncidents = 3

// shownIncidents are the incidents that a reader sees, and the number of the others.
type shownIncidents struct {
	Shown []checker.Incident
	More  int
}

// showIncidents returns the first incident of each kind among some verdicts, and as many others as fit.
func showIncidents(verdicts []checker.Verdict) shownIncidents {
	all := checker.Incidents(verdicts)
	total := len(all)
	for n := total - 1; n > 0 && len(all) > maxIncidents; n-- {
		if all[n].Kind == all[n-1].Kind {
			all = slices.Delete(all, n, n+1)
		}
	}
	return shownIncidents{all, total - len(all)}
}

// incidentText describes an incident with its properties.
func incidentText(i checker.Incident) string {
	var names []string
	for _, property := range checker.Properties {
		if slices.Contains(i.Properties, property) {
			names = append(names, string(property))
		}
	}
	return fmt.Sprintf("%s Violates %s.", i, words.ListOf(names))
}

// lines returns the incidents for a terminal, each after its kind.
func (s shownIncidents) lines() (lines []string) {
	const indent = len("  wrong  ")
	for _, i := range s.Shown {
		label := "  " + escaped(i.Kind)
		for line := range strings.Lines(text.WrapSoft(escaped(incidentText(i)), tableWidth-indent)) {
			lines, label = append(lines, fmt.Sprintf("%-*s%s", indent, label, strings.TrimRight(line, " \n"))), ""
		}
	}
	if s.More > 0 {
		lines = append(lines, fmt.Sprintf("  %s in %s", words.Counted(s.More, "more incident"), run.VerdictsFile))
	}
	return lines
}
