package sweep

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/findings"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/system/open"
	"muster/internal/search/sweep"
	"muster/scenarios"
)

// A task's text is the key of its results in a stored queue, so it must not change.
func TestTasksKeepTheirText(t *testing.T) {
	scenario := runnertest.Brief()
	details, err := json.Marshal(scenario)
	require.NoError(t, err)
	node := open.Module{Package: "/a", Name: "a", SHA256: "aa"}
	next := open.Module{Package: "/b", Name: "b",
		SHA256: "bb"}
	for rest, bundle := range map[string]open.Bundle{
		`}`: {},
		`,"nodes":{"next":{"package":"/b","name":"b","sha256":"bb"}}}`: {Next: next},
		`,"nodes":{"node":{"package":"/a","name":"a","sha256":"aa"},` +
			`"next":{"package":"/b","name":"b","sha256":"bb"}}}`: {Node: node, Next: next},
	} {
		stored := sweep.Task(`{"scenario":` + string(details) + rest)
		tasks, err := tasksOf(&open.System{}, []scenarios.Scenario{scenario}, bundle)
		require.NoError(t, err)
		require.Equal(t, stored, tasks["brief"])
		read, err := readTask(stored)
		require.NoError(t, err)
		require.Equal(t, task{Scenario: scenario, System: bundle}, read)
	}
}

func TestWorkerDrawsTheScenarioOfAStore(t *testing.T) {
	store, err := findings.Find("raft")
	require.NoError(t, err)
	tasks, err := tasksOf(&open.System{}, []scenarios.Scenario{store.Scenario}, open.Bundle{Finding: store.Name})
	require.NoError(t, err)
	read, err := readTask(tasks[store.Scenario.Name])
	require.NoError(t, err)
	require.Equal(t, scenarios.Job{Scenario: store.Drawn(7), Seed: 7}, read.job(7))
}
