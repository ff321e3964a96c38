package checker

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// tolerating replaces the sketch's tolerances.
func (s *sketch) tolerating(tolerances ...Tolerance) *sketch {
	history.RecordTolerances(&s.in.Run, tolerances)
	return s
}

// on moves the sketch's last fault to other machines.
func (s *sketch) on(machines ...string) *sketch {
	s.in.Plan.Injections[len(s.in.Plan.Injections)-1].Machines = machines
	return s
}

// The stories of this file are about instance 1. Instance 2 behaves, so that there is something to judge.
var subject, bystander = instance(1, "1"), instance(2, "1")

// leaving has both instances registered at 1 s. The bystander is deregistered at 2 s, and the subject at 12 s.
func leaving(lasts float64) *sketch {
	return ephemeralSketch(lasts).registers("c1", subject, 1, 1.1).deregisters("c1", subject, 12, 12.1).
		registers("c2", bystander, 1, 1.1).deregisters("c2", bystander, 2, 2.1)
}

// reconnected has the subject registered at n3, and deregistered at n1 at 20 s. n2 still lists it.
func reconnected(down string) *sketch {
	s := ephemeralSketch(60).fault(run.KindCrash, 10, 50).on(down).registers("c1", subject, 5, 5.1)
	for i := range s.records {
		s.records[i].Node = "n3"
	}
	return s.deregisters("c1", subject, 20, 20.1).registers("c2", bystander, 20, 20.1).
		observes("n2", 21, 30, subject, bystander)
}

func TestAnExcusedGhostCountsAgainstTheProtectThreshold(t *testing.T) {
	s := ephemeralSketch(60).speaking(model.GRPC, "nacos2").fault(run.KindCrash, 10, 50).on("n3").
		registers("c1", subject, 5, 5.1).movedTo("n3").sets(model.UpdateService, 2, 0).
		deregisters("c1", subject, 20, 20.1).registers("c2", sick(bystander), 1, 1.1).
		observes("n2", 26, 30, with(subject), sick(bystander))
	s.tolerating(StaleConnection)
	checkExamples(t, AsWritten, []example{{"the threshold need not be reached", s, Holds, "shown as written"}})
	checkExamples(t, NoGhost, []example{{"the ghost is counted", s, Undecided, "allowed: stale-connection"}})
}

func TestAScriptOverHTTPHasNoStaleConnection(t *testing.T) {
	scripted := func(protocol string) *sketch {
		s := reconnected("n3").tolerating(StaleConnection)
		s.in.Run.Details = []byte(`{"load": {"scripted": [{"name": "c1", "protocol": "` + protocol + `"}]}}`)
		return s
	}
	checkExamples(t, Spread, []example{
		{"gRPC", scripted("grpc"), Holds, "allowed: stale-connection"},
		{"HTTP", scripted("http"), Violated, ""},
	})
}

// movedTo moves the calls at n1 to another node.
func (s *sketch) movedTo(node string) *sketch {
	for i := range s.records {
		if s.records[i].Node == "n1" {
			s.records[i].Node = node
		}
	}
	return s
}

// clockSet has the subject heartbeat at n1 throughout, and a fault of n2's clock from 40 to 50 s.
func clockSet(kind run.Kind) *sketch {
	return ephemeralSketch(90).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 90).fault(kind, 40,
		50).on("n2").
		observes("n1", 30, 40, subject)
}

// vanished has the subject's last heartbeat at 11 s, after another at 6 s. No node lists it at 34 s.
func vanished(killed float64, machines ...string) *sketch {
	return ephemeralSketch(36).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 6, 11).
		fault(run.KindKill, killed, killed+0.5).on(machines...).allObserve(34, 35)
}

// pushedAfterRemoval has n3 removed at 15 s. The others list a second instance from 20 s on.
func pushedAfterRemoval(when float64) *sketch {
	return ephemeralSketch(90).allObserve(0, 15, subject).step(run.KindRemoveNode, 15, "n3").
		observes("n1", 20, 90, subject, bystander).observes("n2", 20, 90, subject, bystander).
		announces(model.Subscribed, 5, "").pushed("s1", 5, subject).pushed("s1", when, subject, bystander)
}

// updatedLast has the subject's last heartbeat at 20 s, and an update at 24 s. It is listed until a time.
func updatedLast(gone float64) *sketch {
	updated := instance(1, "2")
	return ephemeralSketch(90).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 20).
		writes("c1", model.Update, updated, 24, 24.1, model.OK).
		registers("c2", bystander, 1, 1.1).heartbeats("c2", bystander, 5, 90).
		allObserve(30, 45, updated, bystander).allObserve(45, gone, sick(updated), bystander).
		allObserve(gone, 90, bystander)
}

