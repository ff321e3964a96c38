package apidiff

import (
	"context"
	"slices"

	"muster/internal/search/requests"
)

// Reduce returns a difference of the same kind with as few requests and parameters as possible, and with its Hits. d
// must come from a Batch of this comparison. When ctx ends, Reduce returns the smallest difference that it has
// confirmed, and no error.
func (c *Comparison) Reduce(ctx context.Context, d Difference) (Difference, error) {
	d, err := c.withHits(ctx, d)
	for _, passes := range [][]pass{{fewerWaits, fewerSteps, fewerWaits}, {fewerParameters, fewerSteps, fewerWaits}} {
		if err == nil {
			d, err = c.reduceBy(ctx, d, passes)
		}
	}
	if ctx.Err() != nil {
		return d, nil
	}
	return d, err
}

// pass is a reducer, and the number of trials that each of its candidates must pass.
type pass struct {
	reduce func(s requests.Sequence, shows func(requests.Sequence) bool) requests.Sequence
	trials int
}

// Without a wait, a request may race with a node's periodic task. The other passes keep the times, and so rarely
// cause a race.
var (
	fewerWaits      = pass{requests.FewerWaits, len(ages)}
	fewerSteps      = pass{requests.FewerSteps, 1}
	fewerParameters = pass{requests.FewerParameters, 1}
)

// reduceBy applies passes, and returns the result of the last one that can be confirmed, or else d.
func (c *Comparison) reduceBy(ctx context.Context, d Difference, passes []pass) (_ Difference, err error) {
	var results []named
	s := d.sequence
	for _, p := range passes {
		reduced := false
		s.steps = p.reduce(s.steps, func(steps requests.Sequence) (shows bool) {
			if err == nil {
				shows, err = c.shows(ctx, named{steps, s.token}, d, p.trials)
			}
			reduced = reduced || shows
			return shows
		})
		if err != nil {
			return d, err
		}
		if reduced {
			results = append(results, s)
		}
	}
	for _, s := range slices.Backward(results) {
		smaller, err := c.confirm(ctx, s, d.Kind)
		if err != nil {
			return d, err
		}
		if smaller != nil {
			smaller.Hits = d.Hits // in case ctx ends now
			return c.withHits(ctx, *smaller)
		}
	}
	return d, nil
}

// shows reports whether a sequence first differs as d does, in each of some trials.
func (c *Comparison) shows(ctx context.Context, s named, d Difference, trials int) (bool, error) {
	possible := false
	for at := range s.steps {
		possible = possible || s.kind(at, d.Field) == d.Kind
	}
	if !possible {
		return false, nil
	}
	for n := range trials {
		at, mismatches, err := c.differ(ctx, nth(n), s)
		if !slices.ContainsFunc(mismatches, func(m mismatch) bool { return s.kind(at, m.field) == d.Kind }) {
			return false, err
		}
	}
	return true, nil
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
	return d, nil
}
