// Package live implements muster live for a cluster that muster did not start; package simulate presents every other
// live run. A [Session] tests the cluster's failover. It either watches while the operator works on the cluster by
// hand, or injects a scenario's faults through the operator's commands.
//
// In both cases it polls each node. A watch records the outages that it finds as the run's faults. With commands, the
// polls resolve roles such as leader, show whether a fault had an effect, and hold back the next fault until the
// cluster has recovered.
package live

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/checker"
	"muster/internal/base/visible"
	"muster/internal/command/live/runbook"
	"muster/internal/command/simulate"
	"muster/internal/harness/runner"
	"muster/internal/harness/runs"
	"muster/internal/system/fit"
	"muster/internal/system/open"
	"muster/internal/system/source"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/live"
	"muster/scenarios/simulated"
)

// Session is one run on a running cluster.
type Session struct {
	// Spec has the cluster in its Target.
	Spec     source.Spec
	Scenario scenarios.Scenario
	Seed     uint64
	// Out is the folder in which the run folder is created.
	Out string
	// Commands injects the scenario's faults. If it is nil, the session watches.
	Commands *runbook.File
	// For is how long the load of a watch lasts unless it is interrupted. 0 means MaxWatch.
	For time.Duration
	// Hurry, once closed, ends a watch without waiting for the cluster to settle.
	Hurry <-chan struct{}
	// Stdout gets the results, and Stderr the progress.
	Stdout, Stderr io.Writer
	// Verbose is as in simulate.Batch.
	Verbose bool
}

// Hosts returns the host:port of each base URL.
func Hosts(urls []string) (hosts []string) {
	for _, url := range urls {
		_, host, _ := strings.Cut(url, "://")
		hosts = append(hosts, host)
	}
	return hosts
}

// Check returns an error if the scenario cannot run in this session. It contacts nothing and runs nothing.
func (s Session) Check() error {
	_, err := s.fitUnseen()
	return err
}

// fitUnseen fits the scenario to a cluster that has not been contacted, and so may yet offer linearizable reads.
func (s Session) fitUnseen() (scenarios.Scenario, error) {
	s.Spec.LinearizableReads = true
	_, scenario, err := s.fit()
	return scenario, err
}

// fit returns the resolved spec, and the scenario as it will run.
func (s Session) fit() (source.Resolved, scenarios.Scenario, error) {
	scenario := s.Scenario
	s.Spec.Operated = true
	spec, err := s.Spec.Resolve()
	if err != nil {
		return spec, scenario, err
	}
	if why := s.misfit(); why != "" {
		return spec, scenario, fmt.Errorf("%s %s", scenario.Name, why)
	}
	if s.Commands == nil {
		scenario, err = fit.Scenario(spec.Description, s.toFit())
		scenario.Plan = nil
		return spec, scenario, err
	}
	if scenario, err = fit.Scenario(spec.Description, scenario); err != nil {
		return spec, scenario, err
	}
	if err := scenario.Validate(); err != nil {
		return spec, scenario, err
	}
	if err := s.Commands.Covers(scenario.Drawn(s.Seed).Plan); err != nil {
		return spec, scenario, fmt.Errorf("%s cannot run: %w", scenario.Name, err)
	}
	return spec, scenario, nil
}

// toFit returns the scenario as it must be fitted to the cluster. A registry promises less under faults, and a watch
// expects faults. Fit recognizes them only by the plan, so a watch gets a placeholder plan, which the caller must
// remove again.
func (s Session) toFit() scenarios.Scenario {
	if s.Commands == nil {
		s.Scenario = s.Scenario.WithoutRollCalls() // it has no bounds to wait for
		s.Scenario.Plan = scenarios.Plan{scenarios.At(0, scenarios.Kill(scenarios.Any))}
	}
	return s.Scenario
}

// misfit says why the scenario does not suit the session whatever the registry, or returns "".
func (s Session) misfit() string {
	cluster, load := s.Scenario.Cluster, s.Scenario.Load
	switch hasSteps := len(s.Scenario.Plan) > 0 || s.Scenario.Draw != nil; {
	case s.Commands == nil && hasSteps:
		return "injects faults, but --watch injects none; leave out the scenario, or use --commands instead"
	case s.Commands != nil && !hasSteps:
		return "has no faults, so it needs no --commands; try leader-killed or node-paused"
	case len(cluster.Arguments) > 0 && s.Scenario.IsBuiltIn() || len(cluster.Failpoints) > 0:
		return "starts its nodes with flags or defects of its own, so it cannot run on a cluster that already runs"
	case load.Variety.AddsClients() || load.Servers > 0 || len(load.Scripted) > 0:
		return "has servers, scripts or a varied load, which a run on your cluster does not support"
	case hasSteps && cluster.Nodes > len(s.Spec.Target):
		return fmt.Sprintf("is written for %d nodes, but --target has %d", cluster.Nodes, len(s.Spec.Target))
	}
	return ""
}

