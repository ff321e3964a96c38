package discovery

import (
	"slices"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
)

// episode is a mismatch from its beginning to its end.
type episode struct {
	applications.Mismatch
	// until is when it ended, or the end of the run if it is open.
	until time.Duration
	open  bool
	// overdue is set if it lasted for the bound without a fault. That time counts from calmSince. The remaining fields
	// describe the moment at which it became overdue.
	overdue   bool
	calmSince time.Duration
	atFault   verdict.Party
	because   string
	seen      applications.State
}

// course is what happened to the applications in a run.
type course struct {
	episodes []*episode
	service  model.Service
	// last is the state at the end. calm holds the periods without faults.
	last applications.State
	calm []facts.Span
	// polls counts the lists of nodes. changes counts those that differ from the node's last answer.
	polls, changes int
	// firstPoll is when a node was first polled.
	firstPoll time.Duration
}

// courseOf follows the applications through a run's history.
func courseOf(in history.Input) *course {
	type key struct{}
	return history.Cached(in, key{}, follow)
}

func follow(in history.Input) *course {
	c := &course{calm: applications.Calm(in.Run, in.Scenario().Applications, in.Plan.Injections)}
	if in.IsGoTest() { // it polls only once it has declared that its faults are over
		c.calm = []facts.Span{{To: facts.Never}}
	}
	open, answered := map[applications.Difference]*episode{}, map[string][]string{}
	markOverdue := func(now time.Duration) {
		for _, m := range c.last.Open {
			if e := open[m.Difference]; !e.overdue {
				c.markIfOverdue(e, now, in.Bounds.Recover)
			}
		}
	}
	for _, r := range in.History.Records {
		markOverdue(r.T)
		if r.Call == model.NodeListed && !c.last.Polled {
			c.service, c.firstPoll = r.Service, r.T
		}
		if r.Call == model.NodeListed && r.Error == "" {
			if before, polled := answered[r.Node]; polled && !slices.Equal(before, r.Names) {
				c.changes++
			}
			c.polls, answered[r.Node] = c.polls+1, r.Names
		}
		for _, m := range c.last.Apply(r) {
			open[m.Difference].until, open[m.Difference].open = r.T, false
			delete(open, m.Difference)
		}
		for _, m := range c.last.Open {
			if open[m.Difference] == nil {
				open[m.Difference] = &episode{Mismatch: m, until: in.End(), open: true}
				c.episodes = append(c.episodes, open[m.Difference])
			}
		}
	}
	markOverdue(in.End())
	return c
}

// markIfOverdue marks an open episode that has lasted for a limit within one calm period.
func (c *course) markIfOverdue(e *episode, now, limit time.Duration) {
	for _, period := range c.calm {
		if from := max(e.Since, period.From); min(now, period.To)-from >= limit {
			e.overdue, e.calmSince, e.seen = true, from, c.last.Clone()
			e.atFault, e.because = c.last.Blame(e.Difference, now)
			return
		}
	}
}

// endsCalm reports whether no fault keeps the applications from recovering in the end.
func (c *course) endsCalm() bool { return len(c.calm) > 0 && c.calm[len(c.calm)-1].To == facts.Never }
