package checker

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// alive returns a sketch in which subject is registered at n1 at 1 s, and has heartbeats there to the end.
func alive(lasts float64) *sketch {
	return ephemeralSketch(lasts).registers("e1", subject, 1, 1.1).heartbeats("e1", subject, 5, lasts)
}

func losing(share float64) func(*run.Injection) { return func(s *run.Injection) { s.Share = share } }

func TestSlownessMovesDeadlines(t *testing.T) {
	// reaches has a registration at 40 s, which n2 shows only from a moment on.
	reaches := func(from float64, kind run.Kind, parameter func(*run.Injection), other string) *sketch {
		return ephemeralSketch(100).registers("e1", subject, 40, 40.1).heartbeats("e1", subject, 45, 100).
			onLinks(kind, 30, 0, "n1", other).with(parameter).
			observes("n1", 41, 100, subject).observes("n3", 41, 100, subject).
			observes("n2", 41, from).observes("n2", from, 100, subject)
	}
	far := delayed(250 * time.Millisecond)
	checkExamples(t, NoLoss, []example{
		{"a delay, in time", reaches(48, run.KindSlowLink, far, "n2"), Holds, ""},
		{"a delay, too late", reaches(49, run.KindSlowLink, far, "n2"), Violated, "48.510 s n2 does not list"},
		{"a delay between other nodes", reaches(48, run.KindSlowLink, far, "n3"), Violated, "45.510 s n2"},
		{"a loss, in time", reaches(51, run.KindLossyLink, losing(0.05), "n2"), Holds, ""},
		{"a loss, too late", reaches(52, run.KindLossyLink, losing(0.05), "n2"), Violated, "51.510 s n2"},
	})
	// expires has the last heartbeat at 20 s, and the removal at a moment.
	expires := func(at float64, drift float64) *sketch {
		s := ephemeralSketch(100).registers("e1", subject, 1, 1.1).heartbeats("e1", subject, 5, 20).
			allObserve(2, 37, subject).allObserve(37, at, sick(subject)).allObserve(at, 100)
		for _, node := range []string{"n1", "n2"} {
			s.fault(run.KindClockDrift, 2, 0).on(node).with(func(s *run.Injection) { s.Drift = drift })
		}
		return s
	}
	checkExamples(t, Expiry, []example{
		{"fast clocks", expires(47.5, 100_000), Holds, ""},
		{"too early even for them", expires(47, 100_000), Violated, "too early in 3 lists"},
		{"slow clocks", expires(62, -100_000), Holds, ""},
		{"too late even for them", expires(63, -100_000), Violated, "too late in 3 lists"},
	})
}

func TestASubscriberHasItsOwnPolling(t *testing.T) {
	// learns has a subscriber of a service that is empty until 40 s. It learns of the instance at a moment.
	learns := func(at float64) *sketch {
		return ephemeralSketch(400).registers("e1", subject, 40, 40.1).heartbeats("e1", subject, 45, 400).
			allObserve(1, 40).allObserve(40.5, 400, subject).pushed("s1", 0.5).pushed("s1", at, with(subject))
	}
	for _, property := range []Property{NoLoss, Converged, Pushed, AsWritten} {
		checkExamples(t, property, []example{
			{"its polls have become rare", learns(75), Holds, ""},
			{"but not that rare", learns(130), Violated, "s1"},
			{"it is pushed an empty list during an outage", alive(400).allObserve(2, 400, subject).
				pushed("s1", 2, subject).pushed("s1", 52).onLinks(run.KindIsolate, 50, 55, "clients", "n1", "n2", "n3"),
				Violated, "s1"},
		})
	}
	keeps := func(until float64) *sketch {
		return ephemeralSketch(200).registers("e1", subject, 1, 1.1).heartbeats("e1", subject, 5, 55).
			deregisters("e1", subject, 60, 60.1).allObserve(2, 60, subject).allObserve(61, 200).
			pushed("s1", 2, subject).pushed("s1", until).
			onLinks(run.KindLossyLink, 10, 0, "clients", "n3").with(losing(0.001))
	}
	checkExamples(t, NoGhost, []example{
		{"a push is lost", keeps(75), Holds, ""},
		{"and no poll makes up for it", keeps(100), Violated, "s1 lists"},
	})
}

