package reports

import (
	"fmt"
	"slices"
	"strings"

	"muster/model/run"
	"muster/model/words"
)

// takeSettings returns the summary of the runs' settings files for a terminal, and the results without the omissions
// that it shows. The summary is empty if no run had such a file.
func takeSettings(results []Result) (summary string, rest []Result) {
	var all omissions
	for _, r := range results {
		var taken []run.Omission
		if slices.ContainsFunc(r.Omitted, func(o run.Omission) bool { return o.OfSettings }) {
			taken, r.Omitted = partition(r.Omitted, func(o run.Omission) bool {
				isDetail := o.OfDefault && r.hasObjectives() // see notableChanges
				isChange := o.Kind == run.Changed && !isDetail
				return o.OfSettings || isChange
			})
		}
		all.addRun(taken)
		rest = append(rest, r)
	}
	return all.table(), rest
}

// SettingsSummary returns what became of the settings of a file, and muster's notable changes, for a terminal. It is
// empty if there is nothing to say.
func SettingsSummary(omitted []run.Omission, changes []run.Change) string {
	var all omissions
	all.add(slices.DeleteFunc(slices.Clone(omitted), func(o run.Omission) bool { return !o.OfSettings }))
	all.add(notableChanges(changes, false))
	return all.table()
}

// table returns the omissions under a title, with their kinds in a column, or "" if there are none.
func (o omissions) table() string {
	const margin = len("  " + run.NotApplied + "  ")
	var lines []string
	var previous run.OmissionKind
	o.each(func(key omissionKey, names, runs string) {
		label := key.kind
		if label == previous {
			label = ""
		}
		previous = key.kind
		text := words.VisibleLine(fmt.Sprintf("%s%s (%s)", names, runs, key.why))
		lines = append(lines, words.Hanging(fmt.Sprintf("%-*s", margin, "  "+label), text, words.Width)...)
	})
	if len(lines) == 0 {
		return ""
	}
	return "Settings:\n" + strings.Join(lines, "\n") + "\n\n"
}
