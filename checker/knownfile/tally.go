package knownfile

import (
	"fmt"
	"slices"
	"strings"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Count returns how many of a run's incidents each known failure has accepted, by its name, or nil if none has any.
func Count(verdicts []verdict.Verdict) (counts map[string]int) {
	for _, i := range checker.Incidents(verdicts) {
		if i.Known == "" {
			continue
		}
		if counts == nil {
			counts = map[string]int{}
		}
		counts[i.Known]++
	}
	return counts
}

// Tally counts the known failures of several runs. The zero value is ready to use.
type Tally struct{ entries []entry }

type entry struct {
	name, reason    string
	incidents, runs int
}

// Add adds a run that was judged with some known failures. counts comes from Count.
func (t *Tally) Add(known run.Known, counts map[string]int) {
	for _, f := range known.Failures {
		if counts[f.Name] == 0 && slices.Contains(known.Released, f.Name) {
			continue // users cannot remove such an entry
		}
		at := slices.IndexFunc(t.entries, func(e entry) bool { return e.name == f.Name })
		if at < 0 {
			at = len(t.entries)
			t.entries = append(t.entries, entry{name: f.Name, reason: f.Reason})
		}
		t.entries[at].incidents += counts[f.Name]
		t.entries[at].runs += min(counts[f.Name], 1)
	}
}

// Lines returns a line for each known failure that occurred, and then those of Notes.
func (t Tally) Lines() (lines []string) {
	for _, e := range t.entries {
		if e.incidents > 0 {
			lines = append(lines, fmt.Sprintf("known failure %s, %s in %s: %s", e.name,
				words.Counted(e.incidents, "incident"), words.Counted(e.runs, "run"),
				strings.Join(strings.Fields(e.reason), " ")))
		}
	}
	return append(lines, t.Notes()...)
}

// Notes returns a line that names the known failures which did not occur, if there are any.
func (t Tally) Notes() []string {
	var unmatched []string
	for _, e := range t.entries {
		if e.incidents == 0 {
			unmatched = append(unmatched, e.name)
		}
	}
	if len(unmatched) == 0 {
		return nil
	}
	return []string{"known failures that matched nothing: " + strings.Join(unmatched, ", ")}
}
