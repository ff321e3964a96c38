package diagnose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"reflect"
	"slices"
	"time"

	"muster/internal/search/cases"
	"muster/model/explanation"
	"muster/model/host"
	"muster/model/pool"
	"muster/model/words"
)

// Subject is a failing scenario or Go test. An error of its methods ends the explanation.
type Subject[L cases.Load[L]] interface {
	// Shrink returns a small failing case. It passes each of its runs to observe, and stops if that returns false.
	Shrink(ctx context.Context, observe func(Run) bool) (cases.Case[L], error)
	// Run runs a case with its own seed until a time, and with the given seed from then on.
	Run(ctx context.Context, c cases.Case[L], at time.Duration, seed uint64) (Run, error)
	// Controls returns the case without each of the faults that are part of its load.
	Controls(c cases.Case[L]) []Control[L]
	// Checks returns the ways to check a fix, the preferred one first.
	Checks(reduced cases.Case[L]) []Check
}

// Options configure an Inquiry.
type Options struct {
	// Code has the sites of the subject's runs. If it is nil, no lines are ranked.
	Code *Code
	// Jobs is how many calls of Subject.Run and Check.Run may overlap; 0 means 1.
	Jobs int
	// Out receives each result as soon as it is known.
	Out io.Writer
}

// Result is an explanation, with the case and the run that its times refer to.
type Result[L cases.Load[L]] struct {
	explanation.Explanation
	Case      cases.Case[L]
	Reference Run
}

// ErrNotRepeated means that a failing case has passed when it was run again.
var ErrNotRepeated = errors.New("the failure did not reproduce")

// Inquiry looks for the cause of a failure, with the cheapest experiments first. Call Begin, Shrink and Examine, in
// that order. The result is deterministic unless a stage uses up its share of the budget.
type Inquiry[L cases.Load[L]] struct {
	Result[L]
	// Printer also takes the results of the caller's own experiments.
	Printer explanation.Printer

	options Options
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

// Begin repeats a failing case without each of its faults, and prints the result. That takes only a few runs, so no
// budget applies. failed is the run of that case.
func Begin[L cases.Load[L]](
	ctx context.Context, subject Subject[L], property string, c cases.Case[L], failed Run, options Options,
) (*Inquiry[L], error) {
	q := &Inquiry[L]{options: options, ctx: ctx, subject: subject, stageEnd: math.MaxInt64, budgetEnd: math.MaxInt64}
	q.Property = property
	q.Case = c
	q.Reference = failed
	q.Printer.Out = options.Out
	fmt.Fprintf(options.Out, "What experiments show about the violation of %s:\n", words.OneLine(property))
	if q.testOriginal(); q.err == nil {
		q.Printer.Print("Faults", q.OriginalSentences()...)
	}
	return q, q.err
}

// Shrink reduces the case. budget limits the CPU time of the process from now until Examine ends, but a run that has
// begun is completed.
func (q *Inquiry[L]) Shrink(budget time.Duration) error {
	q.budgetEnd = host.CPUTime() + budget
	return q.do("shrinking", 55, q.shrink)
}

// Examine makes the experiments on the reduced case, and prints their results.
func (q *Inquiry[L]) Examine() error {
	q.Printer.Reduced(q.Explanation)
	if q.do("testing the reduced run's faults", 50, q.testFaults) == nil {
		q.Printer.Print("Faults", q.FaultsText())
		q.Printer.Print("Disk", q.Losses...)
	}
	if q.do("trying new seeds", 30, q.countSeeds) == nil {
		q.Printer.Print("Confirm", q.Check.Text(), q.Check.Command)
	}
	_ = q.do("finding the moment", 60, q.findMoment) // the error stays in q.err
	isRanked := q.options.Code != nil
	if isRanked { // its runs refine the moment
		_ = q.do("comparing runs", 50, q.compare)
	}
	if q.err != nil {
		return q.err
	}
	if len(q.cutShort) > 0 && tooFew(q.Runs) {
		q.Lines, q.Logs = nil, nil
	}
	q.Printer.Print("Moment", q.MomentText())
	q.Printer.Guesses(q.Explanation)
	q.Doubts = doubts(q.Explanation, q.cutShort, !isRanked)
	return nil
}

// do runs a stage, unless an earlier one has failed. It may use a share of what is left of the budget, so one that
// overruns cannot starve the next. What the last stage leaves is for the caller's messages and report.
func (q *Inquiry[L]) do(stage string, percent time.Duration, run func()) error {
	if q.err == nil {
		now := host.CPUTime()
		q.stage = stage
		q.stageEnd = now + (q.budgetEnd-now)/100*percent
		run()
	}
	q.err = cmp.Or(q.err, q.ctx.Err())
	return q.err
}

// more reports whether the stage may make another run.
func (q *Inquiry[L]) more() bool {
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
func (q *Inquiry[L]) add(r Run) {
	if r.Outcome != Unusable {
		q.runs = append(q.runs, r)
		q.Runs.Add(r.Outcome == Fails)
	}
}

// experiment makes a run.
type experiment func(context.Context) (Run, error)

// resembling returns the experiment that runs a case with its own seed until a time, and then with another.
func (q *Inquiry[L]) resembling(c cases.Case[L], at time.Duration, seed uint64) experiment {
	return func(ctx context.Context) (Run, error) {
		r, err := q.subject.Run(ctx, c, at, seed)
		r.Aligned = true
		return r, err
	}
}

// each makes up to count experiments while the budget lasts, keeps their runs, and yields those in order. A run that
// was started ahead of its turn is dropped if the loop ends before it.
func (q *Inquiry[L]) each(count int, next func(i int) experiment) iter.Seq2[int, Run] {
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
		for r := range pool.Ordered(q.ctx, q.options.Jobs, 1, experiments, do) {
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
func (q *Inquiry[L]) eachSeed(count int, next func(i int, seed uint64) experiment) iter.Seq2[int, Run] {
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

func (q *Inquiry[L]) shrink() {
	original := q.Case
	q.Case, q.err = q.subject.Shrink(q.ctx, func(r Run) bool {
		q.add(r)
		return q.more()
	})
	if q.err == nil && !reflect.DeepEqual(q.Case, original) {
		began := host.CPUTime()
		q.Reference, q.err = q.subject.Run(q.ctx, q.Case, 0, q.Case.Seed)
		q.runCost = host.CPUTime() - began
	}
	if q.err == nil && q.Reference.Outcome != Fails {
		q.err = ErrNotRepeated
	}
	q.Reference.Aligned = true
	q.add(q.Reference)
	q.Shown, q.Symptom = q.Reference.Symptom.T, q.Reference.Symptom.Text
}

// compare ranks the lines. It adds rounds of variations from before the moment, until the first lines stay the same.
func (q *Inquiry[L]) compare() {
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

func (q *Inquiry[L]) comparison() comparison {
	return comparison{q.options.Code, q.runs, q.Reference, q.Moment}
}
