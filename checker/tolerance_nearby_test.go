package checker

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// direction is a way in which a history differs from one that a tolerance excuses.
type direction string

const (
	elsewhere direction = "at another node"
	later     direction = "at another time"
	worse     direction = "with worse harm"
)

// nearbyCase is a history just beyond the reach of a tolerance. Without a sketch, text says why there is none.
type nearbyCase struct {
	direction direction
	text      string
	property  Property
	sketch    *sketch
	// coveredBy are the tolerances of other weaknesses that do excuse the history.
	coveredBy []Tolerance
}

func (d direction) fails(text string, property Property, s *sketch, coveredBy ...Tolerance) nearbyCase {
	return nearbyCase{d, text, property, s, coveredBy}
}

func (d direction) hasNoLimit(why string) nearbyCase { return nearbyCase{direction: d, text: why} }

func TestEachToleranceReachesOnlyAsFarAsItsCause(t *testing.T) {
	all := nearbyCases()
	for _, tolerance := range Tolerances() {
		cases := all[tolerance]
		assert.True(t, slices.ContainsFunc(cases, func(c nearbyCase) bool { return c.sketch != nil }),
			"%s needs a history in nearbyCases that still fails", tolerance)
		for _, d := range []direction{elsewhere, later, worse} {
			assert.True(t, slices.ContainsFunc(cases, func(c nearbyCase) bool { return c.direction == d }),
				"%s needs a case %s in nearbyCases, or a reason for which it has none", tolerance, d)
		}
		for _, c := range cases {
			if c.sketch == nil {
				continue
			}
			t.Run(fmt.Sprintf("%s/%s", tolerance, c.text), func(t *testing.T) {
				require.NotContains(t, c.coveredBy, tolerance)
				covers := func(other Tolerance) bool { return slices.Contains(c.coveredBy, other) }
				tolerated := slices.DeleteFunc(append(ofDesigns(), tolerance), covers)
				verdict := c.sketch.tolerating(tolerated...).judged(t, c.property)
				require.Equal(t, Violated, verdict.Outcome, verdict.Reason)
				for _, excuse := range verdict.Excused { // such as a wrong push, while its subscriber still holds it
					require.Greater(t, excuse.First.T, verdict.Evidence[0].T, verdict.Reason)
				}
			})
		}
	}
}

// ofClients moves the sketch's last fault to the clients' machine.
func (s *sketch) ofClients() *sketch {
	s.in.Run.Machines = []run.Machine{{Name: "clients", Role: "workload"}}
	return s.on("clients")
}

// alone makes n1 the sketch's only node.
func (s *sketch) alone() *sketch {
	s.in.History.Header.Nodes = []string{"n1"}
	return s
}

// withAccounts gives the sketch's cluster accounts.
func (s *sketch) withAccounts() *sketch {
	s.in.Run.Details = []byte(`{"cluster": {"accounts": {}}}`)
	return s
}

// withoutDuplicates makes the sketch's system keep one entry of each instance, which belongs to no node.
func (s *sketch) withoutDuplicates() *sketch {
	s.in.Run.Traits = &run.Traits{Shows: &run.Shows{}}
	return s
}

// answering gives the sketch's calls without an answer a status.
func (s *sketch) answering(status int) *sketch {
	for i := range s.records {
		if r := &s.records[i]; r.Phase == model.Unknown {
			r.Status = status
		}
	}
	return s
}

// refusing has a node fail local reads for 10 s.
func refusing(node string, from float64) *sketch {
	return ephemeralSketch(150).failsEach(node, model.Query, from, from+10).allObserve(145, 150)
}

// outlived has the subject alive throughout. The bystander is registered at 1 s, and deregistered later.
func outlived(deregistered float64) *sketch {
	return alive(150).registers("c2", bystander, 1, 1.1).heartbeats("c2", bystander, 5, deregistered-1).
		deregisters("c2", bystander, deregistered, deregistered+0.1).allObserve(145, 150, subject)
}

// onBadDisk has n1 lead, and a node's disk hang from 40 s to 100 s.
func (s *sketch) onBadDisk(node string) *sketch {
	return s.becomes(1, "n1", "leader").fault(run.KindSlowDisk, 40, 100).on(node).with(delayed(20 * time.Second))
}

// besideStarvedFollower has n1 lead, and n3 short of processor time from 30 s on. A node misses a persistent write.
func besideStarvedFollower(node string, written float64) *sketch {
	return persistentSketch().becomes(1, "n1", "leader").fault(run.KindSlowCPU, 30, 0).on("n3").
		registers("c1", subject, written, written+0.1).observes(node, written+6, written+7)
}

