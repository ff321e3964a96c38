package explore

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/scenarios"
	"muster/sim/trace"
)

// The parts of Nacos's API that a node need not offer.
const (
	version2       = "version 2 of the HTTP API"
	version3       = "version 3 of the HTTP API"
	grpcRequests   = "gRPC beside HTTP"
	batchRequests  = "batch registrations"
	largeBatches   = "batches of over 1 MiB"
	patchRoutes    = "partial updates"
	raftRoute      = "commands to Raft"
	switchRoutes   = "switches and namespaces"
	httpChecks     = "HTTP health checks"
	manualHealth   = "reports of health"
	ownTimeouts    = "timeouts in an instance's metadata"
	fullHeartbeats = "heartbeats that register"
	loginRoute     = "logins"

	catalogRoutes     = "the catalog"
	secondStreams     = "a second stream on a connection"
	omittedParameters = "requests without their optional parameters"
	extremeValues     = "values at the limits of the API"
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
	{fullHeartbeats, model.Variety{FullHeartbeats: true}, nil},
	{omittedParameters, model.Variety{Omissions: true}, nil},
	{extremeValues, model.Variety{Providers: 3, Extremes: true}, nil},
	{catalogRoutes, model.Variety{}, sending(model.HTTP,
		"POST /nacos/v1/ns/instance?serviceName=a&ip=198.18.0.1&port=80",
		"GET /nacos/v1/ns/catalog/service?serviceName=DEFAULT_GROUP@@a",
		"GET /nacos/v1/ns/catalog/instances?serviceName=DEFAULT_GROUP@@a&clusterName=DEFAULT&pageNo=1&pageSize=1")},
	{secondStreams, model.Variety{}, sending(model.GRPC, "ConnectionSetupRequest")},
	{loginRoute, model.Variety{}, logins},
	// A node that ignores these accepts them all the same, so only their effect shows whether it has them.
	{ownTimeouts, model.Variety{Leases: true}, func(c *Case, _ *rand.Rand) {
		for client := 2; client <= c.load().EphemeralClients; client++ {
			c.load().Silences = append(c.load().Silences, model.Silence{Client: client, From: 6 * time.Second})
		}
		c.Scenario.Lasts = 40 * time.Second
		c.expect(verdict.Expiry)
	}},
}

func oneServer(c *Case, _ *rand.Rand) { c.load().Servers = 1 }

// sending adds a client for each of some requests.
func sending(protocol model.Protocol, requests ...string) clients {
	return func(c *Case, _ *rand.Rand) {
		for i, request := range requests {
			c.load().Scripted = append(c.load().Scripted, model.Scripted{
				Name: fmt.Sprint("sender-", i+1), Protocol: protocol, Node: 1,
				Actions: []model.Action{{At: warmUp + time.Duration(2*i)*time.Second, Do: model.Send,
					Request: request}},
			})
		}
	}
}

// trial returns a short case on one node, without faults.
func (o offer) trial() Case {
	random := rand.New(rand.NewPCG(1, 1))
	c := newCase(random)
	s, load := &c.Scenario, c.load()
	s.Cluster.Nodes, s.Lasts, s.Expect = 1, 12*time.Second, scenarios.Expect{verdict.Scoped: verdict.Holds}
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

// serves runs a trial, and reports whether the node has what it uses. A crash, an internal error or a wrong answer is a
// bug for the search to find, and must not switch its own feature off.
func serves(ctx context.Context, programs *simulated.Programs, c Case) (bool, error) {
	if flag, _, err := programs.Refusal(ctx, c.Scenario); err != nil || flag != "" {
		return false, err
	}
	stage := simulated.New(programs, simulated.Options{Trace: trace.None})
	job := scenarios.Job{Scenario: c.Scenario, Seed: c.Seed, Folder: execution.NoFolder}
	running, err := execution.BeginJob(ctx, stage, job)
	if err != nil {
		return false, err
	}
	result, in := runner.Conclude(ctx, running)
	if err := cmp.Or(ctx.Err(), result.Err); err != nil {
		return false, err
	}
	if alive, _ := result.Verdict(verdict.Running); alive.Outcome == verdict.Violated {
		return true, nil
	}
	expiry, _ := result.Verdict(verdict.Expiry)
	return understands(in.History) && !(expiry.Outcome == verdict.Violated && expiresByDefault(ctx, in)), nil
}

// understands reports whether each kind of call of each client reached a handler at least once.
func understands(h model.History) bool {
	operations, handled := h.Operations(), map[[2]string]bool{}
	kindOf := func(o model.Operation) [2]string {
		if o.Invoked.Call == model.Update { // some are rightly refused, and a client makes only a few
			return [2]string{"", string(model.Update)}
		}
		return [2]string{o.Invoked.Client, string(o.Invoked.Call)}
	}
	for _, o := range operations {
		// Status 200 alone proves nothing: a node may serve its console at every unknown path.
		answer := o.Completed
		unknownInstance := o.Invoked.Instance != nil && o.Invoked.Call != model.Register &&
			answer.Phase == model.Fail && answer.Status == http.StatusOK
		if answer.Phase == model.OK || answer.Status == http.StatusInternalServerError || unknownInstance {
			handled[kindOf(o)] = true
		}
	}
	unhandled := func(o model.Operation) bool { return !handled[kindOf(o)] }
	return len(operations) > 0 && !slices.ContainsFunc(operations, unhandled)
}

// expiresByDefault reports whether all instances expired as if they had no timeouts of their own.
func expiresByDefault(ctx context.Context, in checker.Input) bool {
	in.History.Records = slices.Clone(in.History.Records)
	for i, r := range in.History.Records {
		if r.Instance != nil {
			plain := *r.Instance
			plain.Metadata, in.History.Records[i].Instance = nil, &plain
		}
	}
	verdicts := checker.Judge(ctx, in, scenarios.Expect{verdict.Expiry: verdict.Holds})
	return !slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool {
		return v.Property == verdict.Expiry && v.Outcome == verdict.Violated
	})
}
