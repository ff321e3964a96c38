package scenarios_test

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// defective are runs with a defect in every node, and the properties that must notice it.
var defective = []struct {
	defect   string
	scenario string
	// change adapts the scenario so that the defect shows; nil if it shows anyway.
	change  func(*scenarios.Scenario)
	noticed []verdict.Property
}{
	{"consensus/ackBeforeCommit", "leader-isolated", manyWrites, []verdict.Property{verdict.Linearizable}},
	{"consensus/ackBeforeCommit", "leader-isolated", lastWrites, []verdict.Property{verdict.Durable}},
	{"consensus/leaseReads", "leader-isolated", nil, []verdict.Property{verdict.Linearizable}},
	{"storage/neverSync", "power-cut", nil, []verdict.Property{verdict.Durable}},
	{"distro/skipSync", "calm", nil, []verdict.Property{verdict.Converged, verdict.NoLoss}},
	{"liveness/neverExpire", "silent-clients", nil, []verdict.Property{verdict.Expiry, verdict.NoGhost}},
	{"distro/removalIgnored", "silent-clients", nil, []verdict.Property{verdict.Converged, verdict.NoGhost}},
	{"probe/neverProbe", "servers-die", nil, []verdict.Property{verdict.Probed}},
	{"liveness/beatWrongInstance", "silent-clients", nil, []verdict.Property{verdict.Expiry, verdict.NoLoss}},
	{"liveness/takeOverLastBeats", "leader-killed", lateInNacos1, []verdict.Property{verdict.Kept}},
	{"distro/deleteFromAnyone", "long-isolation", nil, []verdict.Property{verdict.Kept}},
	{"distro/changeFromAnyone", "long-isolation", healedWhileUnhealthy, []verdict.Property{verdict.Kept}},
	{"distro/snapshotOverNative", "long-isolation", restartedInTheCut, []verdict.Property{verdict.NoGhost}},
	{"distro/ageByWallClock", "clock-storm", nil, []verdict.Property{verdict.Converged, verdict.NoGhost}},
	{"membership/silentPeerNeverDown", "two-survivors", nil, []verdict.Property{verdict.Expiry}},
	{"openapi/refusesForwarded", "one-way-cut", nil, []verdict.Property{verdict.Available}},
	{"openapi/refusesForwarded", "bridge", nil, []verdict.Property{verdict.Available}},
	{"openapi/refusesForwarded", "majority-ring", nil, []verdict.Property{verdict.Available}},
	{"node/servesBeforeCatchUp", "first-answers", nil, []verdict.Property{verdict.NoLoss, verdict.Durable}},
	{"distro/oneQueue", "minority-down", nil, []verdict.Property{verdict.Spread}},
	{"rpc/neverSuspect", "connections-silent", nil, []verdict.Property{verdict.Expiry, verdict.NoGhost}},
	{"liveness/checkEverybody", "calm", quietInNacos1, []verdict.Property{verdict.NoLoss}},
	{"connected/neverRedo", "connections-move", nil, []verdict.Property{verdict.Converged}},
	{"registry/keepsOldConnections", "connections-move", nil, []verdict.Property{verdict.AsWritten}},
	{"connected/redoUnwanted", "connections-reset", resetAfterLeaving, []verdict.Property{verdict.NoGhost}},
	{"probe/acrossNamespaces", "servers-die", inTwoNamespaces, []verdict.Property{verdict.Probed}},
	{"registry/forgetLate", "calm", nil, []verdict.Property{verdict.Linearizable}},
	{"registry/staleRevision", "defect-for-a-while", lastChangesUntold, []verdict.Property{verdict.Converged}},
	{"registry/copiesAsNative", "connections-move", leavingWhileDown, []verdict.Property{verdict.NoGhost}},
	{"connected/newestByClock", "clock-skew", movedFromTheFuture, []verdict.Property{verdict.NoGhost}},
	{"registry/pushAcrossNamespaces", "whole-registry", withoutFaults, []verdict.Property{verdict.Scoped}},
	{"registry/changeDuringPush", "connections-whole-registry", withoutFaults, []verdict.Property{verdict.Pushed}},
	{"registry/unsubscribeAll", "connections-whole-registry", withoutFaults, []verdict.Property{verdict.Pushed}},
	{"registry/leaseNotRenewed", "whole-registry", withoutFaults, []verdict.Property{verdict.Pushed}},
	{"registry/snapshotEnables", "whole-registry", restartedAtRest, []verdict.Property{verdict.AsWritten}},
	{"registry/snapshotWithoutThreshold", "whole-registry", restartedAtRest, []verdict.Property{verdict.Services}},
}

