package reports

import (
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
	"muster/reports/opening"
)

// beforeAndAfter sets the first screens of one case and seed on both builds side by side. It only selects from what
// those screens say, and measures nothing.
type beforeAndAfter struct {
	// Faults names the faults that preceded a violation, or else all if they are few.
	Faults string
	// Before and After give the result of each run, and its worst harm. Each is empty if its run was not kept.
	Before, After string
	// Table has the worst harms of the changed build that are worse than those of the base.
	Table opening.Table
}

const (
	// maxContrasted limits the rows of the table, and maxEvents the events that preceded a violation.
	maxContrasted, maxEvents = 4, 2
)

func readBeforeAndAfter(f regression.Finding) (b beforeAndAfter) {
	after, isKept := readKept(f.Folder)
	if !isKept {
		return b
	}
	var events []string
	b.After, events = worstHarm(after, f)
	if before, hasBase := readKept(f.BaseFolder); hasBase {
		b.Before, _ = worstHarm(before, f)
		b.Table = contrasted(before.Figures.Account, after.Figures.Account)
	}
	b.Faults = sentences(events...)
	if faults := after.table(0).Faults; len(events) == 0 && len(faults) <= maxEvents {
		b.Faults = sentences(faults...)
	}
	return b
}

// readKept reads a run. A report is complete without it, so an error only leaves it out.
func readKept(folder run.Folder) (_ Result, isKept bool) {
	if folder == "" {
		return Result{}, false
	}
	r, err := ReadResult(folder)
	return r, err == nil
}

// worstHarm returns a run's result with the first item of its brief that fails it, and the events before that item.
// It prefers the property that a finding names.
func worstHarm(r Result, f regression.Finding) (text string, events []string) {
	b := r.brief()
	for _, s := range slices.Backward(f.Series) {
		if s.Failure == nil {
			continue
		}
		if v, isJudged := r.verdict(s.Failure.Property); isJudged && v.Outcome == verdict.Violated && !v.AsExpected() {
			b = r.briefOf(v)
		}
	}
	first := slices.IndexFunc(b.Items, brief.Item.Fails)
	switch {
	case first >= 0:
		worst := b.Items[first]
		for _, e := range worst.Before.Events[:min(len(worst.Before.Events), maxEvents)] {
			events = append(events, e.Text)
		}
		return sentences("Failed.", worst.Text, worst.Limit, worst.Violates), events
	case slices.ContainsFunc(b.Items, func(i brief.Item) bool { return i.Label == brief.Undecided }):
		return "No check failed, but not all were decided.", nil
	}
	return words.Capitalized(b.Result()) + ".", nil
}

func sentences(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), " ")
}

// minLonger is how much longer a harm must last to be shown.
const minLonger = time.Second

// contrasted returns the kinds of harm whose longest case is longer on the changed build, or that newly violate a
// guarantee. The worst come first. The accounts may be nil.
func contrasted(base, changed *account.Account) opening.Table {
	t := opening.Table{Head: []string{"before", "after"}}
	if base == nil || changed == nil {
		return t
	}
	inBase := account.LongestOfEachKind(base.Harms)
	for _, is := range account.LongestOfEachKind(changed.Harms) {
		var was account.Harm
		before := "none"
		if at := slices.IndexFunc(inBase, is.IsLike); at >= 0 {
			was = inBase[at]
			before = opening.WhatOf(was)
		}
		violates := func(h account.Harm) bool { return h.IsLike(is) && h.Standing == account.Violated }
		isNewViolation := slices.ContainsFunc(changed.Harms, violates) && !slices.ContainsFunc(base.Harms, violates)
		if isWorse := isNewViolation || is.Length >= was.Length+minLonger; isWorse && len(t.Rows) < maxContrasted {
			cells := []opening.Cell{{Text: before}, {Text: opening.WhatOf(is)}}
			t.Rows = append(t.Rows, opening.Row{Name: opening.KindOf(is), Cells: cells})
		}
	}
	return t
}
