// Package operated decides what may run on a cluster that muster did not start, and contacts that cluster. muster live
// and the conformance suite share it, so that they accept the same.
package operated

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/internal/runner/runbook"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/model"
	"muster/model/filelock"
	"muster/model/host"
	"muster/scenarios"
)

// Hosts returns the host:port of each base URL.
func Hosts(urls []string) (hosts []string) {
	for _, url := range urls {
		_, host, _ := strings.Cut(url, "://")
		hosts = append(hosts, host)
	}
	return hosts
}

// HasFaults reports whether a scenario has planned or drawn steps.
func HasFaults(s scenarios.Scenario) bool { return len(s.Plan) > 0 || s.Draw != nil }

// Cluster is a running cluster that suffers faults.
type Cluster struct {
	// Spec has the cluster in its Target.
	Spec source.Spec
	// Commands injects the faults, and may be nil. AllowsFaults is the user's consent to run them.
	Commands     *runbook.File
	AllowsFaults bool
	// Watches is set if the operator causes the faults by hand.
	Watches bool
}

// Operated returns the cluster's spec, which allows faults.
func (c Cluster) Operated() source.Spec {
	c.Spec.Operated = true
	return c.Spec
}

// Fit returns a scenario as it will run, or why it cannot run with one of some seeds. It contacts nothing, so it
// assumes that the cluster offers linearizable reads. Without Commands, it assumes that there will be some.
func (c Cluster) Fit(scenario scenarios.Scenario, seeds ...uint64) (scenarios.Scenario, error) {
	c.Spec = c.Operated()
	c.Spec.LinearizableReads = true
	spec, err := c.Spec.Resolve()
	if err != nil {
		return scenario, err
	}
	if why := c.misfit(scenario); why != "" {
		return scenario, fmt.Errorf("%s %s", scenario.Name, why)
	}
	fitted, err := fit.All(spec.Description, []scenarios.Scenario{c.Expecting(scenario)})
	if err != nil {
		return scenario, err
	}
	scenario = fitted.Scenarios[0]
	if c.Watches {
		scenario.Plan = nil
		return scenario, nil
	}
	if err := scenario.Validate(); err != nil {
		return scenario, err
	}
	for _, seed := range seeds {
		resolved, err := scenarios.Resolve(scenario, seed)
		if err == nil && c.Commands != nil {
			err = c.Commands.Covers(resolved.Scenario().Plan)
		}
		if err != nil {
			return scenario, fmt.Errorf("%s cannot run: %w", scenario.Name, err)
		}
	}
	return scenario, nil
}

// FitWithoutFaults is like Fit for a scenario that has no faults, and runs without commands.
func (c Cluster) FitWithoutFaults(scenario scenarios.Scenario) (scenarios.Scenario, error) {
	spec, err := c.Spec.Resolve()
	if err != nil {
		return scenario, err
	}
	fitted, err := fit.All(spec.Description, []scenarios.Scenario{scenario})
	if err != nil {
		return scenario, err
	}
	return fitted.Scenarios[0], nil
}

// Expecting returns a scenario as it must be fitted to the cluster. A registry promises less under faults, and a watch
// expects faults. Package fit recognizes them only by the plan, so a watch gets a placeholder plan, which the caller
// must remove again.
func (c Cluster) Expecting(scenario scenarios.Scenario) scenarios.Scenario {
	if c.Watches {
		scenario.Load.SteadyCalls = model.SteadyCalls{} // a watch ends when its user says, and not when they are done
		scenario.Expect = scenario.Expect.Without(verdict.Expiry).Without(verdict.Pushed)
		scenario.Plan = scenarios.Plan{scenarios.At(0, scenarios.Kill(scenarios.Any))}
	}
	return scenario
}

// misfit says why a scenario does not suit the cluster whatever the registry, or returns "".
func (c Cluster) misfit(s scenarios.Scenario) string {
	switch cluster, load := s.Cluster, s.Load; {
	case c.Watches && HasFaults(s):
		return "injects faults, but --watch injects none; leave out the scenario, or use --commands instead"
	case len(cluster.Arguments) > 0 && s.IsBuiltIn() || len(cluster.Failpoints) > 0:
		return "starts its nodes with flags or defects of its own, so it cannot run on a cluster that already runs"
	case load.Variety.AddsClients() || load.Servers > 0 || len(load.Scripted) > 0:
		return "has servers, scripts or a varied load, which muster cannot combine with --commands or --watch"
	case HasFaults(s) && cluster.Nodes > len(c.Spec.Target):
		return fmt.Sprintf("is written for %d nodes, but --target has %d", cluster.Nodes, len(c.Spec.Target))
	}
	return ""
}

// Queue is a kind of work of which a cluster gets one at a time.
type Queue string

// The queues. A suite makes each of its runs with muster live, so they need a queue of their own.
const (
	Runs   Queue = "run"
	Suites Queue = "suite"
)

// Await waits until no other work of this user's on this computer has a turn on the cluster with these base URLs, and
// says so on log. Without a state folder it does not wait.
func (q Queue) Await(ctx context.Context, urls []string, log io.Writer) (release func(), _ error) {
	var unlocks []func()
	release = func() {
		for _, unlock := range unlocks {
			unlock()
		}
	}
	// One order of the locks prevents deadlocks.
	for _, hostname := range slices.Compact(slices.Sorted(slices.Values(Hosts(urls)))) {
		folder, err := host.CreateStateFolder("targets")
		if err != nil {
			break
		}
		unlock, err := filelock.Lock(ctx, filepath.Join(folder, runs.Name(string(q), runs.Word(hostname))), func() {
			fmt.Fprintf(log, "waiting for another %s on %s to end\n", q, hostname)
		})
		if err != nil {
			release()
			return nil, err
		}
		unlocks = append(unlocks, unlock)
	}
	return release, nil
}
