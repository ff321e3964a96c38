package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/model/run"
	"muster/model/testing/slow"
)

// phasedCases have one objective, which every system misses at some moment. BEGIN and END are times, 11 s apart.
var phasedCases = []struct {
	name, flags string
	// cutsObservers is set if nobody can list during the fault, so that the figure is a lower bound.
	cutsObservers bool
	text          string
}{
	{"a short cut on etcd", "--registry etcd", true, `
load: {ephemeral_clients: 6, subscribers: 2, operations_per_second: 0, leaving: 0}
plan: [{at: BEGIN, fault: {kind: partition, sides: [[all], [clients]]}}, {at: END, fault: {kind: heal}}]
objectives: {live_missing: 0s}`},
	{"a silent client of Nacos", "--as-nacos", false, `
load: {ephemeral_clients: 2, subscribers: 1, protocol: http, lease: 6s, operations_per_second: 0, leaving: 0,
  silences: [{client: 1, from: BEGIN}]}
objectives: {dead_listed: 0s}`},
	{"a lost host of Nacos", "--as-nacos", false, `
cluster: {settings: {nacos.naming.client.expired.time: 15000}}
load: {ephemeral_clients: 12, subscribers: 3, protocol: grpc, operations_per_second: 0,
  silences: [{client: 1, from: BEGIN}]}
plan: [{at: BEGIN, fault: {kind: crash, on: ["node-of:e1"]}}]
objectives: {dead_listed: 0s}`},
}

func TestEightSeedsFindTheWorstPhase(t *testing.T) {
	slow.Campaign(t, "the script phases")
	var shifts []string
	for shift := time.Duration(0); shift < 10*time.Second; shift += 260 * time.Millisecond {
		shifts = append(shifts, shift.String())
	}
	for _, c := range phasedCases {
		worst := func(begin time.Duration, flags string) time.Duration {
			times := strings.NewReplacer("BEGIN", begin.String(), "END", (begin + 11*time.Second).String())
			text := fmt.Sprintf("%s\nexpect: {}\nlasts: %v", times.Replace(c.text), begin+25*time.Second)
			return worstFigure(t, text, c.flags+" "+flags, c.cutsObservers)
		}
		scanned := worst(30*time.Second, "--vary shift="+strings.Join(shifts, ","))
		for _, begin := range []time.Duration{30 * time.Second, 33300 * time.Millisecond, 47 * time.Second} {
			found := worst(begin, "--seeds 8")
			t.Logf("%s, written at %v: %v with 8 seeds, %v in the scan", c.name, begin, found, scanned)
			assert.InEpsilon(t, scanned, found, 0.1, "%s, written at %v", c.name, begin)
		}
	}
}

// worstFigure simulates a scenario whose only objective is a time, and returns the highest value in its runs.
func worstFigure(t *testing.T, scenario, flags string, isLowerBound bool) (worst time.Duration) {
	out := t.TempDir()
	file := filepath.Join(out, "phased.yaml")
	require.NoError(t, os.WriteFile(file, []byte(scenario), 0o600))
	withCode(t, exit.Unexpected, append([]string{"simulate", file, "--out", out}, strings.Fields(flags)...)...)
	folders, err := filepath.Glob(filepath.Join(out, "*seed*"))
	require.NoError(t, err)
	for _, folder := range folders {
		verdicts, err := checker.ReadVerdicts(run.Folder(folder))
		require.NoError(t, err)
		r, err := run.Folder(folder).ReadRun()
		require.NoError(t, err)
		for _, v := range verdicts {
			if v.Objective == nil {
				continue
			}
			measured := v.Objective.Measured
			require.NotNil(t, measured, folder)
			require.Equal(t, isLowerBound, measured.AtLeast, folder)
			length := time.Duration(measured.Value * float64(time.Millisecond))
			if isLowerBound && measured.Worst != nil {
				require.Less(t, measured.Worst.T+length, r.Lasted-2*time.Second, "%s must outlast its figure", folder)
			}
			worst = max(worst, length)
		}
	}
	return worst
}