func TestAScriptedSubscriberDependsOnItsNode(t *testing.T) {
	for _, property := range []Property{NoGhost, Converged, Pushed} {
		for _, kind := range []run.Kind{run.KindRemoveNode, run.KindKill} {
			const excused = "allowed: pinned-client"
			checkExamples(t, property, []example{
				{"its node is gone", scriptedAfter(kind, `"node": 2`), Holds, excused},
				{"it is pinned", scriptedAfter(kind, `"node": 2, "protocol": "grpc", "pinned": true`), Holds, excused},
				{"it can fail over", scriptedAfter(kind, `"node": 2, "protocol": "grpc"`), Violated, "s1"},
				{"without the tolerance", scriptedAfter(kind, `"node": 2`).tolerating(FormerMember), Violated, "s1"},
				{"its node serves it", scriptedAfter(kind, `"node": 1`), Violated, "s1"},
			})
		}
	}
}

// scriptedAfter has a scripted s1 miss a deregistration, long after a step has taken n2 away.
func scriptedAfter(kind run.Kind, script string) *sketch {
	s := ephemeralSketch(200).registers("e1", subject, 1, 1.1).heartbeats("e1", subject, 5, 95).
		deregisters("e1", subject, 100, 100.1).step(kind, 10, "n2").pushed("s1", 2, with(subject))
	for _, node := range []string{"n1", "n3"} {
		s.observes(node, 2, 100, subject).observes(node, 101, 200)
	}
	s.in.Run.Details = []byte(`{"load": {"scripted": [{"name": "s1", ` + script + `}]}}`)
	return s.tolerating(PinnedClient)
}

// pollsLate has s1 learn of a deregistration at 100 s only at a later moment. Its calls time out after 6 s. Of the
// nodes, those that are not named have crashed.
func pollsLate(profile string, learns float64, nodes ...string) *sketch {
	s := ephemeralSketch(200).registers("e1", subject, 1, 1.1).heartbeats("e1", subject, 5, 95).
		deregisters("e1", subject, 100, 100.1).pushed("s1", 2, with(subject)).pushed("s1", learns)
	for _, node := range []string{"n1", "n2", "n3"} {
		if slices.Contains(nodes, node) {
			s.observes(node, 2, 100, subject).observes(node, 100.5, 200)
		} else {
			s.step(run.KindCrash, 10, node)
		}
	}
	s.in.Run.Profile, s.in.Run.Details = profile, []byte(`{"load": {"timeout_ns": 6000000000}}`)
	return s.tolerating(ClientTimeout)
}

func TestAConnectionThatWaitsForADeadNodeComesLate(t *testing.T) {
	refusedBy := func(s *sketch, node string, when float64) *sketch {
		s.event("s1", model.ClientUnserved, when)
		s.records[len(s.records)-1].Node = node
		return s
	}
	// triedAt has n2 crash at 95 s, and s1 fail to connect to a node at 100.5 s. s1 then learns of a deregistration.
	triedAt := func(node string, learns float64) *sketch {
		s := ephemeralSketch(200).speaking(model.GRPC, "nacos2").registers("e1", subject, 1, 1.1).
			heartbeats("e1", subject, 5, 95).deregisters("e1", subject, 100, 100.1).step(run.KindCrash, 95, "n2").
			pushed("s1", 2, with(subject))
		refusedBy(s, node, 100.5)
		for _, survivor := range []string{"n1", "n3"} {
			s.observes(survivor, 2, 100, subject).observes(survivor, 100.5, 200)
		}
		return s.pushed("s1", learns).tolerating(ClientTimeout)
	}
	checkExamples(t, Pushed, []example{
		{"at the node that is down", triedAt("n2", 107), Holds, "allowed: client-timeout"},
		{"without the tolerance", triedAt("n2", 107).tolerating(), Violated, "s1"},
		{"at one that has just restarted", triedAt("n3", 107).fault(run.KindCrash, 90, 99).on("n3"),
			Holds, "allowed: client-timeout"},
		{"for too long", triedAt("n2", 130), Violated, "s1"},
		{"at a node that runs", triedAt("n3", 107), Violated, "s1"},
		{"the others refuse it", refusedBy(refusedBy(triedAt("n2", 107), "n1", 100.3), "n3", 100.4), Violated, "s1"},
	})
}

