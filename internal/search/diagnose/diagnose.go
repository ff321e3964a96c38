package diagnose

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"muster/internal/search/cases"
	"muster/model/explanation"
	"muster/model/host"
	"muster/model/pool"
)

// Subject is a failing scenario or Go test. An error of its methods ends the explanation.
type Subject[L cases.Load[L]] interface {
	// Shrink returns a small failing case. It passes each of its runs to observe, and stops if that returns false.
	Shrink(ctx context.Context, observe func(Run) bool) (cases.Case[L], error)
	// Run runs a case with its own seed until a time, and with the given seed from then on.
	Run(ctx context.Context, c cases.Case[L], at time.Duration, seed uint64) (Run, error)
	// Controls returns the case without each of the faults that are part of its load.
	Controls(reduced cases.Case[L]) []Control[L]
	// Checks returns the ways to check a fix, the preferred one first.
	Checks(reduced cases.Case[L]) []Check
}

// Options configure Explain.
type Options struct {
	// Code has the sites of the subject's runs.
	Code *Code
	// Budget limits the CPU time of the process. A run that has begun is completed.
	Budget time.Duration
	// Jobs is how many calls of Subject.Run and Check.Run may overlap; 0 means 1.
	Jobs int
	// Unranked omits the ranking of lines, which is only a guess.
	Unranked bool
	// Progress, if not nil, is called with the name of each stage.
	Progress func(string)
}

// Result is an explanation without messages, with the case and the run that its times refer to.
type Result[L cases.Load[L]] struct {
	explanation.Explanation
	Case      cases.Case[L]
	Reference Run
}

// ErrNotRepeated means that a failing case has passed when it was run again.
var ErrNotRepeated = errors.New("the failure did not reproduce")

// comparing names the stage that ranks lines.
const comparing = "comparing runs"

// inquiry is the state of Explain.
type inquiry[L cases.Load[L]] struct {
	Result[L]
	Options
	ctx     context.Context
	subject Subject[L]
	// runs holds the passing and failing runs, and variations the results of those that were forked.
	runs       []Run
	variations []variation
	// seeds counts the new seeds that were used.
	seeds uint64

	// stage names the current stage, and cutShort the stages that ran out of CPU time.
	stage    string
	cutShort []string
	// stageEnd and budgetEnd are the CPU times of the process at which the stage and the whole inquiry must end.
	stageEnd, budgetEnd time.Duration
	// runCost is the CPU time of the reduced run.
	runCost time.Duration
	// err stops all further runs.
	err error
}

// Explain looks for the cause of a failure. The result is deterministic unless a stage uses up its share of the budget.
func Explain[L cases.Load[L]](ctx context.Context, subject Subject[L], options Options) (Result[L], error) {
	q := &inquiry[L]{Options: options, ctx: ctx, subject: subject}
	began := host.CPUTime()
	q.budgetEnd = began + q.Budget
	// A stage may use a share of what is left, so one that overruns cannot starve the next. The rest of the budget is
	// for the caller's messages and report.
	for _, stage := range []struct {
		name    string
		percent time.Duration
		run     func()
	}{
		{"shrinking", 55, q.shrink},
		{"testing the faults", 50, q.testFaults},
		{"finding the moment", 45, q.findMoment},
		{"trying new seeds", 35, q.countSeeds},
		{comparing, 50, q.compare},
	} {
		if q.Unranked && stage.name == comparing {
			continue
		}
		if q.Progress != nil {
			q.Progress(stage.name)
		}
		now := host.CPUTime()
		q.stage, q.stageEnd = stage.name, now+(q.budgetEnd-now)/100*stage.percent
		stage.run()
		if q.err != nil {
			return q.Result, q.err
		}
	}
	if len(q.cutShort) > 0 && tooFew(q.Runs) {
		q.Lines, q.Logs = nil, nil
	}
	q.Doubts, q.CPU = doubts(q.Explanation, q.cutShort, q.Unranked), host.CPUTime()-began
	return q.Result, ctx.Err()
}