// Run runs the session, judges the run and prints the verdicts. Its error carries the exit code.
//
// When ctx ends, a watch stops its load, waits for the cluster to settle, and is judged. A run with commands is
// abandoned instead. Whichever way it ends, its faults are undone.
func (s Session) Run(ctx context.Context) (err error) {
	spec, scenario, err := s.fit()
	if err != nil {
		return err
	}
	kinds := scenario.Drawn(s.Seed).Plan.Kinds()
	log := &sharedWriter{to: s.Stderr}
	st := &stage{
		session: s, log: log, interrupted: ctx.Done(), faults: map[int]*fault{},
		secrets: runbook.SecretsOf(append(os.Environ(),
			run.EnvPassword+"="+spec.Access.Password, "MUSTER_TOKEN="+spec.Access.Token)),
	}
	if s.Commands != nil {
		if err := s.Commands.FindPrograms(kinds); err != nil {
			return err
		}
	}
	st.probes = newProbes(ctx, spec, s.Commands)
	noStatus, err := s.missingStatus(st.probes, scenario)
	if err != nil {
		return err
	}
	// Prepare fits the scenario again, since only then is it known what the cluster permits.
	on, fitted, err := open.Prepare(ctx, spec.Spec, []scenarios.Scenario{s.toFit()}, log)
	if err != nil {
		return err
	}
	job := on.Job(s.Out, fitted[0], s.Seed)
	if s.Commands == nil {
		job.Scenario.Plan = nil // see toFit
		job.Omitted = slices.DeleteFunc(slices.Clone(job.Omitted), run.Omission.IsTimer)
	}
	if noStatus {
		job = withoutLeaderChange(job)
	}
	job.Scenario.Load.Lulls = nil // the clients cannot know when the faults come
	st.scenario = job.Scenario
	for _, line := range reports.OmissionLines(job.Omitted) { // the verdicts may be hours away
		fmt.Fprintln(log, line)
	}
	newTarget := on.NewStage
	on.NewStage = func(options simulated.Options) scenarios.Stage {
		st.Target = newTarget(options).(*live.Target)
		return st
	}
	// A run on a real cluster cannot be repeated, so it must not replace an earlier one.
	job.Folder = runs.Folder(s.Out, s.Seed, scenario.Name, spec.SlugAs(job.Scenario.Cluster.NacosRelease),
		time.Now().Format("20060102-150405"))
	if s.Commands == nil {
		if err := ctx.Err(); err != nil {
			return err
		}
		ctx = context.WithoutCancel(ctx)
	} else {
		rehearsed, failed := s.rehearse(ctx, job.Scenario)
		if failed != nil {
			return failed
		}
		fmt.Fprintln(log, scenario.Name, rehearsed.length())
		journal, unusable := runbook.NewJournal(Hosts(spec.Target))
		if unusable != nil {
			return unusable
		}
		st.injector = &runbook.Injector{File: s.Commands, Run: st.execute, Journal: journal}
		defer func() {
			if failed := journal.Close(); failed != nil {
				err = errors.Join(err, failed)
			}
		}()
	}
	b := simulate.Batch{Runner: runner.Runner{System: on}, Verbose: s.Verbose, Stdout: s.Stdout, Stderr: log}
	return b.Report(ctx, s.Out, []scenarios.Job{job})
}

// missingStatus reports whether a node does not report its status. It returns an error if the plan then needs to know
// the leader.
func (s Session) missingStatus(probes []probe, scenario scenarios.Scenario) (bool, error) {
	at := slices.IndexFunc(probes, func(p probe) bool { return p.noStatus != nil })
	if at < 0 {
		return false, nil
	}
	why := fmt.Errorf("%s does not report its status: %s", probes[at].address,
		visible.OneLine(probes[at].noStatus.Error()))
	for _, step := range scenario.Drawn(s.Seed).Plan {
		for _, role := range slices.Concat(step.Fault.On, slices.Concat(step.Fault.Sides...)) {
			if role == scenarios.Leader || role == scenarios.Follower || role == scenarios.Followers {
				return true, fmt.Errorf("%s needs to know the leader, but %w; "+
					"choose a scenario with fixed nodes, such as rolling-restart", scenario.Name, why)
			}
		}
	}
	fmt.Fprintf(s.Stderr, "%v\nmuster cannot see who leads, and finds outages by connecting and listing\n", why)
	return true, nil
}

// withoutLeaderChange returns a job that does not require the leader to change.
func withoutLeaderChange(j scenarios.Job) scenarios.Job {
	if at := slices.Index(j.Scenario.Sometimes, checker.LeaderChanged); at >= 0 {
		j.Scenario.Sometimes = slices.Delete(slices.Clone(j.Scenario.Sometimes), at, at+1)
		j.Omitted = append(slices.Clip(j.Omitted), run.Omission{
			Kind: run.NotRequired, What: string(checker.LeaderChanged), Why: "the nodes do not report who leads",
		})
	}
	return j
}

// sharedWriter serializes writes. It is no terminal, so no progress bar draws over the session's lines.
type sharedWriter struct {
	mutex sync.Mutex
	to    io.Writer
}

func (w *sharedWriter) Write(p []byte) (int, error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return w.to.Write(p)
}
