package checker

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// failsEach has a node fail a request every second.
func (s *sketch) failsEach(node string, call model.Call, from, to float64) *sketch {
	for t := from; t <= to; t++ {
		s.does("c1", call, node, t, t+0.1, model.Unknown, func(_, completed *model.Record) {
			completed.Error = "no leader is known"
		})
	}
	return s
}

// accepts has a node answer a client's request.
func (s *sketch) accepts(client, node string, call model.Call, t float64) *sketch {
	return s.does(client, call, node, t, t+0.1, model.OK, func(_, _ *model.Record) {})
}

// recovers is like failsEach, but the next request succeeds.
func (s *sketch) recovers(node string, call model.Call, from, to float64) *sketch {
	return s.failsEach(node, call, from, to).accepts("c1", node, call, to+1)
}

func TestARecoveryNeedsAWitness(t *testing.T) {
	const write = model.Register
	healed := func() *sketch { return persistentSketch().fault(run.KindIsolate, 10, 40).allObserve(0, 100) }
	others := func() *sketch { return healed().accepts("c2", "n2", write, 70).accepts("c2", "n3", write, 70) }
	const failing, untried = "persistent writes were still failing at n1", "not checked: the recovery of persistent"
	const shown = "all 3 nodes served their clients"
	checkExamples(t, Available, []example{
		{"each node serves after the bound", others().accepts("c1", "n1", write, 61), Holds, shown},
		{"the clients stop within the bound", others().accepts("c1", "n1", write, 45), Holds, untried},
		{"they leave the node during its fault", others().failsEach("n1", write, 11, 12), Holds, untried},
		{"and are served nowhere", healed().failsEach("n1", write, 11, 12), Undecided, failing},
		{"the last attempt fails after the heal", others().failsEach("n1", write, 41, 41), Undecided, failing},
		{"a recovered node fails again", others().accepts("c1", "n1", write, 61).failsEach("n1", write, 97, 99),
			Undecided, failing},
		{"it fails beyond the bound", others().failsEach("n1", write, 41, 66), Violated, "at n1"},
		{"no majority is left", persistentSketch().step(run.KindKill, 10, "n2", "n3").observes("n1", 0, 100).
			failsEach("n1", write, 11, 90), Holds, "which no node is required to serve"},
	})
}

func TestASteadyUpdateNeedsAWitness(t *testing.T) {
	const writer = "steady-n1-visitor"
	updates := func(s *sketch, outcome model.Phase) *sketch {
		return s.accepts("steady-n2-visitor", "n2", model.Update, 70).
			accepts("steady-n3-visitor", "n3", model.Update, 70).
			does(writer, model.Update, "n1", 70, 70.1, outcome, func(_, _ *model.Record) {})
	}
	cutUntil := func(end float64) *sketch {
		return persistentSketch().fault(run.KindIsolate, 10, end).allObserve(0, 100)
	}
	checkExamples(t, Available, []example{
		{"each node accepts one", updates(cutUntil(40), model.OK), Holds, "all 3 nodes served their clients"},
		{"one does not", updates(cutUntil(40), model.Unknown), Undecided, "updates were still failing at n1"},
		{"one is not asked", cutUntil(40).accepts(writer, "n1", model.Update, 70), Holds,
			"updates, which clients did not try at n2 and n3"},
		{"it has no majority", updates(cutUntil(0), model.Unknown), Holds, ""},
	})
}

func TestOnlyADetourMayWaitForALostNode(t *testing.T) {
	stalls := func(direct bool) *sketch {
		s := persistentSketch().fault(run.KindIsolate, 10, 0).allObserve(0, 100).recovers("n2", model.Register, 26, 34)
		s.in.Run.Traits = &run.Traits{WritesToLeader: direct}
		return s
	}
	checkExamples(t, Available, []example{
		{"by the responsible node", stalls(false), Holds, ""},
		{"straight to the leader", stalls(true), Violated, "no register request succeeded at n2"},
	})
}

func TestALostHeartbeatDoesNotSuspendTheExpiry(t *testing.T) {
	// listedUntil has n3 down from 10 s to 110 s. One heartbeat gets no answer then, and the client dies at 30 s.
	listedUntil := func(until float64) *sketch {
		i := instance(1, "1")
		s := ephemeralSketch(120).fault(run.KindKill, 10, 110).on("n3").registers("c1", i, 1, 1.1).
			writes("c1", model.Heartbeat, i, 11, 14, model.Unknown).heartbeats("c1", i, 15, 30)
		return s.observes("n1", 36, 48, i).observes("n1", 48, until, sick(i)).observes("n1", until, 109)
	}
	checkExamples(t, Expiry, []example{
		{"the survivors remove it", listedUntil(65), Holds, "removal, none early"},
		{"they keep it", listedUntil(100), Violated, "too late"},
	})
}

