package against

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"muster/checker/regression"
	"muster/internal/search/apidiff"
	"muster/model"
	"muster/model/difference"
	"muster/model/words"
	"muster/scenarios"
	"muster/sim"
)

// api is the state of the comparison by generated requests.
type api struct {
	// comparison is nil if the system has no such API.
	comparison *apidiff.Comparison
	// failed ends the batches. The cases can still show whatever keeps a node from answering.
	failed error
	// batches counts those that were planned, and dropped the differences that were not confirmed.
	batches, requests, dropped int
	// found has one difference of each kind. reducing counts the first of them that were planned to be reduced.
	found    []apidiff.Difference
	reducing int
	// hits are those of the latest batch, and spent is the time of all tasks that have ended.
	hits  []sim.Hit
	spent time.Duration
}

const (
	// The first batches come before all cases. A search adds one for each drawn case.
	firstBatches = 3
	// maxReduced is the number of differences that are reduced, after which no further batch is sent.
	maxReduced = 2
	// Once the batches and reductions have taken 1/timeParts of the time, only a first difference is still reduced. A
	// single one may not take longer either.
	timeParts = 4
)

// openAPI prepares the comparison by generated requests, if the system has Nacos's API. It returns the function that
// ends it.
func (c *comparison) openAPI() (end func()) {
	if c.builds.Changed.ChangedApplication(c.builds.Base) != "" { // the registry is the same
		return func() {}
	}
	opened, err := apidiff.New(apidiff.Options{
		Base: c.builds.Base, Changed: c.builds.Changed, Defects: c.Spec.Defects,
		Profile: scenarios.Profile(c.Spec.Profile), Protocol: model.Protocol(c.Spec.Protocol),
	})
	if err != nil { // another registry
		return func() {}
	}
	c.api.comparison = opened
	return opened.Close
}

// askAPI returns the task that reduces a difference or sends a batch, or the zero task if neither is due.
func (c *comparison) askAPI() task {
	a, allowed := &c.api, firstBatches
	for _, s := range c.started {
		if c.isDrawn(s) {
			allowed++
		}
	}
	switch {
	case a.comparison == nil || a.reducing >= maxReduced:
		return task{}
	case a.spent > c.Limit/timeParts && (a.reducing > 0 || len(a.found) == 0):
		return task{}
	case a.reducing < len(a.found):
		a.reducing++
		return c.reduceAPI(a.reducing - 1)
	case a.batches < allowed && a.failed == nil:
		a.batches++
		return c.sendBatch(c.firstSeed()<<16 + uint64(a.batches))
	}
	return task{}
}

// timed returns a task that limits and counts the time of do.
func (c *comparison) timed(do func(context.Context) (record func(), _ error)) task {
	return task{aside: func(ctx context.Context) (func(), error) {
		began := time.Now()
		ctx, cancel := context.WithTimeout(ctx, c.Limit/timeParts)
		defer cancel()
		record, err := do(ctx)
		if err != nil && ctx.Err() != nil {
			err = errors.New("they need a longer --for")
		}
		took := time.Since(began)
		return func() {
			record()
			c.api.spent, c.api.failed = c.api.spent+took, cmp.Or(c.api.failed, err)
		}, nil
	}}
}

func (c *comparison) sendBatch(seed uint64) task {
	a := &c.api
	return c.timed(func(ctx context.Context) (func(), error) {
		result, err := a.comparison.Batch(ctx, seed)
		return func() {
			a.requests, a.dropped = a.requests+result.Requests, a.dropped+result.Dropped+result.Unexamined
			if len(result.Hits) > 0 {
				a.hits = result.Hits
			}
			for _, hit := range result.Hits {
				c.aim.reached.Add(hit.Probe)
			}
			for _, d := range result.Differences {
				if !slices.ContainsFunc(a.found, func(known apidiff.Difference) bool { return known.Kind == d.Kind }) {
					a.found = append(a.found, d)
				}
			}
		}, err
	})
}

func (c *comparison) reduceAPI(index int) task {
	found := c.api.found[index]
	return c.timed(func(ctx context.Context) (func(), error) {
		reduced, err := c.api.comparison.Reduce(ctx, found)
		return func() { c.api.found[index] = reduced }, err
	})
}

// describeAPI adds the differences of generated requests to a report, the shortest first.
func (c *comparison) describeAPI(r *regression.Report) {
	r.Exact.Requests = c.api.requests
	found := slices.Clone(c.api.found)
	slices.SortStableFunc(found, func(a, b apidiff.Difference) int {
		return cmp.Or(trueFirst(a.Hits != nil, b.Hits != nil), len(a.Steps)-len(b.Steps))
	})
	for _, d := range found {
		lines := c.builds.SuspectsAmong(d.Hits, c.pairs.evidence)
		if len(lines) == 0 { // it ran when the nodes started, or the difference is not reduced
			lines = c.builds.SuspectsAmong(c.api.hits, c.pairs.evidence)
		}
		r.Exact.Differences = append(r.Exact.Differences, regression.Difference{Difference: difference.Difference{
			Kind:  d.Kind,
			Where: "in " + words.Counted(len(d.Steps), "generated step") + " without faults", Requests: d.Steps,
			Base: d.Field + " " + d.Base, Changed: d.Field + " " + d.Changed,
			Lines: c.withLocalFiles(lines),
		}})
	}
	if c.api.dropped > 0 && len(found) == 0 {
		r.Caveats = append(r.Caveats, words.Plural(c.api.dropped, "difference in the generated requests was",
			"differences in the generated requests were")+" not confirmed")
	}
	if c.api.failed != nil {
		if len(found)+len(r.Regressions) == 0 && !c.differs() {
			r.Caveats = append(r.Caveats, "the generated requests ended early")
		}
		r.Notes = append(r.Notes, fmt.Sprintf("The generated requests ended early: %v.", c.api.failed))
	}
}