func TestAnUpdateExcusesNoMoreThanALease(t *testing.T) {
	for _, property := range []Property{Expiry, NoGhost} {
		require.Equal(t, Violated, updatedLast(64).tolerating(RenewingUpdate).judged(t, property).Outcome)
	}
}

func TestALaterHeartbeatDoesNotHideTheDeathOfAllNodes(t *testing.T) {
	s := ephemeralSketch(100).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 60, 61).
		fault(run.KindCrash, 10, 12).on("n1", "n2", "n3").observes("n1", 40, 41).observes("n2", 61, 62).
		allObserve(90, 100, subject)
	s.in.Bounds.UnhealthyAfter, s.in.Bounds.RemovedAfter = 2*time.Minute, 3*time.Minute
	checkExamples(t, NoLoss, []example{{"a long lease", s.tolerating(MemoryOnly), Holds, "allowed: memory-only"}})
}

func TestAFormerMemberKeepsNoCopyWhenAllMembersDie(t *testing.T) {
	killed := func(nodes ...string) *sketch {
		return ephemeralSketch(140).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 6, 61).
			step(run.KindRemoveNode, 10, "n3").fault(run.KindKill, 67, 67.5).on(nodes...).
			observes("n1", 40, 41, subject).observes("n1", 88, 89).observes("n1", 135, 136).
			tolerating(UnreplicatedWrite, MemoryOnly)
	}
	checkExamples(t, Expiry, []example{
		{"all members died", killed("n1", "n2"), Holds, "allowed: memory-only"},
		{"one survived", killed("n2"), Violated, "n1 does not list"},
	})
}

func TestAFormerMemberExcusesOnlySubscribers(t *testing.T) {
	removed := func() *sketch {
		return ephemeralSketch(60).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 60).
			step(run.KindRemoveNode, 15, "n3").allObserve(55, 60, subject).pushed("s1", 2, subject)
	}
	amongConnections := pushedAfterRemoval(29)
	amongConnections.in.Run.Protocol = string(model.GRPC)
	checkExamples(t, Pushed, []example{{"it polls, unlike others", amongConnections, Holds, "allowed: former-member"}})
	lacks := func() *sketch { return removed().pushed("s1", 25).pushed("s1", 30, subject) }
	checkExamples(t, NoLoss, []example{
		{"a subscriber", lacks(), Holds, "1 instance allowed: former-member"},
		{"without the tolerance", lacks().tolerating(), Violated, "s1 does not list"},
		{"a member", removed().observes("n1", 25, 30), Violated, "n1 does not list"},
	})
}

// deletedUnder has the service of an instance deleted at a time. n1 lacks the instance at 12 s.
func deletedUnder(s *sketch, at float64) *sketch {
	return s.speaking(model.HTTP, "nacos1").registers("c1", subject, 1, 1.1).sets(model.DeleteService, at, 0).
		allObserve(7, 10, subject).observes("n1", 12, 13).allObserve(14, 16, subject)
}

// deletedUnpushed has a service deleted at 20 s. Its subscriber learns of that at a later moment.
func deletedUnpushed(learns float64) *sketch {
	return ephemeralSketch(60).speaking(model.HTTP, "nacos1").registers("c1", subject, 1, 1.1).
		heartbeats("c1", subject, 5, 19).sets(model.DeleteService, 20, 0).allObserve(2, 20, subject).allObserve(21, 60).
		pushed("s1", 2, with(subject)).pushed("s1", learns)
}

