package test

import (
	"context"
	"errors"

	"muster/model/pool"
	"muster/model/words"
)

// searchAll searches passing tests for delays that make them fail, and updates their outcomes. It prints each result as
// soon as it is known.
func (r *packageRun) searchAll(ctx context.Context, results *Results, passing []*Outcome) error {
	alone := map[*Outcome]Selection{}
	for _, o := range passing { // now, since the searches change the outcomes
		alone[o] = results.Only(r.Selection, o)
	}
	errDone := errors.New("a test has failed")
	searching, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	pool.Each(r.Jobs, passing, func(o *Outcome) {
		if searching.Err() != nil {
			return
		}
		if err := r.search(searching, o, alone[o]); err != nil {
			cancel(err)
		} else if r.FailFast && o.Status == Fail {
			cancel(errDone)
		}
	})
	if err := context.Cause(searching); !errors.Is(err, errDone) {
		return err
	}
	return nil
}

// search searches one test.
func (r *packageRun) search(ctx context.Context, o *Outcome, alone Selection) error {
	doing := newActivity("running it alone")
	stop := r.ifSlow("delaying goroutines in "+o.Name+" of "+r.pack.ImportPath, doing.of(o.Name))
	flakes := flakePrinter{printer: r.out}
	rate, err := Search{
		Binary: r.binary, Name: o.Name, Selection: alone, Seed: r.Seed, Runs: r.Runs, For: r.For,
		MaxDelay: r.MaxDelay, FailFast: r.FailFast, Doing: doing.set,
		Found: func(f Flake) {
			r.printing.Lock()
			defer r.printing.Unlock()
			if o.Status != Fail {
				o.Test, r.tally.tests = f.Test, r.tally.tests+1
				r.tally.causes[causeOf(f)]++
			}
			r.noteFlake(f, alone)
			flakes.add(f.Test)
		},
	}.Run(ctx)
	stop()
	r.printing.Lock()
	defer r.printing.Unlock()
	flakes.close()
	r.tally.runs += rate.Runs
	if errors.Is(err, ErrNotAlone) {
		r.out.line("", "muster: %s gets no delays, because %v", o.Name, err)
		err = nil
	}
	if o.Status == Fail {
		r.out.line("", "muster: %s failed in %d of %s of its search",
			o.Name, rate.Failed, words.Counted(rate.Runs, "run"))
	} else if err == nil {
		r.report(o)
	}
	return err
}
