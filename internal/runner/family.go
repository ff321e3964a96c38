package runner

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"time"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/system/fit"
	"muster/model/run"
	"muster/scenarios"
)

// maxFailures is the number of failed trials after which a family stops. One bug can fail hundreds.
const maxFailures = 3

// severity orders the results of trials.
type severity int

const (
	passed severity = iota
	knownFailure
	undecided
	// onlyAsserted says less than harm to clients, which a later trial may show.
	onlyAsserted
	failed
)

func severityOf(r Result) severity {
	showsHarm := func(v verdict.Verdict) bool {
		return !v.AsExpected() && v.Outcome != verdict.Undecided && v.Property != verdict.Asserted
	}
	switch code := r.ExitCode(); {
	case slices.ContainsFunc(r.Verdicts, showsHarm):
		return failed
	case code == exit.Unexpected:
		return onlyAsserted
	case code != exit.OK:
		return undecided
	case slices.ContainsFunc(r.Verdicts, func(v verdict.Verdict) bool { return v.Known }):
		return knownFailure
	}
	return passed
}

// tallier counts the outcomes of a family's trials.
type tallier struct {
	run.Tally
	// kept holds the trials that get a folder.
	kept []outcome
	// failures counts the failed trials. Less severe ones do not stop a family, since a failure may follow.
	failures int
	// done and all are simulated times, for the progress.
	done, all time.Duration
	err       error
	// isHalted is set once Runner.afterTrial has stopped the family.
	isHalted bool
}

// family runs the trials of a family in memory, and then makes the worst again in the job's folder. So the result fails
// if any trial does, and the folder can be replayed, shrunk and explained like any other.
func (r Runner) family(ctx context.Context, j scenarios.Job) Result {
	if r.System == nil || r.Stage() != scenarios.StageSimulated {
		return Result{Job: j, Err: fmt.Errorf("%s is a family of runs, and needs simulated machines", j.Scenario.Name)}
	}
	e, err := r.expand(ctx, j)
	if err != nil {
		return Result{Job: j, Err: err}
	}
	return e.tally(ctx, j)
}

// tally makes all trials, and stores what came of them in the job's folder.
func (e expansion) tally(ctx context.Context, j scenarios.Job) Result {
	var t tallier
	t.Tally = run.Tally{Format: run.TallyFormat, Claim: e.family.Claim, Unit: e.family.Unit, Members: e.hash()}
	t.Limits = e.family.Limits
	for _, member := range e.family.Members() {
		claim := member.Scenario.Claim
		if !slices.ContainsFunc(e.members, func(m fit.Member) bool { return m.Scenario.Claim == claim }) {
			t.Skipped = append(t.Skipped, claim)
		}
	}
	t.Inapplicable = len(t.Skipped)
	members := t.try(ctx, e, j, e.asTrials())
	if e.family.Branches != nil {
		t.FailedSurveys = len(slices.DeleteFunc(slices.Clone(members), func(o outcome) bool {
			return severityOf(o.Result) <= knownFailure
		}))
		t.try(ctx, e, j, e.branches(members))
	}
	if err := ctx.Err(); err != nil {
		return Result{Job: j, Err: err}
	}
	hasFailed := func(o outcome) bool { return severityOf(o.Result) >= onlyAsserted }
	if t.isHalted && !slices.ContainsFunc(t.kept, hasFailed) { // the next command would take it for finished
		return Result{}
	}
	slices.SortStableFunc(t.kept, func(a, b outcome) int {
		return cmp.Compare(severityOf(b.Result), severityOf(a.Result))
	})
	first := members[max(0, slices.IndexFunc(members, outcome.isApplicable))]
	result := e.keep(ctx, j, t.Tally, t.kept[:min(len(t.kept), maxFailures)], first)
	result.Err = cmp.Or(t.err, result.Err)
	return result
}

// try runs trials and counts them. It returns the outcomes of the members among them.
func (t *tallier) try(ctx context.Context, e expansion, j scenarios.Job, trials []trial) (members []outcome) {
	isSurvey := e.family.Branches != nil && t.Runs == 0
	for _, planned := range trials {
		t.all += planned.Scenario.Lasts
		t.atPlaces(planned, func(p *run.Place) { p.Trials++ })
	}
	limit := maxFailures
	if e.OneFailure {
		limit = 1
	}
	isEnough := func() bool { return t.failures == limit || t.err != nil || t.isHalted }
	wanted, cancel := context.WithCancel(ctx)
	defer cancel()
	for o := range e.run(wanted, trials, isEnough) {
		if isEnough() { // the result must not depend on how many workers had started a trial
			continue
		}
		t.count(o)
		if !isEnough() && e.afterTrial != nil { // the last failure gets its folder first
			t.isHalted = !e.afterTrial(o.Result)
		}
		if isEnough() {
			cancel()
		}
		if !o.isBranch {
			members = append(members, o)
		}
		if t.done += o.Scenario.Lasts; !isSurvey {
			execution.ReportProgress(ctx, j, t.done, t.all)
		}
	}
	t.Stopped = t.done < t.all
	return members
}

