package simtest

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"muster/checker"
	"muster/internal/base/applications"
	"muster/internal/harness/simtestcore"
	"muster/model/run"
	"muster/scenarios/simulated"
)

// conclude has the events judged, and ends the test unless the lists have recovered.
func (c *recovery) conclude() {
	w := c.registry.world
	w.Helper()
	c.update()
	blockage := c.blockage()
	w.record.Applications.Blockage = cmp.Or(w.record.Applications.Blockage, blockage)
	verdicts := simtestcore.Result{
		Lasted: w.Now(), Machines: w.runMachines(), Strikes: w.injector.Injections(),
		Applications: simtestcore.Applications{Events: c.events, Blockage: blockage},
	}.JudgeRecovery(context.Background(), w.Name(), c.limit)
	isViolated := slices.ContainsFunc(verdicts, func(v checker.Verdict) bool { return v.Outcome == checker.Violated })
	failed := false
	for _, v := range verdicts {
		switch {
		case v.AsExpected():
			w.execution.keep(v)
		case v.Cause == checker.CauseNothingToJudge: // no consumer, or a provider without a lease
		case v.Outcome == checker.Violated || !isViolated:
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
func (c *recovery) explained(v checker.Verdict) violation {
	hint := c.hint(v)
	v.Reason = c.when + ", " + v.Reason + hint
	if len(v.Incidents) > 0 {
		v.Incidents[0].Evidence.Text += hint
	}
	return violation(v)
}

// hint returns a remark in parentheses that helps to find the cause of a failure, or "".
func (c *recovery) hint(v checker.Verdict) string {
	compacted := func(s run.Injection) bool { return s.Kind == compaction && s.Bit }
	showsNoList := func(m applications.Mismatch) bool { return m.Kind == applications.NoList }
	switch {
	case v.Cause == checker.CauseStale && slices.ContainsFunc(c.registry.world.injector.Injections(), compacted):
		return " (etcd's client does not resume a compacted watch: its caller must read the list again)"
	case v.Cause == checker.CauseMissing:
		return fmt.Sprintf(" (the entries of %q are %q)", c.service.Name, c.entries)
	case v.Property == checker.Pushed && c.service.Log != "" && slices.ContainsFunc(c.state.Open, showsNoList):
		return fmt.Sprintf(" (it has printed no line with %q since its start)", c.service.Log)
	}
	return ""
}
