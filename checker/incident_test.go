package checker

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// rejoins has n3 cut off from 12 s to 39 s, and a second version written meanwhile. n3 keeps the first until a time.
func rejoins(until float64) *sketch {
	return persistentSketch().registers("c1", subject, 1, 1.1).registers("c1", second, 20, 20.1).
		onLinks(run.KindIsolate, 12, 39, "n3", "n1", "n2").observes("n3", 2, until, subject).
		observes("n1", 21, 66, second).observes("n2", 21, 66, second).observes("n3", until, 66, second)
}

var second = instance(1, "2")

// rewritten has a second version written at 20 s, without a fault.
func rewritten() *sketch {
	return persistentSketch().registers("c1", subject, 1, 1.1).registers("c1", second, 20, 20.1).allObserve(2, 20,
		subject)
}

func TestKindsOfIncident(t *testing.T) {
	third := instance(1, "3")
	restarts := func(nodes ...string) *sketch {
		return rewritten().allObserve(21, 30, second).fault(run.KindKill, 30, 50).on(nodes...)
	}
	for name, c := range map[string]struct {
		property Property
		sketch   *sketch
		kinds    []IncidentKind
		says     string
	}{
		"a replica catches up": {Durable, rejoins(64), []IncidentKind{
			Late,
		}, "n3 served old persistent instances until 25.0 s after the heal"},
		"it never does": {Durable, rejoins(100), []IncidentKind{Stuck}, "at 99.5 s, 60.5 s after the heal"},
		"only its health changes": {
			Durable, rejoins(70).observes("n3", 70, 100, sick(subject)), []IncidentKind{Stuck}, "n3 still",
		},
		"a second fault hides it": {
			Durable, rejoins(100).onLinks(run.KindIsolate, 62, 0, "n3", "n1", "n2"), []IncidentKind{Stuck}, "n3 still",
		},
		"a late replica precedes an undone write": {AsWritten,
			rejoins(64).allObserve(66, 68, subject).allObserve(68, 100, second),
			[]IncidentKind{Wrong, Late}, "n1, n2 and n3 undid an acknowledged write, first at 66.0 s"},
		"a write is late": {Durable, rewritten().allObserve(20, 28, subject).allObserve(28, 30,
			second), []IncidentKind{Late}, "7.9 s after a write"},
		"it is undone before it is due": {Durable, rewritten().observes("n2", 21, 22, second).observes("n2", 22, 28,
			subject).allObserve(28, 30, second), []IncidentKind{Wrong}, "n2 undid"},
		"a later write hides its loss": {Durable, rewritten().allObserve(20, 40, subject).registers("c1", third, 40,
			40.1).allObserve(41, 50, third), []IncidentKind{Wrong}, "no node ever listed"},
		"and that of two writes": {Durable, rewritten().registers("c1", third, 21, 21.1).allObserve(20, 60, subject).
			deregisters("c1", subject, 60, 60.1).allObserve(61, 70), []IncidentKind{Wrong}, "no node ever listed"},
		"a linearizable read saw it": {Durable, rewritten().lists("c2", 22, 22.1, second).allObserve(20, 28, subject).
			registers("c1", third, 27, 27.1).allObserve(28, 40, third), []IncidentKind{Late}, "after a write"},
		"a second deregistration hides the loss of the first": {Durable,
			rewritten().deregisters("c1", subject, 21, 21.1).
				allObserve(22, 30).fault(run.KindKill, 30, 50).on("n1", "n2", "n3").allObserve(51, 80, second).
				deregisters("c1", subject, 80, 80.1).allObserve(81, 90), []IncidentKind{Wrong}, "undid"},
		"an update is undone during a cut": {Durable, rewritten().overrides(third, 22).allObserve(23, 45, third).
			onLinks(run.KindIsolate, 40, 60, "n3", "n1", "n2").observes("n3", 45, 55, second).allObserve(55, 60, third),
			[]IncidentKind{Wrong}, "n3 undid"},
		"nodes never agree": {Durable, persistentSketch().registers("c1", subject, 1, 1.1).mayRegister("c1", second, 3).
			mayRegister("c1", third, 5).observes("n1", 2, 100, subject).observes("n3", 7, 97, second).observes("n3", 97,
			100, third), []IncidentKind{Stuck}, "disagreed"},
		"checks begin with the registration": {Probed, persistentSketch().serves(subject, model.ServerListens, 1).
			registers("v1", subject, 30, 31).allObserve(32, 70, sick(subject)).allObserve(70, 80, subject),
			[]IncidentKind{Late}, "39.0 s after"},
		"a node replays its log": {Durable, restarts("n3").observes("n3", 51, 53, subject).allObserve(53, 60,
			second), []IncidentKind{Late}, "3.0 s after the restart"},
		"all nodes have lost it": {
			Durable, restarts("n1", "n2", "n3").allObserve(51, 100, subject), []IncidentKind{Wrong}, "undid",
		},
		"nobody wrote it": {AsWritten, rewritten().observes("n1", 30, 31, third), []IncidentKind{
			Wrong,
		}, "nobody had written"},
		"a linearizable read": {Durable, rewritten().lists("c2", 21, 22, subject), []IncidentKind{
			Wrong,
		}, "linearizable read"},
		"no order": {Linearizable, rewritten().lists("c2", 21, 22, subject), []IncidentKind{Wrong}, "At 22.0 s"},
		"an early expiry": {NoLoss, alive(60).allObserve(2, 30, subject).observes("n2", 30, 32).allObserve(32, 60,
			subject), []IncidentKind{Wrong}, "n2 stopped listing an instance"},
		"a late return from a right expiry": {NoLoss, alive(120).onLinks(run.KindIsolate, 10, 60, "n3", "n1", "n2").
			allObserve(2, 45, subject).observes("n3", 45, 85).allObserve(85, 120, subject), []IncidentKind{Late},
			"25.0 s after the heal"},
		"a late expiry": {NoGhost, ephemeralSketch(60).registers("c1", subject, 1, 1.1).allObserve(2, 45,
			subject).allObserve(45, 60), []IncidentKind{Late}, "bounds.expiry_slack"},
		"nodes differ": {Converged, alive(60).observes("n1", 2, 60, subject).observes("n2", 2, 60), []IncidentKind{
			Stuck,
		}, "n2 still lacked"},
		"an outage ends": {Available, persistentSketch().failsEach("n2", model.Query, 30, 40).reads("c1", "n2", "", 41,
			42), []IncidentKind{Late}, "n2 failed requests until 12.0 s"},
		"it does not end": {Available, persistentSketch().failsEach("n2", model.Query, 30, 99), []IncidentKind{
			Stuck,
		}, "at 99.1 s"},
		"a deadlock": {Unblocked, persistentSketch().blocking(blockedIn("x.put", "sync.Mutex.Lock", true,
			1)), []IncidentKind{Stuck}, "x.put"},
	} {
		t.Run(name, func(t *testing.T) {
			v := c.sketch.tolerating().judged(t, c.property)
			var kinds []IncidentKind
			for _, i := range v.Incidents {
				kinds = append(kinds, i.Kind)
				require.Equal(t, i.Kind == Late, i.Bound != nil && i.Duration > i.Bound.Limit, i)
			}
			require.Equal(t, c.kinds, kinds, "%v", v.Incidents)
			require.Contains(t, v.Incidents[0].String(), c.says)
			if len(kinds) > 1 {
				require.Equal(t, v.Incidents[0].Evidence, v.Evidence[0], "the worst comes first")
			}
		})
	}
}

