package fit

import (
	"slices"
	"time"

	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// timingOf returns the times of a system with its usual settings, before its [Scale] stretches them.
func timingOf(d system.Description, s scenarios.Scenario) scenarios.Timing {
	effect, _ := Assess(d, s) // Adapt reports the error
	bounds := s.Bounds.OrDefaults()
	lease := bounds.RemovedAfter + bounds.ExpirySlack
	longest := max(lease, d.Timers.Lease+d.Timers.Slack, d.Timers.Retention, effect.Retention, effect.Timer)
	for _, timer := range effect.Timers {
		longest = max(longest, timer.Length)
	}
	factor := time.Duration(d.Timers.Stretch())
	return scenarios.Timing{Converge: d.Timers.Converge / factor, Longest: longest / factor}
}

// withoutExtras removes from a member of a family the clients that only muster's own node can serve. They add to what
// it tests, so the rest is still worth a run.
func withoutExtras(d system.Description, s scenarios.Scenario) (scenarios.Scenario, []run.Omission) {
	if !d.Server.Is(system.AnyRegistry) {
		return s, nil
	}
	const providers = 3
	before := s
	load := &s.Load
	load.Scripted = slices.DeleteFunc(slices.Clone(load.Scripted), func(script model.Scripted) bool {
		return !d.Can.SpeakNacos || script.Protocol == model.GRPC
	})
	if len(load.Scripted) == 0 && len(before.Load.Scripted) > 0 { // they too come and go, but at random times
		load.Variety.Providers = max(load.Variety.Providers, providers)
	}
	if load.Servers > 0 {
		s.Expect = s.Expect.Without(verdict.Probed)
	}
	load.Servers = 0
	load.Outages = nil
	load.Variety.Batchers = 0
	load.Variety.Maintenance = 0
	load.Variety.Administration = false
	if !d.Design.Persistent {
		load.Variety.Rivals = 0
	}
	s.Cluster.Accounts = nil
	return s, omitted(before, s, reasons{"": "muster cannot use that with " + d.Server.Name})
}

// withoutWallClockExpiry stops a member with silent clients and wrong clocks from judging when instances expire, if the
// system times that by its wall clock. A deadline keeps the error of the clock that set it, so no tolerance covers it.
func withoutWallClockExpiry(d system.Description, s scenarios.Scenario) (scenarios.Scenario, []run.Omission) {
	if !d.HasWeakness(verdict.WallClock) || !SetsClocks(s) || s.Expect[verdict.Expiry] == "" {
		return s, nil
	}
	before := s
	s.Expect = s.Expect.Without(verdict.Expiry).Without(verdict.NoGhost)
	return s, omitted(before, s, reasons{"": d.Server.Name + " times expiry by its wall clock, which this run sets"})
}
