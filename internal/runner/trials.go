package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"

	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/fit"
	"muster/model/pool"
	"muster/scenarios"
	"muster/sim/trace"
)

// ahead is how many trials may wait for each worker. Each fork holds a copy of the memory that it has changed.
const ahead = 4

// expansion is a family that has been fitted to a system, with a seed.
type expansion struct {
	Runner
	family  scenarios.Family
	seed    uint64
	members []fit.Member
}

// expand fits the family of a job to the system.
func (r Runner) expand(ctx context.Context, j scenarios.Job) (expansion, error) {
	family, _ := j.Scenario.Family()
	return r.fit(ctx, family, j.Seed)
}

func (r Runner) fit(ctx context.Context, family scenarios.Family, seed uint64) (expansion, error) {
	members, err := fit.Members(r.System.Description, family)
	if err != nil {
		return expansion{}, err
	}
	var all []scenarios.Scenario
	for i := range members {
		members[i].Scenario.Known = r.System.Spec.KnownFor(members[i].Scenario)
		all = append(all, members[i].Scenario)
	}
	able, _, err := r.System.Supported(ctx, all, io.Discard)
	members = slices.DeleteFunc(members, func(m fit.Member) bool {
		return !slices.ContainsFunc(able, func(s scenarios.Scenario) bool { return s.Claim == m.Scenario.Claim })
	})
	if len(members) == 0 {
		err = cmp.Or(err, fmt.Errorf("no run of %s applies to %s", family.Name, r.System.Server.Name))
	}
	return expansion{r, family, seed, members}, err
}

// Trial is a fitted trial.
type Trial struct {
	scenarios.Trial
	// Survey is the claim of the member from whose run it branches. It is empty for a member.
	Survey string
	// Failed is set for a member that has no branches because its survey has not passed.
	Failed bool
}

// Trials returns the trials of a family with a seed: the members, and then their branches. It runs the members if the
// family has branches. A member that fails has none. survey, if not empty, selects the one member with that claim.
func (r Runner) Trials(ctx context.Context, f scenarios.Family, seed uint64, survey string) (trials []Trial, _ error) {
	e, err := r.fit(ctx, f, seed)
	if err != nil {
		return nil, err
	}
	e.members = slices.DeleteFunc(e.members, func(m fit.Member) bool {
		return survey != "" && m.Scenario.Claim != survey
	})
	all := e.asTrials()
	hasFailed := make([]bool, len(e.members))
	if e.family.Branches != nil {
		surveys := slices.Collect(e.run(ctx, all, func() bool { return false }))
		for _, survey := range surveys {
			if survey.Err != nil {
				return nil, survey.Err
			}
			hasFailed[survey.member] = !survey.Judged || severityOf(survey.Result) > knownFailure
		}
		all = append(all, e.branches(surveys)...)
	}
	for _, t := range all {
		fitted := Trial{Trial: t.Trial, Failed: hasFailed[t.member]}
		if t.isBranch {
			fitted.Survey = e.members[t.member].Scenario.Claim
		}
		trials = append(trials, fitted)
	}
	return trials, ctx.Err()
}

// trial is a member, or a branch of one.
type trial struct {
	scenarios.Trial
	// member is an index into expansion.members.
	member   int
	isBranch bool
}

func (e expansion) asTrials() (trials []trial) {
	for i, m := range e.members {
		trials = append(trials, trial{Trial: m.Trial, member: i})
	}
	return trials
}

// outcome is what came of a trial.
type outcome struct {
	trial
	Result
	// sites are those that a member has reached, if its family has branches.
	sites []scenarios.Site
}

func (o outcome) isApplicable() bool { return verdict.WhyNotApplicable(o.Verdicts) == "" }

