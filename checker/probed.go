package checker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// probed judges whether the registry's health checks track the servers of persistent instances.
//
//	listens          gone                         listens
//	   |              |<- ProbedDown ->|             |<- ProbedUp ->|
//	    must be healthy                 must be not                  must be healthy
//
// It judges the lists of a stable majority that reaches all servers. The deadlines restart when that changes.
func probed(_ context.Context, in runInput) Verdict {
	coverage := counter{Unit: "list"}
	excused := newExcuses[view](in, Probed, "instance")
	return coverage.addTo(excused.addTo(judgeProbes(in, &coverage, excused)))
}

func judgeProbes(in runInput, coverage *counter, excused *excuses[view]) Verdict {
	load, _ := in.load() // a run without one has the default health check
	down := in.Bounds.ToNoticeOutage(load.Variety.Probe)
	verdict := Verdict{Property: Probed, Guarantee: fmt.Sprintf(
		"A persistent instance is listed as unhealthy within %s after its server stops listening, but not before, "+
			"and as healthy within %s after the server listens again.",
		words.Bound(down), words.Bound(in.Bounds.ProbedUp))}
	persistent := in.record(false)
	p := probes{groupsOf(in), serversOf(in, persistent)}
	views, _ := byService(persistent.Observed())
	wrong := wrongViews{verdict: &verdict}
	type noticed struct {
		id instanceID
		span
	}
	downs, ups, healthy := map[noticed]bool{}, map[noticed]bool{}, 0
	for _, s := range p.servers {
		for _, v := range views[s.id.Service] {
			if v.Answered >= s.withdrawn ||
				!coverage.count(p.current(v) && p.always(v.During(), (*epoch).hasStableMajority)) {
				continue
			}
			gone, mustBeDown := p.judges(v, s.down, s.confirmed, down)
			back, mustBeUp := p.judges(v, s.up, s.confirmed, in.Bounds.ProbedUp)
			instance, listed := v.Find(s.id.Key)
			why := ""
			switch {
			case !mustBeDown && !mustBeUp:
			case !listed:
				wrong.add(v, s.id, "does not list %s at %s, which nobody deregistered", s.id.Key,
					words.Seconds(v.Answered))
			case v.Next(s.id.Key, v.Next(s.id.Key, 0)+1) < len(v.Listed):
				wrong.add(v, s.id, "lists %s twice at %s", s.id.Key, words.Seconds(v.Answered))
			case mustBeDown && !p.unprotected(s, v):
			case mustBeDown && instance.Healthy:
				why = fmt.Sprintf("although its server has been down since %s", words.Seconds(gone.From))
			case mustBeDown:
				downs[noticed{s.id, gone}] = true
			case mustBeUp && !instance.Healthy:
				why = fmt.Sprintf("although its server has been up since %s", words.Seconds(back.From))
			case mustBeUp && len(s.down) > 0 && back.From > s.down[0].From:
				ups[noticed{s.id, back}] = true
			case mustBeUp:
				healthy++
			}
			if why != "" {
				health := "unhealthy"
				if instance.Healthy {
					health = "healthy"
				}
				text := fmt.Sprintf("lists %s as %s at %s, %s", s.id.Key, health, words.Seconds(v.Answered), why)
				// If all checks fail, the protect threshold shows every instance as healthy.
				likeFailedChecks := !instance.Healthy || allHealthy(v)
				if tolerance := excused.find(v); tolerance != "" && likeFailedChecks {
					excused.count(excusedCase{tolerance: tolerance, id: s.id}, viewEvidence(v, s.id, "%s", text))
				} else {
					wrong.add(v, s.id, "%s", text)
				}
			}
		}
	}
	switch {
	case wrong.lists > 0:
		return verdict.violated(CauseWrongData, "the wrong health is shown in %s", words.Counted(wrong.lists, "list"))
	case len(downs) == 0:
		none := doubtf(CauseNothingToJudge,
			"of %s, none was down for more than %s while the network was healthy and another server was up",
			words.Counted(len(p.servers), "server"), down)
		if healthy+len(ups) == 0 {
			return verdict.undecidedBy(none)
		}
		return verdict.holds("no server was listed as unhealthy while it was up").without(none)
	case len(ups) == 0:
		return verdict.holds("%s detected in time, none early", words.Counted(len(downs), "outage")).
			without(doubtf(CauseNothingToJudge, "no server was back up for more than %s", in.Bounds.ProbedUp))
	}
	return verdict.holds("%s and %s detected in time, none early",
		words.Counted(len(downs), "outage"), words.Counted(len(ups), "return"))
}

// allHealthy reports whether a list shows no instance as unhealthy.
func allHealthy(v view) bool {
	return !slices.ContainsFunc(v.Listed, func(i model.Instance) bool { return !i.Healthy })
}

// served is a persistent instance with its server's up and down periods.
type served struct {
	id        instanceID
	up, down  []span
	confirmed time.Duration // when its registration was acknowledged; never if it was not
	withdrawn time.Duration // when the first write that removes or disables it was sent; never if none was
}

// serversOf returns the servers whose registration was acknowledged, sorted by instance.
func serversOf(in runInput, persistent record) []served {
	byID := map[instanceID]*served{}
	end := in.end()
	for _, r := range in.History.Records {
		otherEvent := r.Call != model.ServerListens && r.Call != model.ServerGone
		if r.Phase != model.Event || r.Instance == nil || otherEvent {
			continue
		}
		id := instanceID{Service: r.Service, Key: inCluster(*r.Instance).Key()}
		s := byID[id]
		if s == nil {
			s = &served{id: id, confirmed: never, withdrawn: never}
			byID[id] = s
		}
		began, ended := &s.up, &s.down
		if r.Call == model.ServerGone {
			began, ended = &s.down, &s.up
		}
		if n := len(*ended); n > 0 {
			(*ended)[n-1].To = r.T
		}
		*began = append(*began, span{From: r.T, To: end})
	}
	for _, a := range persistent.Actions {
		switch s := byID[a.ID]; {
		case s == nil:
		case a.Call == model.Deregister || !a.Instance.Enabled:
			s.withdrawn = min(s.withdrawn, a.Invoked)
		case a.Call == model.Register:
			s.confirmed = min(s.confirmed, a.Effective())
		}
	}
	var servers []served
	for _, id := range sortedKeys(byID, facts.CompareIDs) {
		if byID[id].confirmed < never {
			servers = append(servers, *byID[id])
		}
	}
	return servers
}

// probes holds the servers and the bounds for detecting their health.
type probes struct {
	*groups
	servers []served
}

// judges returns the span that contains a view, if the registry has had longer than within to notice it.
func (p probes) judges(v view, spans []span, confirmed, within time.Duration) (span, bool) {
	for _, s := range spans {
		since := max(s.From, confirmed, p.since(v.Asked, (*epoch).hasStableMajority))
		if v.Asked > p.latest(since, within) && v.Answered < s.To {
			return s, true
		}
	}
	return span{}, false
}

// unprotected reports whether a view shows true health. Nacos lists all instances as healthy if none is, so another
// server must certainly be up.
func (p probes) unprotected(s served, v view) bool {
	for _, other := range p.servers {
		_, up := p.judges(v, other.up, other.confirmed, p.bounds.ProbedUp)
		if up && other.id != s.id && other.id.Service == s.id.Service {
			return true
		}
	}
	return false
}
