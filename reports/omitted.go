package reports

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// readOmitted returns what a run left out: what its system does not allow, and the faults that were skipped.
func readOmitted(folder run.Folder, verdicts []verdict.Verdict) ([]run.Omission, error) {
	omitted, err := folder.ReadOmissions(run.OmittedFile)
	plan, _ := folder.ReadPlan() // judging the run and writing its page report a damaged plan
	for _, fault := range plan.Injections {
		skipped := run.Omission{Kind: run.NotInjected, What: string(fault.Kind), Why: fault.Skipped}
		if fault.Skipped != "" && !slices.Contains(omitted, skipped) {
			omitted = append(omitted, skipped)
		}
	}
	if late := slices.DeleteFunc(plan.Injections, func(s run.Injection) bool { return s.Late == 0 }); len(late) > 0 {
		latest := slices.MaxFunc(late, func(a, b run.Injection) int { return cmp.Compare(a.Late, b.Late) })
		omitted = append(omitted, run.Omission{
			Kind: run.Changed, Why: "they waited for earlier steps", OfDefault: true,
			What: "the time of " + words.Counted(len(late), "step") + " by up to " + words.Tenths(latest.Late),
		})
	}
	return withRelevantTimers(omitted, verdicts), err
}

// withRelevantTimers puts the timers that may explain an incident of a run on its first screen, unless a missed
// objective names its timer already. It removes the others that the run has outlasted.
func withRelevantTimers(omitted []run.Omission, verdicts []verdict.Verdict) (kept []run.Omission) {
	isNamed := slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool {
		isMissed := v.Objective != nil && v.Outcome == verdict.Violated
		return isMissed && v.Objective.Measured != nil && v.Objective.Measured.Timer != nil
	})
	for _, o := range omitted {
		switch {
		case o.IsTimer() && slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool { return mayExplain(o, v) }):
			o.OfDefault = isNamed && o.Kind == run.Outlasted
		case o.Kind == run.Outlasted:
			continue
		}
		kept = append(kept, o)
	}
	return kept
}

// timedProperties are those on the state that timers remove.
var timedProperties = []verdict.Property{
	verdict.Converged, verdict.NoLoss, verdict.NoGhost, verdict.Expiry, verdict.Kept, verdict.Spread, verdict.AsWritten,
	verdict.Pushed, verdict.Listed,
}

// mayExplain reports whether a verdict has an incident that waits for a timer, or that lasts until it is due.
func mayExplain(timer run.Omission, v verdict.Verdict) bool {
	if v.Outcome != verdict.Violated || !slices.Contains(timedProperties, v.Property) {
		return false
	}
	return slices.ContainsFunc(v.Incidents, func(i verdict.Incident) bool {
		waits := i.Kind == verdict.Stuck && timer.Kind == run.MayCome
		return waits || i.To >= timer.Due
	})
}

// notableChanges returns an omission for each of muster's changes that a user must know of. They decide whether
// objectives are met, and are details in a run without any.
func notableChanges(changes []run.Change, hasObjectives bool) (omitted []run.Omission) {
	for _, change := range changes {
		o := run.Omission{Kind: run.Changed, What: change.Name + "=" + change.Value, Why: change.Why}
		o.OfDefault = !hasObjectives
		if change.Default != "" {
			o.What += " instead of " + change.Default
		}
		if change.Optional {
			o.Why = "muster's settings; cluster.defaults: server keeps the server's own"
		}
		if change.Notable {
			omitted = append(omitted, o)
		}
	}
	return omitted
}

// omissions sums up what several runs left out, with one line for each kind and reason.
type omissions struct {
	runs   int
	groups map[omissionKey]*omissionGroup
}

type omissionKey struct {
	kind run.OmissionKind
	why  string
	// isDetail is set if the user never asked for what was left out.
	isDetail bool
}

// label returns the words that begin the key's line. The kinds are stored, so they cannot be reworded.
func (k omissionKey) label() string {
	if k.kind == run.MayCome {
		return "may happen after the run"
	}
	return string(k.kind)
}

// inRuns returns " in 2 of 5 runs" if only some runs are affected, and otherwise "".
func inRuns(affected, all int) string {
	if affected == 0 || affected == all {
		return ""
	}
	return fmt.Sprintf(" in %d of %d runs", affected, all)
}