func TestAPollThatWaitsForADeadNodeComesLate(t *testing.T) {
	for _, property := range []Property{NoGhost, Converged, Pushed} {
		checkExamples(t, property, []example{
			{"one timeout", pollsLate("nacos1", 107, "n1", "n3"), Holds, "allowed: client-timeout"},
			{"longer", pollsLate("nacos1", 113, "n1", "n3"), Violated, "s1"},
			{"the pushes outlast it", pollsLate("nacos2", 107, "n1", "n3"), Violated, "s1"},
			{"all nodes run", pollsLate("nacos1", 107, "n1", "n2", "n3"), Violated, "s1"},
		})
	}
}

func TestASubscriberTimesOutOnASlowLink(t *testing.T) {
	fails := func(delay time.Duration, learns float64) *sketch {
		s := pollsLate("nacos2", learns, "n1", "n2", "n3").
			onLinks(run.KindSlowLink, 40, 90, "clients", "n1", "n2", "n3").with(delayed(delay))
		s.in.Run.Details = []byte(`{"load": {"timeout_ns": 1000000000}}`)
		for _, t := range []float64{60, 81} {
			s.event("s1", model.ClientUnserved, t)
			s.records[len(s.records)-1].Service = s.service
		}
		return s
	}
	connects := func(delay time.Duration) *sketch {
		s := fails(delay, 112).speaking(model.GRPC, "nacos2").event("s1", model.ClientUnserved, 92)
		s.in.Run.Details = []byte(`{"load": {"timeout_ns": 9000000000}}`)
		return s
	}
	for _, property := range []Property{NoGhost, Converged, Pushed} {
		checkExamples(t, property, []example{
			{"its connection cannot be set up", connects(600 * time.Millisecond), Holds, "allowed: client-timeout"},
			{"there is time for that", connects(400 * time.Millisecond), Violated, "s1"},
			{"until its next poll", fails(600*time.Millisecond, 122), Holds, "allowed: client-timeout"},
			{"longer", fails(600*time.Millisecond, 170), Violated, "s1"},
			{"the link was fast enough", fails(100*time.Millisecond, 122), Violated, "s1"},
		})
	}
}

func TestASubscriberPollsSoonUntilItsFirstList(t *testing.T) {
	// misses has two polls fail before the first list with an instance, and a registration at 30 s that is not pushed.
	misses := func() *sketch {
		other := instance(2, "1")
		s := alive(60).registers("e2", other, 30, 30.1).heartbeats("e2", other, 35, 60).
			allObserve(2, 30, subject).allObserve(30.5, 60, subject, other).pushed("s1", 5, with(subject))
		for _, t := range []float64{1, 3} {
			s.event("s1", model.ClientUnserved, t)
			s.records[len(s.records)-1].Service = s.service
		}
		return s
	}
	checkExamples(t, Pushed, []example{
		{"no node had answered", misses(), Violated, "s1"},
		{"a node had set the interval", misses().pushed("s1", 0.5), Undecided, ""},
		{"the third poll finds no instance, and sets it", misses().pushed("s1", 4.5), Undecided, ""},
	})
}

