package live

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"muster/checker/history"
	"muster/cmd/muster/simulate"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/live"
	"muster/internal/runner/runbook"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/internal/runner/target"
	"muster/model/run"
	"muster/model/secret"
	"muster/model/words"
	"muster/reports"
	"muster/scenarios"
)

// operate makes the runs of a watch, or those with commands. journal is nil for a watch.
func (s Session) operate(ctx context.Context, journal *runbook.Journal) (err error) {
	hasBegun := false
	defer func() {
		if !hasBegun {
			err = simulate.MarkUnstarted(ctx, s.Out, s.chosen, err)
		}
	}()
	s.Stderr = &sharedWriter{to: s.Stderr}
	spec, err := s.Spec.Resolve()
	if err != nil {
		return err
	}
	plans := s.plans()
	for _, plan := range plans {
		if err := s.Commands.FindPrograms(plan.Plan.Kinds()); err != nil {
			return err
		}
	}
	var expecting []scenarios.Scenario
	for _, scenario := range s.Scenarios {
		expecting = append(expecting, s.cluster().Expecting(scenario))
	}
	// Prepare fits the scenarios again, since only then is it known what the cluster permits.
	on, fitted, err := open.Prepare(ctx, spec.Spec, expecting, s.Stderr)
	if err != nil {
		return err
	}
	probes, err := newProbes(ctx, on, s.Commands)
	defer closeProbes(probes)
	if err != nil {
		return err
	}
	noStatus, err := s.missingStatus(probes, plans, on.Design.Leads)
	if err != nil {
		return err
	}
	jobs := s.jobs(on, fitted)
	for i := range jobs {
		jobs[i] = s.forOperator(jobs[i], noStatus)
	}
	if err := s.announce(ctx, jobs); err != nil {
		return err
	}
	secrets := secret.OfEnvironment(append(os.Environ(),
		run.EnvPassword+"="+spec.Access.Password, "MUSTER_TOKEN="+spec.Access.Token))
	newTarget, interrupted := on.NewStage, ctx.Done()
	on.NewStage = func(options simulated.Options) execution.Stage {
		st := &targetStage{
			Target: newTarget(options).(*live.Target), session: s, jobs: jobs, log: s.Stderr, secrets: secrets,
			interrupted: interrupted, probes: probes, faults: map[int]*fault{},
		}
		if !s.Watches {
			st.injector = &runbook.Injector{File: s.Commands, Run: st.execute, Journal: journal}
		}
		return st
	}
	b := s.batch(on)
	b.Halts = mayHaveLeftHarm
	if s.Watches {
		if err := ctx.Err(); err != nil {
			return err
		}
		ctx = context.WithoutCancel(ctx)
		b.IsOpenEnded = true
	}
	hasBegun = true
	return b.Report(ctx, s.Out, jobs)
}

// plans returns each scenario with its faults for each seed. A watch has none.
func (s Session) plans() (plans []scenarios.Scenario) {
	for _, scenario := range s.Scenarios {
		for _, seed := range s.seeds() {
			fitted, _ := s.cluster().Fit(scenario) // check has reported the error
			if resolved, err := scenarios.Resolve(fitted, seed); err == nil && !s.Watches {
				plans = append(plans, resolved.Scenario())
			}
		}
	}
	return plans
}

// forOperator adapts a job to faults whose times nobody knows in advance.
func (s Session) forOperator(job scenarios.Job, noStatus bool) scenarios.Job {
	if s.Watches {
		job.Scenario.Plan = nil // see operated.Cluster.Expecting
		job.Omitted = slices.DeleteFunc(slices.Clone(job.Omitted), run.Omission.IsTimer)
	}
	if noStatus {
		job = withoutLeaderChange(job)
	}
	job.Folder = runs.Stamped(job.Folder, time.Now())
	return job
}

// announce says what the runs leave out and when they harm the cluster, since their verdicts may be hours away.
func (s Session) announce(ctx context.Context, jobs []scenarios.Job) error {
	var omitted []run.Omission
	for _, job := range jobs {
		omitted = append(omitted, job.Omitted...)
	}
	for _, line := range reports.OmissionLines(omitted) {
		fmt.Fprintln(s.Stderr, line)
	}
	for _, job := range jobs {
		if s.Watches || job.Seed != s.Seed {
			continue
		}
		rehearsed, err := s.rehearse(ctx, job.Scenario, job.Seed)
		if err != nil {
			return err
		}
		if len(rehearsed.steps) > 0 {
			fmt.Fprintln(s.Stderr, job.Scenario.Name, rehearsed.harm())
		}
	}
	return nil
}

// mayHaveLeftHarm returns an error if a run has not ended in order, so that no further fault may follow.
func mayHaveLeftHarm(result runner.Result) error {
	if result.Err == nil && result.Run.Ending().Kind == run.Completed {
		return nil
	}
	return errors.New("the cluster may not have recovered")
}

// missingStatus reports whether a node does not report its status. It returns an error if a plan then needs to know the
// leader. hasLeader is set if the registry elects one.
func (s Session) missingStatus(probes []probe, plans []scenarios.Scenario, hasLeader bool) (bool, error) {
	at := slices.IndexFunc(probes, func(p probe) bool { return p.noStatus != nil })
	if at < 0 {
		return false, nil
	}
	if errors.Is(probes[at].noStatus, target.ErrAdapterFailed) {
		return true, probes[at].noStatus
	}
	why := fmt.Errorf("%s does not report its status: %s", probes[at].address,
		words.OneLine(probes[at].noStatus.Error()))
	if needing := slices.IndexFunc(plans, needsLeader); needing >= 0 {
		return true, fmt.Errorf("%s needs to know the leader, but %w; "+
			"choose a scenario with fixed nodes, such as rolling-restart", plans[needing].Name, why)
	}
	if hasLeader {
		fmt.Fprintf(s.Stderr, "%v\nmuster cannot see who leads, and finds outages by connecting and listing\n", why)
	}
	return true, nil
}

func needsLeader(scenario scenarios.Scenario) bool {
	for _, step := range scenario.Plan {
		for _, role := range slices.Concat(step.Fault.On, slices.Concat(step.Fault.Sides...)) {
			if role == scenarios.Leader || role == scenarios.Follower || role == scenarios.Followers {
				return true
			}
		}
	}
	return false
}

// withoutLeaderChange returns a job that does not require the leader to change.
func withoutLeaderChange(j scenarios.Job) scenarios.Job {
	if at := slices.Index(j.Scenario.Sometimes, history.LeaderChanged); at >= 0 {
		j.Scenario.Sometimes = slices.Delete(slices.Clone(j.Scenario.Sometimes), at, at+1)
		j.Omitted = append(slices.Clip(j.Omitted), run.Omission{
			Kind: run.NotRequired, What: string(history.LeaderChanged), Why: "the nodes do not report who leads",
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
