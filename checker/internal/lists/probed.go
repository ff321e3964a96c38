package lists

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// Probed judges whether the registry's health checks track the servers of persistent instances.
//
//	listens          gone                         listens
//	   |              |<- ProbedDown ->|             |<- ProbedUp ->|
//	    must be healthy                 must be not                  must be healthy
//
// It judges the lists of a stable majority that reaches all servers. The deadlines restart when that changes.
func Probed(_ context.Context, in history.Input) verdict.Verdict {
	coverage := conclude.Counting("list")
	excused := tolerance.Probed.For(in, "instance")
	return coverage.AddTo(excused.AddTo(judgeProbes(in, &coverage, excused)))
}

func judgeProbes(in history.Input, coverage *conclude.Counter, excused *tolerance.Excuses[facts.View]) verdict.Verdict {
	load, _ := in.Load() // a run without one has the default health check
	down := in.Bounds.ToNoticeOutage(load.Variety.Probe)
	result := verdict.Verdict{Property: verdict.Probed, Guarantee: fmt.Sprintf(
		"A persistent instance is listed as unhealthy within %s after its server stops listening, but not before, "+
			"and as healthy within %s after the server listens again.",
		words.Bound(down), words.Bound(in.Bounds.ProbedUp))}
	persistent := in.Record(false)
	m, p := allowed.Of(in), probesOf(in)
	views, _ := facts.ByService(persistent.Observed())
	wrong := conclude.WrongViews{Verdict: &result}
	type noticed struct {
		id facts.InstanceID
		facts.Span
	}
	var delays incident.Tracker[conclude.InstanceAtNode]
	var mismatches []incident.Mismatch
	downs, ups, healthy := map[noticed]bool{}, map[noticed]bool{}, 0
	for _, s := range p.servers {
		for _, v := range views[s.ID.Service] {
			if !facts.Within(p.listed[s.ID], v.Asked, v.Answered) ||
				!coverage.Count(p.IsFromMajority(*v) && p.Always(v.During(), (*reach.Epoch).HasStableMajority)) {
				continue
			}
			gone, mustBeDown := p.judges(*v, s.Down, s.ID, down)
			back, mustBeUp := p.judges(*v, s.Up, s.ID, in.Bounds.ProbedUp)
			instance, listed := v.Find(s.ID.Key)
			why := ""
			switch {
			case !mustBeDown && !mustBeUp:
			case !listed && m.Written(m.Instance(s.ID, false), v.Asked, v.Answered).Admit(nil): // a late deregistration
			case !listed:
				e := wrong.Add(*v, s.ID, "does not list %s at %s, which nobody deregistered", s.ID.Key,
					words.Seconds(v.Answered))
				mismatches = append(mismatches, incident.Mismatch{View: *v, ID: s.ID, Evidence: e})
			case v.ListsTwice(s.ID.Key):
				e := wrong.Add(*v, s.ID, "lists %s twice at %s", s.ID.Key, words.Seconds(v.Answered))
				mismatches = append(mismatches, incident.Mismatch{View: *v, ID: s.ID, Evidence: e})
			case mustBeDown && !p.unprotected(s, *v):
			case mustBeDown && instance.Healthy:
				why = fmt.Sprintf("although its server has been down since %s", words.Seconds(gone.From))
			case mustBeDown:
				downs[noticed{s.ID, gone}] = true
			case mustBeUp && !instance.Healthy:
				why = fmt.Sprintf("although its server has been up since %s", words.Seconds(back.From))
			case mustBeUp && len(s.Down) > 0 && back.From > s.Down[0].From:
				ups[noticed{s.ID, back}] = true
			case mustBeUp:
				healthy++
			}
			at := conclude.InstanceAtNode{ID: s.ID, Node: v.Node}
			if listed && instance.Healthy == facts.Within(s.Up, v.Asked, v.Answered) {
				delays.Right(at, v.Answered)
			}
			if why != "" {
				health := "unhealthy"
				deadline := incident.After(in, "checks could find it up", p.checkedSince(*v, s.ID, back),
					facts.BoundProbedUp)
				if instance.Healthy {
					health, deadline = "healthy", incident.After(in, "checks could find it down",
						p.checkedSince(*v, s.ID, gone), facts.BoundProbedDown)
					deadline.Bound.Limit = down
				}
				text := fmt.Sprintf("lists %s as %s at %s, %s", s.ID.Key, health, words.Seconds(v.Answered), why)
				// If all checks fail, the protect threshold shows every instance as healthy.
				likeFailedChecks := !instance.Healthy || allHealthy(*v)
				if name := excused.Find(*v); name != "" && likeFailedChecks {
					evidence := conclude.ViewEvidence(*v, s.ID, "%s", text)
					excused.Count(tolerance.Case{Tolerance: name, ID: s.ID}, evidence)
				} else {
					delays.BehindOrUndone(at, deadline, "listed a server as "+health, wrong.Add(*v, s.ID, "%s", text))
				}
			}
		}
	}
	result.Incidents = append(delays.Incidents(), incident.OfLists(in, mismatches)...)
	switch {
	case wrong.Lists > 0:
		return conclude.Violated(result, verdict.CauseWrongData, "the wrong health is shown in %s",
			words.Counted(wrong.Lists, "list"))
	case len(downs) == 0:
		none := conclude.Doubtf(verdict.CauseNothingToJudge,
			"of %s, none was down for more than %s while the network was healthy and another server was up",
			words.Counted(len(p.servers), "server"), down)
		if healthy+len(ups) == 0 {
			return conclude.UndecidedBy(result, none)
		}
		return conclude.Without(conclude.Holds(result, "no server was listed as unhealthy while it was up"), none)
	case len(ups) == 0:
		return conclude.Without(conclude.Holds(result, "%s detected in time, none early",
			words.Counted(len(downs), "outage")),
			conclude.Doubtf(verdict.CauseNothingToJudge, "no server was back up for more than %s", in.Bounds.ProbedUp))
	}
	return conclude.Holds(result, "%s and %s detected in time, none early",
		words.Counted(len(downs), "outage"), words.Counted(len(ups), "return"))
}

