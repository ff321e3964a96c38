package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/testing/slow"
)

// simulateOrders runs testdata/orders with further arguments for both roles. It returns the history of the first run.
func simulateOrders(t *testing.T, arguments string, flags ...string) (code int, output string, _ model.History) {
	out, command := t.TempDir(), "./testdata/orders -servers {servers} "+arguments
	code, stdout, stderr := invoke(t, slices.Concat([]string{
		"simulate", "--out", out, "--service", "shop", "--request", ":8080/order",
		"--provider", command + " -ip {ip}", "--consumer", command,
	}, flags)...)
	histories, err := filepath.Glob(filepath.Join(out, "*", "history.jsonl"))
	require.NoError(t, err)
	require.NotEmpty(t, histories, stdout+stderr)
	file, err := os.Open(histories[0])
	require.NoError(t, err)
	defer file.Close()
	history, err := model.ReadHistory(file)
	require.NoError(t, err)
	return code, strings.Join(strings.Fields(stdout+stderr), " "), history
}

// timesOf returns when an application had an event.
func timesOf(h model.History, machine string, call model.Call) (times []time.Duration) {
	for _, r := range h.Records {
		if r.Client == machine && r.Call == call {
			times = append(times, r.T)
		}
	}
	return times
}

type ordersMistake struct{ name, scenario, atFault string }

var ordersMistakes = []ordersMistake{
	{"wrong-port", "provider-killed", "provider"}, {"frozen", "consumer-restart", "consumer"},
	{"early", "provider-rollout", "provider"}, {"abrupt", "provider-rollout", "provider"},
	{"no-lease", "provider-rollout", "provider"}, {"cache", "provider-rollout", "consumer"},
	{"drop", "registry-outage", "consumer"},
	{"frozen -retries", "consumer-restart", "consumer"}, {"keeps-stopped -retries", "consumer-restart", "consumer"},
}

func TestBuiltInScenariosExposeMistakesByRequests(t *testing.T) {
	slow.Test(t, "it simulates applications")
	t.Parallel()
	for _, mistake := range slow.Size(ordersMistakes[:2], ordersMistakes) {
		code, output, _ := simulateOrders(t, "-mistake "+mistake.name, mistake.scenario)
		assert.Equal(t, 1, code, output)
		assert.Contains(t, output, "At fault: the "+mistake.atFault, mistake.name)
	}
}

func TestCorrectApplicationsPassAllScenarios(t *testing.T) {
	slow.Campaign(t, "TestRolloutWaitsForTheOldProvider")
	t.Parallel()
	code, output, _ := simulateOrders(t, "")
	assert.Equal(t, 0, code, output)
}

func TestAConsumerWhoseStartVariesPassesItsRestart(t *testing.T) {
	slow.Test(t, "it simulates applications")
	t.Parallel()
	for seed := 1; seed <= slow.Size(3, 20); seed++ {
		code, output, _ := simulateOrders(t, "-jitter 5s", "consumer-restart", "--seed", fmt.Sprint(seed))
		assert.Equal(t, 0, code, output)
	}
}

func TestRolloutWaitsForTheOldProvider(t *testing.T) {
	slow.Test(t, "it simulates applications")
	t.Parallel()
	const grace = 20 * time.Second // longer than the scenario's pause before a restart
	for drain, end := range map[string]model.Call{"15s": model.ProgramExited, "1h": model.ProgramKilled} {
		code, output, h := simulateOrders(t, "-drain "+drain, "provider-rollout", "--grace-period", fmt.Sprint(grace))
		require.Equal(t, 0, code, output)
		for _, provider := range []string{"provider1", "provider2"} {
			terminated, ended := timesOf(h, provider, model.ProgramStopped)[0], timesOf(h, provider, end)[0]
			drains, _ := time.ParseDuration(drain)
			assert.InDelta(t, min(drains, grace), ended-terminated, float64(time.Second))
			assert.InDelta(t, ended, timesOf(h, provider, model.ProviderStarted)[1], float64(time.Second))
		}
	}
}

func TestProgramsThatExitAreRestarted(t *testing.T) {
	slow.Test(t, "it simulates applications")
	t.Parallel()
	code, output, h := simulateOrders(t, "-mistake exits", "provider-cut-off", "--restart-on-exit")
	require.NotEqual(t, 2, code, output)
	exits, starts := timesOf(h, "provider1", model.ProgramExited), timesOf(h, "provider1", model.ProviderStarted)
	for i, pause := range []time.Duration{time.Second, 2 * time.Second, 4 * time.Second} {
		assert.InDelta(t, pause, starts[i+1]-exits[i], float64(600*time.Millisecond))
	}
	assert.NotEmpty(t, timesOf(h, "provider3", model.ProviderStarted), "the run reaches its closing steps")
}

func TestAConsumerThatExitsFailsItsRequests(t *testing.T) {
	slow.Test(t, "it simulates applications")
	t.Parallel()
	code, output, h := simulateOrders(t, "-mistake gives-up", "registry-outage", "--restart-on-exit")
	require.Equal(t, 1, code, output)
	assert.Contains(t, output, "consumer1 exited unexpectedly")
	exited := timesOf(h, "consumer1", model.ProgramExited)[0]
	assert.True(t, slices.ContainsFunc(h.Records, func(r model.Record) bool {
		return r.Call == model.Requested && r.Error != "" && exited < r.T-r.Took && r.T < exited+time.Second
	}), "requests are recorded during the pause before a restart")
}

func TestTheHandoverWaitsForAPeriodicRefresh(t *testing.T) {
	slow.Campaign(t, "TestBuiltInScenariosExposeMistakesByRequests")
	t.Parallel()
	code, output, _ := simulateOrders(t, "-mistake cache -retries", "consumer-restart")
	assert.Equal(t, 0, code, output)
}

func TestAProgramThatKeepsExitingFailsTheRun(t *testing.T) {
	slow.Campaign(t, "TestProgramsThatExitAreRestarted")
	t.Parallel()
	code, output, _ := simulateOrders(t, "-mistake keeps-exiting", "consumer-restart", "--restart-on-exit")
	assert.Equal(t, 1, code, output)
	assert.Contains(t, output, "out of luck")
}
