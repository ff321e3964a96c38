package shrink

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/cmd/muster/replay"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search/reduce"
	"muster/model/run"
	"muster/model/words"
	"muster/reports"
	"muster/scenarios"
)

// Failure is a stored failing run that can be reduced.
type Failure struct {
	Folder run.Folder
	Run    run.Run
	System *open.System
	// Property must stay violated.
	Property verdict.Property
	// Original is the run's scenario. Scenario makes the same run, with the faults as they were injected.
	Original, Scenario scenarios.Scenario
}

// OpenFailure reads a failing run and builds its system. If wanted is empty, the property is the first that was
// violated unexpectedly. verb names the command in errors.
func OpenFailure(
	ctx context.Context, folder run.Folder, wanted verdict.Property, verb string, log io.Writer,
) (f Failure, err error) {
	f.Folder = folder
	if f.Run, err = runs.Read(folder); err != nil {
		return f, err
	}
	if err := replay.CheckRepeatable(f.Run); err != nil {
		return f, err
	}
	if f.Run.Fork != nil {
		return f, fmt.Errorf("the run was forked from seed %d at %s, but shrinking needs one seed from the start",
			f.Run.Fork.Seed, runs.Seconds(f.Run.Fork.At))
	}
	violated, err := violation(folder, f.Run, wanted, verb)
	if err != nil {
		return f, err
	}
	f.Property = violated.Property
	if violated.Known { // the user asks about the known failure itself
		f.Run.Known = run.Known{}
	}
	injected, err := folder.ReadPlan()
	if err != nil {
		return f, err
	}
	if f.Original, err = scenarios.Parse(f.Run.Details); err != nil {
		return f, err
	}
	f.Original.Known = f.Run.Known
	if f.System, err = open.New(ctx, source.Of(f.Run), log); err != nil {
		return f, err
	}
	f.Scenario = f.first(f.Original, injected)
	return f, nil
}

// first returns the first scenario of the search: the run's own, renamed, with the faults as they were injected.
func (f Failure) first(scenario scenarios.Scenario, injected run.Plan) scenarios.Scenario {
	scenario = reduce.Settled(scenario, injected)
	scenario.Source = fmt.Sprintf("%s with seed %d, reduced by muster shrink.", scenario.Name, f.Run.Seed)
	scenario.Name = strings.TrimSuffix(scenario.Name, words.ShrunkSuffix) + words.ShrunkSuffix
	scenario.Claim = fmt.Sprintf("The property %s holds.", f.Property)
	scenario.File = ""
	scenario.CopyOf = ""
	scenario.Profiles = scenario.Profiles[:1]
	scenario.Command = ""
	scenario.Seed = &f.Run.Seed
	scenario.Sometimes, scenario.Expect = nil, scenarios.Expect{f.Property: verdict.Holds}
	if scenario = scenario.WithOnlyObjective(f.Property); scenario.HasObjectives() {
		scenario.Expect = scenarios.Expect{verdict.Running: verdict.Holds} // a file without any gets the defaults
	}
	return scenario
}

// firstShown returns the time of a verdict's earliest evidence.
func firstShown(v verdict.Verdict) (at time.Duration) {
	for i, e := range v.Evidence {
		if i == 0 || e.T < at {
			at = e.T
		}
	}
	return at
}

// violation returns the verdict on the property that must stay violated.
func violation(
	folder run.Folder, before run.Run, wanted verdict.Property, verb string,
) (none verdict.Verdict, _ error) {
	if err := folder.IntactIfSealed(before); err != nil {
		return none, err
	}
	finding, _, _ := source.Of(before).Bug() // it is zero for any other run
	wanted = cmp.Or(wanted, finding.Property)
	result, err := reports.ReadResult(folder)
	// An exit comes before other violations, and needs no stored verdict.
	exited := slices.Contains(before.Nodes(), before.Ending().Machine) && !verdict.EndedByKnown(before, result.Verdicts)
	if exited && (wanted == "" || wanted == verdict.Running) {
		return verdict.Verdict{Property: verdict.Running}, nil
	}
	if err != nil {
		return none, err
	}
	if !result.Judged {
		return none, fmt.Errorf("the run has no verdicts; first run %s",
			run.CommandLine("muster", "check", string(folder)))
	}
	var violated []string
	for _, v := range result.Verdicts {
		if v.Outcome != verdict.Violated {
			continue
		}
		if v.Property == wanted || wanted == "" && !v.AsExpected() {
			return v, nil
		}
		violated = append(violated, string(v.Property))
	}
	switch {
	case len(violated) == 0:
		return none, errors.New("the run violated no property, so there is nothing to " + verb)
	case wanted == "":
		return none, fmt.Errorf("the violations are expected or known; to %s one anyway, add --property %s",
			verb, violated[0])
	}
	return none, fmt.Errorf("the run did not violate %s; choose one of %s", wanted, strings.Join(violated, ", "))
}

// parentFile holds the parent of a shrunk run, in that run's folder.
const parentFile = "parent.json"

// parent identifies the run from which a run was shrunk.
type parent struct {
	TraceHash string `json:"trace_hash"`
	// ScenarioHash also covers what leaves no trace, such as the bounds.
	ScenarioHash string `json:"scenario_hash"`
	// ShrunkTraceHash is that of the shrunk run, which another run may replace in its folder.
	ShrunkTraceHash string `json:"shrunk_trace_hash"`
}

// parentOf returns the failure as the parent of a run.
func (f Failure) parentOf(shrunk run.Run) parent {
	return parent{f.Run.TraceHash, fmt.Sprintf("%.8x", sha256.Sum256(f.Run.Details)), shrunk.TraceHash}
}

// Shrunk returns what muster shrink has made of the failure: itself, or the run beside it if that was shrunk from this
// very run and expects the same. Only running it shows whether it still has the failure.
func (f Failure) Shrunk() (_ Failure, found bool) {
	if strings.HasSuffix(f.Run.Scenario, words.ShrunkSuffix) {
		return f, true
	}
	folder := f.Folder + words.ShrunkSuffix
	small, err := runs.Read(folder)
	var recorded parent
	if err != nil || folder.ReadJSON(parentFile, &recorded) != nil || recorded != f.parentOf(small) {
		return f, false
	}
	scenario, err := scenarios.Parse(small.Details)
	if err != nil || !maps.Equal(scenario.Expect, f.Scenario.Expect) {
		return f, false
	}
	scenario.Known, scenario.File, scenario.Command = f.Run.Known, "", f.Scenario.Command
	f.Folder = folder
	f.Scenario = scenario
	return f, true
}
