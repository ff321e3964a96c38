// Package timings implements muster timings. It runs the experiments of package internal/runner/timings, and compares
// the results with measurements of real Nacos clusters.
package timings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker"
	"muster/checker/exit"
	"muster/cmd/muster/simulate"
	"muster/internal/runner"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/runner/timings"
	"muster/model/run"
	"muster/model/timing"
	"muster/reports"
	"muster/scenarios"
	"muster/sim/trace"
)

// Measurement holds the options of muster timings.
type Measurement struct {
	Spec source.Spec
	// Experiments names the experiments to run; empty means all.
	Experiments []string
	// Seed is the first of Seeds seeds.
	Seed        uint64
	Seeds, Jobs int
	// NoRun measures only the runs that are already in Out.
	NoRun          bool
	Out            string
	Stdout, Stderr io.Writer

	// system is set by Run.
	system source.Resolved
}

// Run measures, and writes the table and the page. Its error carries the exit code.
func (m Measurement) Run(ctx context.Context) (err error) {
	if err := m.Spec.Check(source.Timings); err != nil {
		return err
	}
	if m.system, err = m.Spec.Resolve(); err != nil {
		return err
	}
	chosen, err := choose(m.Experiments)
	if err != nil {
		return err
	}
	var jobs []scenarios.Job
	for _, e := range chosen {
		for i := range uint64(m.Seeds) {
			scenario, err := fit.Scenario(m.system.Description, e.Scenario(m.Seed+i))
			if err != nil {
				return err
			}
			jobs = append(jobs, m.system.Job(m.Out, scenario, m.Seed+i))
		}
	}
	if !m.NoRun {
		release, err := runs.Claim(ctx, m.Out, m.Stderr)
		if err != nil {
			return err
		}
		defer release()
	}
	results, refused, err := m.results(ctx, jobs)
	if err != nil {
		return err
	}
	return m.report(ctx, chosen, results, refused)
}

// choose returns the named experiments. For no names it returns all.
func choose(names []string) ([]timings.Experiment, error) {
	catalog := timings.Catalog()
	if len(names) == 0 {
		return catalog, nil
	}
	var known []string
	for _, e := range catalog {
		known = append(known, e.Name)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("unknown experiment %q; choose from %s", name, strings.Join(known, ", "))
		}
	}
	return slices.DeleteFunc(catalog, func(e timings.Experiment) bool { return !slices.Contains(names, e.Name) }), nil
}

// results runs the jobs that the node supports or, with NoRun, finds their existing runs. refused names the
// experiments that the node does not support.
func (m Measurement) results(
	ctx context.Context, jobs []scenarios.Job,
) (results []runner.Result, refused []run.Omission, _ error) {
	if m.NoRun {
		for _, j := range jobs {
			if _, err := os.Stat(j.Folder.Path(run.RunFile)); err == nil {
				verdicts, _ := checker.ReadVerdicts(j.Folder) // they only decide the exit code of a failed run
				results = append(results, runner.Result{Job: j, Verdicts: verdicts})
			}
		}
		if len(results) == 0 {
			return nil, nil, fmt.Errorf("--no-run: %s holds no run of these experiments and seeds, such as %s",
				m.Out, jobs[0].Folder)
		}
		return results, nil, nil
	}
	on, err := open.Build(ctx, m.system, m.Stderr)
	if err != nil {
		return nil, nil, err
	}
	var firsts []scenarios.Scenario
	for ofExperiment := range slices.Chunk(jobs, m.Seeds) {
		firsts = append(firsts, ofExperiment[0].Scenario)
	}
	supported, refused, err := on.Supported(ctx, firsts, m.Stderr)
	if err != nil {
		return nil, nil, err
	}
	jobs = slices.DeleteFunc(jobs, func(j scenarios.Job) bool {
		return !slices.ContainsFunc(supported, func(s scenarios.Scenario) bool { return s.Name == j.Scenario.Name })
	})
	r := runner.Runner{System: on, Options: simulated.Options{Trace: trace.Normal}, Jobs: m.Jobs}
	results, err = simulate.Batch{Runner: r, Stderr: m.Stderr}.Run(ctx, jobs)
	return results, refused, err
}

// report measures the runs and writes the table and the page.
func (m Measurement) report(
	ctx context.Context, chosen []timings.Experiment, results []runner.Result, refused []run.Omission,
) error {
	shown := reports.Timings{Source: timings.Source(), AsNacos: m.Spec.AsNacos, Defects: m.Spec.Defects}
	all := map[timing.Key]timing.Samples{}
	code := exit.OK
	var failed []error
	for _, e := range chosen {
		timed := reports.TimedExperiment{Name: e.Name, Claim: e.Claim}
		for _, result := range results {
			if result.Job.Scenario.Name != e.Name {
				continue
			}
			samples, err := e.Measure(result.Job.Folder)
			if err == nil && len(samples) == 0 {
				err = errors.New("the run gave no sample of any figure")
			}
			if err := cmp.Or(result.Err, err); err != nil {
				code = exit.Worse(exit.Worse(code, exit.Failed), result.ExitCode())
				failed = append(failed, fmt.Errorf("%s: %w", result.Job, err))
				continue
			}
			timed.Runs++
			shown.NacosRelease = result.Job.Scenario.Cluster.NacosRelease
			timings.Merge(all, samples)
		}
		if timed.Runs > 0 {
			shown.Experiments = append(shown.Experiments, timed)
			continue
		}
		missing := run.Omission{Kind: run.NotMeasured, What: e.Name, Why: "there is no run that can be measured"}
		if at := slices.IndexFunc(refused, func(o run.Omission) bool { return o.What == e.Name }); at >= 0 {
			missing.Why = refused[at].Why
		}
		shown.Omitted = append(shown.Omitted, missing)
		if len(m.Experiments) > 0 {
			code = exit.Worse(code, exit.Failed) // the user named it
		}
	}
	shown.Rows = timings.Table(all)
	// The reasons apply only to muster's node without defects. Other nodes are expected to have other figures.
	server := m.system.Server
	modified := server.ImitatesNacos || len(server.Defects) > 0 || !server.Is(system.KindOwnNode)
	for i := range shown.Rows {
		if modified {
			shown.Rows[i].Reason, shown.Rows[i].Kind = "", ""
		}
	}
	if err := reports.TimingsTable(m.Stdout, shown.Rows); err != nil {
		return err
	}
	for _, line := range reports.OmissionLines(shown.Omitted) {
		fmt.Fprintln(m.Stdout, line)
	}
	if err := reports.WriteTimings(context.WithoutCancel(ctx), m.Out, shown); err != nil {
		return err
	}
	fmt.Fprintln(m.Stdout, filepath.Join(m.Out, reports.TimingsFile))
	if ctx.Err() != nil {
		return exit.Failedf("interrupted: %d of %d runs finished; they and their table are kept in %s",
			len(results)-len(failed), m.Seeds*len(chosen), m.Out)
	}
	if at := slices.IndexFunc(shown.Rows, timing.Row.Unexplained); at >= 0 && !modified && code == exit.OK {
		return exit.Unexpectedf("%s is outside the range measured on Nacos, and is not a known difference",
			shown.Rows[at].Key)
	}
	return exit.With(code, errors.Join(failed...))
}