func TestASubscriberKeepsWhatItHeldWhenItsServiceWasDeleted(t *testing.T) {
	// ends has the service deleted at 20 s, and the instance deregistered before. The subscriber learns of both later.
	ends := func(deregistered, learns float64) *sketch {
		return ephemeralSketch(60).speaking(model.HTTP, "nacos1").registers("c1", subject, 1, 1.1).
			heartbeats("c1", subject, 5, 10).deregisters("c1", subject, deregistered, deregistered+0.1).
			sets(model.DeleteService, 20, 0).allObserve(2, deregistered, subject).allObserve(21, 60).
			pushed("s1", 2, with(subject)).pushed("s1", learns).tolerating(ForcedDelete)
	}
	checkExamples(t, NoGhost, []example{
		{"the deletion overtook the deregistration", ends(19, 29), Holds, "allowed: forced-delete"},
		{"without the tolerance", ends(19, 29).tolerating(), Violated, "s1 lists"},
		{"the deregistration was due before", ends(12, 29), Violated, "s1 lists"},
		{"the subscriber misses its poll", ends(19, 45), Violated, "s1 lists"},
		{"the instance was registered after the deletion", ephemeralSketch(60).speaking(model.HTTP, "nacos1").
			sets(model.DeleteService, 20, 0).registers("c1", subject, 20.5, 20.6).deregisters("c1", subject, 21, 21.1).
			allObserve(2, 60).pushed("s1", 20.8, with(subject)).pushed("s1", 34).
			tolerating(ForcedDelete), Violated, "s1 lists"},
	})
	// silent has the last heartbeat at 10 s, and the service deleted later. The subscriber learns of that after 9 s.
	silent := func(deleted float64) *sketch {
		return ephemeralSketch(70).speaking(model.HTTP, "nacos1").registers("c1", subject, 1, 1.1).
			heartbeats("c1", subject, 5, 10).sets(model.DeleteService, deleted, 0).allObserve(2, 24, subject).
			allObserve(41, 70).pushed("s1", 2, with(subject)).pushed("s1", deleted+9).tolerating(ForcedDelete)
	}
	checkExamples(t, Expiry, []example{
		{"the deletion came before the instance was overdue", silent(32), Holds, "allowed: forced-delete"},
		{"without the tolerance", silent(32).tolerating(), Violated, "s1"},
		{"it came afterwards", silent(40), Violated, "s1"},
	})
}

func TestALostInstanceTakesItsServiceAlong(t *testing.T) {
	lost := func(nodes ...string) *sketch {
		return ephemeralSketch(60).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 21).
			listsServices(8, "ephemeral-1").fault(run.KindCrash, 26, 27).on(nodes...).listsServices(48)
	}
	checkExamples(t, Services, []example{
		{"all nodes died", lost("n1", "n2", "n3").tolerating(MemoryOnly), Holds, "1 service allowed: memory-only"},
		{"without the tolerance", lost("n1", "n2", "n3").tolerating(), Violated, "it has instances"},
		{"one survived", lost("n1", "n2").tolerating(MemoryOnly), Violated, "it has instances"},
	})
}

// failsWithoutN1 has a fault of n1 from 10 s to 150 s. Calls fail at n2 for 6 s.
func failsWithoutN1(kind run.Kind, call model.Call, from float64) *sketch {
	return ephemeralSketch(200).fault(kind, 10, 150).allObserve(190, 200).failsEach("n2", call, from, from+6)
}

// droppedBehind has a port of n1 closed from 30 s to 90 s. n1 lacks a live instance for 5 s.
func droppedBehind(port int, from float64) *sketch {
	return ephemeralSketch(120).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 120).
		fault(run.KindIsolate, 30, 90).with(onPort(port)).observes("n1", from, from+5).observes("n1", 99, 100, subject)
}

// lostAround has a fault of n2 from 41 s on. n1 lacks a live instance for 2 s. The lease that n2 knows ends at 70 s.
func lostAround(kind run.Kind, until, from float64) *sketch {
	return ephemeralSketch(120).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 120).
		fault(kind, 41, until).on("n2").observes("n1", from, from+2).allObserve(115, 120, with(subject))
}

func TestAPausedLeaderExcusesAMissingInstance(t *testing.T) {
	for _, property := range []Property{NoLoss, AsWritten, Expiry} {
		s := lostAround(run.KindPause, 80, 80)
		without := s.tolerating(NeedsMajority).judged(t, property)
		require.Equal(t, Violated, without.Outcome, property)
		with := s.tolerating(NeedsMajority, PausedLeader).judged(t, property)
		require.NotEqual(t, Violated, with.Outcome, with.Reason)
		require.Contains(t, with.Reason, "1 instance allowed: paused-leader")
		require.Equal(t, 4, with.Excused[0].Lists)
	}
}

// renewedLate has a heartbeat time out at 12 s, in a cut. Others succeed until 37 s. The nodes later list the instance
// as healthy for 2 s.
func renewedLate(healed, listed float64) *sketch {
	return ephemeralSketch(250).onLinks(run.KindCut, 11, healed, "clients", "n1").registers("c1", subject, 1, 1.1).
		writes("c1", model.Heartbeat, subject, 12, 12.6, model.Unknown).heartbeats("c1", subject, 17, 37).
		allObserve(listed, listed+2, subject).allObserve(248, 250).tolerating(RetransmittedHeartbeat)
}

