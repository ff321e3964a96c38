package apidiff

import (
	"cmp"
	"context"
	"slices"
	"time"

	"muster/internal/base/minimize"
	"muster/internal/harness/requests"
)

// suspect is a sequence whose last step was answered differently once.
type suspect struct {
	sequence named
	kind     string
	// lasts is its simulated duration, on which the cost of confirming it depends.
	lasts time.Duration
}

// suspects returns the sequences of a group that differ, each up to its first difference.
func (c *Comparison) suspects(
	ctx context.Context, t trial, group []named, base, changed *transcript,
) (found []suspect, err error) {
	for i, s := range group {
		if at, mismatches := firstMismatches(base.answers[i], changed.answers[i]); at >= 0 {
			began, last := base.answers[i][0].at, base.answers[i][at].at
			found = append(found, suspect{s.until(at), s.kind(at, mismatches[0].field), last - began})
		}
	}
	if base.outage() == changed.outage() {
		return found, nil
	}
	// An exit or a deadlock affects all sequences, and the one that notices it need not be its cause.
	failing := c.changed
	if base.outage() {
		failing = c.base
	}
	causes := minimize.List(group, func(fewer []named) bool {
		if len(fewer) == 0 || err != nil {
			return false
		}
		var played *transcript
		played, err = failing.play(ctx, t, fewer)
		return err == nil && played.outage()
	})
	return append(found, suspect{sequence: causes[0], kind: exitKind}), err
}

// exitKind and exitField describe the difference that a node of only one build exits.
const exitKind, exitField = "a node exits", "node"

// differ runs a sequence alone on both builds, and returns the first step that differs, or -1.
func (c *Comparison) differ(ctx context.Context, t trial, s named) (at int, _ []mismatch, _ error) {
	base, changed, err := c.play(ctx, t, []named{s})
	if err != nil {
		return -1, nil, err
	}
	if (base.exit == "") != (changed.exit == "") {
		state := func(t *transcript) string {
			if t.exit == "" {
				return "keeps running"
			}
			return "exits: " + t.exit
		}
		at = max(min(len(base.answers[0]), len(changed.answers[0]))-1, 0)
		return at, []mismatch{{exitField, state(base), state(changed)}}, nil
	}
	at, mismatches := firstMismatches(base.answers[0], changed.answers[0])
	return at, mismatches, nil
}

// trials is how often a difference must recur. A race that both builds win half of the time passes once in 32,768.
const trials = 8

// nth returns the circumstances of a confirmation. The first few have one cluster each.
func nth(n int) trial {
	return trial{boot: n % len(ages), seed: uint64(n) + 1, delay: time.Duration(n) * 170 * time.Millisecond}
}

// confirm returns the difference that a sequence shows alone, in all trials and with one answer of the base. It returns
// nil if there is none.
func (c *Comparison) confirm(ctx context.Context, s named) (*Difference, error) {
	var steady []mismatch
	for n := range trials {
		at, mismatches, err := c.differ(ctx, nth(n), s)
		if at < 0 {
			return nil, err
		}
		exits := mismatches[0].field == exitField // maybe some steps after its cause
		if n == 0 {
			if steady = mismatches; !exits {
				s = s.until(at)
			}
		}
		steady = slices.DeleteFunc(steady, func(m mismatch) bool {
			return !slices.ContainsFunc(mismatches, func(again mismatch) bool {
				return again.field == m.field && (exits && (again.base == m.base || again.changed == m.changed) ||
					again.base == m.base && at == len(s.steps)-1)
			})
		})
		if len(steady) == 0 {
			return nil, nil
		}
	}
	m := steady[0]
	d := &Difference{Kind: s.kind(len(s.steps)-1, m.field), Steps: s.describe(), Field: line(m.field), sequence: s}
	d.Base, d.Changed = excerpts(m.base, m.changed)
	return d, nil
}

// Reduce returns a difference of the same kind with as few requests and parameters as possible, and with its Hits. d
// must come from a Batch of this comparison. When ctx ends, Reduce returns the smallest difference that it has
// confirmed, and no error.
func (c *Comparison) Reduce(ctx context.Context, d Difference) (Difference, error) {
	d, err := c.withHits(ctx, d)
	for _, reduce := range []reducer{requests.FewerSteps, requests.FewerParameters, requests.FewerSteps} {
		if err == nil {
			d, err = c.reduceBy(ctx, d, reduce)
		}
	}
	if ctx.Err() != nil {
		return d, nil
	}
	return d, err
}

type reducer func(s requests.Sequence, shows func(requests.Sequence) bool) requests.Sequence

// reduceBy applies one reducer. With an error, it returns d or a smaller difference.
func (c *Comparison) reduceBy(ctx context.Context, d Difference, reduce reducer) (Difference, error) {
	// One trial per candidate is cheap, but may accept a race. So the result is confirmed, or else its predecessors.
	var accepted []named
	var failure error
	tried := 0
	reduce(d.sequence.steps, func(steps requests.Sequence) bool {
		if failure != nil {
			return false
		}
		s := named{steps, d.sequence.token}
		tried++
		var at int
		var mismatches []mismatch
		at, mismatches, failure = c.differ(ctx, nth(tried%len(ages)), s)
		shows := slices.ContainsFunc(mismatches, func(m mismatch) bool { return s.kind(at, m.field) == d.Kind })
		if shows {
			accepted = append(accepted, s)
		}
		return shows
	})
	for _, s := range slices.Backward(accepted) {
		smaller, err := c.confirm(ctx, s)
		if failure = cmp.Or(failure, err); failure != nil {
			break
		}
		if smaller != nil && smaller.Kind == d.Kind {
			smaller.Hits, smaller.LastStepAt = d.Hits, d.LastStepAt // in case ctx ends now
			return c.withHits(ctx, *smaller)
		}
	}
	return d, failure
}

// withHits returns a difference with its Hits. With an error, it returns d.
func (c *Comparison) withHits(ctx context.Context, d Difference) (Difference, error) {
	if c.changed.programs.Node().Probes() == nil {
		return d, nil
	}
	played, err := c.changed.play(ctx, trial{stepped: true}, []named{d.sequence})
	if err != nil {
		return d, err
	}
	d.Hits = played.hits
	if answers := played.answers[0]; len(answers) > 0 {
		d.LastStepAt = answers[len(answers)-1].at
	}
	return d, nil
}
