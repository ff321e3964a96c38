// Package drill is the stage of a running cluster whose failover an operator tests.
//
// A [Drill] either watches while the operator works on the cluster by hand, or injects faults through the operator's
// commands. In both cases it polls each node. A watch records the outages that it finds as the run's faults. With
// commands, the polls resolve roles such as leader, show whether a fault had an effect, and hold back the next fault
// until the cluster has recovered.
package drill

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"muster/checker/history"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/live"
	"muster/internal/runner/operated"
	"muster/internal/runner/runbook"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/internal/runner/target"
	"muster/model/run"
	"muster/model/secret"
	"muster/model/words"
	"muster/scenarios"
)

// Drill is the runs of one command on a running cluster: each scenario with each seed.
type Drill struct {
	// Cluster must be able to run all Scenarios; see operated.Cluster.Fit.
	operated.Cluster
	Scenarios []scenarios.Scenario
	Seeds     []uint64
	// Out is the folder in which the run folders are created.
	Out string
	// For is how long the load of a watch lasts unless it is interrupted; 0 means MaxWatch.
	For time.Duration
	// Hurry, once closed, ends the wait for the cluster to settle.
	Hurry <-chan struct{}
	// Journal keeps the commands that undo the faults. It is nil for a watch.
	Journal *runbook.Journal
	// Log gets the progress, from several goroutines at once.
	Log io.Writer
}

// Open contacts the cluster, and returns a system whose runs are on this stage, with the jobs for it. When ctx ends, a
// watch stops its load. Unless there is an error, the caller must call release after the runs.
func (d Drill) Open(ctx context.Context) (on *open.System, jobs []scenarios.Job, release func(), _ error) {
	spec, err := d.Spec.Resolve()
	if err != nil {
		return nil, nil, nil, err
	}
	plans := d.plans()
	for _, plan := range plans {
		if err := d.Commands.FindPrograms(plan.Plan.Kinds()); err != nil {
			return nil, nil, nil, err
		}
	}
	var expecting []scenarios.Scenario
	for _, scenario := range d.Scenarios {
		expecting = append(expecting, d.Expecting(scenario))
	}
	// Prepare fits the scenarios again, since only then is it known what the cluster permits.
	on, fitted, err := open.Prepare(ctx, spec.Spec, expecting, d.Log)
	if err != nil {
		return nil, nil, nil, err
	}
	noStatus := false
	probes, err := newProbes(ctx, on, d.Commands)
	if err == nil {
		noStatus, err = d.missingStatus(probes, plans, on.Design.Leads)
	}
	if err != nil {
		closeProbes(probes)
		return nil, nil, nil, err
	}
	for _, scenario := range fitted {
		for _, seed := range d.Seeds {
			jobs = append(jobs, d.forOperator(on.Job(d.Out, scenario, seed), noStatus))
		}
	}
	secrets := secret.OfEnvironment(append(os.Environ(),
		run.EnvPassword+"="+spec.Access.Password, "MUSTER_TOKEN="+spec.Access.Token))
	newTarget := on.NewStage
	on.NewStage = func(options simulated.Options) execution.Stage {
		st := &targetStage{
			Target: newTarget(options).(*live.Target), drill: d, jobs: jobs, secrets: secrets,
			interrupted: ctx.Done(), probes: probes, faults: map[int]*fault{},
		}
		if !d.Watches {
			st.injector = &runbook.Injector{File: d.Commands, Run: st.execute, Journal: d.Journal}
		}
		return st
	}
	return on, jobs, func() { closeProbes(probes) }, nil
}

// plans returns each scenario with its faults for each seed. A watch has none.
func (d Drill) plans() (plans []scenarios.Scenario) {
	for _, scenario := range d.Scenarios {
		for _, seed := range d.Seeds {
			fitted, _ := d.Fit(scenario) // the caller has reported the error
			if resolved, err := scenarios.Resolve(fitted, seed); err == nil && !d.Watches {
				plans = append(plans, resolved.Scenario())
			}
		}
	}
	return plans
}

// forOperator adapts a job to faults whose times nobody knows in advance.
func (d Drill) forOperator(job scenarios.Job, noStatus bool) scenarios.Job {
	if d.Watches {
		job.Scenario.Plan = nil // see operated.Cluster.Expecting
		job.Omitted = slices.DeleteFunc(slices.Clone(job.Omitted), run.Omission.IsTimer)
	}
	if noStatus {
		job = withoutLeaderChange(job)
	}
	job.Folder = runs.Stamped(job.Folder, time.Now())
	return job
}

// MayHaveLeftHarm returns an error if a run has not ended in order, so that no further fault may follow.
func MayHaveLeftHarm(result runner.Result) error {
	if result.Err == nil && result.Run.Ending().Kind == run.Completed {
		return nil
	}
	return errors.New("the cluster may not have recovered")
}

// missingStatus reports whether a node does not report its status. It returns an error if a plan then needs to know the
// leader. hasLeader is set if the registry elects one.
func (d Drill) missingStatus(probes []probe, plans []scenarios.Scenario, hasLeader bool) (bool, error) {
	at := slices.IndexFunc(probes, func(p probe) bool { return p.noStatus != nil })
	if at < 0 {
		return false, nil
	}
	if errors.Is(probes[at].noStatus, target.ErrAdapterFailed) {
		return true, probes[at].noStatus
	}
	why := fmt.Errorf("%s does not report its status: %s", probes[at].address,
		words.OneLine(probes[at].noStatus.Error()))
	if needing := slices.IndexFunc(plans, fit.AimsAtRoles); needing >= 0 {
		return true, fmt.Errorf("%s needs to know the leader, but %w; "+
			"choose a scenario with fixed nodes, such as rolling-restart", plans[needing].Name, why)
	}
	if hasLeader {
		fmt.Fprintf(d.Log, "%v\nmuster cannot see who leads, and finds outages by connecting and listing\n", why)
	}
	return true, nil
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
