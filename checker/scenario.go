package checker

import (
	"encoding/json"
	"time"

	"muster/model"
	"muster/model/run"
)

// scenarioDetails is what checkers read of the scenario in run.json.
type scenarioDetails struct {
	Load    *model.Load `json:"load"`
	Cluster struct {
		Settings map[string]string `json:"settings"`
		// Accounts is not nil if clients must log in.
		Accounts *struct{} `json:"accounts"`
	} `json:"cluster"`
	// Plan has a step for each of Plan.Strikes, in the same order.
	Plan []struct {
		At     time.Duration `json:"at_ns"`
		Within time.Duration `json:"within_ns"`
		Fault  struct {
			Optional bool `json:"optional"`
		} `json:"fault"`
	} `json:"plan"`
}

func scenarioOf(r run.Run) (s scenarioDetails) {
	if json.Unmarshal(r.Details, &s) != nil {
		return scenarioDetails{}
	}
	return s
}

// load returns the load of the run's scenario. ok is false for a run without one, and for the loads of stores, which
// no scenario file has.
func (in runInput) load() (load model.Load, ok bool) { return in.scenario().registryLoad() }

func (s scenarioDetails) registryLoad() (load model.Load, ok bool) {
	if s.Load != nil {
		return *s.Load, s.Load.Store == ""
	}
	return load, false
}

// lastStep returns the latest time at which a step of the plan came or may come.
func lastStep(in runInput) (last time.Duration) {
	for _, step := range in.scenario().Plan {
		last = max(last, step.At+step.Within)
	}
	for _, s := range in.Plan.Strikes {
		last = max(last, s.At)
	}
	return last
}
