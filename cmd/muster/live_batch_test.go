package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// writeScenarios writes each scenario into a file, and returns their folder.
func writeScenarios(t *testing.T, all ...scenarios.Scenario) string {
	folder := t.TempDir()
	for _, s := range all {
		require.NoError(t, os.WriteFile(filepath.Join(folder, s.Name+".json"), []byte(s.Text()), 0o666))
	}
	return folder
}

// overlap returns the largest number of runs in a folder that were in progress at once.
func overlap(t *testing.T, out string) (runs, largest int) {
	folders, err := run.Find(out)
	require.NoError(t, err)
	var all []run.Run
	for _, folder := range folders {
		r, err := folder.ReadRun()
		require.NoError(t, err)
		all = append(all, r)
	}
	for _, r := range all {
		together := 0
		for _, other := range all {
			if !other.Began.After(r.Began) && other.Began.Add(other.Lasted).After(r.Began) {
				together++
			}
		}
		largest = max(largest, together)
	}
	return len(all), largest
}

func TestLiveBatches(t *testing.T) {
	slow.Test(t, "it runs in real time")
	t.Parallel()
	first, second := short(), short()
	first.Lasts = 8 * time.Second
	second.Name = "other"
	files := writeScenarios(t, first, second)

	out := t.TempDir()
	code, stdout, stderr := invoke(t, "live", files, "--seeds", "2", "--jobs", "4", "--loopback", "--out", out)
	require.Equal(t, exit.OK, code, stdout+stderr)
	require.Contains(t, stderr, "4 runs take about 12 s\n")
	runs, together := overlap(t, out)
	require.Equal(t, 4, runs)
	require.Greater(t, together, 1)
	junit, err := os.ReadFile(filepath.Join(out, "junit.xml"))
	require.NoError(t, err)
	require.Equal(t, 4, strings.Count(string(junit), `<testcase name="running (seed `))

	// A target gets one run at a time, also from two commands.
	address, out, codes := startTarget(t), t.TempDir(), make(chan int)
	for _, name := range []string{"a", "b"} {
		go func() {
			code, _, _ := invoke(t, "live", files, "--only", "other", "--seeds", "2", "--jobs", "2",
				"--target", address, "--out", filepath.Join(out, name))
			codes <- code
		}()
	}
	require.Equal(t, []int{exit.OK, exit.OK}, []int{<-codes, <-codes})
	runs, together = overlap(t, out)
	require.Equal(t, []int{4, 1}, []int{runs, together})
}

func TestUndoRemovesWhatAKilledMusterLeft(t *testing.T) {
	slow.Test(t, "it runs in real time")
	t.Parallel()
	cluster, out := usersNode(t), t.TempDir()
	before := cluster.read()
	long := short()
	long.Lasts = time.Hour
	long.Load.ReadShare = 0
	environment := append(os.Environ(), "XDG_STATE_HOME="+t.TempDir())
	muster := func(arguments ...string) *exec.Cmd {
		command := exec.CommandContext(t.Context(), "muster", append([]string{"live"}, arguments...)...)
		command.Env = environment
		return command
	}
	killed := muster(append(cluster.flags, writeScenarios(t, long), "--out", out)...)
	require.NoError(t, killed.Start())
	require.Eventually(t, func() bool {
		folders, _ := run.Find(out)
		if len(folders) == 0 {
			return false
		}
		history, _ := folders[0].ReadHistory()
		return len(history.Records) > 100
	}, 5*time.Minute, 100*time.Millisecond)
	require.NoError(t, killed.Process.Kill())
	require.Error(t, killed.Wait())
	require.NotEqual(t, before, cluster.read())

	stranger := muster("--undo", "run")
	stranger.Env = append(stranger.Env, "MUSTER_USERNAME=shop", "MUSTER_PASSWORD=of another cluster")
	output, err := stranger.CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(output), "the run may have had another login")

	for _, step := range [][2]string{
		{"list", "did not remove its instances from the namespace muster-"},
		{"run", "cleaned up the namespace muster-"},
		{"run", "no undo commands are left, and no instances"},
	} {
		output, err := muster("--undo", step[0]).CombinedOutput()
		require.NoError(t, err, string(output))
		require.Contains(t, string(output), step[1], fmt.Sprint(step))
	}
	require.Equal(t, before, cluster.read())
}