func TestALateIncidentNamesTheOriginOfItsBound(t *testing.T) {
	promises := &run.Traits{Promised: map[string]time.Duration{"converge": 20 * time.Second}}
	for _, c := range []struct {
		written []string
		traits  *run.Traits
		want    Origin
	}{
		{[]string{"sync"}, nil, OriginDefault},
		{[]string{}, promises, OriginSystem},
		{[]string{"converge"}, promises, OriginFile},
	} {
		s := rejoins(64)
		s.in.Run.WrittenBounds, s.in.Run.Traits = c.written, c.traits
		require.Equal(t, &Bound{Name: "converge", Limit: 20 * time.Second, Origin: c.want},
			s.judged(t, Durable).Incidents[0].Bound)
	}
}

func TestOneIncidentViolatesSeveralProperties(t *testing.T) {
	folder := run.Folder(t.TempDir())
	verdicts := Judge(t.Context(), rejoins(64).input(), map[Property]Outcome{Durable: Holds, AsWritten: Holds})
	require.NoError(t, WriteVerdicts(folder, verdicts))
	var file verdictsFile
	require.NoError(t, folder.ReadJSON(run.VerdictsFile, &file))
	require.Len(t, file.Incidents, 1)
	require.Equal(t, []Property{Durable, AsWritten}, file.Incidents[0].Properties)
	require.Equal(t, file.Incidents, Incidents(file.Verdicts))
}