// Each defect violates its properties with some seed. Without the defect they hold with that seed, so a false alarm
// does not count as a detection.
func TestDefectsAreNoticed(t *testing.T) {
	t.Parallel()
	for i, c := range defective {
		t.Run(fmt.Sprintf("%s: %s", path.Base(c.defect), c.noticed[0]), func(t *testing.T) {
			if c.change != nil || !slices.Contains(sample, c.scenario) {
				slow.Test(t, "it needs a control run of its own")
			}
			for _, earlier := range defective[:i] {
				if earlier.scenario == c.scenario && earlier.change == nil {
					slow.Test(t, "it is a further defect for this scenario")
				}
			}
			t.Parallel()
			healthy, broken := withoutAndWith(t, i)
			// Some defects show only if a request comes at the right moment: the rarest with about every second seed.
			seed := firstSeed(t, func(seed uint64) bool {
				missed := unnoticed(judged(t, broken, seed), c.noticed)
				for _, verdict := range missed {
					t.Logf("seed %d: %s", seed, verdict)
				}
				return len(missed) == 0
			})
			control := judged(t, healthy, seed)
			for _, property := range c.noticed {
				require.Equal(t, verdict.Holds, control[property].Outcome, "without the defect: %s", control[property])
			}
		})
	}
}

// withoutAndWith returns the scenario of a row of the table defective, without its defect and with it.
func withoutAndWith(t *testing.T, row int) (healthy, broken scenarios.Scenario) {
	c := defective[row]
	healthy, err := scenarios.Find(c.scenario)
	require.NoError(t, err)
	if c.change != nil {
		c.change(&healthy)
	} else { // exactly as TestCatalog has run it
		healthy, err = healthy.As(healthy.Profiles[0])
		require.NoError(t, err)
	}
	broken = healthy
	broken.Cluster = healthy.Cluster.With(c.defect)
	return healthy, broken
}

// unnoticed lists the properties that are not violated, or do not say where to look.
func unnoticed(verdicts map[verdict.Property]verdict.Verdict, noticed []verdict.Property) []string {
	var missed []string
	for _, property := range noticed {
		if v := verdicts[property]; v.Outcome != verdict.Violated || len(v.Evidence) == 0 {
			missed = append(missed, v.String())
		}
	}
	return missed
}

// withoutFaults leaves out the faults.
func withoutFaults(s *scenarios.Scenario) {
	s.Plan, s.Load.Stop, s.Lasts, s.Expect = nil, 55*time.Second, 62*time.Second, s.Expect.Without(verdict.Released)
}

// restartedAtRest stops the clients before the first restart, so that nobody overwrites what a snapshot has lost.
func restartedAtRest(s *scenarios.Scenario) {
	s.Plan, s.Load.Stop, s.Lasts = s.Plan[:2], s.Plan[0].At, 58*time.Second
	s.Expect = s.Expect.Without(verdict.Released)
}

// lateInNacos1 has a node die when its instances have long been registered: in Nacos 1.x nodes replicate heartbeats
// only with the list, which has not changed since.
func lateInNacos1(s *scenarios.Scenario) {
	asNacos1(s)
	// Names decide who owns a service: of nine, each node has some.
	s.Load.EphemeralClients, s.Load.EphemeralServices = 18, 9
	s.Plan[0].At, s.Plan[0].Within, s.Plan[1].At = 50*time.Second, 0, 74*time.Second
	s.Load.Stop = 45 * time.Second
	s.Lasts = 95 * time.Second
}

// asNacos1 is the scenario in the other profile.
func asNacos1(s *scenarios.Scenario) {
	one, err := s.As(scenarios.Nacos1)
	if err != nil {
		panic(err) // the scenario is for both
	}
	*s = one
}

// quietInNacos1 continues after the last registration: in Nacos 1.x nodes learn of heartbeats at other nodes only
// with a list that changes.
func quietInNacos1(s *scenarios.Scenario) {
	asNacos1(s)
	s.Lasts = s.Load.Stop + 40*time.Second
}

// overConnections is the scenario with clients that have connections.
func overConnections(s *scenarios.Scenario) { *s = s.Over(model.GRPC) }

// movedFromTheFuture kills the node whose clock is ahead, so that its subscribers move to nodes with older timestamps.
func movedFromTheFuture(s *scenarios.Scenario) {
	overConnections(s)
	ahead := scenarios.Node(1)
	s.Plan = scenarios.Plan{
		scenarios.At(12*time.Second, scenarios.ClockOffset(ahead, 5*time.Minute)),
		scenarios.At(20*time.Second, scenarios.Kill(ahead)),
		scenarios.At(30*time.Second, scenarios.Restart(ahead)),
	}
}

