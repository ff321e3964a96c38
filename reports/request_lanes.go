package reports

import (
	"fmt"
	"strings"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
	"muster/reports/plots"
)

// withRequestLanes adds a lane after each consumer that got requests. That of consumer1 is named requests1.
func (s *shownRun) withRequestLanes(lanes []plots.Lane) (all []plots.Lane) {
	request := applicationsOf(s.Run).Request
	if request == nil {
		return lanes
	}
	requests, lives := applications.RequestsOf(s.history), applications.LivesOf(s.history)
	for _, lane := range lanes {
		all = append(all, lane)
		if sent := requests[lane.Node]; len(sent) > 0 {
			all = append(all, plots.Lane{
				Node:      "requests" + strings.TrimPrefix(lane.Node, run.RoleConsumer),
				Stretches: requestStretches(sent, lives[lane.Node], request.Interval(), s.timeline.Lasted),
			})
		}
	}
	return all
}

// requestStretches divides a run by the outcome of the requests to one consumer.
func requestStretches(
	requests applications.Requests, lives []applications.Life, interval, end time.Duration,
) []plots.Stretch {
	stretches := []plots.Stretch{{Until: end, State: plots.NotStarted}}
	from := func(at time.Duration, state plots.State, text string) {
		if at < end {
			stretches = continued(stretches, plots.Stretch{From: at, Until: end, State: state, Text: text})
		}
	}
	for n, l := range lives {
		if l.Cause == model.StoppedByExit && n+1 < len(lives) { // requests continue until its restart
			l.To = lives[n+1].From
		}
		own := requests.SentDuring(l.Span)
		if len(own) > 0 {
			from(own[0].From, plots.Served, "")
		}
		for _, o := range own.Outages(interval) {
			sent := own.SentDuring(facts.Span{From: o.From, To: o.Failed[len(o.Failed)-1].From + 1})
			state := plots.SomeFail
			if len(sent) == len(o.Failed) {
				state = plots.AllFail
			}
			from(o.From, state, fmt.Sprintf("%d of %d, %s", len(o.Failed), len(sent), o.Failed[0].Failure()))
			if next := own.SentDuring(facts.Span{From: sent[len(sent)-1].From + 1, To: l.To}); len(next) > 0 {
				from(next[0].From, plots.Served, "")
			}
		}
		from(l.To, plots.Down, "")
	}
	return stretches
}