// lostWithItsNode has n1, which has registered the subject, cut off. n2 lacks the subject before its lease is over.
func lostWithItsNode() *sketch {
	return outlived(2).fault(run.KindIsolate, 44, 100).observes("n2", 47, 48)
}

// restoredBy has n1, which has registered the subject, cut off until a time. n2 deregisters the subject, and lists it
// again after the death of n3.
func restoredBy(returns float64) *sketch {
	return ephemeralSketch(150).registers("c1", subject, 1, 1.1).fault(run.KindIsolate, 5, returns).
		writesAt("n2", model.Deregister, 40).fault(run.KindKill, 69, 0).on("n3").observes("n2", 72, 73, subject).
		allObserve(140, 150)
}

// untimed has a subscriber of a system that promises no time for pushes. The subject changes at 20 s.
func untimed() *sketch {
	s := alive(60).registers("e1", second, 20, 20.1).allObserve(2, 20, subject).allObserve(20.5, 60, second).
		pushed("s1", 2, subject)
	s.in.Run.Traits = &run.Traits{UntimedPushes: true, Watches: true}
	return s
}

func TestAnOldListIsExcusedAsFarAsItsCauseReaches(t *testing.T) {
	// stale has a node miss a deregistration.
	stale := func(node string) *sketch { return outlived(70).observes(node, 80, 81, subject, bystander) }
	const excused = "allowed: needs-majority"
	checkExamples(t, NoGhost, []example{
		{"the node's own disk", stale("n3").onBadDisk("n3").tolerating(NeedsMajority), Holds, excused},
		{"the leader's disk", stale("n2").onBadDisk("n1").tolerating(NeedsMajority), Holds, excused},
		{"the leader is unknown", stale("n2").fault(run.KindFullDisk, 40, 100).on("n3").tolerating(NeedsMajority),
			Holds, excused},
		{"any replica may answer", stale("n2").onBadDisk("n3").readingAnyReplica().tolerating(NeedsMajority), Holds,
			excused},
		{"its node returns with an old entry", restoredBy(70).tolerating(SlowFailover), Holds,
			"allowed: slow-failover"},
		{"one cause follows another", outlived(35).fault(run.KindClockFreeze, 30, 45).onBadDisk("n3").
			observes("n3", 80, 81, subject, bystander).tolerating(NeedsMajority, WallClock), Holds, excused},
	})
	checkExamples(t, NoLoss, []example{
		{"it was registered during the fault", outlived(2).onBadDisk("n3").registers("c3", instance(3, "1"), 50, 50.1).
			observes("n3", 58, 59, subject).tolerating(NeedsMajority), Holds, excused},
		{"it belongs to the lost node", lostWithItsNode().tolerating(SlowFailover), Holds, "allowed: slow-failover"},
		{"the paused node led", lostAround(run.KindPause, 80, 80).becomes(1, "n2", "leader").
			becomes(43, "n1", "leader").tolerating(PausedLeader), Holds, "allowed: paused-leader"},
		{"a restarted node replays its log", outlived(2).fault(run.KindKill, 40, 41).on("n3").observes("n3", 42, 43).
			tolerating(SlowFailover), Holds, "allowed: slow-failover"},
	})
	checkExamples(t, Durable, []example{
		{"it was written just after the failover began", persistentSketch().registers("c1", bystander, 1, 1.1).
			becomes(1, "n1", "leader").fault(run.KindKill, 40, 0).on("n3").registers("c1", subject, 41, 41.1).
			observes("n2", 50, 51, bystander).allObserve(90, 91, subject, bystander).tolerating(SlowFailover),
			Holds, "allowed: slow-failover"},
	})
	checkExamples(t, Available, []example{
		{"a read goes to the bad disk",
			refusing("n2", 70).onBadDisk("n3").readingAnyReplica().tolerating(NeedsMajority),
			Holds, excused},
	})
}