func TestARetransmittedHeartbeatRenewsOnlyWhatExists(t *testing.T) {
	checkExamples(t, Expiry, []example{
		{"it arrives by 76 s", renewedLate(44, 90), Holds, "allowed: retransmitted-heartbeat"},
		{"and no later", renewedLate(44, 102), Violated, "must be gone"},
		{"it may arrive at 188 s, but the instance is gone by then", renewedLate(100, 190), Violated, "must be gone"},
	})
}

// renewsOldCopy has n2 deregister an instance at 18 s, be cut off, and register it again. n1 then
// acknowledges a heartbeat. n3 later lacks it for a second.
func renewsOldCopy(cut float64) *sketch {
	return ephemeralSketch(100).registers("e1", subject, 1, 1.1).onLinks(run.KindIsolate, cut, 0, "n2", "n1", "n3").
		writesAt("n2", model.Deregister, 18).writesAt("n2", model.Register, cut+7).
		writesAt("n1", model.Heartbeat, cut+15.5).
		observes("n1", 7, 15, subject).observes("n3", cut+27, cut+28).allObserve(95, 100)
}

// writesAt has a node acknowledge a call of e1 for the subject.
func (s *sketch) writesAt(node string, call model.Call, from float64) *sketch {
	s.does("e1", call, node, from, from+0.01, model.OK,
		func(invoked, _ *model.Record) { invoked.Instance = new(with(subject)) })
	return s
}

func TestOnlyAMissedDeregistrationComesLate(t *testing.T) {
	// n1 is cut off for good, and acknowledges heartbeats from 25 s on.
	alone := ephemeralSketch(100).registers("e1", subject, 1, 1.1).onLinks(run.KindIsolate, 20, 0, "n1", "n2", "n3")
	alone.writesAt("n2", model.Deregister, 18).writesAt("n2", model.Register, 22)
	for from := 25.0; from < 70; from += 5 {
		alone.writesAt("n1", model.Heartbeat, from)
	}
	alone.observes("n1", 7, 15, subject).observes("n1", 60, 61).allObserve(95, 100).tolerating(LateDeregistration)
	checkExamples(t, NoLoss, []example{
		{"it had time to spread", renewsOldCopy(25).tolerating(LateDeregistration), Violated, "n3 does not list"},
		{"it never arrives", alone, Violated, "n1 does not list"},
	})
}

type toleranceCase struct {
	property Property
	sketch   *sketch
}

// furtherCases returns a history that needs each of the tolerances whose counts other tests check.
func furtherCases() map[Tolerance]toleranceCase {
	withAccounts := func(s *sketch) *sketch {
		s.in.Run.Details = []byte(`{"cluster": {"accounts": {}}}`)
		return s
	}
	refuses := func(node string) *sketch {
		return ephemeralSketch(100).failsEach(node, model.Query, 60, 70).allObserve(95, 100)
	}
	forbids := withAccounts(refuses("n3").fault(run.KindClockOffset, 10, 75))
	for i := range forbids.records {
		if r := &forbids.records[i]; r.Phase == model.Unknown {
			r.Status = http.StatusForbidden
		}
	}
	overdue := asserting().fault(run.KindSlowCPU, 10, 21).fails(30, "late")
	overdue.in.Assertions[0].Details = `{"waited_ms":10000}`
	heap := persistentSketch()
	heap.in.Run.Drain = &run.Drain{
		Idle: []run.Resources{{Node: "n1", Heap: 1 << 20}},
		Left: []run.Resources{{Node: "n1", Heap: 4 << 20, Ended: 10_000}},
	}
	return map[Tolerance]toleranceCase{
		GoroutineLeak: {
			Unblocked, persistentSketch().blocking(blockedIn("x.org/shop.watch", "chan receive", true, 1)),
		},
		NoExpiry:        {NoGhost, keepsSilent()},
		SuspendedExpiry: {NoGhost, keepsSilent()},
		KeptServices:    {Services, keepsEmpty()},
		ColdStart:       {Available, refusing("n3", 60).startsAlone()},
		LatePush:        {Pushed, untimed().pushed("s1", 40, second)},
		EndedGoroutines: {Released, heap},
		StalledWork:     {Asserted, overdue},
		TokenClock:      {Available, forbids},
		StartNeedsDisk:  {Available, refuses("n3").fault(run.KindFullDisk, 0, 72).on("n3")},
		EmptyNode: {Available, persistentSketch().fault(run.KindCrash, 1.4, 6.5).on("n2").
			failsEach("n1", model.Query, 0, 6).observes("n1", 7, 60).allObserve(60, 70)},
		AccountsNeedLeader: {Available, withAccounts(refuses("n3").
			onLinks(run.KindIsolate, 20, 0, "n3", "n1", "n2").fault(run.KindKill, 29, 30).on("n3"))},
		EarlyDiskFault: {NoGhost, leaving(100).fault(run.KindKill, 10, 11).on("n3").step(run.KindRestart, 11, "n3").
			fault(run.KindFullDisk, 11.1, 60).on("n3").observes("n3", 35, 36, subject).allObserve(90, 100)},
		DriftedTimer: {Converged, ephemeralSketch(120).fault(run.KindClockDrift, 30, 55).on("n2").
			with(func(s *run.Injection) { s.Drift = 320_000 }).registers("c1", subject, 1, 1.1).
			heartbeats("c1", subject, 5, 40).allObserve(7, 67, subject).observes("n2", 68, 78).
			observes("n1", 68, 77, subject).allObserve(78, 120)},
		UnseenChange: {Converged, ephemeralSketch(60).deregisters("c1", subject, 19, 19.1).
			registers("c1", subject, 28, 28.1).allObserve(0, 19, subject).observes("n1", 19, 21, subject).
			observes("n2", 20, 28).observes("n3", 20, 28).allObserve(29, 60, subject)},
	}
}