func TestHealthThatCannotBeCheckedIsCounted(t *testing.T) {
	// sickens has n2 list a live instance as unhealthy for 10 s, behind a link that stays slow.
	sickens := func(kind run.Kind, parameter func(*run.Injection)) *sketch {
		return alive(100).onLinks(kind, 30, 0, "n1", "n2").with(parameter).
			observes("n1", 7, 100, subject).observes("n3", 7, 100, subject).
			observes("n2", 7, 60, subject).observes("n2", 60, 70, sick(subject)).observes("n2", 70, 100, subject)
	}
	const unchecked = "not checked: health behind the slow links, where a heartbeat may take longer than 15 s"
	for _, property := range []Property{NoLoss, AsWritten} {
		checkExamples(t, property, []example{
			{"a short delay", sickens(run.KindSlowLink, delayed(250*time.Millisecond)), Violated, "unhealthy"},
			{"a small loss", sickens(run.KindLossyLink, losing(0.05)), Violated, "unhealthy"},
			{"a long delay", sickens(run.KindSlowLink, delayed(time.Second)), Holds, unchecked},
			{"a larger loss", sickens(run.KindLossyLink, losing(0.1)), Holds, unchecked},
		})
	}
	require.Equal(t, 130, sickens(run.KindLossyLink, losing(0.1)).judged(t, NoLoss).Coverage.AnyHealth)
	require.Zero(t, alive(100).allObserve(7, 100, subject).judged(t, NoLoss).Coverage.AnyHealth)

	// n3 last hears a heartbeat of 30 s. It owes health until 45 s, and presence until 60 s. n2 need not know the
	// heartbeat of 35 s either, and that of 40 s is due only after its list of 45 s.
	cut := alive(120).onLinks(run.KindIsolate, 38, 70, "n3", "n1", "n2").allObserve(7, 120, subject).judged(t, NoLoss)
	require.Contains(t, cut.Reason, "; 31 of those could be healthy or unhealthy")
	require.Empty(t, cut.Unchecked)
}

func TestTolerancesAddOnlyTheirOwnStates(t *testing.T) {
	other := instance(2, "1")
	lacks := func(s *sketch, node string, from, to float64) *sketch {
		return s.observes(node, 2, from, subject).observes(node, from, to).observes(node, to, 150, subject)
	}
	dies := func(protocol model.Protocol) *sketch {
		return lacks(alive(150), "n2", 4, 6).speaking(protocol, "nacos2").tolerating(UnreplicatedWrite).
			fault(run.KindKill, 3, 0).on("n3").observes("n1", 2, 150, subject)
	}
	checkExamples(t, NoLoss, []example{
		{"a node dies that never had the heartbeats", lacks(alive(150), "n2", 101.5, 110).tolerating(UnreplicatedWrite).
			onLinks(run.KindIsolate, 20, 120, "n3", "n1", "n2").fault(run.KindKill, 101, 0).on("n3"), Violated, "n2"},
		{"connections are not forwarded", lacks(alive(150), "n1", 36, 50).speaking(model.GRPC, "nacos2").
			onLinks(run.KindPartition, 30, 100, "n3", "n1", "n2").with(onPort(run.MembersPort)).
			tolerating(ForwardedHeartbeat), Violated, "n1"},
		{"a node dies that may have handled the heartbeats", dies(model.HTTP), Holds, "unreplicated-write"},
		{"only the node of a connection handles them", dies(model.GRPC), Violated, "n2"},
	})
	checkExamples(t, AsWritten, []example{
		{"a persistent instance is not protected", persistentSketch().tolerating(ProtectThreshold).
			registers("p1", sick(subject), 1, 1.1).registers("p1", other, 2, 2.1).allObserve(10, 50, subject, other),
			Violated, "as healthy"},
		{"no tolerance adds a value", alive(100).fault(run.KindIsolate, 10, 0).tolerating(ofDesigns()...).
			observes("n1", 50, 51, instance(1, "never written")), Violated, "never written"},
	})
	checkExamples(t, Expiry, []example{
		{"a threshold of 0 with a live instance", alive(100).speaking(model.HTTP, "nacos1").
			sets(model.CreateService, 0.2, 0).registers("e2", other, 1, 1.1).
			allObserve(2, 35, subject, other).allObserve(35, 100, subject), Violated, "must be unhealthy"},
		{"an update was the only write", ephemeralSketch(100).speaking(model.HTTP, "nacos1").
			writes("e1", model.Update, subject, 50, 50.1, model.OK).allObserve(51, 100, subject),
			Violated, "must be gone"},
	})
}