func TestASilentClientDoesNotNoticeABrokenConnection(t *testing.T) {
	// resumes has c1 connected to a node, and silent from 12 s to 60 s. It then gets no answer from n3.
	resumes := func(node string, from float64) *sketch {
		return ephemeralSketch(120).speaking(model.GRPC, "nacos2").reads("c1", node, "", 9, 9.1).
			event("c1", model.ClientSilent, 12).event("c1", model.ClientResumed, 60).
			failsEach("n3", model.Query, from, from+7).allObserve(100, 110).tolerating(ClientTimeout)
	}
	restarted := func(s *sketch) *sketch { return s.fault(run.KindCrash, 10, 11).on("n3") }
	checkExamples(t, Available, []example{
		{"n3 has restarted", restarted(resumes("n3", 60)), Holds, "allowed: client-timeout"},
		{"without the tolerance", restarted(resumes("n3", 60)).tolerating(), Violated, "at n3"},
		{"it has had time since", restarted(resumes("n3", 81)), Violated, "at n3"},
		{"it was connected elsewhere", restarted(resumes("n1", 60)), Violated, "at n3"},
		{"it has no connection", restarted(resumes("n3", 60)).speaking(model.HTTP, "nacos2"), Violated, "at n3"},
		{"it has had an answer since", restarted(resumes("n3", 60)).reads("c1", "n3", "", 11.5, 11.6),
			Violated, "at n3"},
		{"nothing broke", resumes("n3", 60), Violated, "at n3"},
	})
}

func TestALoginMayWaitForADeadNode(t *testing.T) {
	// waits has n3 down, and one read after another at n1 fail after a time. The clients' timeout is 3 s.
	waits := func(cluster string, took float64, clients ...string) *sketch {
		s := ephemeralSketch(100).speaking(model.GRPC, "nacos2").fault(run.KindCrash, 10, 0).on("n3").
			observes("n1", 80, 90).observes("n2", 80, 90)
		for i, client := range clients {
			from := 60 + 6*float64(i)
			s.does(client, model.Query, "n1", from, from+took, model.Fail, func(_, _ *model.Record) {})
		}
		s.in.Run.Details = []byte(`{"cluster": {` + cluster + `}, "load": {"timeout_ns": 3000000000}}`)
		return s.tolerating(ClientTimeout)
	}
	const accounts = `"accounts": {}`
	// slow has all nodes run, behind a link that is fast enough for a read, but not for a login before it.
	slow := func(cluster string) *sketch {
		s := waits(cluster, 3, "c1", "c1", "c1", "c1").observes("n3", 80, 90)
		s.in.Plan.Injections, s.in.Run.Machines = nil, []run.Machine{{Name: "clients", Role: "workload"}}
		return s.onLinks(run.KindSlowLink, 10, 0, "clients", "n1", "n2", "n3").with(delayed(600 * time.Millisecond))
	}
	checkExamples(t, Available, []example{
		{"each client loses a request", waits(accounts, 3, "c1", "c2"), Holds, "allowed: client-timeout"},
		{"without the tolerance", waits(accounts, 3, "c1", "c2").tolerating(), Violated, "at n1"},
		{"one loses two", waits(accounts, 3, "c1", "c1"), Violated, "at n1"},
		{"without accounts", waits("", 3, "c1", "c2"), Violated, "at n1"},
		{"they fail at once", waits(accounts, 0.1, "c1", "c2"), Violated, "at n1"},
		{"over HTTP", waits(accounts, 3, "c1", "c2").speaking(model.HTTP, "nacos2"), Violated, "at n1"},
		{"a slow link", slow(accounts), Holds, "allowed: client-timeout"},
		{"a slow link without accounts", slow(""), Violated, "at n1"},
	})
}

func TestAvailable(t *testing.T) {
	healed := func() *sketch { return persistentSketch().fault("isolate", 10, 40).allObserve(0, 100) }
	refuses := func(length, status int, extremes bool) *sketch {
		s, long := healed(), with(instance(1, "1"), describedAs("k", strings.Repeat("v", length-1)))
		s.in.Run.Details = fmt.Appendf(nil, `{"load": {"variety": {"extremes": %t}}}`, extremes)
		for _, t := range []float64{70, 80} {
			s.does("c1", model.Register, "n1", t, t+0.1, model.Fail, func(invoked, completed *model.Record) {
				invoked.Instance, completed.Status = &long, status
			})
		}
		return s
	}
	const outage = "no register request succeeded"
	checkExamples(t, Available, []example{
		{"metadata that are too long may be refused", refuses(1025, 400, true), Holds, ""},
		{"the longest metadata may not", refuses(1024, 400, true), Violated, outage},
		{"an error of the server is no refusal", refuses(1025, 500, true), Violated, outage},
		{"other loads mean every request", refuses(1025, 400, false), Violated, outage},
		{"it recovers in time", healed().recovers("n2", model.Register, 10, 63), Holds, "54 calls failed"},
		{"writes never recover", healed().failsEach("n2", model.Register, 10, 70), Violated,
			"no register request succeeded at n2 from 60.000 s to 65.100 s: no leader is known"},
		{"one success is no recovery", healed().failsEach("n1", model.Register, 70, 73).
			registers("c1", instance(1, "1"), 73.5, 73.6).recovers("n1", model.Register, 74, 77), Violated,
			"failed at n1 from 70.000 s to 76.100 s"},
		{"heartbeats may be refused", healed().failsEach("n2", model.Heartbeat, 60, 90), Undecided, ""},
		{"a node never answers again", persistentSketch().fault("kill", 10, 40).observes("n2", 0, 100).
			observes("n3", 0, 100).failsEach("n1", model.Observe, 10, 99), Violated,
			"no observe request succeeded at n1"},
		{"nobody asked", persistentSketch().observes("n1", 0, 100), Holds,
			"not checked: 2 of 3 nodes answered no request"},
		{"a spare does not run before it joins", persistentSketch().fault(run.KindAddNode, 30, 30).
			recovers("n1", model.Register, 1, 29).allObserve(31, 100), Holds, ""},
	})
}