// branches returns the branches of the members that have passed, in the order in which they can be forked.
func (e expansion) branches(members []outcome) (all []trial) {
	memberOf := map[string]int{} // by place
	for _, m := range members {
		if !m.Judged || severityOf(m.Result) > knownFailure || !m.isApplicable() {
			continue
		}
		branches := fit.Branches(e.System.Description, e.family, m.Scenario, m.sites)
		slices.SortStableFunc(branches, func(a, b scenarios.Trial) int {
			return cmp.Compare(a.Scenario.ForkTime(m.Scenario), b.Scenario.ForkTime(m.Scenario))
		})
		for _, branch := range branches {
			if _, isTaken := memberOf[branch.Places[0]]; !isTaken {
				memberOf[branch.Places[0]] = m.member
			}
			if memberOf[branch.Places[0]] == m.member {
				all = append(all, trial{Trial: branch, member: m.member, isBranch: true})
			}
		}
	}
	return all
}

// run runs and judges trials in memory, and yields their outcomes in order. It starts no more once isEnough reports
// true. The caller must take all outcomes, because each holds a stage until then.
func (e expansion) run(ctx context.Context, trials []trial, isEnough func() bool) iter.Seq[outcome] {
	// The family reports the progress of all its trials together.
	ctx = execution.WithProgress(ctx, nil)
	starts := func(yield func(started) bool) {
		trunk := trunk{expansion: e}
		defer trunk.close()
		for _, t := range trials {
			if ctx.Err() != nil || isEnough() {
				return
			}
			s := started{trial: t}
			if t.isBranch {
				s.fork, s.err = trunk.fork(ctx, t)
			}
			if !yield(s) {
				return
			}
		}
	}
	if e.family.IsHeavy { // waiting trials would keep the workers from other families
		return pool.Ordered(ctx, e.Jobs, 1, starts, e.finish)
	}
	return pool.Ordered(ctx, e.Jobs, ahead, starts, e.finish)
}

// started is a trial that a worker can take. A branch has been forked.
type started struct {
	trial
	fork *execution.Execution
	err  error
}

// finish runs a trial to its end, and judges it.
func (e expansion) finish(ctx context.Context, s started) outcome {
	defer e.takeSlot()()
	running, err := s.fork, s.err
	surveys := !s.isBranch && e.family.Branches != nil
	if !s.isBranch {
		running, err = e.begin(ctx, s.Scenario, surveys)
	}
	if err != nil {
		return outcome{trial: s.trial, Result: Result{Err: err}}
	}
	o := outcome{trial: s.trial}
	o.Result, _ = Conclude(ctx, running)
	if s.isBranch && severityOf(o.Result) > passed { // its fork was hurried
		if running, err = e.begin(ctx, s.Scenario, false); err != nil {
			return outcome{trial: s.trial, Result: Result{Err: err}}
		}
		o.Result, _ = Conclude(ctx, running)
	}
	if surveys {
		o.sites = running.Stage().(*simulated.Stage).Sites(s.Scenario.Cluster.Nodes + s.Scenario.Cluster.Spares)
	}
	return o
}

// begin starts a run in memory.
func (e expansion) begin(ctx context.Context, s scenarios.Scenario, listsSites bool) (*execution.Execution, error) {
	stage := e.System.NewStage(simulated.Options{Trace: trace.None, CallSites: listsSites})
	return execution.BeginJob(ctx, stage, scenarios.Job{Scenario: s, Seed: e.seed, Folder: execution.NoFolder})
}

// trunk is the run of the member from which branches are being forked.
type trunk struct {
	expansion
	running *execution.Execution
	member  int
}

// fork advances the run of a branch's member, and forks the branch from it.
func (t *trunk) fork(ctx context.Context, branch trial) (_ *execution.Execution, err error) {
	member := t.members[branch.member].Scenario
	if t.running == nil || t.member != branch.member {
		t.close()
		t.member = branch.member
		if t.running, err = t.begin(ctx, member, false); err != nil {
			return nil, err
		}
	}
	if at := branch.Scenario.ForkTime(member); at > t.running.Now() {
		if err := t.running.To(ctx, at); err != nil {
			return nil, err
		}
	}
	return t.running.ForkJob(scenarios.Job{
		Scenario: branch.Scenario.Hurried(), Seed: t.seed, Folder: execution.NoFolder,
	})
}

func (t *trunk) close() {
	if t.running != nil {
		_ = errors.Join(t.running.Abandon(), t.running.Stage().Close()) // it has no result to spoil
		t.running = nil
	}
}