// more reports whether the stage may make another run.
func (q *inquiry[L]) more() bool {
	if q.err == nil {
		q.err = q.ctx.Err()
	}
	// Leave time for the next run, and for the caller: it repeats the reduced run for its folder and for its messages,
	// and writes reports.
	const runsToCome = 4
	if host.CPUTime() >= min(q.stageEnd, q.budgetEnd-runsToCome*q.runCost) {
		q.cutShort = slices.Compact(append(q.cutShort, q.stage))
		return false
	}
	return q.err == nil
}

// add keeps a run for the comparison.
func (q *inquiry[L]) add(r Run) {
	if r.Outcome != Unusable {
		q.runs = append(q.runs, r)
		q.Runs.Add(r.Outcome == Fails)
	}
}

// experiment makes a run.
type experiment func(context.Context) (Run, error)

// resembling returns the experiment that runs a case with its own seed until a time, and then with another.
func (q *inquiry[L]) resembling(c cases.Case[L], at time.Duration, seed uint64) experiment {
	return func(ctx context.Context) (Run, error) {
		r, err := q.subject.Run(ctx, c, at, seed)
		r.Aligned = true
		return r, err
	}
}

// each makes up to count experiments while the budget lasts, keeps their runs, and yields those in order. A run that
// was started ahead of its turn is dropped if the loop ends before it.
func (q *inquiry[L]) each(count int, next func(i int) experiment) iter.Seq2[int, Run] {
	type result struct {
		Run
		err error
	}
	experiments := func(yield func(experiment) bool) {
		for i := 0; i < count && q.more() && yield(next(i)); i++ {
		}
	}
	do := func(ctx context.Context, e experiment) (r result) {
		r.Run, r.err = e(ctx)
		return r
	}
	return func(yield func(int, Run) bool) {
		i := 0
		for r := range pool.Ordered(q.ctx, q.Jobs, 1, experiments, do) {
			if q.err = cmp.Or(q.err, r.err); q.err != nil {
				return
			}
			q.add(r.Run)
			if !yield(i, r.Run) {
				return
			}
			i++
		}
	}
}

// eachSeed is like each, and gives each experiment a seed that no run which was kept has had.
func (q *inquiry[L]) eachSeed(count int, next func(i int, seed uint64) experiment) iter.Seq2[int, Run] {
	return func(yield func(int, Run) bool) {
		first := q.Case.Seed + q.seeds + 1
		for i, r := range q.each(count, func(i int) experiment { return next(i, first+uint64(i)) }) {
			q.seeds++
			if !yield(i, r) {
				return
			}
		}
	}
}

func (q *inquiry[L]) shrink() {
	q.Case, q.err = q.subject.Shrink(q.ctx, func(r Run) bool {
		q.add(r)
		return q.more()
	})
	if q.err != nil {
		return
	}
	began := host.CPUTime()
	q.Reference, q.err = q.resembling(q.Case, 0, q.Case.Seed)(q.ctx)
	q.add(q.Reference)
	if q.err == nil && q.Reference.Outcome != Fails {
		q.err = ErrNotRepeated
	}
	q.runCost = host.CPUTime() - began
	q.Shown, q.Symptom = q.Reference.Symptom.T, q.Reference.Symptom.Text
}

// compare ranks the lines. It adds rounds of variations from before the moment, until the first lines stay the same.
func (q *inquiry[L]) compare() {
	const maxRounds, stableRounds = 6, 2
	q.Lines, q.Logs = q.comparison().rank()
	for round, stable := 0, 0; round < maxRounds && stable < stableRounds && q.more(); round++ {
		latest := q.Shown
		if q.Moment != nil {
			latest = q.Moment.Avoidable
		}
		q.vary(false, latest/2, max(0, latest-time.Second), latest)
		before := q.TopLines()
		q.Moment = momentOf(q.variations, q.Shown)
		q.Lines, q.Logs = q.comparison().rank()
		stable++
		for _, now := range q.TopLines() {
			if !slices.ContainsFunc(before, func(s explanation.Suspect) bool { return s.Function == now.Function }) {
				stable = 0
			}
		}
	}
}

func (q *inquiry[L]) comparison() comparison {
	return comparison{q.Code, q.runs, q.Reference, q.Moment}
}
