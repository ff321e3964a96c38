package knownfile

import (
	"fmt"
	"slices"
	"strings"

	"muster/checker"
	"muster/internal/base/verdict"
	"muster/internal/base/words"
	"muster/model/run"
)

// Count returns how many of a run's incidents each known failure has accepted, by its name, or nil if none has any.
func Count(verdicts []checker.Verdict) (counts map[string]int) {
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
	// hidesLostWrites is set if the entry can accept a lost write without saying so.
	hidesLostWrites bool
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
			t.entries[at].hidesLostWrites = hidesLostWrites(f) && !slices.Contains(known.Released, f.Name)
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

// Notes returns a line that names the known failures which did not occur, and one that warns of those which can accept
// a lost write without saying so. It omits a line that would name none.
func (t Tally) Notes() (lines []string) {
	var unmatched, wide []string
	for _, e := range t.entries {
		if e.incidents == 0 {
			unmatched = append(unmatched, e.name)
		}
		if e.hidesLostWrites {
			wide = append(wide, e.name)
		}
	}
	if len(unmatched) > 0 {
		lines = append(lines, "known failures that matched nothing: "+strings.Join(unmatched, ", "))
	}
	if len(wide) > 0 {
		lines = append(lines, fmt.Sprintf("warning: %s can accept a lost write; add symptoms to say what is known, "+
			"such as symptoms: [stale-read], or symptoms: [lost-write] if that is the bug", words.ListOf(wide)))
	}
	return lines
}

// hidesLostWrites reports whether an entry can accept a lost write, and does not list that symptom.
func hidesLostWrites(f run.KnownFailure) bool {
	onlySubscribers := f.MaxNodes != nil && *f.MaxNodes == 0
	if len(f.Symptoms) > 0 || f.Kind == string(checker.Late) || f.Subject != "" || onlySubscribers {
		return false
	}
	return slices.ContainsFunc(f.Properties, func(name string) bool {
		return slices.Contains(verdict.ShowLostWrites, checker.Property(name))
	})
}
