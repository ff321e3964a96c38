package diagnose

import (
	"cmp"
	"math"
	"time"

	"muster/model/explanation"
	"muster/model/words"
)

// comparison holds the runs from which lines are ranked.
type comparison struct {
	Code      *Code
	Runs      []Run
	Reference Run
	Moment    *explanation.Moment
}

// tally counts, for each site, the failing and the passing runs that execute it in a period.
type tally struct {
	// leftOut describes the runs that lack the period.
	period, leftOut  string
	failing, passing []explanation.Share
}

// separation is 1 for a site that all failing runs execute and no passing run does, and 0 for one that is as common in
// both. A cause is in every failing run, but may do no harm in a passing one. So the failing runs weigh more.
func (t tally) separation(site int) float64 {
	if t.passing[site].Of == 0 {
		return 0
	}
	failing := t.failing[site].Rate()
	return failing * math.Sqrt(max(0, failing-t.passing[site].Rate()))
}

// executions counts how often the selected steps of a run execute each site.
func (c comparison) executions(r Run, selects func(Step) bool) []int {
	paths, sites := make([]int, len(c.Code.Paths)), make([]int, len(c.Code.Sites))
	for _, step := range r.Steps {
		if selects(step) {
			paths[step.Path]++
		}
	}
	for path, count := range paths {
		if count > 0 {
			for _, site := range c.Code.Paths[path] {
				sites[site] += count
			}
		}
	}
	return sites
}

// tally counts the runs in which span finds the period.
func (c comparison) tally(period string, span func(Run) (from, until time.Duration, ok bool)) tally {
	t := tally{period, "", make([]explanation.Share, len(c.Code.Sites)), make([]explanation.Share, len(c.Code.Sites))}
	for _, r := range c.Runs {
		from, until, ok := span(r)
		if !ok {
			continue
		}
		shares := t.passing
		if r.Outcome == Fails {
			shares = t.failing
		}
		for site, count := range c.executions(r, func(s Step) bool { return from <= s.At && s.At <= until }) {
			shares[site].Add(count > 0)
		}
	}
	return t
}

// end returns the time after which nothing can be a cause: when the failure showed, or else the end of the run.
func (r Run) end() time.Duration { return cmp.Or(r.Symptom.T, r.Lasted) }

// firstFault returns the time of a run's first fault, or else of the reduced run's, or else 0.
func (c comparison) firstFault(r Run) time.Duration {
	for _, r := range []Run{r, c.Reference} {
		if len(r.Faults) > 0 {
			return r.Faults[0].At
		}
	}
	return 0
}

// tallies holds the tally of each period. Only whole includes the time after the failure.
type tallies struct{ whole, untilFailure, sinceFault, sinceMoment, calm tally }

func (c comparison) tallies() (t tallies) {
	const startup = time.Second
	shown := c.Reference.end()
	t.whole = c.tally("at any time", func(r Run) (_, _ time.Duration, _ bool) { return 0, r.Lasted, true })
	t.untilFailure = c.tally("before the failure", func(r Run) (_, _ time.Duration, _ bool) {
		// A run that passes by ending early lacks the code of all slow timers.
		needed := shown + max(0, c.firstFault(r)-c.firstFault(c.Reference))
		return 0, r.end(), r.Outcome == Fails || r.Lasted >= needed
	})
	t.sinceFault = c.tally("from the first fault", func(r Run) (_, _ time.Duration, _ bool) {
		return c.firstFault(r), r.end(), true
	})
	if len(c.Reference.Faults) == 0 {
		t.sinceFault.period = t.untilFailure.period
	}
	moment := cmp.Or(c.Moment, new(explanation.Moment)).Avoidable
	t.sinceMoment = c.tally("from "+words.Seconds(moment), func(r Run) (_, _ time.Duration, _ bool) {
		return moment, r.end(), r.Aligned
	})
	t.untilFailure.leftOut = "passing runs that ended too early to fail"
	t.sinceMoment.leftOut = "the runs of shrinking and of new seeds, whose times are not comparable"
	t.calm = c.tally("", func(r Run) (_, _ time.Duration, _ bool) {
		return 0, cmp.Or(c.firstFault(r), startup) - 1, r.Outcome == Fails
	})
	return t
}

// inCall says, from 0 to 1, how specific each site is to one of Run.Calls. It is 1 for a site that all failing runs
// execute during that call at its node, and at no other time.
func (c comparison) inCall(index int) []float64 {
	runs, parts := make([]explanation.Share, len(c.Code.Sites)), make([]float64, len(c.Code.Sites))
	for _, r := range c.Runs {
		if index >= len(r.Calls) {
			continue
		}
		call := r.Calls[index]
		all := c.executions(r, func(s Step) bool { return s.At <= r.end() })
		for site, count := range c.executions(r, func(s Step) bool {
			return s.Machine == call.Node && call.From <= s.At && s.At <= call.Until
		}) {
			runs[site].Add(count > 0)
			parts[site] += float64(count) / float64(max(all[site], 1))
		}
	}
	for site, share := range runs {
		parts[site] = share.Rate() * math.Sqrt(parts[site]/float64(max(share.Of, 1)))
	}
	return parts
}
