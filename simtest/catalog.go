package simtest

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"muster/checker"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

// Catalog judges a registry: any main package that takes --addr, --members, --data and --insecure and speaks as Nacos
// does. Clusters of it meet muster's scenarios, or those that are named, each in a subtest, with seeds as Run chooses
// them; then the test fails if a client saw what it should not have. A scenario that says nothing of this registry is
// skipped, with the reason. With -short, a few are run.
func Catalog(t *testing.T, program string, names ...string) {
	t.Helper()
	chosen, err := chooseScenarios(names, testing.Short())
	if err != nil {
		t.Fatal(err)
	}
	programs, err := registry(t.Context(), program)
	if err != nil {
		t.Fatal(err)
	}
	sideBySide(chosen, func(s scenarios.Scenario) {
		t.Run(s.Name, func(t *testing.T) {
			each(t, ".", func(t *testing.T, a *attempt) { judge(t, programs, s, a.seed) })
		})
	})
}

// soon are the scenarios that tell most in a short time.
var soon = []string{"calm", "leader-isolated", "leader-killed", "crash-restart", "silent-clients"}

func chooseScenarios(names []string, short bool) ([]scenarios.Scenario, error) {
	catalog := scenarios.Catalog()
	if len(names) == 0 && short {
		names = soon
	}
	if len(names) == 0 {
		return catalog, nil
	}
	var chosen []scenarios.Scenario
	for _, name := range names {
		i := slices.IndexFunc(catalog, func(s scenarios.Scenario) bool { return s.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("there is no scenario %q: muster scenarios lists them", name)
		}
		chosen = append(chosen, catalog[i])
	}
	return chosen, nil
}

// registries are the programs of runs, by the registry whose nodes they have.
var registries once[*simulated.Programs]

func registry(ctx context.Context, program string) (*simulated.Programs, error) {
	return registries.get(program, func() (*simulated.Programs, error) {
		node, err := buildGuest(ctx, program)
		if err != nil {
			return nil, err
		}
		root, err := scenarios.ModuleRoot(".")
		if err != nil {
			return nil, err
		}
		programs, err := simulated.BuildPrograms(ctx, root)
		if err != nil {
			return nil, err
		}
		name := program
		if strings.HasPrefix(program, ".") {
			if name, err = filepath.Abs(program); err != nil {
				return nil, err
			}
		}
		return programs, programs.UseNode(ctx, name, node)
	})
}

// judge makes and judges one run.
func judge(t *testing.T, programs *simulated.Programs, s scenarios.Scenario, seed uint64) {
	folder := run.Folder(filepath.Join(t.ArtifactDir(), fmt.Sprintf("%s-seed%d", s.Name, seed)))
	stage := simulated.New(programs, simulated.Options{})
	made, err := scenarios.Drive(t.Context(), stage, s, seed, folder)
	if err := errors.Join(err, stage.Close()); err != nil {
		t.Fatal(err)
	}
	verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	var undecided []string
	for _, v := range verdicts {
		switch {
		case v.AsExpected(), v.Outcome == checker.Holds: // perhaps more than is expected of muster's node
		case v.Outcome == checker.Undecided:
			undecided = append(undecided, fmt.Sprintf("%s: %s", v.Property, v.Reason))
		default:
			t.Errorf("%s is violated: %s\n%s%s", v.Property, v.Reason, v.Guarantee, evidence(v))
		}
	}
	switch {
	case t.Failed():
		t.Log("a report of this run: " + made.Replay)
	case len(undecided) > 0:
		t.Skip("undecided: " + strings.Join(undecided, "; "))
	}
}

func evidence(v checker.Verdict) string {
	var text strings.Builder
	for _, e := range v.Evidence {
		fmt.Fprintf(&text, "\n%11s %s", e.T, e.Text)
	}
	return text.String()
}