// findsNoInstance has a heartbeat of e1 learn that its instance is unknown. A driver's answer has no status.
func (s *sketch) findsNoInstance(node string, t float64, status int) *sketch {
	return s.does("e1", model.Heartbeat, node, t, t+0.01, model.Fail, func(invoked, completed *model.Record) {
		invoked.Instance = new(subject)
		completed.NotRegistered = true
		completed.Status = status
	})
}

func TestAHeartbeatThatFindsNoInstance(t *testing.T) {
	registered := func() *sketch { return ephemeralSketch(100).registers("e1", subject, 20, 20.1).allObserve(0, 100) }
	resumes := func() *sketch {
		return registered().writes("e1", model.Heartbeat, subject, 25, 26, model.Unknown).
			findsNoInstance("n1", 65, 0).registers("e1", subject, 65.1, 65.2).heartbeats("e1", subject, 70, 100)
	}
	// repeats has each heartbeat at a node find no instance, which e1 then registers again at n1.
	repeats := func(node string, every float64, status int) *sketch {
		s := registered()
		for t := 20 + every; t < 90; t += every {
			s.findsNoInstance(node, t, status).registers("e1", subject, t+0.1, t+0.2)
		}
		return s
	}
	const refused, served = "every heartbeat for the live instance", "all 3 nodes served"
	checkExamples(t, Available, []example{
		{"after a silence", resumes(), Holds, "1 call failed"},
		{"after each lease", repeats("n1", 20, 0), Holds, served},
		{"at another node", repeats("n2", 5, 0), Holds, served},
		{"within each lease", repeats("n1", 5, 0), Violated, refused},
		{"the same over HTTP", repeats("n1", 5, 200), Violated, refused},
	})
	checkExamples(t, Steady, []example{
		{"after the lease", registered().findsNoInstance("n1", 65, 0), Holds, ""},
		{"within the lease", registered().findsNoInstance("n1", 25, 0), Violated, "failed a valid beat"},
	})

	// recovers has n1 fail a heartbeat after a heal, and then say that the instance has expired.
	recovers := func(status int) *sketch {
		return registered().fault(run.KindIsolate, 30, 60).
			writes("e1", model.Heartbeat, subject, 61, 62, model.Unknown).findsNoInstance("n1", 90, status)
	}
	checkExamples(t, Available, []example{
		{"a node's answer shows its recovery", recovers(200), Holds, ""},
		{"a driver's answer does not", recovers(0), Undecided, "heartbeats were still failing at n1"},
	})
}

func TestAnAllowedFailureBeginsNoOutageUnderTheNextFault(t *testing.T) {
	slow := func(s *sketch, from, to float64) *sketch {
		return s.onLinks(run.KindSlowLink, from, to, "n1", "n2", "n3").with(delayed(300 * time.Millisecond))
	}
	// The slow links have just caused an election, so n2 may fail a request at 24 s.
	electing := func() *sketch {
		s := slow(ephemeralSketch(120).tolerating(NeedsMajority), 14, 27).leadsTerm("n3", 1, 2).leadsTerm("n1", 22, 3)
		return s.failsEach("n2", model.Register, 24, 24)
	}
	for name, c := range map[string]struct {
		sketch     *sketch
		isViolated bool
	}{
		"one more under the next fault": {slow(electing(), 68, 80).failsEach("n2", model.Register, 71, 71), false},
		"an outage under that fault":    {slow(electing(), 68, 90).failsEach("n2", model.Register, 71, 82), true},
		"one more without a fault":      {electing().failsEach("n2", model.Register, 71, 71), true},
		"one more after one that was not allowed": {
			slow(electing(), 68, 80).failsEach("n2", model.Register, 50, 50).failsEach("n2", model.Register, 71, 71),
			true,
		},
	} {
		v := c.sketch.accepts("c1", "n2", model.Register, 100).judged(t, Available)
		require.Equal(t, c.isViolated, v.Outcome == Violated, "%s: %v", name, v)
	}
}
