//go:build linux

package speed

import (
	"math"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/model/stats"
	"muster/reports"
	"muster/scenarios"
)

// scaleFactor is how many times as long, or as many nodes, the large runs have.
const scaleFactor = 10

// scales are the ways to enlarge a scenario.
var scales = []struct {
	name, what string
	enlarge    func(scenarios.Scenario) scenarios.Scenario
}{
	{"long", "at ten times the length", func(s scenarios.Scenario) scenarios.Scenario {
		once := s.Plan
		s.Plan = nil
		for round := range time.Duration(scaleFactor) {
			for _, step := range once {
				step.At += round * s.Lasts
				s.Plan = append(s.Plan, step)
			}
		}
		s.Load.Stop, s.Lasts = s.Load.Stop+(scaleFactor-1)*s.Lasts, scaleFactor*s.Lasts
		return s
	}},
	{"wide", "at ten times the nodes", func(s scenarios.Scenario) scenarios.Scenario {
		s.Cluster.Nodes *= scaleFactor
		return s
	}},
}

// quantities are what is measured of each run. A cost names the work that it should not outgrow, which precedes it.
// Judging and reporting are measured against the history's size, because lists get longer as a run goes on.
var quantities = []struct{ name, what, work string }{
	{"operations", "operations", ""},
	{"history", "bytes of history", ""},
	{"events", "trace events", ""},
	{"judging", "CPU time of judging", "history"},
	{"report", "CPU time of the report", "history"},
	{"memory", "peak memory of judging and the report", "history"},
	{"sim-memory", "peak memory of the simulation", "events"},
}

func init() {
	for _, scale := range scales {
		for _, q := range quantities {
			aims = append(aims, figure{
				Name: scale.name + "-" + q.name, What: q.what + " " + scale.what, Unit: "× usual", Cost: q.work != "",
			})
		}
	}
}

// BenchmarkScale compares leader-isolated with the same scenario at ten times the length and at ten times the nodes.
// The aim of each cost is the growth of its work.
func BenchmarkScale(b *testing.B) {
	programs, err := simulated.BuildPrograms(b.Context(), moduleRoot(b))
	require.NoError(b, err)
	scenario, err := scenarios.Find("leader-isolated")
	require.NoError(b, err)
	for b.Loop() {
		simulateAndMeasure(b, programs, scenario) // the first run also pays for what is loaded once
		usual, usualFolder := simulateAndMeasure(b, programs, scenario)
		for _, scale := range scales {
			large, folder := simulateAndMeasure(b, programs, scale.enlarge(scenario))
			growth := map[string][]float64{}
			for name := range usual {
				growth[name] = []float64{large[name] / usual[name]}
			}
			for range 3 {
				before, after := judgeAndMeasure(b, usualFolder), judgeAndMeasure(b, folder)
				for name := range before {
					growth[name] = append(growth[name], after[name]/before[name])
				}
				b.Logf("%s: usual %v, %v; large %v, %v", scale.name, usual, before, large, after)
			}
			for _, q := range quantities {
				name := scale.name + "-" + q.name
				if q.work != "" {
					aims[place(name)].Aim = math.Round(10*stats.Median(growth[q.work])) / 10
				}
				report(b, name, growth[q.name])
			}
		}
	}
}

// simulateAndMeasure runs a scenario, and returns its work and its peak memory by the names of quantities.
func simulateAndMeasure(
	b *testing.B, programs *simulated.Programs, scenario scenarios.Scenario,
) (map[string]float64, run.Folder) {
	folder := run.Folder(b.TempDir())
	var ran run.Run
	peak := peakMegabytes(b, func() {
		stage := simulated.New(programs, simulated.Options{})
		var err error
		ran, err = execution.Drive(b.Context(), stage, runnertest.Resolved(b, scenario, 1), folder)
		require.NoError(b, err)
		require.NoError(b, stage.Close())
	})
	history, err := folder.ReadHistory()
	require.NoError(b, err)
	file, err := os.Stat(folder.Path(run.HistoryFile))
	require.NoError(b, err)
	return map[string]float64{
		"operations": float64(len(history.Operations())), "history": float64(file.Size()),
		"events": float64(ran.TraceRecords), "sim-memory": peak,
	}, folder
}

// judgeAndMeasure judges a run and writes its report. It returns their CPU seconds and peak memory by the names of
// quantities.
func judgeAndMeasure(b *testing.B, folder run.Folder) map[string]float64 {
	var judging, reporting time.Duration
	peak := peakMegabytes(b, func() {
		judging = cost(b, func() {
			_, _, err := checker.JudgeFolder(b.Context(), folder)
			require.NoError(b, err)
		})
		reporting = cost(b, func() { require.NoError(b, reports.WriteRun(b.Context(), folder)) })
	})
	return map[string]float64{"judging": judging.Seconds(), "report": reporting.Seconds(), "memory": peak}
}

// peakMegabytes returns how far something raises the resident memory of this process at most. Pages of a
// program that several machines share count once for each.
func peakMegabytes(b *testing.B, something func()) float64 {
	peak := func() float64 {
		text, err := os.ReadFile("/proc/self/status")
		require.NoError(b, err)
		_, after, found := strings.Cut(string(text), "VmHWM:")
		require.True(b, found)
		kilobytes, err := strconv.ParseFloat(strings.Fields(after)[0], 64)
		require.NoError(b, err)
		return kilobytes / 1024
	}
	debug.FreeOSMemory()
	require.NoError(b, os.WriteFile("/proc/self/clear_refs", []byte("5"), 0), "resetting the peak; see proc(5)")
	before := peak()
	something()
	return peak() - before
}