func TestEachToleranceExcusesAndCounts(t *testing.T) {
	changed := instance(1, "2")
	tested := map[Tolerance]bool{}
	for _, c := range []struct {
		tolerance Tolerance
		property  Property
		sketch    *sketch
		outcome   Outcome
		says      string
		lists     int
	}{
		{UnreplicatedWrite, NoGhost, leaving(40).fault(run.KindCrash, 13, 14).allObserve(35, 40, subject),
			Holds, "1 deregistration", 30},
		{UnreplicatedWrite, Expiry, ephemeralSketch(26).registers("c1", subject, 1, 1.1).fault(run.KindKill, 2, 3).
			allObserve(24, 26), Undecided, "1 instance", 12},
		{MemoryOnly, Expiry, vanished(12, "n1", "n2", "n3"), Undecided, "1 instance", 6},
		{LateHeartbeat, NoGhost, leaving(40).writes("c1", model.Heartbeat, subject, 11, 11.5, model.Unknown).
			fault(run.KindPause, 10.5, 14).allObserve(35, 40, subject), Holds, "1 deregistration", 30},
		{LateUpdate, NoGhost, leaving(40).writes("c1", model.Update, changed, 11, 11.5, model.Unknown).
			allObserve(20, 25, changed), Holds, "1 deregistration", 30},
		{LateUpdate, Spread, leaving(40).writes("c1", model.Update, changed, 11, 11.5, model.Unknown).
			fault(run.KindCrash, 1.5, 39).on("n3").observes("n2", 20, 25, changed), Holds, "1 deregistration", 10},
		{LostUpdate, AsWritten, provides(60, with(subject)).fault(run.KindIsolate, 10, 30).
			registers("c1", changed, 20, 20.1).observes("n1", 55, 60, with(subject)), Undecided, "1 instance", 10},
		{RetransmittedHeartbeat, Expiry, renewedLate(44, 85), Holds, "1 instance", 12},
		{LateDeregistration, NoLoss, renewsOldCopy(20), Holds, "1 instance", 2},
		{RenewingUpdate, Expiry, updatedLast(61), Holds, "1 instance", 24},
		{RenewingUpdate, NoGhost, updatedLast(61), Holds, "1 instance", 15},
		{StaleConnection, Spread, reconnected("n3"), Holds, "1 deregistration", 9},
		{FormerMember, Pushed, pushedAfterRemoval(29), Holds, "1 flawed list", 1},
		{PeerTimeout, NoLoss, startsBehind(time.Second, 95), Holds, "1 instance", 2},
		{ForcedDelete, Durable, deletedUnder(persistentSketch(), 10), Holds, "1 instance", 2},
		{ForcedDelete, NoLoss, deletedUnder(ephemeralSketch(40), 10), Holds, "1 instance", 2},
		{ForcedDelete, Pushed, deletedUnpushed(29), Holds, "1 flawed list", 1},
		{PinnedClient, Pushed, scriptedAfter(run.KindKill, `"node": 2`), Holds, "1 flawed list", 1},
		{ClientTimeout, Pushed, pollsLate("nacos1", 107, "n1", "n3"), Holds, "1 flawed list", 1},
		{ProbeTimeout, Probed, probedBehind(300*time.Millisecond, 50), Holds, "1 instance", 2},
		{ExitAfterRepair, Running, exitsAfterRepair("exit status 1"), Holds, "1 exit", 1},
		{ForwardedHeartbeat, Kept, droppedBehind(run.MembersPort, 45), Holds, "1 instance", 10},
		{WallClock, Kept, clockSet(run.KindClockJump).observes("n1", 45, 50), Holds, "1 instance", 10},
		{ProtectThreshold, Expiry, ephemeralSketch(40).registers("c1", subject, 1, 1.1).allObserve(25, 30, subject),
			Undecided, "1 instance", 30},
		{WallClock, NoLoss, clockSet(run.KindClockJump).observes("n1", 45, 50).allObserve(80, 90, subject),
			Holds, "1 instance", 10},
		{NeedsMajority, NoGhost, ephemeralSketch(100).registers("c1", subject, 1, 1.1).fault(run.KindIsolate, 2, 70).
			observes("n1", 66, 69, subject).observes("n2", 66, 69).allObserve(95, 100), Holds, "1 instance", 6},
		{SlowFailover, NoGhost, leaving(90).fault(run.KindKill, 10, 0).on("n2").observes("n1", 20, 25, subject).
			observes("n1", 80, 90).observes("n3", 80, 90), Holds, "1 deregistration", 10},
		{PausedLeader, Kept, lostAround(run.KindPause, 80, 80), Holds, "1 instance", 4},
		{StaleRoute, Available, failsWithoutN1(run.KindIsolate, model.Query, 60), Holds, "1 outage", 1},
		{FailedDiskCall, Asserted, asserting().fault(run.KindDiskErrors, 10, 20).fails(15, writeError),
			Holds, "1 failed assertion", 1},
		{ExitOnDiskFault, Running, exitsUnder(run.KindDiskErrors, "exit status 1"), Holds, "1 exit", 1},
		{ExitAfterDataLoss, Running, exitsAfterWipe("exit status 1"), Holds, "1 exit", 1},
	} {
		tested[c.tolerance] = true
		t.Run(string(c.tolerance)+" in "+string(c.property), func(t *testing.T) {
			others := slices.DeleteFunc(ofDesigns(), func(other Tolerance) bool { return other == c.tolerance })
			without := c.sketch.tolerating(others...).judged(t, c.property)
			require.Equal(t, Violated, without.Outcome, without.Reason)
			require.Empty(t, without.Excused)
			require.NotContains(t, without.Guarantee, c.tolerance)

			with := c.sketch.tolerating(c.tolerance).judged(t, c.property)
			require.Equal(t, c.outcome, with.Outcome, with.Reason)
			require.Len(t, with.Excused, 1)
			want := Excuse{Tolerance: c.tolerance, Count: 1, Lists: c.lists, First: without.Evidence[0]}
			want.Length = with.Excused[0].Length // see TestAnExcuseHasTheLengthOfItsOutage
			require.Equal(t, want, with.Excused[0])
			require.Contains(t, with.Reason, "; "+c.says+" allowed: "+string(c.tolerance))
			require.Contains(t, with.Guarantee, c.tolerance)
			requireIndependent(t, c.sketch.input(), c.property)
		})
	}
	for name, c := range furtherCases() {
		tested[name] = true
		t.Run(string(name), func(t *testing.T) {
			// Two broad tolerances of other systems would excuse some of these cases too.
			others := slices.DeleteFunc(ofDesigns(), func(other Tolerance) bool {
				return other == name || other == NeedsMajority || other == StaleRoute
			})
			require.Equal(t, Violated, c.sketch.tolerating(others...).judged(t, c.property).Outcome)
			with := c.sketch.tolerating(name).judged(t, c.property)
			require.Equal(t, Holds, with.Outcome, with.Reason)
			require.Len(t, with.Excused, 1)
			require.Equal(t, name, with.Excused[0].Tolerance)
			requireIndependent(t, c.sketch.input(), c.property)
		})
	}
	require.Len(t, tested, len(Tolerances()))
}

