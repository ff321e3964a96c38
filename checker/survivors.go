package checker

import (
	"slices"
	"time"

	"muster/model/run"
)

// death is the end of nodes that never run again.
type death struct {
	// step is the index of the fault in the plan, or -1 for an exit that a fault excuses.
	step  int
	nodes []string
	// at is when they stopped, or when the last other target of their fault came back.
	at time.Duration
}

// deathsOf returns the nodes that stop for good. The cluster is judged without them if a majority is left after each
// death. Otherwise their faults last to the end of the run, and majority is false.
func deathsOf(in Input) (deaths []death, majority bool) {
	faults := in.Plan.Strikes
	for i, s := range faults {
		if s.Skipped != "" || !s.Kind.Fault().Stops || s.Until != 0 {
			continue
		}
		d := death{i, slices.Clone(s.Machines), s.At}
		for _, later := range faults[i+1:] {
			left := slices.DeleteFunc(slices.Clone(d.nodes), func(node string) bool {
				return later.Skipped == "" && slices.Contains(s.Kind.UndoneBy(), later.Kind) &&
					slices.Contains(later.Machines, node)
			})
			if len(left) < len(d.nodes) {
				d.nodes, d.at = left, later.At
			}
		}
		client := func(name string) bool { return !hitsNode(in.Run, run.Strike{Machines: []string{name}}) }
		if len(d.nodes) > 0 && !slices.ContainsFunc(d.nodes, client) {
			deaths = append(deaths, d)
		}
	}
	for _, exit := range in.Plan.Exits {
		deaths = append(deaths, death{-1, []string{exit.Machine}, exit.At})
	}
	// Removing dead members does not restore a lost majority, because a removal needs one.
	for _, d := range append(slices.Clone(deaths), death{at: never}) {
		then := in
		then.Plan.Strikes = slices.DeleteFunc(slices.Clone(faults), func(s run.Strike) bool { return s.At > d.at })
		if members := nodes(then); len(deaths) > 0 && len(outliving(members, deaths, d.at)) <= len(members)/2 {
			return deaths, false
		}
	}
	return deaths, true
}

// outliving returns the members that have not died by a time.
func outliving(members []string, deaths []death, by time.Duration) []string {
	return slices.DeleteFunc(slices.Clone(members), func(node string) bool {
		return slices.ContainsFunc(deaths, func(d death) bool { return d.at <= by && slices.Contains(d.nodes, node) })
	})
}

// survivors returns the nodes on which the end of a run is judged.
func survivors(in Input) []string {
	if in.index != nil {
		return slices.Clip(in.index.survivors)
	}
	if deaths, majority := deathsOf(in); majority {
		return outliving(nodes(in), deaths, never)
	}
	return nodes(in)
}

// neverSettles explains why no length of the run would show a recovered cluster. There is no doubt if one would.
func neverSettles(in Input) doubt {
	if slices.ContainsFunc(in.Plan.Strikes, func(s run.Strike) bool { return s.Kind.Observed() }) {
		return doubt{} // the run has no plan to change, and what was observed may yet end
	}
	deaths, majority := deathsOf(in)
	if members := nodes(in); !majority {
		var dead []string
		for _, d := range deaths {
			dead = append(dead, d.nodes...)
		}
		slices.Sort(dead)
		return doubtf(CauseNoMajority,
			"no majority survives the loss of %s, of %s; a longer run would not help, but a step in "+
				"the plan that restarts or resumes enough nodes would", listOf(slices.Compact(dead)),
			counted(max(len(members), len(in.History.Header.Nodes)), "node"))
	}
	for i, s := range in.Plan.Strikes {
		if s.Skipped == "" && s.Kind.Lasts() && s.Until == 0 &&
			!slices.ContainsFunc(deaths, func(d death) bool { return d.step == i }) {
			return doubtf(CauseFaultRemains,
				"the fault of step %d (%s) is never undone; a longer run would not help, but a "+
					"step of kind %s in the plan would", i+1, s.Text, s.Kind.UndoneBy()[0])
		}
	}
	return doubt{}
}

// unsettled explains why a run that ended too early shows no recovered cluster. There is no doubt if the run went
// on for Bounds.Sync after the cluster had to have recovered, or was interrupted.
func unsettled(in Input) doubt {
	t := timesOf(in)
	if in.Run.Interrupted != "" || t.settled+in.Bounds.Sync <= t.end {
		return doubt{}
	}
	if why := neverSettles(in); why.exists() || len(t.dead) == 0 {
		return why
	}
	return doubtf(CauseTooShort,
		"the run ended too early, at %s: the survivors have until %s to notice the loss of %s and to "+
			"recover, so lasts must be at least %s", seconds(t.end), seconds(t.settled), listOf(t.dead),
		seconds(t.settled+in.Bounds.Sync))
}
