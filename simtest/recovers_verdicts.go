package simtest

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"muster/checker/applications"
	"muster/checker/verdict"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/simtest/simtestcore"
)

// conclude has the events judged, and ends the test unless the lists have recovered.
func (c *recovery) conclude() {
	w := c.registry.world
	w.Helper()
	c.update()
	blockage := c.blockage()
	w.record.Applications.Blockage = cmp.Or(w.record.Applications.Blockage, blockage)
	verdicts := simtestcore.Result{
		Lasted: w.Now(), Machines: w.runMachines(), Injections: w.injector.Injections(),
		Applications: simtestcore.Applications{Events: c.events, Blockage: blockage},
	}.JudgeRecovery(context.Background(), w.Name(), c.limit)
	isViolated := slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool { return v.Outcome == verdict.Violated })
	failed := false
	for _, v := range verdicts {
		switch {
		case v.AsExpected():
			w.execution.keep(v)
		case v.Cause == verdict.CauseNothingToJudge: // no consumer, or a provider without a lease
		case v.Outcome == verdict.Violated || !isViolated:
			w.Error(c.explained(v))
			failed = true
		}
	}
	if failed {
		w.FailNow()
	}
}

// blockage returns the goroutines that are blocked for good in the applications with a mismatch, or nil.
func (c *recovery) blockage() *run.Blockage {
	w := c.registry.world
	var suspects []string
	for _, m := range c.state.Open {
		if name := m.Machine(); !slices.Contains(suspects, name) && !slices.Contains(c.registry.Names(), name) {
			suspects = append(suspects, name)
		}
	}
	if len(suspects) == 0 {
		return nil
	}
	found, err := simulated.On(w.Sim()).BlockageOf(context.Background(), suspects)
	if err != nil {
		w.note(err.Error())
	}
	return found
}

// explained adds to a failure what only the test knows: the phase, and a hint.
func (c *recovery) explained(v verdict.Verdict) violation {
	hint := c.hint(v)
	v.Reason = c.when + ", " + v.Reason + hint
	if len(v.Incidents) > 0 {
		v.Incidents[0].Evidence.Text += hint
	}
	return violation(v)
}

// hint returns a remark in parentheses that helps to find the cause of a failure, or "".
func (c *recovery) hint(v verdict.Verdict) string {
	compacted := func(s run.Injection) bool { return s.Kind == compaction && s.HadEffect }
	showsNoList := func(m applications.Mismatch) bool { return m.Kind == applications.NoList }
	switch {
	case v.Cause == verdict.CauseStale && slices.ContainsFunc(c.registry.world.injector.Injections(), compacted):
		return " (etcd's client does not resume a compacted watch: its caller must read the list again)"
	case v.Cause == verdict.CauseMissing:
		return fmt.Sprintf(" (the entries of %q are %q)", c.service.Name, c.entries)
	case v.Property == verdict.Pushed && c.service.Log != "" && slices.ContainsFunc(c.state.Open, showsNoList):
		return fmt.Sprintf(" (it has printed no line with %q since its start)", c.service.Log)
	}
	return ""
}
