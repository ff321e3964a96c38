package checker

import (
	"context"
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/servers"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// byDefault returns the check of a property that the scenario does not name, and whether it applies to the run. That is
// so for each property that the system promises, and for the safety checks, which need no promise of a time or of a
// level of consistency.
func byDefault(
	in history.Input, g guarantee, expected map[verdict.Property]verdict.Outcome,
) (_ guarantee, applies bool) {
	hasScenario := len(in.Run.Details) > 0 && !in.IsGoTest()
	name := string(g.property)
	if !hasScenario || slices.Contains(in.Scenario().Ignore, name) || slices.Contains(in.Traits().Unpromised, name) {
		return g, false
	}
	switch g.property {
	case verdict.Running:
		return g, in.Run.Options[run.OptionTarget] == "" // muster cannot see the processes of a target
	case verdict.OneLeader:
		durable, named := expected[verdict.Durable]
		mayLoseVotes := named && durable != verdict.Holds
		return guarantee{verdict.OneLeader, oneLeaderWhereCertain}, !mayLoseVotes
	case verdict.WellFormed: // no released registry promises it
		options := in.Run.Options
		return g, options[run.OptionRegistry]+options[run.OptionSystem]+options[run.OptionTarget] == ""
	case verdict.Scoped:
		return g, knowsAllWrites(in)
	}
	return g, slices.Contains(in.Scenario().Promised, name) && !followsFromExpected(g.property, expected)
}

// followsFromExpected reports whether a violation that the scenario expects or allows may also violate a property. One
// wrong list violates several, but only a loss of persistent data can violate those of persistent writes.
func followsFromExpected(property verdict.Property, expected map[verdict.Property]verdict.Outcome) bool {
	isOfWrites := func(p verdict.Property) bool { return p == verdict.Durable || p == verdict.Linearizable }
	return slices.ContainsFunc(verdict.Promisable, func(other verdict.Property) bool {
		outcome, isNamed := expected[other]
		mayBreak := isNamed && (outcome == verdict.Violated || outcome == "")
		canReach := isOfWrites(other) || !isOfWrites(property)
		return mayBreak && canReach
	})
}

// oneLeaderWhereCertain judges the elections before any node may have lost its vote. It leaves out the roles that
// muster has polled from real processes, because an answer may combine one term's leader with another term's number.
func oneLeaderWhereCertain(ctx context.Context, in history.Input) verdict.Verdict {
	until := in.ConsensusUntil()
	mayPoll := in.Run.Stage == "live" && !in.Traits().LogsTerms
	in.Events = slices.DeleteFunc(history.LeaderEvents(in.Events), func(e run.NodeEvent) bool {
		polled := mayPoll && e.Text("by") == "muster"
		return polled || e.T >= until
	})
	return servers.OneLeader(ctx, in)
}

// knowsAllWrites reports whether the history says which instances were written, and of which kind.
func knowsAllWrites(in history.Input) bool {
	load, ofRegistry := in.Load()
	sends := slices.ContainsFunc(in.Operations(), func(o *model.Operation) bool { return o.Invoked.Call == model.Send })
	return ofRegistry && !sends && !in.HasApplications() && !facts.MixesKinds(load.Scripted)
}