func TestOnlyWrongListsAreExcused(t *testing.T) {
	s := leaving(40).fault(run.KindCrash, 13, 14).allObserve(35, 40)
	verdict := s.tolerating(ofDesigns()...).judged(t, NoGhost)
	require.Equal(t, "2 deregistered or silent instances gone from every list", verdict.Reason)
	require.Empty(t, verdict.Excused)
}

func TestExcusesDoNotChangeTheKindOfAViolation(t *testing.T) {
	s := leaving(40).fault(run.KindCrash, 13, 14).allObserve(35, 40, subject, bystander)
	with, without := s.tolerating(UnreplicatedWrite).judged(t, NoGhost), s.tolerating().judged(t, NoGhost)
	require.Equal(t, Violated, with.Outcome)
	require.Len(t, with.Excused, 1)
	require.Equal(t, without.Outcome, with.Outcome)
	require.Equal(t, without.Wording, with.Wording)
}

func presumedTolerances(r run.Run) (tolerances []Tolerance) {
	for _, name := range r.PresumedTolerances() {
		tolerances = append(tolerances, Tolerance(name))
	}
	return tolerances
}

func TestTolerancesOfSystems(t *testing.T) {
	upgraded := func(r run.Run) []Tolerance { return history.TolerancesOf(r.Upgraded(model.History{})) }
	type options = map[string]string
	distro := []Tolerance{UnreplicatedWrite, MemoryOnly, ProtectThreshold}
	own := slices.Clip(append(distro, LostUpdate, FormerMember, ForwardedHeartbeat))
	nacos := slices.Concat(distro, []Tolerance{LostUpdate, LateHeartbeat, WallClock})
	etcd := []Tolerance{NeedsMajority, PausedLeader}
	live := func(name, version string) run.Run {
		return run.Run{Options: options{"node": name + "@" + version}, Versions: options{name: version}}
	}
	for name, c := range map[string]struct {
		run  run.Run
		want []Tolerance
	}{
		"muster's node": {run.Run{}, own},
		"as nacos2": {run.Run{Profile: "nacos2"},
			[]Tolerance{UnreplicatedWrite, MemoryOnly, LostUpdate, FormerMember, ForwardedHeartbeat}},
		"as nacos1": {run.Run{Profile: "nacos1"}, append(own, LateUpdate, RenewingUpdate)},
		"over gRPC": {run.Run{Protocol: "grpc"},
			append(distro, StaleConnection, FormerMember, ForwardedHeartbeat)},
		"--node":         {run.Run{Options: options{"node": "example.org/registry@v1"}}, own},
		"Nacos 2":        {live("nacos", "2.5.1"), nacos},
		"Nacos 1":        {live("nacos", "1.4.8"), append(nacos, LateUpdate, RenewingUpdate)},
		"a target":       {run.Run{Options: options{"target": "a:1"}, Replay: "muster live calm --target a:1"}, nacos},
		"etcd as target": {run.Run{Options: options{"target": "a:1"}, Replay: "muster live --registry etcd"}, etcd},
		"a named target": {run.Run{Options: options{"target": "a:1", "target-registry": "etcd"}}, etcd},
		"simulated etcd": {run.Run{Options: options{"registry": "etcd@3.6.16"}}, etcd},
		"a finding":      {run.Run{Options: options{"server": "etcd v3.5.7"}}, nil},
		"ZooKeeper":      {live("zookeeper", "3.9.3"), []Tolerance{NeedsMajority}},
		"Consul":         {live("consul", "1.21.0"), []Tolerance{NeedsMajority, SlowFailover}},
		"NATS": {live("nats", "2.12.1"),
			[]Tolerance{WallClock, NeedsMajority, SlowFailover, StaleRoute, FailedDiskCall}},
		"NATS store": {run.Run{Options: options{"server": "nats-server v2.15.3"}}, []Tolerance{FailedDiskCall}},
		"Eureka":     {live("eureka", "1"), []Tolerance{UnreplicatedWrite, MemoryOnly, LateHeartbeat, WallClock}},
	} {
		t.Run(name, func(t *testing.T) {
			require.ElementsMatch(t, c.want, presumedTolerances(c.run))
			require.Subset(t, upgraded(c.run), c.want, "the run of an older build")
			history.RecordTolerances(&c.run, c.want)
			require.ElementsMatch(t, c.want, history.TolerancesOf(c.run))
		})
	}
	require.Contains(t, upgraded(run.Run{}), LateHeartbeat, "older builds of muster's node")
	require.Equal(t,
		append(etcd, ExitAfterDataLoss, ExitAfterRepair, ExitOnDiskFault, PinnedClient, RetransmittedHeartbeat,
			LatePush),
		upgraded(live("etcd", "3.6.16")))
	killed := run.Run{Details: []byte(`{"granted": {"tolerances": ["no-expiry"]}}`)}
	require.Contains(t, upgraded(killed), NoExpiry, "a run whose muster was killed")
	older := run.Run{Options: options{"registry": "etcd@3.6.16", "tolerances": "none"}}
	require.Equal(t, []Tolerance{NeedsMajority}, upgraded(older), "a build that did not judge during faults")
}

