package reports

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/markdown"
	"muster/model/run"
	"muster/model/words"
)

// Limits on the characters and on the instance names in a table cell.
const (
	longestPairCell = 240
	maxNamed        = 4
)

// WritePair compares two runs of one seed in Markdown: what was changed, where their behaviour diverged, and the
// results. partings are further divergences that the caller found, such as that of the traces.
func WritePair(ctx context.Context, w io.Writer, one, other run.Folder, partings ...Parting) error {
	a, err := readShownRun(ctx, one)
	if err != nil {
		return err
	}
	b, err := readShownRun(ctx, other)
	if err != nil {
		return err
	}
	var text strings.Builder
	fmt.Fprintf(&text, "\n## The two runs side by side\n\nA is %s, B is %s.\n",
		codeSpan(string(one)), codeSpan(string(other)))
	writeDiffering(&text, "What was changed", a.inputs(), b.inputs())
	if a.Run.TraceHash != "" && a.Run.TraceHash == b.Run.TraceHash {
		text.WriteString("\nThe two runs are identical, bit for bit.\n")
	} else if err := writePartings(&text, a, b, partings); err != nil {
		return err
	}
	if !writeDiffering(&text, "Results", a.outcomes(), b.outcomes()) {
		text.WriteString("\nBoth runs have the same verdicts.\n")
	}
	writeViolations(&text, a, b)
	endA, endB := a.lastLists(), b.lastLists()
	writeDiffering(&text, "Listed at the end in only one run", listedOnly(endA, endB), listedOnly(endB, endA))
	writeDiffering(&text, "How often nodes logged an event", a.eventCounts(), b.eventCounts())
	_, err = io.WriteString(w, bounded(text.String(), "The reports of the two runs have the details."))
	return err
}

// writeViolations describes each violation, once if both runs have it, and how to replay a run that has one.
func writeViolations(text *strings.Builder, a, b *shownRun) {
	described := [2][]string{a.violationsInWords(), b.violationsInWords()}
	for side, s := range []*shownRun{a, b} {
		for _, words := range described[side] {
			if !slices.Contains(described[1-side], words) {
				fmt.Fprintf(text, "\nIn %c, %s\n", 'A'+side, cell(words))
			} else if side == 0 {
				fmt.Fprintf(text, "\nIn both, %s\n", cell(words))
			}
		}
		if len(described[side]) > 0 && s.Run.Replay != "" {
			fmt.Fprintf(text, "\nReplay %c: %s\n", 'A'+side, codeSpan(portable(s.Run.Replay)))
		}
	}
}

func (s *shownRun) violationsInWords() (all []string) {
	for _, v := range s.Verdicts {
		if v.Outcome == verdict.Violated {
			v.Expected = verdict.Holds // even an expected violation is described
			b := s.briefOf(v)
			text := fmt.Sprintf("%s. %s", v.Reason, b)
			if len(v.Incidents) == 0 { // its one item has the reason
				text = b.Items[0].Text
			}
			all = append(all, fmt.Sprintf("%s is violated: %s", v.Property, text))
		}
	}
	return all
}

func writePartings(text *strings.Builder, a, b *shownRun, partings []Parting) error {
	partings = append(unsharedEvents(a, b), partings...)
	var identical []string
	for _, respect := range respects {
		if p, parted := firstParting(respect.acts(a), respect.acts(b)); parted {
			p.Respect = respect.name
			partings = append(partings, p)
		} else {
			identical = append(identical, respect.name)
		}
	}
	for i, p := range partings {
		said := clippedApart(p.A, p.B)
		partings[i].A, partings[i].B = said[0], said[1]
	}
	sent, covered, err := compareMessages(a, b)
	if err != nil {
		return err
	}
	if covered != "" && len(sent) == 0 {
		identical = append(identical, "messages "+covered)
	}
	partings = append(sent, partings...)
	slices.SortStableFunc(partings, func(p, q Parting) int { return cmp.Compare(p.At, q.At) })
	text.WriteString("\n### Where they diverged\n\nThe first difference in each respect. Once two runs have " +
		"diverged, their random choices differ too.\n")
	for _, p := range partings {
		fmt.Fprintf(text, "\n- **%s**, %s\n", words.Seconds(p.At), cell(p.Respect))
		for side, s := range []*shownRun{a, b} {
			page := url.URL{Path: filepath.ToSlash(s.Folder.Path(run.ReportFile))}
			fmt.Fprintf(text, "  - %c: %s [timeline](%s#timeline?at=%.6f)\n",
				'A'+side, codeSpan([]string{p.A, p.B}[side]), &page, p.At.Seconds())
		}
	}
	if len(identical) > 0 {
		fmt.Fprintf(text, "\nIdentical to the end, except for timing: %s.\n", strings.Join(identical, "; "))
	}
	if covered == "" && a.Run.TraceHash != "" && b.Run.TraceHash != "" { // live runs have no messages
		text.WriteString("\nMessages were not compared: `muster compare --messages` decodes them, " +
			"and shows the first that differs.\n")
	}
	return nil
}

