package scenarios

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"muster/model"
	"muster/model/applaunch"
	"muster/model/run"
	"muster/model/seeded"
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
}

// Resolve validates a scenario that has been fitted to its system, and makes the choices that depend on the seed: it
// draws the plan and the clients' turn, and moves the plan against the periodic tasks. It leaves s unchanged.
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
	if v := &s.Load.Variety; v.Timeouts && v.Turn == 0 {
		v.Turn = 1 + Stream(seed, s.Name, "turn").IntN(model.Turns)
	}
	s.Applications = applaunch.Hide(s.Applications) // a Go program may have made the scenario
	details, err := s.JSON()
	if err != nil {
		return Resolved{}, err
	}
	return Resolved{scenario: s, seed: seed, details: details, phase: phase}, nil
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
	s.Tail = r.Tail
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

// Run returns what run.json says when the run begins on a stage. [ResolveRun] is its inverse.
func (r Resolved) Run(stage string) run.Run {
	s := r.scenario
	made := run.Run{
		Format: run.Format, Scenario: s.Name, Claim: s.Claim, Seed: r.seed, Stage: stage,
		Profile: string(s.Profiles[0]), Options: map[string]string{}, Varied: s.Varied, Known: s.Known,
		Interrupted: "unfinished: the run is in progress or was killed", End: run.End{Kind: run.Unfinished},
		Replay: ReplayCommand(stage, s, r.seed), Expect: map[string]string{}, Details: r.details,
		ZoneDelay: s.Cluster.longestDelay(), WrittenBounds: s.writtenBounds, Phase: r.phase, Harsh: s.Harsh,
		Definition: s.Definition, Tail: s.Tail,
	}
	if s.Load.Protocol != model.HTTP {
		made.Protocol = string(s.Load.Protocol)
	}
	for property, outcome := range s.Expect {
		made.Expect[string(property)] = string(outcome)
	}
	if defects := s.Cluster.Defects(); len(defects) > 0 {
		made.Options[run.OptionDefects] = strings.Join(defects, ", ")
	}
	if s.Cluster.AsNacos {
		made.Options[run.OptionAsNacos] = "true"
	}
	if release := s.Cluster.release(); release != "" {
		made.Options[run.OptionNacosRelease] = string(release)
	}
	return made
}

// Seed returns the seed.
func (r Resolved) Seed() uint64 { return r.seed }

// SameBeginning reports whether two scenarios, run with one seed, are identical until the first fault. Both must be
// without a Draw and a pending shift, as those of [Resolved.Scenario] and of a search are.
func SameBeginning(one, other Scenario) bool {
	return one.Profiles[0] == other.Profiles[0] && slices.Equal(one.Plan.needs(), other.Plan.needs()) &&
		reflect.DeepEqual(one.Cluster, other.Cluster) && reflect.DeepEqual(one.Load, other.Load) &&
		reflect.DeepEqual(one.Applications, other.Applications)
}

// SamePlan reports whether the first steps of two plans are equal.
func SamePlan(one, other Plan, steps int) bool {
	return min(len(one), len(other)) >= steps && (steps == 0 || reflect.DeepEqual(one[:steps], other[:steps]))
}

// Stream returns an independent random source for one purpose. Adding a fault to a plan does not change what the other
// faults draw. It depends on the scenario's name, so that one seed gives different times in different scenarios.
func Stream(seed uint64, scenario, purpose string) *rand.Rand {
	text := binary.LittleEndian.AppendUint64(nil, seeded.Salted(seed))
	sum := sha256.Sum256(append(text, scenario+"/"+purpose...))
	return rand.New(rand.NewPCG(binary.LittleEndian.Uint64(sum[:8]), binary.LittleEndian.Uint64(sum[8:16])))
}

// Names of the stages.
const (
	StageSimulated = "simulated"
	StageLive      = "live"
)

// ReplayCommand returns the command line that repeats a run.
func ReplayCommand(stage string, scenario Scenario, seed uint64) string {
	command := "simulate"
	if stage == StageLive {
		command = "live"
	}
	if scenario.Command == "simulate" || scenario.Command == "live" { // a stored scenario may name one that is gone
		command = scenario.Command
	}
	words := []string{"muster", command}
	isSystemsOwn := scenario.File == "" && scenario.Load.Store != "" // the catalog has no scenario for a store
	if !isSystemsOwn {
		words = append(words, cmp.Or(scenario.File, scenario.Name))
	}
	if scenario.SharesFile && scenario.File != "" {
		words = append(words, "--only", scenario.Name)
	}
	words = append(words, "--seed", strconv.FormatUint(seed, 10))
	for _, value := range scenario.Varied.Values {
		words = append(words, "--vary", value.String())
	}
	if scenario.Command == "" {
		listed, _ := Find(scenario.Name)
		_, isTrial := listed.Family()
		isNamed := scenario.Varied.Sets(protocolField) || slices.Contains(scenario.Flags, "--protocol")
		if listed.Load.Protocol != scenario.Load.Protocol && !isTrial && !isNamed {
			words = append(words, "--protocol", string(scenario.Load.Protocol))
		}
		if scenario.Profiles[0] == Nacos1 && !slices.Contains(scenario.Flags, "--profile") {
			words = append(words, "--profile", string(Nacos1))
		}
	}
	words = append(words, scenario.Flags...)
	if command == "simulate" && scenario.Load.FailoverProbe != 0 { // the flag leaves a file's own probe alone
		words = append(words, "--failover-probe")
	}
	if scenario.Cluster.AsNacos {
		words = append(words, scenario.Cluster.release().Flag())
	}
	for _, defect := range scenario.Cluster.Defects() {
		words = append(words, "--defect", defect)
	}
	return run.CommandLine(slices.Concat(words, scenario.applicationFlags(), scenario.Known.Flags())...)
}

// Job describes one run to execute.
type Job struct {
	Scenario Scenario
	Seed     uint64
	Folder   run.Folder
	// Omitted is what was removed from the scenario to fit it to the system under test.
	Omitted []run.Omission
}

func (j Job) String() string {
	return fmt.Sprintf("%s seed %d", j.Scenario.Varied.Title(j.Scenario.Name), j.Seed)
}

// Resolve resolves the job's scenario with its seed.
func (j Job) Resolve() (Resolved, error) { return Resolve(j.Scenario, j.Seed) }
