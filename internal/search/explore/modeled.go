package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker/apimodel"
	"muster/checker/verdict"
	"muster/internal/search/requests"
	"muster/model"
	"muster/model/seeded"
	"muster/scenarios"
)

// modeledCase names the special case of drawModeled.
const modeledCase = "modeled"

// modeledTurns is the number of writes to each service in a case of drawModeled.
const modeledTurns = 20

// drawModeled returns a case in which scripts write and read in a calm cluster, so that each answer is known. Then all
// nodes restart, and the scripts read again.
func (s Space) drawModeled(random *rand.Rand) (Case, bool) {
	if s.Profile == scenarios.Nacos1 || s.Protocol == model.GRPC || slices.Contains(s.Ignored, verdict.Answers) ||
		!s.has(serviceRoutes, version2, version3, patchRoutes, httpChecks, manualHealth, ownTimeouts, fullHeartbeats,
			omittedParameters, extremeValues, catalogRoutes) {
		return Case{}, false
	}
	c := s.frame(random)
	c.Fuzz, c.Scenario.Expect = true, scenarios.Expect{}
	c.expect(verdict.Answers, verdict.OneLeader, verdict.Unblocked, verdict.WellFormed)
	if s.has(snapshotFlag) && random.IntN(4) > 0 {
		c.startWith(snapshotFlag, seeded.Pick(random, "16", "64"))
	}
	if !s.complete(&c, random) {
		return Case{}, false
	}
	b, nodes := c.Scenario.Bounds.OrDefaults(), c.Scenario.Cluster.Nodes
	grpc := s.has(someGRPC, grpcRequests, batchRequests, secondStreams)
	scripts := requests.NewModeled(random, nodes, grpc, apimodel.Bounds{
		Sync: b.Sync, UnhealthyAfter: b.UnhealthyAfter, RemovedAfter: b.RemovedAfter, ExpirySlack: b.ExpirySlack,
		Retained: b.Retained, UnusedOverride: b.UnusedOverride,
	}, max(b.Start, b.Elect)+b.Sync+time.Second)
	for range modeledTurns {
		c.Until = scripts.Turn() + 3*time.Second
	}
	c.Scenario.Plan = scenarios.Plan{
		scenarios.At(c.Until-time.Second, scenarios.Crash(scenarios.Others)),
		scenarios.At(c.Until, scenarios.Restart(scenarios.Victims)),
	}
	scripts.DuringFault(c.Until - time.Second/2)
	c.Scenario.Lasts = scripts.AfterFaults(c.Until+max(b.Converge, b.Detect)+b.Sync+time.Second) + judgedFor
	c.load().Scripted, c.load().ObserveInterval = scripts.Scripts(), 0
	return c, true
}
