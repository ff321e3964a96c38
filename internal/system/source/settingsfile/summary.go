package settingsfile

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/internal/base/words"
	"muster/model/run"
)

// The most names that a summary shows for one topic of replaced settings, and for one reason of the others.
const maxReplaced, maxUnused = 3, 12

// Summary says what became of the file's settings, in a run with some nodes. applied holds those of Safe that the nodes
// have.
func (f File) Summary(applied map[string]string, nodes int) (lines []run.Omission) {
	add := func(kind run.OmissionKind, what, why string) {
		lines = append(lines, run.Omission{Kind: kind, What: what, Why: why})
	}
	for _, name := range slices.Sorted(maps.Keys(applied)) {
		add(run.Applied, name+"="+applied[name], "from "+f.Path)
	}
	if len(applied) == 0 {
		add(run.Applied, "no setting", "none of "+f.Path+" takes effect")
	}
	for _, topic := range slices.Sorted(maps.Keys(f.replaced)) {
		add(run.Replaced, fmt.Sprintf("%s [%s]", topic, firstOf(f.replaced[topic], maxReplaced)),
			"muster starts a cluster of its own")
	}
	for _, why := range slices.Sorted(maps.Keys(f.unused)) {
		add(run.NotApplied, firstOf(f.unused[why], maxUnused), why)
	}
	if f.unnamed > 0 {
		add(run.NotApplied, words.Counted(f.unnamed, "other setting"),
			"muster does not show an unusual name, which may be part of a secret")
	}
	if f.Members > 0 && f.Members != nodes {
		add(run.NotApplied, "the file's "+words.Counted(f.Members, "member"),
			"the scenario has "+words.Counted(nodes, "node")+"; if your cluster has not, set cluster.nodes")
	}
	return lines
}

// firstOf lists at most limit names, and counts the others.
func firstOf(names []string, limit int) string {
	if len(names) <= limit+1 {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
}
