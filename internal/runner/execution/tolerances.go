package execution

import (
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// tolerancesOf returns the declared tolerances that apply to a run with the given load.
func tolerancesOf(r run.Run, load model.Load, declared *run.Weaknesses) []verdict.Tolerance {
	if declared == nil {
		declared = &run.Weaknesses{Always: r.PresumedTolerances()}
	}
	names := slices.Clone(declared.Always)
	connects := func(s model.Scripted) bool { return s.Protocol == model.GRPC }
	if load.Protocol != model.GRPC || slices.ContainsFunc(load.Scripted, func(s model.Scripted) bool {
		return !connects(s)
	}) {
		names = append(names, declared.HTTP...)
	}
	if load.Protocol == model.GRPC || load.Mixed() || slices.ContainsFunc(load.Scripted, connects) {
		names = append(names, declared.GRPC...)
	}
	if r.Profile == string(scenarios.Nacos1) || strings.HasPrefix(r.Registry(), "nacos@1.") {
		names = append(names, declared.Nacos1...)
	}
	var tolerances []verdict.Tolerance
	for _, name := range names {
		// Only a run whose goroutines were examined can need GoroutineLeak.
		if tolerance := verdict.Tolerance(name); tolerance != verdict.GoroutineLeak || r.Blockage != nil {
			tolerances = append(tolerances, tolerance)
		}
	}
	return tolerances
}

// withImplied returns the tolerances of a scenario that lists its own. Files that are older than ExitOnDiskFault and
// LatePush rely on them, so only an empty list lacks them.
func withImplied(s scenarios.Scenario) []verdict.Tolerance {
	if len(s.Tolerances) == 0 {
		return nil
	}
	implied := []verdict.Tolerance{verdict.ExitOnDiskFault, verdict.LatePush}
	return slices.Concat(s.Tolerances, implied, s.Granted.Tolerances)
}

// commonTolerances returns the tolerances of every system that a run can need.
func (e *Execution) commonTolerances() (tolerances []verdict.Tolerance) {
	add := func(tolerance verdict.Tolerance, isNeeded bool) {
		if isNeeded {
			tolerances = append(tolerances, tolerance)
		}
	}
	exits := e.recorder.state().Tolerable
	onDisk := func(s run.Injection) bool { return s.Kind.Family() == run.DiskFamily }
	onNetwork := func(s run.Injection) bool { return slices.Contains(s.Kind.UndoneBy(), run.KindHeal) }
	add(verdict.LatePush, e.run.Traits != nil && e.run.Traits.UntimedPushes)
	add(verdict.ExitOnDiskFault, len(exits.DuringFault) > 0)
	add(verdict.ExitAfterDataLoss, len(exits.Exits) > 0)
	add(verdict.ExitAfterRepair, len(exits.AfterRepair) > 0)
	add(verdict.PinnedClient, len(e.scenario.Load.Scripted) > 0)
	add(verdict.EarlyDiskFault, slices.ContainsFunc(e.plan.Injections, onDisk))
	add(verdict.RetransmittedHeartbeat, slices.ContainsFunc(e.plan.Injections, onNetwork))
	return tolerances
}
