package reach

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Final returns the state in which the cluster stays after its last fault, once all time limits have ended.
func (g *Groups) Final() *Epoch { return &g.Epochs[len(g.Epochs)-1] }

// Survivors returns the nodes on which the end of a run is judged: the majority, or else the largest stable group, or
// else the nodes whose links are not impaired. It leaves out the nodes that no client reaches.
func (g *Groups) Survivors() NodeSet {
	e := g.Final()
	found := e.Majority.Intersection(e.StableNodes)
	for node := range e.StableNodes.All() {
		noMajority := e.Majority.Empty() || e.Quorum.Empty()
		if noMajority && e.PossiblePeers[node].Size() > found.Size() {
			found = e.PossiblePeers[node]
		}
	}
	if found.Empty() {
		found = e.quietNodes
	}
	var served NodeSet
	for _, nodes := range e.ServingNodes {
		served = served.Union(nodes)
	}
	return found.Intersection(served)
}

// SettledAt returns the time from which the survivors must do all that is required of them in the end.
func (g *Groups) SettledAt() time.Duration {
	final := g.Final()
	survivors := g.Survivors()
	return g.Since(final.From, func(e *Epoch) bool {
		sameMajority := e.Majority == final.Majority || final.Quorum.Empty()
		return e.quietNodes.Contains(survivors) && sameMajority &&
			e.IsCalm == final.IsCalm &&
			e.StableNodes.Intersection(survivors) == final.StableNodes.Intersection(survivors) &&
			slices.EqualFunc(e.ServingNodes, final.ServingNodes, func(now, last NodeSet) bool {
				return now.Contains(last.Intersection(survivors))
			})
	})
}

// Survivors returns the names of the nodes on which the end of a run is judged. If there are none, it returns the
// members.
func Survivors(in history.Input) []string {
	if g := Of(in); !g.Survivors().Empty() {
		return g.NamesOf(g.Survivors())
	}
	return in.LastMembers()
}

// NeverSettles explains why no length of the run would show a majority that has recovered.
func NeverSettles(in history.Input) conclude.Doubt {
	if slices.ContainsFunc(in.Plan.Injections, func(s run.Injection) bool { return s.Kind.Observed() }) {
		return conclude.Doubt{} // the run has no plan to change, and what was observed may yet end
	}
	g := Of(in)
	for i, s := range in.Plan.Injections {
		stopsNodes := s.Kind.Stops() && !history.HitsWorkload(in.Run, s)
		if s.Skipped == "" && s.Kind.Lasts() && s.Until == 0 && !stopsNodes && !ExcusesNothing(s, g.Bounds) {
			return conclude.Doubtf(verdict.CauseFaultRemains,
				"the fault of step %d (%s) is never undone and leaves no stable majority; a longer run would "+
					"not help, but a step of kind %s in the plan would", i+1, s.Text, s.Kind.UndoneBy()[0])
		}
	}
	members := g.Final().Members.Union(g.Epochs[0].Members)
	if lost := members.Minus(g.Final().RunningNodes); !lost.Empty() {
		remedy := "a step in the plan that restarts or resumes enough nodes"
		if lost.Intersection(g.Final().Members).Empty() {
			remedy = "removing a node only while a majority runs without it"
		}
		among := words.Counted(members.Size(), "node")
		if votes := g.LostVotes(facts.Span{From: g.Final().From, To: g.Final().From}); votes != nil {
			among = words.Counted(len(votes.Voters), "voter") + ", because " + votes.Loss()
		}
		return conclude.Doubtf(verdict.CauseNoMajority,
			"no majority survives the loss of %s, of %s; a longer run would not help, "+
				"but %s would", words.ListOf(g.NamesOf(lost)), among, remedy)
	}
	return conclude.Doubt{}
}

// Leaderless explains that a run ended without an established leader, while things were slow enough to cause that.
func Leaderless(in history.Input) conclude.Doubt {
	g := Of(in)
	end := in.End()
	if g.mayDepose(end, g.Bounds) && g.Epochs[g.At(end)].Majority.Empty() &&
		g.Epochs[g.At(end)].StableNodes == g.Final().Members {
		return conclude.Doubtf(verdict.CauseFaultRemains, "the cluster is so slow that no leader stays in office")
	}
	return conclude.Doubt{}
}

