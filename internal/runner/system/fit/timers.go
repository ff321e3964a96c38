package fit

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/scenarios"
)

// fitBounds sets the bounds that a scenario file leaves open, and lengthens the run for them. before is the
// scenario as it was written.
func fitBounds(d system.Description, scenario *scenarios.Scenario, before scenarios.Scenario) {
	timers := d.Timers
	if d.Design.TakesLeases && facts.IsSearched(scenario.Name) { // for other scenarios, tune does this
		timers.Lease = cmp.Or(scenario.Load.Lease, timers.Lease)
	}
	var written history.Bounds
	if !scenario.IsBuiltIn() {
		written = scenario.Bounds
	}
	bounds := &scenario.Bounds
	planned := bounds.OrDefaults()
	if timers.Converge > 0 && written.Converge == 0 {
		if isCalm(scenario) {
			bounds.Converge = min(bounds.Converge, timers.Converge)
		} else {
			scenario.Lasts += max(0, timers.Converge-planned.Converge)
			bounds.Converge = timers.Converge
		}
	}
	if timers.Sync > 0 && written.Sync == 0 {
		scenario.Lasts += max(0, timers.Sync-planned.Sync)
		bounds.Sync = timers.Sync
	}
	if timers.Lease > 0 {
		bounds.RemovedAfter = cmp.Or(written.RemovedAfter, timers.Lease)
		bounds.UnhealthyAfter = cmp.Or(written.UnhealthyAfter, bounds.RemovedAfter)
		bounds.ExpirySlack = cmp.Or(written.ExpirySlack, timers.Slack)
		if len(scenario.Load.Silences) > 0 {
			scenario.Lasts += max(0, bounds.RemovedAfter+bounds.ExpirySlack-planned.RemovedAfter-planned.ExpirySlack)
		}
	}
	ofCatalog := scenario.IsBuiltIn() && !facts.IsSearched(scenario.Name) // a search draws when its clients stop
	if _, judged := scenario.Expect[verdict.NoGhost]; judged && timers.Converge > 0 && ofCatalog {
		leaveAfterRecovery(scenario)
	}
	*scenario = scenario.Rescheduled(before).WithDefaultsFor(func(p verdict.Property) bool {
		return p == verdict.Running || judgedBy(d, scenario, p)
	})
	if d.Design.Preserves && d.Design.Agrees && written.ExpirySlack == 0 { // its lists are judged, but not their expiry
		grant(scenario, verdict.SuspendedExpiry)
	}
}

// toTimers makes a fitted scenario outlast the timers that its faults start. If it has objectives, seeds also move it
// against the system's periodic tasks. It returns what the runs will not show.
func toTimers(d system.Description, scenario scenarios.Scenario) (scenarios.Scenario, []run.Omission, error) {
	effect, err := Assess(d, scenario)
	if err != nil {
		return scenario, nil, err
	}
	var untried []run.Omission
	if d.Can.StartNodes { // the tasks of a running cluster have no known phase
		scenario, untried = scenario.WithPhases(effect.Period)
	}
	timers := append(slices.Clip(effect.Timers), run.Timer{
		Length: effect.Timer, Effect: "a node " + effect.TimerEffect, Setting: effect.TimerSetting,
		StartedBy: run.AnyOutage,
	})
	var restart time.Duration
	if !d.Placement.IsSimulated() {
		restart = d.Timers.Restart
	}
	scenario, unseen := scenario.OutlastingTimers(timers, restart)
	return scenario, append(untried, unseen...), nil
}

// leaveAfterRecovery delays the clients' stop, because nodes owe their deregistrations only after the recovery.
func leaveAfterRecovery(scenario *scenarios.Scenario) {
	var last time.Duration
	for _, step := range scenario.Plan {
		last = step.At + step.Within
	}
	if scenario.Draw != nil {
		last = scenario.Draw.Until
	}
	if load, bounds := &scenario.Load, scenario.Bounds.OrDefaults(); last > 0 && load.Stop > 0 {
		load.Stop = max(load.Stop, last+bounds.Converge+time.Second)
		scenario.Lasts = max(scenario.Lasts, load.Stop+load.Timeout+bounds.Sync+4*load.ObserveInterval)
	}
}