// allHealthy reports whether a list shows no instance as unhealthy.
func allHealthy(v facts.View) bool {
	return !slices.ContainsFunc(v.Listed, func(i model.Instance) bool { return !i.Healthy })
}

// probes holds the servers and the bounds for detecting their health.
type probes struct {
	*reach.Groups
	servers []history.Server
	// listed holds the periods in which each instance is meant to be registered and enabled.
	listed map[facts.InstanceID][]facts.Span
	// stable are the periods with a stable majority.
	stable []facts.Span
}

func probesOf(in history.Input) probes {
	m := allowed.Of(in)
	p := probes{
		Groups: m.Groups, servers: history.ServersOf(in), listed: map[facts.InstanceID][]facts.Span{},
		stable: m.Periods((*reach.Epoch).HasStableMajority),
	}
	for _, s := range p.servers {
		i := m.Instance(s.ID, false)
		p.listed[s.ID] = i.Periods(0, func(horizon, answered time.Duration) bool {
			return !m.Intended(i, horizon, answered).Admit(nil)
		})
	}
	return p
}

// judges returns the span that contains a view, if the registry has had longer than within to notice it.
func (p probes) judges(v facts.View, spans []facts.Span, id facts.InstanceID, within time.Duration) (facts.Span, bool) {
	for _, s := range spans {
		isListedThen := s.From < v.Asked && v.Answered < s.To && facts.Within(p.listed[id], v.Asked, v.Answered)
		if isListedThen && v.Asked > p.Latest(p.checkedSince(v, id, s), within) {
			return s, true
		}
	}
	return facts.Span{}, false
}

// checkedSince returns since when the registry has been able to check a server in one of its states.
func (p probes) checkedSince(v facts.View, id facts.InstanceID, state facts.Span) time.Duration {
	return max(state.From, v.During().Among(p.listed[id])[0].From, facts.StartOf(p.stable, v.Asked))
}

// unprotected reports whether a view shows true health. Nacos lists all instances as healthy if none is, so another
// server must certainly be up.
func (p probes) unprotected(s history.Server, v facts.View) bool {
	for _, other := range p.servers {
		if other.ID.Service != s.ID.Service || other.ID == s.ID {
			continue
		}
		if _, isUp := p.judges(v, other.Up, other.ID, p.Bounds.ProbedUp); isUp && v.Entry(other.ID.Key) != nil {
			return true
		}
	}
	return false
}
