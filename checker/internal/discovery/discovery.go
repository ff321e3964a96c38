package discovery

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"muster/checker/applications"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Listed judges whether the registry lists the running providers.
//
// It cannot see their heartbeats. So it does not know whether the registry was right to drop one for a while, or to
// keep a dead one. The figures live_missing and dead_listed measure both.
func Listed(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Listed, Guarantee: fmt.Sprintf(
		"After %s without a fault, every running node answers, and lists every running provider. The nodes agree "+
			"on the dead ones.",
		words.Bound(in.Bounds.Recover))}
	c := courseOf(in)
	judged := judge(in, result, func(kind applications.Kind) bool { return !kind.OfConsumer() })
	isEmpty := len(c.last.Providers) == 0 || c.polls == 0
	if isEmpty && judged.Outcome != verdict.Violated {
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no provider has run beside a node that answered; give one with --provider")
	}
	if judged.Outcome == "" {
		return conclude.Holds(result, "no running provider of %d stayed unlisted, in %s", len(c.last.Providers),
			words.Counted(c.polls, "poll"))
	}
	return judged
}

// Pushed judges whether the consumers follow the registry's list. It is the property of that name for a run with
// applications.
func Pushed(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Pushed, Guarantee: fmt.Sprintf(
		"After %s without a fault, every running consumer has a list. It has each running provider that all nodes "+
			"list, and no dead one that they have dropped.", words.Bound(in.Bounds.Recover))}
	c := courseOf(in)
	if result = judge(in, result, applications.Kind.OfConsumer); result.Outcome != "" {
		return result
	}
	switch runs := slices.ContainsFunc(slices.Collect(maps.Values(c.last.Consumers)), applications.Program.Runs); {
	case !runs:
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no consumer was running in the end; give one with --consumer, and restart it after a fault")
	case len(c.last.Open) > 0:
		return conclude.Undecided(result, verdict.CauseUnobserved,
			"the registry's own list was not right in the end; see %s", verdict.Listed)
	case in.Scenario().Applications.Any() && !hasLastChange(in, c):
		return conclude.Undecided(result, verdict.CauseUnobserved,
			"the lists did not stay right for long enough to start and stop the last provider")
	case c.changes == 0:
		return conclude.Undecided(result, verdict.CauseNothingToJudge, "the registry's list never changed")
	}
	result = conclude.Holds(result, "%s followed the registry's list to its last change",
		words.Counted(len(c.last.Consumers), "consumer"))
	for _, name := range slices.Sorted(maps.Keys(c.last.Providers)) {
		if with, _ := c.last.Listing(name); c.last.Providers[name].Stopped && len(with) > 0 {
			return conclude.Without(result, conclude.Doubtf(verdict.CauseNothingToJudge,
				"a removal, because %s still listed the dead %s in the end", words.ListOf(with), name))
		}
	}
	return result
}

// hasLastChange reports whether a scenario's last provider, which starts after the plan, has run and stopped.
func hasLastChange(in history.Input, c *course) bool {
	last := ""
	for _, m := range in.Run.Machines {
		if m.Role == run.RoleProvider {
			last = m.Name
		}
	}
	return c.last.Providers[last].Stopped
}

// judge concludes a verdict from the episodes of some kinds. It leaves the outcome empty if they all ended in time.
func judge(in history.Input, result verdict.Verdict, concerns func(applications.Kind) bool) verdict.Verdict {
	c := courseOf(in)
	var overdue, unfinished []*episode
	for _, e := range c.episodes {
		switch {
		case !concerns(e.Kind):
		case e.overdue:
			overdue = append(overdue, e)
		case e.open:
			unfinished = append(unfinished, e)
		}
	}
	switch {
	case len(overdue) > 0:
		return violated(in, result, overdue)
	case len(unfinished) == 0:
		return result
	}
	e := unfinished[0]
	subject, what := e.words()
	if !c.endsCalm() {
		return conclude.Undecided(result, verdict.CauseFaultRemains,
			"%s %s in the end, but a fault was still in force; undo it in the plan", subject, what)
	}
	return conclude.Undecided(result, verdict.CauseTooShort, "%s %s in the end, but only since %s", subject, what,
		words.Tenths(e.Since))
}

// causes holds the cause of a violation of each kind.
var causes = map[applications.Kind]verdict.Cause{
	applications.NoAnswer: verdict.CauseRefused, applications.Unlisted: verdict.CauseMissing,
	applications.Diverged: verdict.CauseDiverged, applications.NoList: verdict.CauseRefused,
	applications.Lacks: verdict.CauseStale, applications.Keeps: verdict.CauseStale,
	applications.Lingers: verdict.CauseDiverged,
}

// violated concludes a verdict with an incident for each episode.
func violated(in history.Input, result verdict.Verdict, overdue []*episode) verdict.Verdict {
	worst := overdue[max(0, slices.IndexFunc(overdue, func(e *episode) bool { return e.open }))]
	for _, e := range overdue {
		i := e.incident(in)
		result.Incidents, result.Evidence = append(result.Incidents, i), append(result.Evidence, i.Evidence)
	}
	blocked := blockedEvidence(in, overdue)
	result.Evidence = append(result.Evidence[:min(len(result.Evidence), conclude.MaxEvidence/2)], blocked...)
	subject, what := worst.words()
	result = conclude.Violated(result, causes[worst.Kind], "%s %s for more than %s; at fault: %s", subject, what,
		words.Bound(in.Bounds.Recover), worst.atFault)
	return conclude.About(result, string(worst.atFault))
}
