package checker

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestSymptoms(t *testing.T) {
	later := instance(2, "1")
	skips := func() *sketch { return rewritten().registers("c2", later, 21, 21.1) }
	for name, c := range map[string]struct {
		property Property
		sketch   *sketch
		want     Symptom
	}{
		"a replica catches up": {Durable, rejoins(64), StaleRead},
		"it never does":        {Durable, rejoins(100), StaleRead},
		"no node ever has it":  {Durable, rewritten().allObserve(20, 100, subject), LostWrite},
		"a node steps back": {
			Durable, rewritten().observes("n2", 21, 22, second).observes("n2", 22, 28, subject).
				allObserve(28, 30, second), LostWrite,
		},
		"a read of an old state": {
			Linearizable, skips().lists("c2", 22, 23, subject).allObserve(24, 30, second, later), StaleRead,
		},
		"a read with a later write": {
			Linearizable, skips().lists("c2", 22, 23, subject, later).allObserve(24, 30, second, later),
			LostWrite,
		},
		"a read of a write that no node has": {
			Linearizable, rewritten().lists("c2", 21, 22, subject).allObserve(20, 100, subject), LostWrite,
		},
		"nobody wrote it": {AsWritten, rewritten().observes("n1", 30, 31, instance(1, "3")), WrongData},
		"an early expiry": {
			NoLoss, alive(60).allObserve(2, 30, subject).observes("n2", 30, 32).allObserve(32, 60, subject),
			MissingInstance,
		},
		"a late expiry": {
			NoGhost, ephemeralSketch(60).registers("c1", subject, 1, 1.1).allObserve(2, 45, subject).allObserve(45, 60),
			DeadInstance,
		},
		"an outage": {Available, persistentSketch().failsEach("n2", model.Query, 30, 99), Outage},
	} {
		v := c.sketch.tolerating().judged(t, c.property)
		require.Len(t, v.Incidents, 1, name)
		assert.Equal(t, []Symptom{c.want}, v.Incidents[0].Symptoms, name)

		entry := run.KnownFailure{
			Name: "any", Kind: string(v.Incidents[0].Kind), Properties: []string{string(c.property)},
		}
		c.sketch.in.Run.Known.Failures = []run.KnownFailure{entry}
		isKnown := Judge(t.Context(), c.sketch.input(), map[Property]Outcome{c.property: Holds})[0].Known
		assert.Equal(t, c.want != LostWrite, isKnown, "%s: a lost write must be listed", name)
	}
}

func (s *sketch) readingAnyReplica() *sketch {
	s.in.Run.Traits = &run.Traits{ReadsAnyReplica: true}
	return s
}

// After a cut, any node may answer with the list of n3, which is behind.
func TestAnOldListOfAnyReplicaUndoesNoWrite(t *testing.T) {
	third, later := instance(1, "3"), instance(2, "1")
	stepsBack := func(listed ...model.Instance) *sketch {
		return rewritten().onLinks(run.KindIsolate, 5, 10, "n3", "n1", "n2").allObserve(21, 50, second).
			registers("c2", later, 49.7, 49.8).allObserve(50, 52, listed...).tolerating()
	}
	overwritten := func(s *sketch) *sketch {
		return s.registers("c1", third, 52, 52.1).allObserve(53, 60, third, later)
	}
	stepsBackAt := func(at float64) *sketch { // the instance may expire from 50 s on
		return ephemeralSketch(60).registers("c1", subject, 1, 1.1).onLinks(run.KindIsolate, 2, 3, "n3", "n1", "n2").
			registers("c1", second, 20, 20.1).allObserve(4, 20, subject).allObserve(21, at, second).
			allObserve(at, 51, subject).allObserve(51, 60).tolerating().readingAnyReplica()
	}
	for name, c := range map[string]struct {
		sketch *sketch
		kind   IncidentKind
		want   Symptom
	}{
		"it expires soon":      {stepsBackAt(48), Late, StaleRead},
		"it expires later":     {stepsBackAt(40), Wrong, LostWrite},
		"an old list":          {overwritten(stepsBack(subject)).readingAnyReplica(), Late, StaleRead},
		"it has a later write": {overwritten(stepsBack(subject, later)).readingAnyReplica(), Wrong, LostWrite},
		"it is the last write": {stepsBack(subject).readingAnyReplica(), Wrong, LostWrite},
		"each node answers":    {overwritten(stepsBack(subject)), Wrong, LostWrite},
	} {
		worst := c.sketch.judged(t, AsWritten).Incidents[0]
		assert.Equal(t, c.kind, worst.Kind, name)
		assert.Equal(t, []Symptom{c.want}, worst.Symptoms, name)
	}
}

