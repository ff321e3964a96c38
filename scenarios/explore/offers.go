package explore

import (
	"cmp"
	"context"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"muster/checker"
	"muster/internal/engine/runner"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

// The parts of Nacos's API that a node need not offer.
const (
	version2      = "version 2 of the HTTP API"
	version3      = "version 3 of the HTTP API"
	grpcRequests  = "gRPC beside HTTP"
	batchRequests = "batch registrations"
	largeBatches  = "batches of over 1 MiB"
	patchRoutes   = "partial updates"
	raftRoute     = "commands to Raft"
	switchRoutes  = "switches and namespaces"
	httpChecks    = "HTTP health checks"
	manualHealth  = "reports of health"
	ownTimeouts   = "timeouts in an instance's metadata"
	loginRoute    = "logins"
)

// offer is an optional part of the API, with a load that shows whether a node has it.
type offer struct {
	name    string
	variety model.Variety
	// more, if not nil, completes the trial.
	more clients
}

var offers = []offer{
	{version2, model.Variety{NewestAPI: 2}, nil},
	{version3, model.Variety{NewestAPI: 3}, nil},
	{grpcRequests, model.Variety{GRPCShare: 1, Rivals: 1}, nil},
	{batchRequests, model.Variety{Batchers: 1}, nil},
	{largeBatches, model.Variety{Batchers: 1, Ballast: true}, nil},
	{patchRoutes, model.Variety{Providers: 3, Pace: time.Second / 20, Patches: true}, nil},
	{raftRoute, model.Variety{Maintenance: time.Second / 4}, nil},
	{switchRoutes, model.Variety{Administration: true}, nil},
	{httpChecks, model.Variety{Probe: model.ProbeHTTP}, oneServer},
	{manualHealth, model.Variety{Probe: model.ProbeNone}, oneServer},
	{loginRoute, model.Variety{}, logins},
	// A node that ignores these accepts them all the same, so only their effect shows whether it has them.
	{ownTimeouts, model.Variety{Leases: true}, func(c *Case, _ *rand.Rand) {
		for client := 2; client <= c.load().EphemeralClients; client++ {
			c.load().Silences = append(c.load().Silences, model.Silence{Client: client, From: 6 * time.Second})
		}
		c.Scenario.Lasts = 40 * time.Second
		c.expect(checker.Expiry)
	}},
}

func oneServer(c *Case, _ *rand.Rand) { c.load().Servers = 1 }

// trial returns a short case on one node, without faults.
func (o offer) trial() Case {
	random := rand.New(rand.NewPCG(1, 1))
	c := newCase(random)
	s, load := &c.Scenario, c.load()
	s.Cluster.Nodes, s.Lasts, s.Expect = 1, 12*time.Second, scenarios.Expect{checker.Scoped: checker.Holds}
	load.EphemeralClients, load.EphemeralServices, load.Stop, load.Variety = 12, 1, 10*time.Second, o.variety
	if o.more != nil {
		o.more(&c, random)
	}
	return c
}

// unoffered returns the offers that a node lacks.
func unoffered(ctx context.Context, programs *simulated.Programs) (names []string, err error) {
	for _, o := range offers {
		served, err := serves(ctx, programs, o.trial())
		if err != nil {
			return nil, err
		}
		if !served {
			names = append(names, o.name)
		}
	}
	return names, nil
}

// serves runs a trial, and reports whether each client succeeded at least once with each kind of call that it made.
// Other verdicts than Expiry do not count: a wrong answer is a bug for the search to find.
func serves(ctx context.Context, programs *simulated.Programs, c Case) (bool, error) {
	scratch, err := os.MkdirTemp("", "muster-trial-")
	if err != nil {
		return false, err
	}
	defer os.RemoveAll(scratch)
	if flag, _, err := programs.Refusal(ctx, c.Scenario); err != nil || flag != "" {
		return false, err
	}
	job := scenarios.Job{Scenario: c.Scenario, Seed: c.Seed, Folder: run.Folder(scratch)}
	stage := simulated.New(programs, simulated.Options{Trace: trace.None})
	running, err := scenarios.Begin(ctx, stage, job.Scenario, job.Seed, job.Folder)
	if err != nil {
		return false, err
	}
	result, in := runner.Evaluate(ctx, job, runner.Finish(ctx, running))
	if err := cmp.Or(ctx.Err(), result.Err); err != nil {
		return false, err
	}
	expiry, _ := result.Verdict(checker.Expiry)
	operations, succeeded := in.History.Operations(), map[[2]string]bool{}
	kindOf := func(o model.Operation) [2]string {
		if o.Invoked.Call == model.Update { // some are rightly refused, and a client makes only a few
			return [2]string{"", string(model.Update)}
		}
		return [2]string{o.Invoked.Client, string(o.Invoked.Call)}
	}
	for _, o := range operations {
		succeeded[kindOf(o)] = succeeded[kindOf(o)] || o.Completed.Phase == model.OK
	}
	return len(operations) > 0 && expiry.Outcome != checker.Violated &&
		!slices.ContainsFunc(operations, func(o model.Operation) bool { return !succeeded[kindOf(o)] }), nil
}
