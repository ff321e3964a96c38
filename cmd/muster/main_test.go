package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/scenarios"
)

// invoke runs a command line and returns its exit code and output.
func invoke(t *testing.T, arguments ...string) (code int, stdout, stderr string) {
	var out, err bytes.Buffer
	code = execute(t.Context(), arguments, &out, &err)
	return code, out.String(), err.String()
}

// scenarioFile writes scenarios to a file and returns its path.
func scenarioFile(t *testing.T, all ...scenarios.Scenario) string {
	text, err := json.Marshal(all)
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "own.json")
	require.NoError(t, os.WriteFile(path, text, 0o666))
	return path
}

// ownScenario writes a file with scenarios that are like calm but for their names.
func ownScenario(t *testing.T, names ...string) string {
	var own []scenarios.Scenario
	for _, name := range names {
		s := scenarios.Catalog()[0]
		s.Name = name
		own = append(own, s)
	}
	return scenarioFile(t, own...)
}

func TestScenariosOfFilesAreChosen(t *testing.T) {
	chosen, err := source.Spec{}.FindScenarios([]string{"split", ownScenario(t, "mine", "yours"), "split"})
	require.NoError(t, err)
	var names []string
	for _, s := range chosen {
		names = append(names, s.Name)
	}
	require.Equal(t, []string{"split", "mine", "yours"}, names)
}

func TestScenariosAreListed(t *testing.T) {
	code, listed, _ := invoke(t, "scenarios")
	require.Equal(t, exit.OK, code)
	for _, s := range scenarios.Catalog() {
		require.Contains(t, listed, s.Name)
		require.Contains(t, listed, s.Claim)
	}

	code, text, _ := invoke(t, "scenarios", "--json", "calm", "calm", "split")
	require.Equal(t, exit.OK, code)
	var parsed []scenarios.Scenario
	require.NoError(t, json.Unmarshal([]byte(text), &parsed))
	require.Len(t, parsed, 2, "each once")
	require.Equal(t, 5, parsed[1].Cluster.Nodes)
}

func TestHelpTeachesByExample(t *testing.T) {
	for _, command := range newRoot().Commands() {
		require.NotEmptyf(t, command.Example, "%s has no example", command.Name())
		require.NotContains(t, command.UsageString(), "true|false")
	}
}

// brief returns the folder of a judged run of six seconds.
func brief(t *testing.T) run.Folder {
	folder := run.Folder(filepath.Join(t.TempDir(), "brief-seed5"))
	job := scenarios.Job{Scenario: runnertest.Brief(), Seed: 5, Folder: folder}
	require.NoError(t, runner.Runner{System: runnertest.Own(t)}.One(t.Context(), job).Err)
	return folder
}