func TestARunWithAnUnknownToleranceIsNotJudged(t *testing.T) {
	folder := run.Folder(t.TempDir())
	r := run.Run{Format: run.Format, Options: map[string]string{"tolerances": "memory-only, slow-start"}}
	require.NoError(t, folder.WriteJSON(run.RunFile, r))
	_, _, err := JudgeFolder(t.Context(), folder)
	require.ErrorContains(t, err, `unknown tolerance "slow-start"`)
}

// The client registers at n1, which restarts at 12 s.
func TestAnEarlierConnectionToTheSameNodeExplainsOnlyADuplicate(t *testing.T) {
	right, wrong := with(subject), with(subject)
	wrong.Weight++
	for name, c := range map[string]struct {
		again   bool
		from    float64
		listed  []model.Instance
		excused bool
	}{
		"a duplicate":         {true, 20, []model.Instance{right, right}, true},
		"after the recovery":  {true, 60, []model.Instance{right, right}, false},
		"of one registration": {false, 20, []model.Instance{right, right}, false},
		"a wrong duplicate":   {true, 20, []model.Instance{right, wrong}, false},
		"a wrong weight":      {true, 20, []model.Instance{wrong}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := provides(90, right).fault(run.KindKill, 10, 12).observes("n2", c.from, c.from+2, c.listed...)
			if c.again {
				s.registers("c1", right, 13, 13.1)
			}
			require.Equal(t, Violated, s.tolerating(WallClock).judged(t, AsWritten).Outcome)
			verdict := s.tolerating(StaleConnection).judged(t, AsWritten)
			require.Equal(t, c.excused, verdict.Outcome != Violated, verdict.Reason)
			require.Equal(t, c.excused, len(verdict.Excused) == 1)
		})
	}
}

