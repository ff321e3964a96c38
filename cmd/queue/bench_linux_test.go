package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/prometheus/procfs"
	"github.com/stretchr/testify/require"

	"muster/internal/search/sweep"
	"muster/model/run"
	"muster/reports"
)

var benchSeeds = flag.Int("seeds", 20, "how many seeds BenchmarkSweep sweeps at the pace of real runs")

const benchScenario = "leader-isolated"

// BenchmarkSweep measures the overhead and scaling of sweeps: make bench-sweep.
func BenchmarkSweep(b *testing.B) {
	out := b.TempDir()
	muster(b, "simulate", benchScenario, "--out", out)
	sample := must(reports.ReadResult(must(run.Find(out))[0]))

	// The difference between two sweeps would drown in noise. So all but the simulation is done, at its pace.
	b.Run("Overhead", func(b *testing.B) {
		each := sweepWithoutRuns(b, sample, *benchSeeds, sample.Run.Cost.CPU)
		b.ReportMetric(sample.Run.Cost.CPU.Seconds()*1000, "simulation-CPU-ms/run")
		b.ReportMetric(100*each/sample.Run.Cost.CPU.Seconds(), "%-overhead")
	})
	b.Run("100000Results", func(b *testing.B) { sweepWithoutRuns(b, sample, 100_000, 0) })
	b.Run("Workers", func(b *testing.B) {
		rate := func(jobs string) float64 {
			said := muster(b, "sweep", benchScenario,
				"--seeds", strconv.Itoa(*benchSeeds), "-j", jobs, "-o", b.TempDir())
			last := regexp.MustCompile(`([\d.]+) a minute\n`).FindStringSubmatch(said)
			return must(strconv.ParseFloat(last[1], 64))
		}
		one, two := rate("1"), rate("2")
		b.ReportMetric(one, "runs/min-by-one")
		b.ReportMetric(two, "runs/min-by-two")
		b.ReportMetric(two/one, "speed-up")
	})
}

func muster(b *testing.B, arguments ...string) string {
	b.Setenv("MUSTER_QUEUE", "")
	said, err := exec.Command("../../build/muster", arguments...).CombinedOutput()
	require.NoError(b, err, "%s", said)
	return string(said)
}

// sweepWithoutRuns sweeps with a real queue and real reports. The worker sleeps for each run, and hands in a result
// like the sample. It reports what that costs, and returns the CPU seconds for each run.
func sweepWithoutRuns(b *testing.B, sample reports.Result, seeds int, pace time.Duration) float64 {
	out := b.TempDir()
	process, address := startQueue(b, filepath.Join(out, "queue"), "127.0.0.1:0")
	queue := connectTo(b, address, sweep.Login{})
	processes := map[string]procfs.Proc{"queue": must(procfs.NewProc(process.Pid)), "client": must(procfs.Self())}
	before := map[string]float64{}
	for name, p := range processes {
		before[name] = must(p.Stat()).CPUTime()
	}
	worker := answering(build)
	worker.Do = func(_ context.Context, jobs []sweep.Job, handIn func(int, []byte) error) error {
		for i, job := range jobs {
			time.Sleep(pace)
			if err := handIn(i, resultLike(sample, job.Seed)); err != nil {
				return err
			}
		}
		return nil
	}
	ctx, stop := context.WithCancelCause(b.Context())
	go func() { stop(queue.Work(ctx, worker)) }()
	sum, written := reports.Sweep{Planned: seeds}, time.Now()
	plan := sweep.Plan{Build: build, Groups: [][]sweep.Task{{sweep.Task(sample.Run.Details)}}, Seeds: seeds}
	require.NoError(b, queue.Sweep(ctx, plan, func(r sweep.Result) bool {
		var digest reports.Digest
		require.NoError(b, json.Unmarshal(r.Content, &digest))
		if sum.Add(digest); time.Since(written) > reports.SweepRefresh || sum.Runs == seeds {
			require.NoError(b, sum.Write(out, "", nil))
			written = time.Now()
		}
		return true
	}))
	each := 0.0
	for name, p := range processes {
		spent := (must(p.Stat()).CPUTime() - before[name]) / float64(seeds)
		each += spent
		b.ReportMetric(spent*1000, name+"-CPU-ms/run")
		b.ReportMetric(float64(must(p.NewStatus()).VmHWM)/1e6, name+"-peak-MB")
	}
	b.ReportMetric(megabytesIn(out), "disk-MB")
	return each
}

// resultLike returns the digest of a run with other times, so that results compress no better than real ones.
func resultLike(sample reports.Result, seed uint64) []byte {
	digest, random := sample.Digest(), rand.New(rand.NewPCG(seed, 0))
	digest.Seed, digest.Replay = seed, fmt.Sprintf("muster simulate %s --seed %d", digest.Scenario, seed)
	for _, name := range slices.Sorted(maps.Keys(digest.Times)) {
		digest.Times[name] = math.Round((1+digest.Times[name])*random.ExpFloat64()*1000) / 1000
	}
	return must(json.Marshal(digest))
}

// megabytesIn adds up the files below a folder. Those that vanish meanwhile do not count.
func megabytesIn(folder string) (sum float64) {
	filepath.WalkDir(folder, func(path string, _ fs.DirEntry, _ error) error {
		if info, err := os.Stat(path); err == nil {
			sum += float64(info.Size()) / 1e6
		}
		return nil
	})
	return sum
}
