package scenarios

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"muster/checker/applications"
	"muster/checker/history"
	"muster/model/run"
)

// A scenario changes twice on its way to a run, and never during one:
//
//	file or catalog ──► Scenario ──► Scenario ──► Resolved ──► Drive ──► Deployment, Injection ──► a stage
//	                    as written   fitted to    for a seed
//	                                 a system
//
// Commands fit a scenario before they build anything, so that they can refuse it early. A search then edits the fitted
// scenario. Both pass each result to Resolve.

// Resolved is a valid scenario with a seed, and with nothing left to draw or to move. Only [Resolve] makes one, and
// any number of runs may share it, because they only read it.
type Resolved struct {
	// scenario has no Draw and no pending shift, and the secrets of its applications are hidden.
	scenario Scenario
	seed     uint64
	// details is the scenario as run.json stores it.
	details json.RawMessage
	// phase is nil unless the seed has moved the plan.
	phase *run.Phase
	// bounds are the scenario's, with the defaults filled in.
	bounds history.Bounds
}

// Resolve validates a scenario that has been fitted to its system, and makes the choices that depend on the seed: it
// draws the plan, and moves it against the periodic tasks. It leaves s unchanged.
func Resolve(s Scenario, seed uint64) (Resolved, error) {
	if err := s.Validate(); err != nil {
		return Resolved{}, err
	}
	if s.Cluster.SettingsFile != "" {
		return Resolved{}, fmt.Errorf("%s has cluster.settings_file, which only the commands and package simtest "+
			"read; put its settings into Cluster.Settings", s.Name)
	}
	if s = s.withDrawnPlan(seed); s.open.deaths { // only now are the faults and the system known
		s.Load.Silences = s.deaths()
	}
	s, phase := s.inPhase(seed)
	s.Applications = applications.Hide(s.Applications) // a Go program may have made the scenario
	details, err := s.JSON()
	if err != nil {
		return Resolved{}, err
	}
	return Resolved{scenario: s, seed: seed, details: details, phase: phase, bounds: s.Bounds.OrDefaults()}, nil
}

// ResolveRun returns the scenario and the seed of a recorded run.
func ResolveRun(r run.Run) (Resolved, error) {
	s, err := Parse(r.Details)
	if err != nil {
		return Resolved{}, err
	}
	s.Varied = r.Varied
	s.Known = r.Known
	s.Definition = r.Definition
	return Resolve(s, r.Seed)
}

// WasRun reports whether a scenario, with the seed of a recorded run, resolves to what that run has recorded.
func (s Scenario) WasRun(r run.Run) bool {
	recorded, err := ResolveRun(r)
	if err != nil {
		return false
	}
	resolved, err := Resolve(s, r.Seed)
	return err == nil && bytes.Equal(resolved.details, recorded.details)
}

// Scenario returns the scenario with the seed's choices written in. It resolves to the same plan with every seed. The
// caller must not change its lists and maps.
func (r Resolved) Scenario() Scenario { return r.scenario }

// firstFault returns the time of the first fault, or the run's length if there is none.
func (r Resolved) firstFault() time.Duration {
	if len(r.scenario.Plan) == 0 {
		return r.scenario.Lasts
	}
	return r.scenario.Plan[0].drawn(seeding{r.seed, r.scenario.Name}, 1)
}

// deploy returns what a stage is to start. It is decoded from the details, so the stage has a copy of its own, and gets
// what a replay would. Only this copy has the secrets of the applications.
func (r Resolved) deploy(folder run.Folder) (Deployment, error) {
	var own Scenario
	if err := json.Unmarshal(r.details, &own); err != nil {
		return Deployment{}, fmt.Errorf("scenario %s: %w", r.scenario.Name, err)
	}
	revealed, err := applications.Reveal(own.Applications)
	if err != nil {
		return Deployment{}, fmt.Errorf("scenario %s: %w", own.Name, err)
	}
	return Deployment{
		Scenario: own.Name, Seed: r.seed, Cluster: own.Cluster, Load: own.loadWithZones(),
		Faults: own.Plan.Kinds(), Lasts: own.Lasts, Folder: folder, Applications: revealed,
	}, nil
}