func TestADeregistrationEndsADuplicateOnlyWhenItIsDue(t *testing.T) {
	for from, excused := range map[float64]bool{20: true, 26: false} {
		s := provides(18, with(subject)).onLinks(run.KindIsolate, 10, 12, "clients", "n1").
			registers("c1", with(subject), 13, 13.1).deregisters("c1", with(subject), 19, 19.1).
			observes("n2", from, from+2, with(subject), with(subject))
		verdict := s.tolerating(StaleConnection).judged(t, AsWritten)
		require.Equal(t, excused, verdict.Outcome != Violated, verdict.Reason)
	}
}

// n1 dies just after a write, and n3 stays down, so n2 cannot rule out that n3 has the connection.
func TestARestartedNodeCannotRepairACopy(t *testing.T) {
	old, changed, unwritten := with(subject), with(instance(1, "2")), with(instance(1, "3"))
	lists := func(listed model.Instance, returns float64) *sketch {
		return provides(100, old).registers("c1", changed, 9.5, 9.6).fault(run.KindKill, 10, 12).
			fault(run.KindKill, 12, returns).on("n3").observes("n2", 60, 62, listed).tolerating(StaleConnection)
	}
	checkExamples(t, AsWritten, []example{
		{"the earlier state", lists(old, 0), Undecided, "allowed: stale-connection"},
		{"a state that nobody wrote", lists(unwritten, 0), Violated, "wrote"},
		{"all members are back", lists(old, 20), Violated, "wrote"},
	})
}

func TestAClosedConnectionOverlapsWithTheNextOnlyUntilItsEndHasSpread(t *testing.T) {
	again := instance(1, "2")
	twiceUntil := func(to float64) *sketch {
		return ephemeralSketch(30).speaking(model.GRPC, "nacos2").registers("c1", subject, 1, 1.1).
			mayDeregister("c1", subject, 10).registers("c1", again, 11.5, 11.6).allObserve(7, 9, subject).
			observes("n2", 12, to, subject, again).tolerating(StaleConnection)
	}
	checkExamples(t, AsWritten, []example{
		{"briefly", twiceUntil(14), Holds, "allowed: stale-connection"},
		{"for longer", twiceUntil(20), Violated, ""},
		{"without the tolerance", twiceUntil(14).tolerating(), Violated, "twice"},
	})
}