func (t *tallier) count(o outcome) {
	if o.Err != nil {
		t.err = fmt.Errorf("trying %q: %w", o.Scenario.Claim, o.Err)
	}
	if !o.isApplicable() {
		t.Inapplicable++
		t.atPlaces(o.trial, func(p *run.Place) { p.Trials-- })
		return
	}
	t.Runs++
	rank := severityOf(o.Result)
	t.atPlaces(o.trial, func(p *run.Place) {
		p.Made++
		p.Faults = slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.Faults, o.Faults))))
		if rank > knownFailure {
			p.Failed++
		}
	})
	if rank == failed {
		t.failures++
	}
	if rank > passed {
		t.kept = append(t.kept, o)
	}
}

// atPlaces calls change for each place of a trial, and first adds those that are new.
func (t *tallier) atPlaces(of trial, change func(*run.Place)) {
	for _, name := range of.Places {
		i := slices.IndexFunc(t.Places, func(p run.Place) bool { return p.Name == name })
		if i < 0 {
			i = len(t.Places)
			t.Places = append(t.Places, run.Place{Name: name, Target: of.Target, Source: of.Site.Source()})
		}
		change(&t.Places[i])
	}
}

// keep makes failed trials again, with folders, and stores the tally. Without any, it makes first again.
func (e expansion) keep(
	ctx context.Context, j scenarios.Job, tally run.Tally, failures []outcome, first outcome,
) Result {
	for i, o := range failures {
		folder := "."
		if i > 0 {
			folder = path.Join(run.TrialsFolder, strconv.Itoa(i+1))
		}
		tally.Failures = append(tally.Failures, run.FailedTrial{Claim: o.Scenario.Claim, Folder: folder})
	}
	if len(failures) > 0 {
		first = failures[0]
	}
	further := e.Runner
	further.Done = nil
	further.Verify = false
	worst := e.Runner
	worst.Done = func(ctx context.Context, result *Result) {
		for i := 1; i < len(failures) && result.Judged; i++ {
			again := further.one(ctx, e.job(failures[i], run.Folder(j.Folder.Path(tally.Failures[i].Folder))))
			result.Err = errors.Join(result.Err, again.Err)
		}
		repeats := result.Run.TraceHash == first.Run.TraceHash && result.ExitCode() == first.ExitCode()
		if result.Judged && result.Err == nil && !repeats {
			result.Err = errors.Join(result.Err, fmt.Errorf("a trial did not repeat exactly: %s", first.Scenario.Claim))
		}
		if result.Judged && result.Err == nil { // without a tally, the next command runs the family again
			result.Tally = &tally
			result.Err = j.Folder.WriteJSON(run.TallyFile, tally)
		}
		result.Job = j
		if e.Done != nil {
			e.Done(ctx, result)
		}
	}
	return worst.one(execution.WithProgress(ctx, nil), e.job(first, j.Folder))
}

func (e expansion) job(o outcome, folder run.Folder) scenarios.Job {
	return scenarios.Job{Scenario: o.Scenario, Seed: e.seed, Folder: folder, Omitted: e.members[o.member].Omitted}
}

// hash identifies the members.
func (e expansion) hash() string {
	sum := sha256.New()
	for _, m := range e.members {
		text, _ := m.Scenario.JSON() // its run reports the error
		sum.Write(text)
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// keptTrial returns the job of the run that a family has left in its folder. It returns false if that is from other
// members, or if the family stopped sooner than it would now.
func (r Runner) keptTrial(ctx context.Context, j scenarios.Job, made run.Run) (scenarios.Job, bool) {
	tally, _ := j.Folder.ReadTally() // the family is run again
	e, err := r.expand(ctx, j)
	if tally == nil || err != nil || tally.Members != e.hash() {
		return j, false
	}
	if tally.Stopped && !r.OneFailure && len(tally.Failures) < maxFailures {
		return j, false
	}
	j.Scenario, err = scenarios.Parse(made.Details)
	j.Scenario.Known = e.members[0].Scenario.Known
	return j, err == nil
}
