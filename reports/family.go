package reports

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"

	"muster/checker/exit"
	"muster/checker/measure"
	"muster/model/run"
	"muster/reports/brief"
)

// The folder of a family holds one of its trials. If that has failed, it is shown like any run. Otherwise it stands
// only for the verdicts of all trials, and the tally takes the place of its figures.

// isPassedFamily reports whether the result is that of a family in which every trial has passed.
func (r Result) isPassedFamily() bool {
	stillPasses := r.ExitCode() == exit.OK // its run may have been judged again
	return r.Tally != nil && len(r.Tally.Failures) == 0 && stillPasses
}

// asFamily returns the result without what is true of one trial only. It does not change other results.
func (r Result) asFamily() Result {
	if r.Tally == nil {
		return r
	}
	r.Run.Protocol = "" // a family has trials with each
	if r.isPassedFamily() {
		r.Run.Claim = r.Tally.Claim
		r.Run.Cost = run.Cost{}
		r.Figures = measure.Figures{Format: r.Figures.Format}
		r.Omitted = slices.DeleteFunc(r.Omitted, func(o run.Omission) bool { return o.Kind == run.NotInjected })
	}
	return r
}

// familyPage is what the template family.html shows.
type familyPage struct {
	run.Run
	Tally   run.Tally
	Subject string
	// Failures link to their pages.
	Failures []pair
	// Notes say what was excused or not judged in the run that the folder holds.
	Notes []brief.Note
	// Targets sum up the places by their class. In both lists, the failed ones come first.
	Targets []familyTarget
	Places  []run.Place
	// Untried counts the places at which runs were planned, but not all made. Untouched counts those at which no
	// fault had anything to disturb.
	Untried, Untouched int
	// Surveys counts the runs that have only listed places.
	Surveys int
	Served  bool
}

// familyTarget is the sum of some places.
type familyTarget struct {
	run.Place
	// Tried counts the places with a run.
	Places, Tried int
}

// showFamily returns what a page says of the run's family, or nil if it has none.
func (r Result) showFamily() *familyPage {
	if r.Tally == nil {
		return nil
	}
	p := &familyPage{Run: r.Run, Tally: *r.Tally, Subject: r.subject().Value, Surveys: r.Tally.Runs}
	p.Notes = append(caveats(r), partlyChecked([]Result{r})...)
	for _, failure := range r.Tally.Failures {
		p.Failures = append(p.Failures, pair{failure.Claim, path.Join(failure.Folder, run.ReportFile)})
	}
	for _, place := range r.Tally.Places {
		p.add(place)
	}
	slices.SortFunc(p.Targets, func(a, b familyTarget) int {
		return cmp.Or(cmp.Compare(b.Failed, a.Failed), cmp.Compare(a.Name, b.Name))
	})
	p.Places = slices.SortedStableFunc(slices.Values(r.Tally.Places), func(a, b run.Place) int {
		return cmp.Compare(b.Failed, a.Failed)
	})
	return p
}

// add counts a place in its target.
func (p *familyPage) add(place run.Place) {
	name := cmp.Or(place.Target, "all "+p.Tally.Unit)
	i := slices.IndexFunc(p.Targets, func(t familyTarget) bool { return t.Name == name })
	if i < 0 {
		i = len(p.Targets)
		p.Targets = append(p.Targets, familyTarget{Place: run.Place{Name: name}})
	}
	sum := &p.Targets[i]
	sum.Places++
	sum.Tried += min(place.Made, 1)
	sum.Trials += place.Trials
	sum.Made += place.Made
	p.Surveys -= place.Made
	sum.Failed += place.Failed
	sum.Faults = slices.Compact(slices.Sorted(slices.Values(slices.Concat(sum.Faults, place.Faults))))
	switch {
	case place.Trials == 0:
		p.Untouched++
	case place.Made < place.Trials:
		p.Untried++
	}
}

// writeFurtherFailures writes the pages of the trials below a family's folder.
func (r Result) writeFurtherFailures(ctx context.Context) (err error) {
	further, _ := run.Find(r.Folder.Path(run.TrialsFolder)) // there may be none
	for _, folder := range further {
		err = errors.Join(err, WriteRun(ctx, folder))
	}
	return err
}