// clipped collapses white space and truncates text to longestPairCell.
func clipped(text string) string {
	return words.Truncated(strings.Join(strings.Fields(text), " "), longestPairCell)
}

// clippedApart clips two texts. If they would then look the same, it elides the middle of their common prefix.
func clippedApart(a, b string) [2]string {
	x, y, shared := []rune(a), []rune(b), 0
	for shared < min(len(x), len(y)) && x[shared] == y[shared] {
		shared++
	}
	const kept = longestPairCell / 3
	if shared > 2*kept && clipped(a) == clipped(b) {
		start := string(x[:kept]) + "…"
		a, b = start+string(x[shared-kept:]), start+string(y[shared-kept:])
	}
	return [2]string{clipped(a), clipped(b)}
}

// emphasized starts the names of the entries that writeDiffering shows first, in bold.
const emphasized = "\x00"

// writeDiffering writes a table of the entries that differ, and reports whether there are any.
func writeDiffering(text *strings.Builder, title string, a, b map[string]string) bool {
	all := maps.Clone(a)
	maps.Copy(all, b)
	maps.DeleteFunc(all, func(name, _ string) bool { return a[name] == b[name] })
	if len(all) > 0 {
		fmt.Fprintf(text, "\n### %s\n\n%s", title, markdown.Header("", "A", "B"))
	}
	shown := func(value string) string { return cell(cmp.Or(value, "none")) }
	for _, name := range slices.Sorted(maps.Keys(all)) {
		values := clippedApart(a[name], b[name])
		label := shown(clipped(strings.TrimPrefix(name, emphasized)))
		if strings.HasPrefix(name, emphasized) {
			label = "**" + label + "**"
		}
		text.WriteString(markdown.Row(label, shown(values[0]), shown(values[1])))
	}
	return len(all) > 0
}

// inputs returns what went into a run, by name.
func (s *shownRun) inputs() map[string]string {
	r := s.Run
	all := map[string]string{"seed": s.Seed(), "stage": r.Stage, "profile": r.Profile, "protocol": r.Protocol}
	all["node"] = "the default" // unless an option names another
	maps.Copy(all, r.Options)
	for name, version := range r.Versions {
		all["version of "+name] = version
	}
	for _, g := range r.Guests {
		all["build of "+g.Name] = fmt.Sprintf("%.12s", g.SHA256)
	}
	var scenario map[string]json.RawMessage
	_ = json.Unmarshal(r.Details, &scenario) // details are optional
	for name, part := range scenario {
		all["scenario's "+name] = string(part)
	}
	return all
}

// outcomes returns a run's verdicts and key figures, by name.
func (s *shownRun) outcomes() map[string]string {
	all := map[string]string{}
	for _, v := range s.Verdicts {
		all[emphasized+string(v.Property)] = string(v.Outcome)
	}
	for _, figure := range keyFigures(s.Figures) {
		all[figure.Name] = figure.Value
	}
	return all
}

func (s *shownRun) eventCounts() map[string]string {
	counts, texts := map[string]int{}, map[string]string{}
	for _, e := range s.events {
		if notable(e.Name) {
			counts[e.Name]++
			texts[e.Name] = fmt.Sprint(counts[e.Name])
		}
	}
	return texts
}

// lastLists returns each node's last whole list of each service or store.
func (s *shownRun) lastLists() map[string]model.Record {
	last := map[string]model.Record{}
	for _, o := range s.measured() {
		call := o.Invoked.Call
		if o.Completed.Phase == model.OK && (call == model.Observe || call == model.Range || call == model.Consume) {
			last[collectionOf(o.Invoked)+" at "+cmp.Or(o.Completed.Node, o.Invoked.Node, "any node")] = o.Completed
		}
	}
	return last
}

// listedOnly returns, for each list in some, the items that the same list in others lacks.
func listedOnly(some, others map[string]model.Record) map[string]string {
	only := map[string]string{}
	for where, answer := range some {
		listed := listedBy(answer)
		for name := range listedBy(others[where]) {
			delete(listed, name)
		}
		names := slices.Sorted(maps.Keys(listed))
		if len(names) > maxNamed {
			names = append(names[:maxNamed], fmt.Sprintf("and %d more", len(names)-maxNamed))
		}
		only[where] = strings.Join(names, ", ")
	}
	return only
}