// resetAfterLeaving ends all clients' connections once more, after some have deregistered for good.
func resetAfterLeaving(s *scenarios.Scenario) {
	overConnections(s)
	s.Plan = append(s.Plan, scenarios.At(s.Load.Stop+3*time.Second,
		scenarios.ResetConnections(scenarios.Side(scenarios.Clients), scenarios.Side(scenarios.Others))))
	s.Lasts = s.Load.Stop + 26*time.Second
}

// lastChangesUntold has connected clients make their last changes while syncs are lost. Verification must fix it.
func lastChangesUntold(s *scenarios.Scenario) {
	overConnections(s)
	s.Load.Stop = s.Plan[1].At - 3*time.Second
}

// leavingWhileDown has most clients leave for good just before their node dies, so that peers never learn of it.
func leavingWhileDown(s *scenarios.Scenario) {
	s.Plan[0].Within = 0
	s.Load.Stop, s.Load.Leaving = s.Plan[0].At-300*time.Millisecond, s.Load.EphemeralClients-1
	s.Lasts += 30 * time.Second
}

// inTwoNamespaces has a service of the same name, with the same instances, in another namespace.
func inTwoNamespaces(s *scenarios.Scenario) { s.Load.ServersAlsoIn = "staging" }

// healedWhileUnhealthy heals the cut when each side has taken over the other's instances and missed their heartbeats
// for 15 s, but not yet for 30 s.
func healedWhileUnhealthy(s *scenarios.Scenario) {
	s.Load.EphemeralClients = 9
	s.Plan[0].Within = 0
	s.Plan[1].At = s.Plan[0].At + 36*time.Second
}

// restartedInTheCut has a node start while its zone is cut off. Its clients leave before it gets a peer's snapshot.
func restartedInTheCut(s *scenarios.Scenario) {
	const second = time.Second
	node := scenarios.Node(1)
	s.Load = model.Load{
		EphemeralClients: 6, EphemeralServices: 1, Leaving: 6, WarmUp: 3 * second, Stop: 19 * second,
		Timeout: second, ObserveInterval: second, BeatInterval: 5 * second,
	}
	s.Plan = scenarios.Plan{
		scenarios.At(6*second, scenarios.Zone(node)), scenarios.At(6*second, scenarios.Kill(node)),
		scenarios.At(6*second+second/10, scenarios.Restart(node)), scenarios.At(20*second, scenarios.Heal()),
	}
	s.Lasts, s.Expect, s.Sometimes = 54*second, scenarios.Expect{verdict.NoGhost: verdict.Holds}, nil
}

// manyWrites has a leader that is cut off meet some writes before it notices and steps down, which takes it half a
// second: writes that it is asked for itself, and is responsible for, so that they are not forwarded into the cut.
// Reads follow for a while.
func manyWrites(s *scenarios.Scenario) {
	s.Plan[0].Within = 0
	s.Load.EphemeralClients, s.Load.PersistentClients = 2, 24
	s.Load.OperationsPerSecond, s.Load.ReadShare = 120, 0.4
	s.Load.Stop = s.Plan[0].At + 8*time.Second
}

// lastWrites has those be the last writes of all: what is lost stays lost, since nobody writes it again.
func lastWrites(s *scenarios.Scenario) {
	manyWrites(s)
	s.Load.ReadShare, s.Load.Stop = 0, s.Plan[0].At+400*time.Millisecond
}

// The table of defects names the runs above, and no others.
func TestDefectsAreListedAsTheyAreNoticed(t *testing.T) {
	noticed := map[string]string{}
	for _, c := range defective {
		var properties []string
		for _, property := range c.noticed {
			properties = append(properties, string(property))
		}
		if noticed[c.defect] != "" {
			noticed[c.defect] += "; "
		}
		varied := ""
		if c.change != nil {
			varied = " (varied)"
		}
		noticed[c.defect] += c.scenario + varied + ": " + strings.Join(properties, ", ")
	}
	byScenario := regexp.MustCompile(`^[a-z-]+( \(varied\))?: [a-z-]+(, [a-z-]+)*$`)
	for _, d := range scenarios.Defects() {
		require.NotEmpty(t, d.Does, d.Name)
		require.NotEmpty(t, d.Source, d.Name)
		if by, does := noticed[d.Name]; does {
			require.Equal(t, by, d.Noticed, d.Name)
		} else {
			require.NotRegexp(t, byScenario, d.Noticed, "%s: no run above shows it", d.Name)
		}
		delete(noticed, d.Name)
	}
	require.Empty(t, noticed, "these are not listed")
}
