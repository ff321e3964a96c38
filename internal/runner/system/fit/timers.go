package fit

import (
	"cmp"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/scenarios"
)

// fitBounds sets the bounds that a scenario file leaves open.
func fitBounds(d system.Description, scenario *scenarios.Scenario) {
	timers := d.Timers
	if d.Design.TakesLeases && facts.IsSearched(scenario.Name) { // for other scenarios, tune does this
		timers.Lease = cmp.Or(scenario.Load.Lease, timers.Lease)
	}
	var written history.Bounds
	if !scenario.IsBuiltIn() {
		written = scenario.Bounds
	}
	bounds := &scenario.Bounds
	if timers.Converge > 0 && written.Converge == 0 {
		if isCalm(scenario) {
			bounds.Converge = min(bounds.Converge, timers.Converge)
		} else {
			bounds.Converge = timers.Converge
		}
	}
	if timers.Sync > 0 && written.Sync == 0 {
		bounds.Sync = timers.Sync
	}
	if timers.Lease > 0 {
		bounds.RemovedAfter = cmp.Or(written.RemovedAfter, timers.Lease)
		bounds.UnhealthyAfter = cmp.Or(written.UnhealthyAfter, bounds.RemovedAfter)
		bounds.ExpirySlack = cmp.Or(written.ExpirySlack, timers.Slack)
	}
	if d.Design.Preserves && d.Design.Agrees && written.ExpirySlack == 0 { // its lists are judged, but not their expiry
		grant(scenario, verdict.SuspendedExpiry)
	}
}

// hostMargin is extra time for real nodes to settle at the end of a run, since the host may be busy.
const hostMargin = 8 * time.Second

// SystemOf returns what the schedule of a fitted scenario needs to know of its system.
func SystemOf(d system.Description, s scenarios.Scenario) scenarios.System {
	effect, _ := Assess(d, s) // Configure reports the error
	on := scenarios.System{Promises: promises(d, s), IsRunning: !d.Can.StartNodes, Period: effect.Period}
	imposesLease := effect.Keeps || cmp.Or(effect.Lease, effect.MaxLease, effect.UnhealthyAfter) > 0
	on.ShortLeases = d.Can.ServeAsOwnNode && !s.Cluster.AsNacos && !imposesLease
	on.Timers = append(slices.Clip(effect.Timers), run.Timer{
		Length: effect.Timer, Effect: "a node " + effect.TimerEffect, Setting: effect.TimerSetting,
		StartedBy: run.AnyOutage,
	})
	if !d.Placement.IsSimulated() {
		on.Boot = d.Timers.Restart
		on.Restarts = d.Timers.Restart
		if d.Server.Is(system.AnyRegistry) {
			on.Margin = hostMargin
		}
	}
	return on
}

// promises returns the properties by which a system is judged in a fitted scenario, unless a file expects others too.
func promises(d system.Description, s scenarios.Scenario) []verdict.Property {
	contract := d
	if s.Cluster.AsNacos {
		contract = realNacos()
	}
	isLive := !d.Placement.IsSimulated()
	return slices.DeleteFunc(slices.Clone(checker.Properties), func(p verdict.Property) bool {
		switch p {
		case verdict.Running:
			return !d.Can.StartNodes
		case verdict.Probed:
			// Without network namespaces, real nodes would probe the clients' made-up addresses too.
			isCertain := d.Can.ServeAsOwnNode && !s.Cluster.AsNacos && !isLive
			return !isCertain && s.Load.Servers == 0
		case verdict.Steady:
			if isLive {
				return true
			}
		case verdict.Converged:
			if contract.Design.Preserves && len(s.Load.Silences) > 0 { // each node decides when it removes an instance
				return true
			}
		}
		return !judgedBy(contract, &s, p)
	})
}
