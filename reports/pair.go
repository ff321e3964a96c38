package reports

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	"muster/checker/account"
	"muster/checker/regression"
	"muster/checker/signature"
	"muster/checker/verdict"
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
	// tables have the inputs and results that differ.
	tables []passage
}

// longestPairCell limits the characters of a table cell.
const longestPairCell = 240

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
	isProof := c.Pair.SameTrace && changed.whyUntested() == ""
	if isProof && c.Outcome == regression.Undecided && len(c.Suspicions) == 0 {
		c.Outcome = regression.NoWorse
	}
	c.Pair.addTable("What was changed:", base.inputs(), changed.inputs())
	was, is := base.outcomes(), changed.outcomes()
	c.Pair.addTable("Verdicts:", was, is)
	for _, v := range changed.Verdicts {
		if name := v.Property.Described(); v.Outcome == verdict.Violated && was[name] == is[name] {
			_, evidence := signature.FirstEvidence(changed.Run, v)
			c.Notes = append(c.Notes, fmt.Sprintf("In both runs, %s is %s: %s.", name, is[name], evidence))
		}
	}
	c.Pair.addTable("What clients saw:", base.longestHarms(), changed.longestHarms())
	return nil
}

// clipped collapses white space and truncates two texts. Long ones lose their common beginning.
func clipped(base, changed string) (_, _ string) {
	base, changed = difference.Focused(strings.Join(strings.Fields(base), " "),
		strings.Join(strings.Fields(changed), " "))
	return words.Truncated(base, longestPairCell), words.Truncated(changed, longestPairCell)
}

// addTable adds a table of the entries that differ, if there are any.
func (p *Pair) addTable(caption string, base, changed map[string]string) {
	t := opening.Table{Head: []string{"base", "changed"}}
	for _, name := range difference.Keys(base, changed) {
		if base[name] != changed[name] {
			was, is := clipped(cmp.Or(base[name], "none"), cmp.Or(changed[name], "none"))
			t.Rows = append(t.Rows, opening.Row{
				Name: words.Truncated(name, longestPairCell), Cells: []opening.Cell{{Text: was}, {Text: is}},
			})
		}
	}
	if len(t.Rows) > 0 {
		p.tables = append(p.tables, passage{Lead: caption, Table: t})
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

// outcomes returns each verdict in a word.
func (s *shownRun) outcomes() map[string]string {
	all := map[string]string{}
	for _, v := range s.Verdicts {
		all[v.Property.Described()] = v.Word()
	}
	return all
}

// longestHarms describes the longest harm of each kind.
func (s *shownRun) longestHarms() map[string]string {
	all := map[string]string{}
	for _, h := range account.LongestOfEachKind(cmp.Or(s.Figures.Account, &account.Account{}).Harms) {
		all[opening.KindOf(h)] = opening.WhatOf(h)
	}
	return all
}
