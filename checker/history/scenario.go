package history

import (
	"encoding/json"
	"slices"
	"time"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// Scenario is what checkers read of the scenario in run.json.
type Scenario struct {
	// File is empty for a scenario of the catalog, and during a search.
	File string `json:"file"`
	// CopyOf is set if that file is an unchanged copy of a scenario of the catalog.
	CopyOf string      `json:"copy_of"`
	Load   *model.Load `json:"load"`
	// Promised names the properties that are judged although Run.Expect omits them, except for those in Ignore.
	Promised []string `json:"promised"`
	Ignore   []string `json:"ignore"`
	// Tolerances are those that the scenario lists itself.
	Tolerances []verdict.Tolerance `json:"tolerances"`
	// Granted is among the tolerances that the run has recorded.
	Granted verdict.Granted `json:"granted"`
	// Applications are zero if there are none, and in a Go test.
	Applications model.Applications `json:"applications"`
	Cluster      struct {
		Settings map[string]string `json:"settings"`
		// Accounts is not nil if clients must log in.
		Accounts *struct{} `json:"accounts"`
	} `json:"cluster"`
	// Plan has a step for each of Plan.Injections, in the same order.
	Plan []struct {
		At     time.Duration `json:"at_ns"`
		Within time.Duration `json:"within_ns"`
		Fault  struct {
			Optional bool   `json:"optional"`
			Call     string `json:"call"`
		} `json:"fault"`
	} `json:"plan"`
}

func scenarioOf(r run.Run) (s Scenario) {
	if json.Unmarshal(r.Details, &s) != nil {
		return Scenario{}
	}
	return s
}

// Load returns the load of the run's scenario. ok is false for a run without one, and for the loads of stores, which
// no scenario file has.
func (in Input) Load() (load model.Load, ok bool) { return in.Scenario().registryLoad() }

func (s Scenario) registryLoad() (load model.Load, ok bool) {
	if s.Load != nil {
		return *s.Load, s.Load.Store == ""
	}
	return load, false
}

// LastStep returns the latest time at which a step of the plan came or may come.
func LastStep(in Input) (last time.Duration) {
	for _, step := range in.Scenario().Plan {
		last = max(last, step.At+step.Within)
	}
	for _, s := range in.Plan.Injections {
		last = max(last, s.At)
	}
	return last
}

// IsGoTest reports whether a test with package simtest has made the run.
func (in Input) IsGoTest() bool { return in.Run.Options[run.OptionTest] != "" }

// HasApplications reports whether a team's own providers and consumers take the place of muster's clients.
func (in Input) HasApplications() bool {
	return slices.ContainsFunc(in.Run.Machines, run.Machine.IsApplication)
}

// IsWritten reports whether a user has written the scenario.
func (s Scenario) IsWritten() bool { return s.File != "" && s.CopyOf == "" }