// Unsettled explains why a run shows no recovered cluster from a moment on, such as Times.SettledAt. There is no doubt
// if the run continued for Bounds.Sync after that, or was interrupted.
func Unsettled(in history.Input, from time.Duration) conclude.Doubt {
	t := TimesOf(in)
	g := Of(in)
	recovered := t.SettledAt
	if from >= t.AgreedAt {
		recovered = t.AgreedAt
	}
	switch lost := g.Final().Members.Minus(g.Survivors()); {
	case in.Run.Interrupted != "" || recovered+in.Bounds.Sync <= t.End:
	case Leaderless(in).Exists():
		return Leaderless(in)
	case recovered != g.SettledAt():
		return NeverSettles(in)
	case !lost.Empty():
		return conclude.Doubtf(verdict.CauseTooShort,
			"the run ended too early, at %s: the survivors have until %s to notice the loss of %s",
			words.Seconds(t.End), words.Seconds(recovered), words.ListOf(g.NamesOf(lost)))
	}
	return conclude.Doubt{}
}

// Recovers reports whether a long enough run would end in a state in which a property can be judged.
func Recovers(in history.Input, property verdict.Property) bool {
	g := Of(in)
	switch property {
	case verdict.Durable, verdict.Expiry, verdict.Probed, verdict.Services:
		return g.Final().HasStableMajority()
	}
	return !g.Survivors().Empty()
}

// Obstacles returns the faults that are never undone and keep a property from being judged. For Available, faults that
// only slow things down are the last resort.
func Obstacles(in history.Input, property verdict.Property) (all []run.Injection) {
	var slowing []run.Injection
	for _, s := range in.Plan.Injections {
		if s.Skipped != "" || !s.Kind.Lasts() || s.Until != 0 || s.Kind.Observed() {
			continue
		}
		stopsMinority := s.Kind.Stops() && Of(in).Final().HasStableMajority()
		survived := ExcusesNothing(s, in.Bounds) || stopsMinority
		if property == verdict.Released || property == verdict.Unblocked {
			survived = !facts.OutlastsRun(s) && s.Kind.Family() != run.SchedulingFamily
		}
		if !survived {
			all = append(all, s)
		} else if property == verdict.Available && facts.Slows(s, in.Bounds.Sync) {
			slowing = append(slowing, s)
		}
	}
	if len(all) == 0 {
		return slowing
	}
	return all
}

// Unobserved explains which node was observed too little since from. There is no doubt if every node listed every
// observed service at least twice. A single list cannot show lasting agreement.
func Unobserved(in history.Input, observed facts.Observations, from time.Duration) conclude.Doubt {
	observed = observed.Since(from)
	if len(in.LastMembers()) == 0 {
		return conclude.Doubtf(verdict.CauseUnobserved, "the run names no nodes")
	}
	missed := func(reason string, arguments ...any) conclude.Doubt {
		g := Of(in)
		if timeout := min(g.Load.Timeout, g.Load.ObserveInterval); 0 < timeout &&
			timeout <= g.ExtraTime(facts.Span{From: in.End(), To: in.End()}, facts.ReadTrips) {
			return conclude.Doubtf(verdict.CauseFaultRemains,
				"the observers give up after %s, which is too soon for the slow links; raise load.observe_interval",
				timeout)
		}
		if g.Latest(from, 2*g.Load.ObserveInterval+g.Bounds.Sync) > in.End() {
			return cmp.Or(Unsettled(in, from), conclude.Doubtf(verdict.CauseTooShort,
				"the run ended too early, at %s: the observers need two rounds after %s",
				words.Seconds(in.End()), words.Seconds(from)))
		}
		return cmp.Or(Unsettled(in, from), conclude.Doubtf(verdict.CauseUnobserved, reason, arguments...))
	}
	if len(observed) == 0 {
		return missed("no observer listed a relevant service after %s", words.Seconds(from))
	}
	survivors := Survivors(in)
	for _, service := range observed.Services() {
		for _, node := range survivors {
			if n := len(observed[service][node]); n < 2 {
				return missed("%s listed %s to its observer %s after %s; at least 2 lists are needed",
					node, service, words.Counted(n, "time"), words.Seconds(from))
			}
		}
	}
	return conclude.Doubt{}
}