func TestANewLeaderRestartsTheTimersOfOneWhoseDiskHangs(t *testing.T) {
	// listedUntil has the last sign of life at 35 s, a disk that hangs from 40 s, and n2 as the leader from 55 s.
	listedUntil := func(until float64, badDisk string) *sketch {
		return ephemeralSketch(150).registers("e1", subject, 35, 35.1).onBadDisk(badDisk).becomes(55, "n2", "leader").
			observes("n2", 36, 40, subject).observes("n2", 75, until, subject).observes("n2", until, 140).
			allObserve(140, 150).tolerating(NeedsMajority)
	}
	// backAfter has the last sign of life at 2 s, so the removal is due by 40.1 s. n2 replaces n1 at 105 s.
	backAfter := func(diskHangs float64) *sketch {
		return ephemeralSketch(150).registers("e1", subject, 2, 2.1).becomes(1, "n1", "leader").
			fault(run.KindSlowDisk, diskHangs, 102).on("n1").with(delayed(20*time.Second)).becomes(105, "n2", "leader").
			allObserve(3, 15, subject).observes("n2", 123, 135, subject).allObserve(145, 150).tolerating(NeedsMajority)
	}
	checkExamples(t, NoGhost, []example{
		{"the disk hung before the removal was due", backAfter(39), Holds, ""},
		{"the disk hung after the removal was due", backAfter(41), Violated, "n2 lists"},
		{"for a lease after the election", listedUntil(85, "n1"), Holds, ""},
		{"and no longer", listedUntil(105, "n1"), Violated, "n2 lists"},
		{"the disk is a follower's", listedUntil(85, "n3"), Violated, "n2 lists"},
		{"the heartbeats' times are stored", listedUntil(85, "n1").tolerating(NeedsMajority, WallClock), Violated,
			"n2 lists"},
		{"each node expires its own instances", listedUntil(85, "n1").tolerating(), Violated, "n2 lists"},
	})
}

func TestAnyClientOfAnInstanceMayLoseItsConnection(t *testing.T) {
	s := ephemeralSketch(100).speaking(model.GRPC, "nacos2").tolerating().
		registers("a", subject, 1, 1.1).deregisters("a", subject, 2, 2.1).
		registers("b", subject, 3, 3.1).heartbeats("b", subject, 5, 40).fault(run.KindKill, 41, 0).on("n3").
		writes("b", model.Heartbeat, subject, 45, 46, model.Unknown).
		registers("b", subject, 50, 50.1).heartbeats("b", subject, 55, 100)
	for _, node := range []string{"n1", "n2"} {
		s.observes(node, 4, 46, subject).observes(node, 46, 50).observes(node, 50.5, 100, subject)
	}
	require.Equal(t, Holds, s.judged(t, NoLoss).Outcome)
}

func TestANodeOwesWhatItHasShown(t *testing.T) {
	// shown has a registration at 40 s, behind bad links. n2 lists it from 42 s until a moment.
	shown := func(until float64) *sketch {
		return ephemeralSketch(100).registers("e1", subject, 40, 40.1).
			onLinks(run.KindLossyLink, 30, 0, "n1", "n2", "n3").with(losing(0.5)).
			observes("n2", 30, 42).observes("n2", 42, until, subject).observes("n2", until, 100)
	}
	checkExamples(t, Expiry, []example{
		{"for a whole lease", shown(70), Holds, ""},
		{"and no less", shown(69), Violated, "69.010 s n2 does not list"},
		{"unless it may be an old copy", shown(50).registers("e1", subject, 0, 0.1).
			deregisters("e1", subject, 31, 31.1).observes("n2", 7, 29, subject), Holds, ""},
	})
}

func TestTheCopyOfALostConnectionShowsNoLaterRegistration(t *testing.T) {
	// The client loses its connection while n1 is paused, and then registers again. n2 briefly lists one of the two.
	renewed := instance(1, "2")
	flickers := func(listed model.Instance) *sketch {
		return ephemeralSketch(100).speaking(model.GRPC, "nacos2").fault(run.KindPause, 10, 40).on("n1").
			registers("e1", subject, 9, 9.1).sends("n1", model.Heartbeat, subject, 14, model.Unknown).
			registers("e1", renewed, 41, 41.1).heartbeats("e1", renewed, 45, 100).
			observes("n2", 30, 42).observes("n2", 42, 43, listed).observes("n2", 43, 44).
			allObserve(44, 100, renewed)
	}
	checkExamples(t, NoLoss, []example{
		{"the old values", flickers(subject), Holds, ""},
		{"the new values", flickers(renewed), Violated, "n2 does not list"},
	})
}