// A second incident of the same viewer is joined to the first, and must not hide behind its symptom.
func TestAKnownFailureListsEverySymptomOfAnIncident(t *testing.T) {
	later := instance(2, "1")
	s := rewritten().registers("c2", later, 21, 21.1).lists("c2", 22, 22.5, subject).
		lists("c2", 23, 23.5, subject, later).allObserve(24, 30, second, later)
	for _, c := range []struct {
		symptoms []string
		known    bool
	}{
		{nil, false},
		{[]string{"stale-read"}, false},
		{[]string{"lost-write"}, false},
		{[]string{"lost-write", "stale-read"}, true},
	} {
		s.in.Run.Known.Failures = []run.KnownFailure{
			{Name: "a", Kind: "wrong", Properties: []string{"linearizable"}, Symptoms: c.symptoms},
		}
		assert.Equal(t, c.known, s.judged(t, Linearizable).Known, c.symptoms)
	}
}

// withNodes records the machines of the sketch's nodes.
func (s *sketch) withNodes() *sketch {
	for _, name := range s.in.History.Header.Nodes {
		s.in.Run.Machines = append(s.in.Run.Machines, run.Machine{Name: name, Role: "node"})
	}
	return s
}

// n3, the leader, is cut off from 12 s to 39 s, and stays behind until 64 s. n2 was down from 3 s to 5 s.
func TestAKnownFailureNamesTheNodeAndTheTimeOfItsFault(t *testing.T) {
	isolate, kill := []run.Kind{run.KindIsolate}, []run.Kind{run.KindKill}
	s := rejoins(64).on("n3").leadsTerm("n3", 1, 1).fault(run.KindKill, 3, 5).on("n2").withNodes().tolerating()
	s.in.Plan.Injections[1].Losses = "on n2, 5 files changed"
	s.in.Plan.Injections[1].AllLosses = "on n2, /data/log vanished (8 bytes)"
	s.in.Logs = map[string][]run.LogLine{
		"n1": {{T: at(50), Text: "elsewhere"}},
		"n3": {{T: at(13), Text: "early"}, {T: at(50), Text: "will retry"}, {T: at(70), Text: "afterwards"}},
	}
	for _, c := range []struct {
		since run.EarlierFault
		unmet string
	}{
		{run.EarlierFault{Faults: isolate, On: "leader", ShownBy: "targets", Within: new(time.Duration(0))}, ""},
		{run.EarlierFault{Faults: isolate, On: "follower"}, "on"},
		{run.EarlierFault{Faults: isolate, ShownBy: "others"}, "shown_by"},
		{run.EarlierFault{Faults: kill, On: "follower", ShownBy: "others", Within: new(34 * time.Second)}, ""},
		{run.EarlierFault{Faults: kill, Within: new(33 * time.Second)}, "within"},
		{run.EarlierFault{Faults: kill, On: "leader"}, "on"},
		{run.EarlierFault{Faults: kill, ShownBy: "targets"}, "shown_by"},
		{run.EarlierFault{Faults: append(kill, isolate...), On: "follower", ShownBy: "targets"}, "shown_by"},
		{run.EarlierFault{Faults: isolate, Logged: "retry"}, ""},
		{run.EarlierFault{Faults: isolate, Logged: "elsewhere"}, "logged"},
		{run.EarlierFault{Faults: isolate, Logged: "early"}, "logged"},
		{run.EarlierFault{Faults: isolate, Logged: "afterwards"}, "logged"},
		{run.EarlierFault{Faults: kill, Lost: "log vanished"}, ""},
		{run.EarlierFault{Faults: kill, Lost: "reappeared"}, "lost"},
	} {
		s.in.Run.Known.Failures = []run.KnownFailure{
			{Name: "a", Kind: "late", Properties: []string{"durable"}, Since: c.since},
		}
		v := s.judged(t, Durable)
		assert.Equal(t, c.unmet == "", v.Known, "%+v", c.since)
		if c.unmet != "" {
			assert.Contains(t, v.Incidents[0].Unlike, "since."+c.unmet+" ")
		}
		assert.Equal(t, run.EarlierFault{
			Faults: isolate, On: "leader", ShownBy: "targets", Within: new(time.Duration(0)),
		}, v.Incidents[0].Since)
	}
}

func TestAPartitionTargetsItsMinority(t *testing.T) {
	for minority, want := range map[string]bool{"n3": true, "n1": false} {
		s := rejoins(64).withNodes().tolerating().with(func(s *run.Injection) {
			majority := slices.DeleteFunc(slices.Clone(s.Machines), func(node string) bool { return node == minority })
			s.Kind = run.KindPartition
			s.Sides = [][]string{majority, {minority}}
		})
		s.in.Run.Known.Failures = []run.KnownFailure{{
			Name: "a", Kind: "late", Properties: []string{"durable"},
			Since: run.EarlierFault{Faults: []run.Kind{run.KindPartition}, ShownBy: "targets"},
		}}
		assert.Equal(t, want, s.judged(t, Durable).Known, minority)
	}
}