func TestSubscribersWithoutAPromisedTime(t *testing.T) {
	// watches has a second version written at a time.
	watches := func(written float64) *sketch {
		s := alive(60).registers("e1", second, written, written+0.1).allObserve(2, written, subject).
			allObserve(written+0.5, 60, second).pushed("s1", 2, subject)
		s.in.Run.Traits = &run.Traits{UntimedPushes: true, Watches: true}
		return s
	}
	for _, property := range []Property{AsWritten, Converged} {
		late, stuck := watches(20).pushed("s1", 40, second), watches(20)
		requireIndependent(t, late.input(), property)
		v := late.judged(t, property)
		require.Equal(t, Holds, v.Outcome)
		require.Equal(t, LatePush, v.Excused[0].Tolerance)
		require.Equal(t, Violated, late.tolerating().judged(t, property).Outcome)
		late.in.Run.Options["judged-by"] = "groups"
		require.Equal(t, Holds, late.judged(t, property).Outcome, "an older build needed no tolerance")
		require.Equal(t, Violated, stuck.judged(t, property).Outcome)
	}
	// misses has another instance come and go, which the subscriber never gets.
	misses := func() *sketch {
		s := alive(60).registers("e2", bystander, 10, 10.1).heartbeats("e2", bystander, 15, 40).
			deregisters("e2", bystander, 41, 41.1).allObserve(11, 20, subject, bystander).pushed("s1", 2, subject)
		s.in.Run.Traits = &run.Traits{UntimedPushes: true, Watches: true}
		return s
	}
	bounded := watches(20).pushed("s1", 40, second)
	bounded.in.Bounds.Push = 10 * time.Second
	checkExamples(t, Pushed, []example{
		{"late", watches(20).pushed("s1", 40, second), Holds, "1 subscription allowed: late-push"},
		{"late for the scenario's bound", bounded, Violated, "longer than 10 s"},
		{"a lost event", misses().registers("e1", second, 20, 20.1).pushed("s1", 20.5, second).
			allObserve(21, 41, second, bystander).allObserve(42, 60, second).pushed("s1", 50, second), Violated, "s1"},
		{"a dead watch whose list is right again", misses().allObserve(42, 60, subject), Violated, "s1"},
		{"stuck", watches(20), Violated, "s1"},
		{"the run ends too soon to say that", watches(55), Holds, "1 subscription allowed: late-push"},
		{"a step back", watches(20).pushed("s1", 21, second).pushed("s1", 30, subject).pushed("s1", 40,
			second), Violated, "s1"},
		{"an invented value", watches(20).pushed("s1", 21, instance(1, "x")).pushed("s1", 21.1,
			second), Violated, "nobody had written"},
	})
}

func TestAWatchThatDeliversItsBacklogAtOneMomentIsLate(t *testing.T) {
	s := alive(60).registers("e2", bystander, 15, 15.1).heartbeats("e2", bystander, 20, 60).
		registers("e1", second, 20, 20.1).allObserve(2, 15, subject).allObserve(15.5, 20, subject, bystander).
		allObserve(20.5, 60, second, bystander)
	s.records = append(s.records, model.Record{
		T: at(1.5), Client: "s1", Phase: model.Event, Call: model.Subscribed, Node: "n1", Service: s.service,
		Ephemeral: true,
	})
	s.pushed("s1", 2, subject).pushed("s1", 40, subject, bystander).pushed("s1", 40, second, bystander)
	s.in.Run.Traits = &run.Traits{UntimedPushes: true, Watches: true}
	require.Equal(t, Holds, s.judged(t, AsWritten).Outcome)
	s.in.Run.Traits.UntimedPushes = false
	incidents := s.judged(t, AsWritten).Incidents
	require.Len(t, incidents, 1)
	require.Equal(t, Late, incidents[0].Kind)
	require.Equal(t, 40*time.Second, incidents[0].To)
}

func TestASubscriberThatMovesToANodeThatIsBehindIsLate(t *testing.T) {
	for name, test := range map[string]struct {
		sender   string
		catchUp  float64
		wantKind IncidentKind
	}{
		"it stays at its node":     {"n1", 40, Wrong},
		"its next node is behind":  {"n3", 40, Late},
		"its next node is current": {"n3", 20.5, Wrong},
	} {
		s := alive(60).registers("e1", second, 20, 20.1).observes("n3", 2, test.catchUp-0.5, subject).
			observes("n3", test.catchUp, 60, second)
		for _, node := range []string{"n1", "n2"} {
			s.observes(node, 2, 20, subject).observes(node, 20.5, 60, second)
		}
		s.in.Run.Traits = &run.Traits{Watches: true}
		s.records = append(s.records, model.Record{ // a driver's watch does not announce its node
			T: at(1.5), Client: "s1", Phase: model.Event, Call: model.Subscribed, Service: s.service, Ephemeral: true,
		})
		s.pushed("s1", 2, subject).pushed("s1", 21, second).pushed("s1", 30, subject)
		s.records[len(s.records)-1].Node = test.sender
		worst := s.pushed("s1", 40, second).judged(t, AsWritten).Incidents[0]
		require.Equal(t, test.wantKind, worst.Kind, name)
	}
}