func TestARestartedNodeOwesWhatItsPeersShowedFirst(t *testing.T) {
	// restarts has a registration that is not due when n2 restarts. It precedes the first lists of n1 and n3.
	restarts := func(until float64) *sketch {
		s := ephemeralSketch(100).registers("e1", subject, 1, 1.1).fault(run.KindKill, 3, 4).on("n2").tolerating()
		return s.observes("n1", 2, 33, subject).observes("n3", 2, 33, subject).
			observes("n2", 5, until, subject).observes("n2", until, 100)
	}
	checkExamples(t, Expiry, []example{
		{"for a whole lease", restarts(31), Holds, ""},
		{"and no less", restarts(8), Violated, "8.010 s n2 does not list"},
	})
}

func TestAPeerThatIsStartingMayHaveLoadedAlready(t *testing.T) {
	// n1 restarts at 47 s, and n3 at 50 s. Neither is asked until 52 s, and n3 then lacks the instance.
	restarts := func(n3Stops float64) *sketch {
		return ephemeralSketch(100).registers("e1", subject, 1, 1.1).heartbeats("e1", subject, 5, 100).movedTo("n2").
			fault(run.KindKill, 30, 47).on("n1").fault(run.KindKill, n3Stops, 50).on("n3").
			observes("n2", 7, 100, subject).observes("n1", 52, 100, subject).
			observes("n3", 52, 53).observes("n3", 53, 100, subject).tolerating()
	}
	apart := func(s *sketch) *sketch { return s.onLinks(run.KindIsolate, 0.5, 49, "n2", "n1", "n3") }
	checkExamples(t, NoLoss, []example{
		{"it has always reached n2", restarts(30).tolerating(UnseenChange), Violated, "n3 does not list"},
		{"it had nobody to load from", apart(restarts(30)).tolerating(UnseenChange), Violated, "n3 does not list"},
		{"it had a peer that lacked the instance", apart(restarts(48)).tolerating(UnseenChange), Holds,
			"allowed: unseen-change"},
		{"without the tolerance", apart(restarts(48)), Violated, "n3 does not list"},
	})
}

func TestHeldTrafficKeepsAConnectionAlive(t *testing.T) {
	// lingers has a last heartbeat at 14 s, a silence from 16 s, and a fault of the clients' link to a node.
	lingers := func(node string, from, until float64) *sketch {
		s := ephemeralSketch(120).speaking(model.GRPC, "nacos2").tolerating().registers("e1", subject, 1, 1.1).
			heartbeats("e1", subject, 4, 14).event("e1", model.ClientSilent, 16).
			onLinks(run.KindCloggedLink, from, 25, "clients", node)
		s.in.Run.Details = []byte(`{"load": {"beat_interval_ns": 5000000000}}`)
		s.in.Bounds.RemovedAfter, s.in.Bounds.UnhealthyAfter, s.in.Bounds.ExpirySlack = at(20), at(20), at(13)
		return s.allObserve(7, until, subject).allObserve(until, 120)
	}
	checkExamples(t, NoGhost, []example{
		{"until it can have arrived", lingers("n1", 15, 69), Holds, ""},
		{"and no longer", lingers("n1", 15, 71), Violated, "n1 lists"},
		{"unless the fault hit another link", lingers("n2", 15, 52), Violated, "n1 lists"},
		{"or began in the silence", lingers("n1", 17, 52), Violated, "n1 lists"},
	})
}

