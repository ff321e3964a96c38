package checker

import (
	"cmp"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
	"muster/model/run"
)

// final returns the state in which the cluster stays after its last fault, once all time limits have ended.
func (g *groups) final() *epoch { return &g.epochs[len(g.epochs)-1] }

// survivors returns the nodes on which the end of a run is judged: the majority, or else the largest stable group, or
// else the nodes whose links are not impaired. It leaves out the nodes that no client reaches.
func (g *groups) survivors() nodeSet {
	e := g.final()
	found := e.majority.intersection(e.stable)
	for node := range e.stable.all() {
		noMajority := e.majority.empty() || e.quorum.empty()
		if noMajority && e.reach[node].size() > found.size() {
			found = e.reach[node]
		}
	}
	if found.empty() {
		found = e.quiet
	}
	var served nodeSet
	for _, nodes := range e.served {
		served = served.union(nodes)
	}
	return found.intersection(served)
}

// settled returns the time from which the survivors owe all that they owe in the end.
func (g *groups) settled() time.Duration {
	final, survivors := g.final(), g.survivors()
	return g.since(final.from, func(e *epoch) bool {
		sameMajority := e.majority == final.majority || final.quorum.empty()
		return e.quiet.contains(survivors) && sameMajority &&
			e.calm == final.calm && e.stable.intersection(survivors) == final.stable.intersection(survivors) &&
			slices.EqualFunc(e.served, final.served, func(now, last nodeSet) bool {
				return now.contains(last.intersection(survivors))
			})
	})
}

// survivors returns the names of the nodes on which the end of a run is judged. If there are none, it returns the
// members.
func survivors(in runInput) []string {
	if g := groupsOf(in); !g.survivors().empty() {
		return g.named(g.survivors())
	}
	return in.lastMembers()
}

// neverSettles explains why no length of the run would show a majority that has recovered.
func neverSettles(in runInput) doubt {
	if slices.ContainsFunc(in.Plan.Strikes, func(s run.Injection) bool { return s.Kind.Observed() }) {
		return doubt{} // the run has no plan to change, and what was observed may yet end
	}
	g := groupsOf(in)
	for i, s := range in.Plan.Strikes {
		stopsNodes := s.Kind.Fault().Stops && !hitsWorkload(in.Run, s)
		if s.Skipped == "" && s.Kind.Lasts() && s.Until == 0 && !stopsNodes && !excusesNothing(s, g.bounds) {
			return doubtf(CauseFaultRemains,
				"the fault of step %d (%s) is never undone and leaves no stable majority; a longer run would "+
					"not help, but a step of kind %s in the plan would", i+1, s.Text, s.Kind.UndoneBy()[0])
		}
	}
	members := g.final().members.union(g.epochs[0].members)
	if lost := members.minus(g.final().running); !lost.empty() {
		remedy := "a step in the plan that restarts or resumes enough nodes"
		if lost.intersection(g.final().members).empty() {
			remedy = "removing a node only while a majority runs without it"
		}
		return doubtf(CauseNoMajority, "no majority survives the loss of %s, of %s; a longer run would not help, "+
			"but %s would", words.ListOf(g.named(lost)), words.Counted(members.size(), "node"), remedy)
	}
	return doubt{}
}

// leaderless explains that a run ended without an established leader, while things were slow enough to cause that.
func leaderless(in runInput) doubt {
	if g, end := groupsOf(in), in.end(); g.mayDepose(end, g.bounds) && g.epochs[g.at(end)].majority.empty() &&
		g.epochs[g.at(end)].stable == g.final().members {
		return doubtf(CauseFaultRemains, "the cluster is so slow that no leader stays in office")
	}
	return doubt{}
}

// unsettled explains why a run shows no recovered cluster from a moment on, such as times.settled. There is no doubt if
// the run continued for Bounds.Sync after that, or was interrupted.
func unsettled(in runInput, from time.Duration) doubt {
	t, g := timesOf(in), groupsOf(in)
	recovered := t.settled
	if from >= t.agreed {
		recovered = t.agreed
	}
	switch lost := g.final().members.minus(g.survivors()); {
	case in.Run.Interrupted != "" || recovered+in.Bounds.Sync <= t.end:
	case leaderless(in).exists():
		return leaderless(in)
	case recovered != g.settled():
		return neverSettles(in)
	case !lost.empty():
		return doubtf(CauseTooShort,
			"the run ended too early, at %s: the survivors have until %s to notice the loss of %s",
			words.Seconds(t.end), words.Seconds(recovered), words.ListOf(g.named(lost)))
	}
	return doubt{}
}

// recovers reports whether a long enough run would end in a state in which a property can be judged.
func recovers(in runInput, property Property) bool {
	g := groupsOf(in)
	if slices.Contains([]Property{Durable, Expiry, Probed, Services}, property) {
		return g.final().hasStableMajority()
	}
	return !g.survivors().empty()
}

// obstacle returns the first fault that is never undone and keeps a property from being judged, or nil.
func obstacle(in runInput, property Property) *run.Injection {
	for _, s := range in.Plan.Strikes {
		if s.Skipped != "" || !s.Kind.Lasts() || s.Until != 0 || s.Kind.Observed() {
			continue
		}
		stopsMinority := s.Kind.Fault().Stops && groupsOf(in).final().hasStableMajority()
		survived := excusesNothing(s, in.Bounds) || stopsMinority
		if property == Released || property == Unblocked {
			survived = !facts.OutlastsRun(s) && s.Kind.Family() != run.SchedulingFamily
		}
		if !survived {
			return &s
		}
	}
	return nil
}

// unobserved explains which node was observed too little since from. There is no doubt if every node listed every
// observed service at least twice. A single list cannot show lasting agreement.
func unobserved(in runInput, observed []view, from time.Duration) doubt {
	looks := map[place]int{}
	services := map[model.Service]bool{}
	for _, v := range observed {
		if v.Asked >= from {
			looks[place{v.Service, v.Node}]++
			services[v.Service] = true
		}
	}
	if len(in.lastMembers()) == 0 {
		return doubtf(CauseUnobserved, "the run names no nodes")
	}
	missed := func(reason string, arguments ...any) doubt {
		g := groupsOf(in)
		if timeout := min(g.load.Timeout, g.load.ObserveInterval); 0 < timeout &&
			timeout <= g.needs(span{From: in.end(), To: in.end()}, facts.ReadTrips) {
			return doubtf(CauseFaultRemains,
				"the observers give up after %s, which is too soon for the slow links; raise load.observe_interval",
				timeout)
		}
		if g.latest(from, 2*g.load.ObserveInterval+g.bounds.Sync) > in.end() {
			return cmp.Or(unsettled(in, from), doubtf(CauseTooShort,
				"the run ended too early, at %s: the observers need two rounds after %s",
				words.Seconds(in.end()), words.Seconds(from)))
		}
		return cmp.Or(unsettled(in, from), doubtf(CauseUnobserved, reason, arguments...))
	}
	if len(services) == 0 {
		return missed("no observer listed a relevant service after %s", words.Seconds(from))
	}
	for _, service := range sortedKeys(services, model.Service.Compare) {
		for _, node := range survivors(in) {
			if n := looks[place{service, node}]; n < 2 {
				return missed("%s listed %s to its observer %s after %s; at least 2 lists are needed",
					node, service, words.Counted(n, "time"), words.Seconds(from))
			}
		}
	}
	return doubt{}
}