// nearbyCases returns the cases of each tolerance. TestEachToleranceExcusesAndCounts has the histories that they vary.
func nearbyCases() map[Tolerance][]nearbyCase {
	changed, unwritten := instance(1, "2"), instance(1, "3")
	// ofStores are the tolerances under which any fault may make lists old for a while.
	ofStores := []Tolerance{NeedsMajority, SlowFailover}
	lateHeartbeat := func(lasts float64) *sketch {
		return leaving(lasts).writes("c1", model.Heartbeat, subject, 11, 11.5, model.Unknown)
	}
	lateUpdate := func() *sketch { return leaving(90).writes("c1", model.Update, changed, 11, 11.5, model.Unknown) }
	rewritten := func(at float64) *sketch {
		return provides(120, with(subject)).fault(run.KindIsolate, 10, 30).registers("c1", changed, at, at+0.1)
	}
	removed := func() *sketch {
		return outlived(2).step(run.KindRemoveNode, 15, "n3").pushed("s1", 2, subject)
	}
	scripted := func(s *sketch) *sketch {
		s.in.Run.Details = []byte(`{"load": {"scripted": [{"name": "s1", "node": 2}]}}`)
		return s
	}
	slowPeers := func(s *sketch) *sketch {
		return s.onLinks(run.KindSlowLink, 40, 60, "n3", "n1", "n2").with(delayed(time.Second))
	}
	drifted := func(others float64) *sketch {
		return ephemeralSketch(120).fault(run.KindClockDrift, 30, 55).on("n2").
			with(func(s *run.Injection) { s.Drift = 320_000 }).registers("c1", subject, 1, 1.1).
			heartbeats("c1", subject, 5, 40).allObserve(7, 67, subject).observes("n2", 68, 120).
			observes("n1", 68, others, subject).observes("n1", others+1, 120)
	}
	// returned has n1 list a deregistered instance until its polls pause. It is registered again at 28 s.
	returned := func(listed model.Instance, pause float64) *sketch {
		return ephemeralSketch(60).deregisters("c1", subject, 19, 19.1).registers("c1", subject, 28, 28.1).
			allObserve(0, 19, subject).observes("n1", 19, pause, listed).observes("n2", 20, 28).observes("n3", 20, 28).
			allObserve(29, 60, subject)
	}
	firstStart := func(serves float64) *sketch {
		return persistentSketch().fault(run.KindCrash, 1.4, 6.5).on("n2").failsEach("n1", model.Query, 0, serves-1).
			observes("n1", serves, 60).allObserve(60, 70)
	}
	startedAlone := func(s *sketch) *sketch {
		return s.withAccounts().onLinks(run.KindIsolate, 20, 0, "n3", "n1", "n2").fault(run.KindKill, 29, 30).on("n3").
			logs(2, "n1", run.EventRaftLeader, map[string]any{"leader": "n1"}).
			logs(2, "n2", run.EventRaftLeader, map[string]any{"leader": "n1"}).
			logs(2, "n3", run.EventRaftLeader, map[string]any{"leader": "n1"})
	}
	failedEarly := func(s *sketch, full float64) *sketch {
		return s.fault(run.KindKill, 10, 11).on("n3").step(run.KindRestart, 11, "n3").
			fault(run.KindFullDisk, full, 60).on("n3")
	}
	overdue := func(until float64) *sketch {
		s := asserting().fails(30, "late").fault(run.KindSlowCPU, 10, until)
		s.in.Assertions[0].Details = `{"waited_ms":10000}`
		return s
	}
	grown := persistentSketch()
	grown.in.Run.Drain = &run.Drain{
		Idle: []run.Resources{{Node: "n1", Heap: 1 << 20}},
		Left: []run.Resources{{Node: "n1", Heap: 40 << 20, Ended: 10_000}},
	}
	return map[Tolerance][]nearbyCase{
		UnreplicatedWrite: {
			elsewhere.fails("only clients died", NoGhost,
				leaving(40).fault(run.KindCrash, 13, 14).ofClients().allObserve(35, 40, subject)),
			later.fails("all nodes had applied the deregistration before one died", NoGhost, leaving(40).
				allObserve(5, 12, subject).allObserve(13, 14).fault(run.KindCrash, 15, 16).allObserve(37, 40, subject)),
			later.fails("a node that was down did not hold up the deregistration", NoGhost, leaving(50).
				fault(run.KindCrash, 5, 25).fault(run.KindKill, 20, 25).on("n2").allObserve(46, 50, subject)),
			worse.fails("a lost deregistration is no reason never to expire", NoGhost,
				leaving(90).fault(run.KindCrash, 13, 14).allObserve(80, 90, subject)),
			worse.fails("an earlier heartbeat had spread", Expiry, vanished(12, "n1")),
		},
		MemoryOnly: {
			elsewhere.fails("one node survived", Expiry, vanished(12, "n1", "n2")),
			later.fails("the client has been heard since", NoLoss,
				alive(90).fault(run.KindKill, 10, 11).on("n1", "n2", "n3").observes("n1", 70, 71)),
			worse.fails("a persistent instance is lost", Durable, persistentSketch().registers("c1", subject, 1, 1.1).
				fault(run.KindKill, 10, 11).on("n1", "n2", "n3").allObserve(70, 71)),
		},
		LateHeartbeat: {
			elsewhere.fails("only clients were paused", NoGhost,
				lateHeartbeat(40).fault(run.KindPause, 10.5, 14).ofClients().allObserve(35, 40, subject)),
			later.fails("the pause came after the deregistration", NoGhost,
				lateHeartbeat(60).fault(run.KindPause, 20, 22).allObserve(45, 46, subject)),
			worse.fails("it never expires", NoGhost,
				lateHeartbeat(120).fault(run.KindPause, 10.5, 14).allObserve(110, 120, subject)),
		},
		LateDeregistration: {
			elsewhere.fails("the node had the deregistration", NoLoss, ephemeralSketch(100).
				registers("e1", subject, 1, 1.1).writesAt("n2", model.Deregister, 18).
				writesAt("n2", model.Register, 27).
				writesAt("n1", model.Heartbeat, 35.5).observes("n3", 47, 48)),
			later.fails("it had time to spread", NoLoss, renewsOldCopy(25), ofStores...),
			worse.fails("a repeated registration is lost too", NoLoss,
				renewsOldCopy(20).writesAt("n1", model.Register, 41), ofStores...),
		},
		LateUpdate: {
			elsewhere.hasNoLimit("the update is replicated like any registration"),
			later.fails("the update was lost long before", NoGhost,
				ephemeralSketch(90).registers("c1", subject, 1, 1.1).
					writes("c1", model.Update, changed, 5, 5.5, model.Unknown).heartbeats("c1", subject, 6, 56).
					deregisters("c1", subject, 60, 60.1).allObserve(70, 71, changed)),
			worse.fails("it never expires", NoGhost, lateUpdate().allObserve(80, 90, changed)),
			worse.fails("it has other values", NoGhost, lateUpdate().allObserve(20, 25, unwritten)),
		},
		RenewingUpdate: {
			elsewhere.hasNoLimit("all nodes follow the node that expires the instance"),
			later.fails("a lease has passed since", NoGhost, ephemeralSketch(90).registers("c1", subject, 1, 1.1).
				writes("c1", model.Update, changed, 24, 24.1, model.OK).allObserve(63, 64, sick(changed))),
			worse.fails("it undoes a deregistration", NoGhost,
				leaving(40).writes("c1", model.Update, changed, 10, 10.1, model.OK).allObserve(20, 25, changed)),
		},
		LostUpdate: {
			elsewhere.hasNoLimit("the outdated record is replicated to all nodes"),
			later.fails("the write came after the recovery", AsWritten,
				rewritten(70).observes("n1", 80, 85, with(subject))),
			worse.fails("the instance is lost", NoLoss, rewritten(20).observes("n1", 70, 75)),
		},
		StaleConnection: {
			elsewhere.fails("the other connection's node is up", Spread, reconnected("n1").movedTo("n2")),
			later.fails("the node has long been back", NoGhost,
				ephemeralSketch(120).fault(run.KindCrash, 10, 50).on("n3").
					registers("c1", subject, 5, 5.1).movedTo("n3").deregisters("c1", subject, 20, 20.1).
					observes("n2", 80, 81, subject)),
			worse.fails("a live instance is missing", NoLoss, outlived(2).fault(run.KindCrash, 10, 0).on("n3").
				observes("n2", 80, 81)),
		},
		ProtectThreshold: {
			elsewhere.fails("another instance is healthy", Expiry, alive(40).registers("c2", bystander, 1, 1.1).
				allObserve(25, 30, subject, bystander)),
			later.fails("protection does not delay a removal", Expiry,
				ephemeralSketch(50).registers("c1", subject, 1, 1.1).allObserve(45, 50, subject)),
			worse.fails("it shows a deregistered instance", AsWritten, leaving(40).allObserve(20, 25, subject)),
		},
		RetransmittedHeartbeat: {
			elsewhere.hasNoLimit("a heartbeat may be forwarded over any link, and renews the instance at all nodes"),
			later.fails("the last attempt is long past", Expiry, renewedLate(44, 125)),
			worse.fails("it revives an instance that has gone", Expiry, renewedLate(100, 190)),
		},
		ForcedDelete: {
			elsewhere.fails("a node keeps the deleted", NoGhost, leaving(40).speaking(model.HTTP, "nacos1").
				sets(model.DeleteService, 13, 0).observes("n1", 20, 21, subject)),
			later.fails("the service was deleted earlier", Durable, deletedUnder(persistentSketch(), 0.5)),
			later.fails("it is deleted only later", NoLoss, deletedUnder(ephemeralSketch(40), 30)),
			later.fails("a poll must follow the deletion", Pushed, deletedUnpushed(39)),
			worse.fails("a poll still lists the deleted", Pushed, deletedUnpushed(34).pushed("s1", 26, with(subject))),
		},
		ForwardedHeartbeat: {
			elsewhere.fails("all ports are closed", Kept, droppedBehind(0, 45)),
			later.fails("the closed port was noticed", Kept, droppedBehind(run.MembersPort, 65)),
			worse.fails("it loses more than the last heartbeat", NoLoss,
				alive(90).fault(run.KindKill, 41, 0).on("n3").observes("n1", 43, 44)),
		},
		PausedLeader: {
			elsewhere.fails("a follower was paused", Kept,
				lostAround(run.KindPause, 80, 80).becomes(1, "n1", "leader")),
			elsewhere.fails("a node that is cut off steps down", Kept, lostAround(run.KindIsolate, 80, 80)),
			later.fails("the node is still paused", Kept, lostAround(run.KindPause, 80, 76)),
			later.fails("the node has long resumed", Kept, lostAround(run.KindPause, 80, 105)),
			worse.fails("the pause is shorter than a lease", Kept, lostAround(run.KindPause, 65, 72)),
		},
		WallClock: {
			elsewhere.fails("it is the clients' clock", Kept,
				clockSet(run.KindClockJump).ofClients().observes("n1", 45, 50)),
			later.fails("the clock has long been right", Kept, clockSet(run.KindClockJump).observes("n1", 75, 80)),
			worse.fails("the clock drifted, and was not set", Kept,
				clockSet(run.KindClockDrift).observes("n1", 45, 50)),
			worse.fails("an instance returns that had gone before", NoGhost,
				outlived(20).fault(run.KindClockJump, 40, 50).observes("n1", 45, 46, subject, bystander)),
			worse.fails("an instance is listed twice", AsWritten,
				clockSet(run.KindClockJump).withoutDuplicates().
					observes("n1", 45, 46, subject, subject), StaleConnection),
		},
		FormerMember: {
			elsewhere.fails("a member lacks an instance", NoLoss, removed().observes("n1", 25, 30)),
			later.fails("the former member is long gone", Pushed, pushedAfterRemoval(39)),
			worse.fails("an instance returns that had gone before", NoGhost,
				removed().pushed("s1", 25, subject, bystander).pushed("s1", 25.1, subject)),
		},
		PinnedClient: {
			elsewhere.fails("its node serves it", Pushed, scriptedAfter(run.KindKill, `"node": 1`)),
			later.fails("its node has long been back", NoGhost,
				scripted(outlived(120).fault(run.KindKill, 10, 20).on("n2").pushed("s1", 2, subject, bystander))),
			worse.fails("an instance returns that had gone before", NoGhost,
				scripted(outlived(2).fault(run.KindKill, 20, 0).on("n2").pushed("s1", 10, subject).
					pushed("s1", 90, subject, bystander).pushed("s1", 90.1, subject))),
		},
		ClientTimeout: {
			elsewhere.fails("all nodes run", Pushed, pollsLate("nacos1", 107, "n1", "n2", "n3")),
			later.fails("it takes longer than a timeout", Pushed, pollsLate("nacos1", 113, "n1", "n3")),
			worse.fails("it gets a list without a live instance", NoLoss,
				pollsLate("nacos1", 107, "n1", "n3").pushed("s1", 60).pushed("s1", 60.1, subject)),
		},
		LatePush: {
			elsewhere.fails("a node is late", AsWritten,
				untimed().pushed("s1", 21, second).observes("n2", 20.2, 30, subject)),
			later.fails("the subscriber never catches up", Pushed, untimed()),
			worse.fails("it steps back", Pushed,
				untimed().pushed("s1", 21, second).pushed("s1", 30, subject).pushed("s1", 40, second)),
		},
		TokenClock: {
			elsewhere.fails("it is the clients' clock", Available, refusing("n3", 60).answering(http.StatusForbidden).
				withAccounts().fault(run.KindClockOffset, 10, 75).ofClients()),
			later.fails("the clock has long been right", Available, refusing("n3", 100).
				answering(http.StatusForbidden).withAccounts().fault(run.KindClockOffset, 10, 75)),
			worse.fails("the error is another", Available, refusing("n3", 60).answering(http.StatusInternalServerError).
				withAccounts().fault(run.KindClockOffset, 10, 75)),
		},
		PeerTimeout: {
			elsewhere.fails("only the clients' links are slow", NoLoss, outlived(2).observes("n3", 55, 56).
				onLinks(run.KindSlowLink, 40, 60, "clients", "n1", "n2", "n3").with(delayed(time.Second))),
			later.fails("the links have long been fast", NoLoss, slowPeers(outlived(2)).observes("n3", 120, 121)),
			worse.fails("an instance returns that had gone before", NoGhost,
				slowPeers(outlived(20)).observes("n3", 50, 51, subject, bystander)),
			worse.fails("a persistent instance is lost", Durable,
				slowPeers(persistentSketch()).registers("c1", subject, 1, 1.1).observes("n3", 50, 51)),
		},
		DriftedTimer: {
			elsewhere.fails("it is the clients' clock", Converged, drifted(77).ofClients(), StaleConnection),
			later.fails("the others keep it for too long", Converged, drifted(90)),
			worse.fails("the values differ", Converged, drifted(77).observes("n1", 45, 55, changed).
				with(func(s *run.Injection) { s.Until = at(44) })),
		},
		UnseenChange: {
			elsewhere.fails("the node's polls show the difference", Converged, returned(subject, 27)),
			later.fails("it goes on after the gap", Converged, ephemeralSketch(60).deregisters("c1", subject, 19, 19.1).
				allObserve(0, 19, subject).observes("n1", 19, 21, subject).observes("n1", 29, 40, subject).
				observes("n2", 20, 40).allObserve(40, 60)),
			worse.fails("the gap hides no ghost", NoGhost, leaving(40).observes("n1", 5, 6, subject).
				observes("n1", 30, 31, subject)),
		},
		EmptyNode: {
			elsewhere.fails("the majority has had a leader", Available, persistentSketch().allObserve(60, 90).
				failsEach("n2", model.Register, 65, 85).onLinks(run.KindIsolate, 3, 0, "n1", "n2", "n3").
				logs(2, "n2", run.EventRaftLeader, map[string]any{"leader": "n2"}).
				logs(2, "n3", run.EventRaftLeader, map[string]any{"leader": "n2"})),
			later.fails("the first start takes too long", Available, firstStart(45), NeedsMajority, StaleRoute),
			worse.fails("local reads need no leader", Available,
				refusing("n2", 65).onLinks(run.KindIsolate, 3, 0, "n1", "n2", "n3"), StaleRoute),
		},
		AccountsNeedLeader: {
			elsewhere.fails("the node is in the majority", Available, startedAlone(refusing("n2", 120))),
			later.fails("it has served since", Available, startedAlone(refusing("n3", 120)).observes("n3", 40, 41),
				NeedsMajority),
			worse.fails("it lists what nobody wrote", AsWritten,
				startedAlone(alive(90)).observes("n3", 60, 61, changed)),
		},
		StartNeedsDisk: {
			elsewhere.fails("the disk is another node's", Available, refusing("n3", 60).fault(run.KindFullDisk, 0, 72),
				NeedsMajority),
			later.fails("the disk has long been repaired", Available,
				refusing("n3", 100).fault(run.KindFullDisk, 0, 72).on("n3")),
			worse.fails("it has served before", Available,
				refusing("n3", 60).fault(run.KindFullDisk, 0, 72).on("n3").observes("n3", 5, 6), NeedsMajority),
		},
		EarlyDiskFault: {
			elsewhere.fails("another node refuses reads", Available, failedEarly(refusing("n1", 40), 11.1).
				observes("n1", 5, 6), NeedsMajority),
			later.fails("the disk failed after the start", Available, failedEarly(refusing("n3", 40), 13),
				NeedsMajority, StartNeedsDisk),
			worse.fails("another node drops its own instance", Kept,
				failedEarly(alive(90), 11.1).observes("n1", 45, 46)),
		},
		NeedsMajority: {
			elsewhere.fails("a follower's disk is bad", NoGhost,
				outlived(70).onBadDisk("n3").observes("n2", 80, 81, subject, bystander)),
			elsewhere.fails("writes fail beside a follower's bad disk", Available,
				ephemeralSketch(150).onBadDisk("n3").failsEach("n2", model.Register, 70, 80)),
			elsewhere.fails("a follower is starved", Durable, besideStarvedFollower("n2", 70)),
			later.fails("the leader with the bad disk has been replaced", NoGhost, outlived(70).onBadDisk("n1").
				becomes(45, "n2", "leader").observes("n3", 80, 81, subject, bystander)),
			elsewhere.fails("a subscriber's node has not restarted", NoGhost, outlived(2).onBadDisk("n1").
				fault(run.KindKill, 45, 47).on("n3").pushed("s1", 10, subject).pushed("s1", 90, subject, bystander).
				pushed("s1", 90.1, subject), UnreplicatedWrite),
			elsewhere.fails("the restarted replica is out of reach", NoLoss, outlived(2).startsAlone().
				readingAnyReplica().observes("n2", 35, 36), UnreplicatedWrite),
			later.fails("the restarted replica has caught up", Durable, persistentSketch().onBadDisk("n3").
				registers("c1", subject, 1, 1.1).fault(run.KindKill, 45, 46).on("n2").readingAnyReplica().
				observes("n1", 90, 91)),
			later.fails("no replica with a bad disk can have that state", NoGhost, outlived(20).onBadDisk("n3").
				fault(run.KindFullDisk, 10, 30).on("n2").readingAnyReplica().
				observes("n1", 80, 81, subject, bystander)),
			later.fails("a majority has no excuse", NoLoss, clockSet(run.KindKill).on("n3").observes("n1", 75, 80)),
			worse.fails("the leader's bad disk makes a peer drop a live instance", NoLoss,
				outlived(2).onBadDisk("n1").observes("n2", 50, 51)),
			worse.fails("a node with a bad disk drops a live instance", NoLoss,
				outlived(2).onBadDisk("n3").observes("n3", 80, 81)),
			worse.fails("it drops a persistent instance", Durable,
				persistentSketch().registers("c1", subject, 1, 1.1).onBadDisk("n3").observes("n3", 80, 81)),
			worse.fails("an instance returns that had gone before", NoGhost,
				outlived(20).onBadDisk("n3").observes("n3", 80, 81, subject, bystander)),
		},
		SlowFailover: {
			elsewhere.fails("the leader's followers have noticed a starved node", Durable,
				besideStarvedFollower("n1", 60)),
			later.fails("the group is stable again", NoGhost, outlived(70).fault(run.KindKill, 30, 0).on("n2").
				observes("n1", 80, 81, subject, bystander)),
			worse.fails("a peer's death makes a node drop a live instance", NoLoss,
				outlived(2).fault(run.KindKill, 42, 0).on("n2").observes("n1", 45, 50), UnreplicatedWrite),
			worse.fails("an instance returns that had gone before its node was lost", NoGhost,
				outlived(2).fault(run.KindIsolate, 44, 100).observes("n2", 47, 48, subject, bystander)),
			worse.fails("the node that missed the deregistration is still lost", NoGhost, restoredBy(0),
				StaleConnection),
			worse.fails("no instance belongs to the lost node", NoLoss, lostWithItsNode().withoutDuplicates()),
		},
		StaleRoute: {
			elsewhere.fails("only the clients are cut off", Available,
				refusing("n2", 60).onLinks(run.KindCut, 10, 100, "clients", "n1")),
			later.fails("the route has timed out", Available, failsWithoutN1(run.KindIsolate, model.Query, 101)),
			later.fails("a kill closes the route", Available, failsWithoutN1(run.KindKill, model.Query, 60)),
			worse.fails("a write goes to the leader", Available, failsWithoutN1(run.KindIsolate, model.Register, 60)),
		},
		ProbeTimeout: {
			elsewhere.fails("the slow link is between nodes", Probed, probedBehind(300*time.Millisecond, 50).
				with(func(s *run.Injection) { s.Links = map[string][]string{"n1": {"n2"}} })),
			later.fails("the link has long been fast", Probed, probedBehind(300*time.Millisecond, 85)),
			worse.fails("checks are fast enough", Probed, probedBehind(100*time.Millisecond, 50)),
			worse.fails("the instance is missing", Probed,
				probedBehind(300*time.Millisecond, 55).observes("n2", 50, 51)),
		},
		GoroutineLeak: {
			elsewhere.hasNoLimit("all nodes run the same code"),
			later.hasNoLimit("goroutines are examined once, at the end"),
			worse.fails("it waits for a lock", Unblocked,
				persistentSketch().blocking(blockedIn("x.org/shop.watch", "sync.Mutex.Lock", true, 1))),
		},
		EndedGoroutines: {
			elsewhere.hasNoLimit("the property compares sums over the nodes"),
			later.hasNoLimit("the heap is measured once, at the end"),
			worse.fails("the heap has grown by more", Released, grown),
		},
		FailedDiskCall: {
			elsewhere.fails("the disk is another node's", Asserted,
				asserting().fault(run.KindDiskErrors, 10, 20).on("n2").fails(15, writeError)),
			later.fails("the disk has been repaired", Asserted,
				asserting().fault(run.KindDiskErrors, 10, 20).fails(25, writeError)),
			worse.fails("the assertion is about something else", Asserted,
				asserting().fault(run.KindDiskErrors, 10, 20).fails(15, "wrong")),
		},
		StalledWork: {
			elsewhere.fails("another machine was stalled", Asserted, overdue(21).on("n2")),
			later.fails("the stall was over before the work", Asserted, overdue(19)),
			worse.fails("the assertion is about something else", Asserted,
				asserting().fault(run.KindSlowCPU, 10, 40).fails(30, "wrong")),
		},
		ExitAfterDataLoss: {
			elsewhere.fails("the wiped disk is another node's", Running,
				exitsUnder(run.KindWipeDisk, "exit status 1").on("n1")),
			later.hasNoLimit("the data stay lost"),
			worse.fails("a panic after a wipe", Running, exitsAfterWipe("exit status 2, panic: nil")),
		},
		NoExpiry: {
			elsewhere.hasNoLimit("all nodes have the setting"),
			later.fails("the maximum lease has ended", NoGhost, keepsSilent().withMaxLease(time.Minute)),
			worse.fails("a deregistered instance stays", NoGhost, keepsSilent().observes("n1", 20, 21, bystander)),
		},
		SuspendedExpiry: {
			elsewhere.hasNoLimit("a node that keeps an instance replicates it to the others"),
			later.hasNoLimit("nothing shows when a node resumes the expiry"),
			worse.fails("a deregistered instance stays", NoGhost, keepsSilent().observes("n1", 20, 21, bystander)),
		},
		KeptServices: {
			elsewhere.hasNoLimit("a node that keeps a service may replicate it to the others"),
			later.hasNoLimit("the setting holds for the whole run"),
			worse.fails("a deleted service stays", Services,
				keepsEmpty().sets(model.DeleteService, 10, 0).listsServices(20, "ephemeral-1")),
		},
		ColdStart: {
			elsewhere.fails("a node that has its data refuses", Available, refusing("n1", 60).startsAlone(),
				StaleRoute),
			elsewhere.fails("it has had all its peers since the first start", Available, refusing("n1", 8)),
			elsewhere.fails("it is the only member", Available, refusing("n1", 60).alone()),
			later.fails("it has long reached its peers", Available, refusing("n3", 110).startsAlone()),
			worse.fails("it is cut off, but has not restarted", Available,
				refusing("n3", 60).onLinks(run.KindIsolate, 20, 80, "n3", "n1", "n2"), NeedsMajority, StaleRoute),
		},
		ExitOnDiskFault: {
			elsewhere.fails("the bit rot is another node's", Running, exitsUnder(run.KindBitRot, nilPointer).on("n1")),
			elsewhere.fails("the failing disk is another node's", Running,
				exitsUnder(run.KindDiskErrors, "exit status 1").on("n1")),
			later.fails("the disk has been repaired", Running,
				exitsUnder(run.KindDiskErrors, "exit status 1").with(func(s *run.Injection) { s.Until = at(5.5) })),
			worse.fails("a runtime error on intact data", Running, exitsUnder(run.KindDiskErrors, nilPointer)),
		},
		ExitAfterRepair: {
			elsewhere.fails("another node refuses requests", Available,
				exitsAfterRepair("exit status 1").failsEach("n1", model.Query, 60, 70)),
			later.hasNoLimit("the recorder lists only the exits that follow a repair in time"),
			worse.fails("a panic after a repair", Running, exitsAfterRepair("exit status 2, panic: nil")),
		},
	}
}