func TestAPausedNodeMissesUpdatesHoweverLongItHasBeenGone(t *testing.T) {
	// reverts has an update long after n3 has stopped. n1 later lists the earlier values.
	reverts := func(kind run.Kind, until float64) *sketch {
		return alive(100).fault(kind, 10, until).on("n3").registers("e1", instance(1, "2"), 40, 40.1).
			observes("n1", 55, 100, subject).tolerating(LostUpdate)
	}
	checkExamples(t, AsWritten, []example{
		{"it resumes with its old copy", reverts(run.KindPause, 52).observes("n1", 7, 9, subject), Holds,
			"allowed: lost-update"},
		{"it stays paused", reverts(run.KindPause, 0), Violated, "wrote"},
		{"it restarts without a copy", reverts(run.KindKill, 52), Violated, "wrote"},
	})
}

func TestWritesThatHideOrReturnAreNoStepBack(t *testing.T) {
	hidden, override := subject, instance(1, "override")
	hidden.Enabled = false
	checkExamples(t, MonotonicReads, []example{
		{"it is disabled", persistentSketch().registers("p1", subject, 1, 1.1).registers("p1", hidden, 10, 10.1).
			observes("n1", 2, 10, subject).observes("n1", 11, 20), Holds, ""},
		{"an override outlives its instance", ephemeralSketch(30).registers("e1", subject, 1, 1.1).
			writes("e1", model.Update, override, 2, 2.1, model.OK).deregisters("e1", subject, 5, 5.1).
			registers("e1", subject, 10, 10.1).
			observes("n1", 3, 5, override).observes("n1", 6, 10).observes("n1", 11, 20, override), Holds, ""},
	})
}

func TestANodeThatExitsOwesAnswersUnlessItsDiskIsLost(t *testing.T) {
	exits := func(kind run.Kind, until float64) *sketch {
		s := persistentSketch().fault(kind, 10, until).on("n3").observes("n1", 0, 100).observes("n2", 0, 100).
			failsEach("n3", model.Observe, 12, 99)
		s.in.Plan.Exits = []run.Exit{{At: at(11), Machine: "n3"}}
		return s
	}
	checkExamples(t, Available, []example{
		{"its disk failed for a moment", exits(run.KindDiskErrors, 12), Violated, "at n3"},
		{"its disk keeps failing", exits(run.KindDiskErrors, 0), Holds, ""},
		{"its data is damaged", exits(run.KindBitRot, 10), Holds, ""},
	})
}

func TestAnAuditorIsAsImpatientAsAnObserver(t *testing.T) {
	givesUp := func(client string) *sketch {
		s := persistentSketch().onLinks(run.KindSlowLink, 10, 0, "clients", "n3").with(delayed(300*time.Millisecond)).
			allObserve(0, 100)
		s.in.Run.Details = []byte(`{"load": {"timeout_ns": 3000000000, "observe_interval_ns": 250000000}}`)
		for from := 20.0; from < 40; from++ {
			s.does(client, model.ListServices, "n3", from, from+0.25, model.Fail, func(_, _ *model.Record) {})
		}
		return s
	}
	checkExamples(t, Available, []example{
		{"an auditor", givesUp("auditor-n3"), Holds, ""},
		{"a client with the load's timeout", givesUp("c1"), Violated, "at n3"},
	})
}

func TestAScriptHasItsOwnTimeout(t *testing.T) {
	// polls has a script give up on n3 after a time. The observers wait for 3 s.
	polls := func(actions string, delay time.Duration, after float64) *sketch {
		s := persistentSketch().onLinks(run.KindSlowLink, 10, 0, "clients", "n3").with(delayed(delay)).
			observes("n1", 0, 100).observes("n2", 0, 100).observes("n3", 50, 100)
		s.in.Run.Details = []byte(`{"load": {"timeout_ns": 3000000000, "observe_interval_ns": 3000000000,
			"scripted": [{"name": "s", "node": 3, "deeds": [` + actions + `]},
				{"name": "writer", "node": 3, "deeds": [{"do": "register"}]}]}}`)
		for from := 20.0; from < 40; from += after {
			s.does("s", model.Observe, "n3", from, from+after, model.Fail, func(_, _ *model.Record) {})
		}
		return s.tolerating(PinnedClient)
	}
	const observes, writesToo = `{"do": "observe"}`, `{"do": "register"}, {"do": "observe"}`
	hangs := polls(observes, 300*time.Millisecond, 0.5)
	for from := 21.1; from < 40; from += 3 { // the script's poll is always the first that comes too late
		hangs.does("writer", model.Observe, "n3", from, from+3, model.Fail, func(_, _ *model.Record) {})
	}
	checkExamples(t, Available, []example{
		{"it only observes", polls(observes, 300*time.Millisecond, 0.5), Holds, "allowed: pinned-client"},
		{"without the tolerance", polls(observes, 300*time.Millisecond, 0.5).tolerating(), Violated, "at n3"},
		{"another client waits long enough", hangs, Violated, "at n3"},
		{"the link is fast enough", polls(observes, 20*time.Millisecond, 0.5), Violated, "at n3"},
		{"it writes too, and waits longer", polls(writesToo, 300*time.Millisecond, 3), Violated, "at n3"},
	})
}

