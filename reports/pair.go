package reports

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/difference"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/opening"
)

// Pair is what a comparison shows if each side is a single run of one scenario, or a trace file.
type Pair struct {
	// SameTrace is set if the traces are identical, bit for bit.
	SameTrace bool
	// BaseFolder and Folder hold the runs. They are empty if only traces are compared.
	BaseFolder, Folder run.Folder
	// Tables have the inputs and results that differ.
	Tables []opening.Table
}

// Limits on the characters and on the instance names in a table cell.
const (
	longestPairCell = 240
	maxNamed        = 4
)

// AddRuns completes c.Pair with two runs: what was changed, where their behaviour diverged, and how they ended.
func (c *Comparison) AddRuns(ctx context.Context, baseFolder, folder run.Folder) error {
	base, baseErr := readShownRun(ctx, baseFolder)
	changed, changedErr := readShownRun(ctx, folder)
	if err := cmp.Or(baseErr, changedErr); err != nil {
		return err
	}
	c.Pair.BaseFolder = baseFolder
	c.Pair.Folder = folder
	c.Pair.SameTrace = base.Run.TraceHash != "" && base.Run.TraceHash == changed.Run.TraceHash
	if !c.Pair.SameTrace {
		if err := c.addDivergences(base, changed); err != nil {
			return err
		}
	}
	if len(c.Exact.Differences) == 0 {
		c.Exact.Identical = 1
	}
	if c.Pair.SameTrace && c.Outcome == regression.Undecided && len(c.Suspicions) == 0 {
		c.Outcome = regression.NoWorse
	}
	was, is := base.lastLists(), changed.lastLists()
	c.Pair.addTable("What was changed", base.inputs(), changed.inputs())
	c.Pair.addTable("Verdicts", base.outcomes(), changed.outcomes())
	c.Pair.addTable("Figures", base.keyFigures(), changed.keyFigures())
	c.Pair.addTable("Listed at the end in only one run", listedOnly(was, is), listedOnly(is, was))
	c.Pair.addTable("How often nodes logged an event", base.eventCounts(), changed.eventCounts())
	c.addViolations(base, changed)
	return nil
}

// addViolations adds a note on each violation that no finding describes, once if both runs have it.
func (c *Comparison) addViolations(base, changed *shownRun) {
	was, is := base.violationsInWords(), changed.violationsInWords()
	for _, property := range propertiesIn(was) {
		where := "the base"
		if was[property] == is[property] {
			where = "both runs"
			delete(is, property)
		}
		c.Notes = append(c.Notes, fmt.Sprintf("In %s, %s is violated: %s", where, property, was[property]))
	}
	for _, f := range c.Findings() {
		if failure := f.Series[0].Failure; failure != nil {
			delete(is, failure.Property)
		}
	}
	for _, property := range propertiesIn(is) {
		c.Notes = append(c.Notes, fmt.Sprintf("In the changed run, %s is violated: %s", property, is[property]))
	}
}

func (s *shownRun) violationsInWords() map[verdict.Property]string {
	all := map[verdict.Property]string{}
	for _, v := range s.violated() {
		v.Expected = verdict.Holds // even an expected violation is described
		b := s.briefOf(v)
		all[v.Property] = fmt.Sprintf("%s. %s", v.Reason, b)
		if len(v.Incidents) == 0 { // its one item has the reason
			all[v.Property] = b.Items[0].Text
		}
	}
	return all
}

// clipped collapses white space and truncates two texts. Long ones lose their common beginning.
func clipped(base, changed string) (_, _ string) {
	base, changed = difference.Focused(strings.Join(strings.Fields(base), " "),
		strings.Join(strings.Fields(changed), " "))
	return words.Truncated(base, longestPairCell), words.Truncated(changed, longestPairCell)
}

// addTable adds a table of the entries that differ, if there are any.
func (p *Pair) addTable(caption string, base, changed map[string]string) {
	t := opening.Table{Captions: []string{caption}, Head: []string{"base", "changed"}}
	all := maps.Clone(base)
	maps.Copy(all, changed)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if base[name] != changed[name] {
			was, is := clipped(cmp.Or(base[name], "none"), cmp.Or(changed[name], "none"))
			t.Rows = append(t.Rows, opening.Row{
				Name: words.Truncated(name, longestPairCell), Cells: []opening.Cell{{Text: was}, {Text: is}},
			})
		}
	}
	if len(t.Rows) > 0 {
		p.Tables = append(p.Tables, t)
	}
}

// inputs returns what went into a run, by name.
func (s *shownRun) inputs() map[string]string {
	r := s.Run
	all := map[string]string{"seed": s.Seed(), "stage": r.Stage, "profile": r.Profile, "protocol": r.Protocol}
	all["node"] = "the default" // unless an option names another
	all["command"] = portable(r.Replay)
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

func (s *shownRun) outcomes() map[string]string {
	all := map[string]string{}
	for _, v := range s.Verdicts {
		all[string(v.Property)] = string(v.Outcome)
	}
	return all
}

func (s *shownRun) keyFigures() map[string]string {
	all := map[string]string{}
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

// lastLists returns the items in each node's last whole list of each service or store.
func (s *shownRun) lastLists() map[string][]string {
	last := map[string]*model.Record{}
	for _, o := range s.measured() {
		isList := slices.Contains([]model.Call{model.Observe, model.Range, model.Consume}, o.Invoked.Call)
		if isList && o.Completed.Phase == model.OK {
			last[targetOf(o)] = &o.Completed
		}
	}
	items := map[string][]string{}
	for where, answer := range last {
		for _, i := range answer.Instances {
			items[where] = append(items[where], i.Address())
		}
		if answer.Data != nil {
			for _, e := range answer.Data.Entries {
				items[where] = append(items[where], e.Key+"="+e.Value)
			}
		}
	}
	return items
}

// targetOf names the service or store of an operation, and its node: "orders at n1".
func targetOf(o *model.Operation) string {
	name := o.Invoked.Service.Name
	if o.Invoked.Data != nil {
		name = cmp.Or(o.Invoked.Data.Store, "store")
	}
	return name + " at " + cmp.Or(o.Completed.Node, o.Invoked.Node, "any node")
}

// listedOnly returns, for each list in some, the items that the same list in others lacks.
func listedOnly(some, others map[string][]string) map[string]string {
	only := map[string]string{}
	for where, items := range some {
		isShared := func(item string) bool { return slices.Contains(others[where], item) }
		names := slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(items))), isShared)
		if len(names) > maxNamed {
			names = append(names[:maxNamed], fmt.Sprintf("and %d more", len(names)-maxNamed))
		}
		only[where] = strings.Join(names, ", ")
	}
	return only
}