type omissionGroup struct {
	names []string
	// runs counts the runs that left out at least one of names.
	runs int
}

// omissionsOf sums up what the runs left out.
func omissionsOf(results ...Result) (o omissions) {
	for _, r := range results {
		o.addRun(r.Omitted)
	}
	return o
}

// unpromised counts the default checks that the run's system does not allow.
func (r Result) unpromised() (n int) {
	for _, o := range r.Omitted {
		if o.OfDefault && o.Kind == run.NotChecked {
			n++
		}
	}
	return n
}

// overviewOf counts runs, and sums up what they left out. It adds the scenarios that are missing from the folders that
// hold the runs, and from some further folders.
func overviewOf(results []Result, outs ...string) (_ runCount, _ omissions, failed error) {
	count, o := countRuns(results), omissionsOf(results...)
	for _, r := range results {
		outs = append(outs, filepath.Dir(string(r.Folder)))
	}
	for _, out := range slices.Compact(slices.Sorted(slices.Values(outs))) {
		notRun, err := run.Folder(out).ReadOmissions(run.NotRunFile)
		failed = errors.Join(failed, err)
		o.add(notRun)
		count.Omit(notRun)
	}
	return count, o, failed
}

func (o *omissions) addRun(omitted []run.Omission) {
	o.runs++
	for group := range o.add(omitted) {
		group.runs++
	}
}

// add records omissions without counting a run, and returns their groups.
func (o *omissions) add(omitted []run.Omission) map[*omissionGroup]bool {
	touched := map[*omissionGroup]bool{}
	for _, one := range omitted {
		group := entryOf(&o.groups, omissionKey{one.Kind, one.Why, one.OfDefault})
		if at, found := slices.BinarySearch(group.names, one.What); !found {
			group.names = slices.Insert(group.names, at, one.What)
		}
		touched[group] = true
	}
	return touched
}

// omissionOrder has the most important kind of omission first.
var omissionOrder = []run.OmissionKind{
	run.Interrupted, run.Undecided, run.NotRun, run.NotChecked, run.NotInjected, run.NotRequired, run.Imitated,
	run.Applied, run.Replaced, run.Changed, run.NotApplied,
}

// each calls do for each line. runs is from inRuns.
func (o omissions) each(do func(key omissionKey, names, runs string)) {
	for _, key := range slices.SortedFunc(maps.Keys(o.groups), func(a, b omissionKey) int {
		return cmp.Or(slices.Index(omissionOrder, a.kind)-slices.Index(omissionOrder, b.kind),
			cmp.Compare(a.why, b.why), cmp.Compare(a.kind, b.kind),
			slices.Compare(o.groups[a].names, o.groups[b].names), cmp.Compare(o.groups[a].runs, o.groups[b].runs))
	}) {
		group := o.groups[key]
		names := strings.Split(strings.Join(group.names, ", "), ", ") // one omission may name several properties
		for i, name := range names {
			if key.kind == run.NotChecked {
				names[i] = verdict.Property(name).Described()
			}
		}
		do(key, strings.Join(names, ", "), inRuns(group.runs, o.runs))
	}
}

// addTo adds a suite with a case for each line, unless nothing was left out. A gap is an error, and the other
// cases are skipped.
func (o omissions) addTo(all *junitSuites) {
	suite := junitSuite{Name: "left out", Time: junitTime(0)}
	o.each(func(key omissionKey, names, runs string) {
		if key.kind == run.Applied {
			return
		}
		one := suite.newCase(fmt.Sprintf("%s: %s", key.kind, names))
		result := &junitResult{Message: fmt.Sprintf("%s%s: %s", key.kind, runs, key.why)}
		if (run.Omission{Kind: key.kind}).IsGap() {
			result.Type = string(key.kind)
			one.Error = result
			return
		}
		one.Skipped = result
	})
	if len(suite.Cases) > 0 {
		all.add(suite)
	}
}

// OmissionLines returns a line for each kind of omission and reason, such as "not run: calm, split (the reason)".
func OmissionLines(omitted []run.Omission) (lines []string) {
	var o omissions
	o.add(omitted)
	o.each(func(key omissionKey, names, _ string) {
		lines = append(lines, fmt.Sprintf("%s: %s (%s)", key.label(), names, key.why))
	})
	return lines
}