func TestNotEveryAcknowledgedHeartbeatIsHeard(t *testing.T) {
	beatsAt := func(s *sketch, node string, times ...float64) *sketch {
		for _, from := range times {
			s.does("e1", model.Heartbeat, node, from, from+0.01, model.OK,
				func(invoked, _ *model.Record) { invoked.Instance = new(with(subject)) })
		}
		return s
	}
	// renewed has n3 renew its old copy in a cut, after n1 has deregistered the instance and registered it again.
	renewed := beatsAt(ephemeralSketch(100).registers("e1", subject, 1, 1.1).deregisters("e1", subject, 20, 20.1).
		registers("e1", subject, 30, 30.1).onLinks(run.KindIsolate, 10, 49, "n3", "n1", "n2"), "n3", 37).
		observes("n1", 7, 20, subject).observes("n3", 51, 53).allObserve(90, 100)
	// missed has heartbeats every 10 s while n1 and n2 notice a cut. n2 calls the instance unhealthy for a second.
	missed := func(from float64) *sketch {
		return beatsAt(ephemeralSketch(100).registers("e1", subject, 1, 1.1), "n1", 11, 21, 31, 41, 51).
			onLinks(run.KindIsolate, 15, 0, "n3", "n1", "n2").
			observes("n1", 7, 15, subject).observes("n2", from, from+1, sick(subject)).allObserve(95, 100).
			tolerating(ForwardedHeartbeat)
	}
	checkExamples(t, NoLoss, []example{
		{"the deregistration reaches the old copy first", renewed, Holds, ""},
		{"one is missed while the group notices a loss", missed(38), Holds, "allowed: forwarded-heartbeat"},
		{"none is missed afterwards", missed(48), Violated, "unhealthy"},
	})

	// cutOff has heartbeats at 11 s and 21 s. n1 may have forwarded the last to n3, which is then cut off.
	cutOff := func(cut, from float64, listed ...model.Instance) *sketch {
		return beatsAt(ephemeralSketch(100).registers("e1", subject, 1, 1.1), "n1", 11, 21).
			onLinks(run.KindIsolate, cut, 0, "n3", "n1", "n2").
			observes("n1", 7, 20, subject).observes("n1", from, from+1, listed...).allObserve(95, 100).
			tolerating(ForwardedHeartbeat)
	}
	checkExamples(t, Expiry, []example{
		{"the last one stays behind the cut", cutOff(21.5, 47), Holds, "allowed: forwarded-heartbeat"},
		{"without the tolerance", cutOff(21.5, 47).tolerating(), Violated, "too early"},
		{"it had time to spread", cutOff(27, 47), Violated, "too early"},
	})
}

func TestADeregistrationThatAFaultUndoesIsOnlyAGhost(t *testing.T) {
	returns := func(listed model.Instance) *sketch {
		return ephemeralSketch(100).registers("e1", subject, 1, 1.1).fault(run.KindIsolate, 10, 20).
			deregisters("e1", subject, 25, 25.1).allObserve(7, 10, subject).allObserve(45, 50, listed).tolerating()
	}
	checkExamples(t, NoGhost, []example{{"it returns", returns(subject), Violated, "deregistration"}})
	checkExamples(t, AsWritten, []example{
		{"as it was written", returns(subject), Holds, ""},
		{"with other values", returns(instance(1, "other")), Violated, "deregistered it"},
	})
}
