package checker

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/measure"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// asks adds a request of the script "console".
func (s *sketch) asks(from float64, phase model.Phase, request ...string) *sketch {
	return s.does("console", model.Send, "n2", from, from+0.1, phase, func(invoked, _ *model.Record) {
		invoked.Service, invoked.Ephemeral, invoked.Names = model.Service{}, false, request
	})
}

const firstAddress = "serviceName=ephemeral-1&ip=10.0.0.1&port=80"

func TestScriptsMakeRoutineOperations(t *testing.T) {
	a, b := with(instance(1, "1")), with(instance(2, "1"))
	// then has the nodes list something else after a request at 20 s.
	then := func(listed []model.Instance, phase model.Phase, request ...string) *sketch {
		return provides(60, a, b).asks(20, phase, request...).allObserve(10, 20, a, b).allObserve(21, 60, listed...)
	}
	onlyB, heavier := []model.Instance{b}, []model.Instance{with(a, weighing(2.5)), b}
	const v1, v2, off = "PUT /nacos/v1/ns/instance", "PUT /nacos/v2/ns/instance", firstAddress + "&enabled=false"
	checkExamples(t, AsWritten, []example{
		{"offline, in the body", then(onlyB, model.OK, v1, off), Holds, ""},
		{"offline, in the query of version 2", then(onlyB, model.OK, v2+"?"+off), Holds, ""},
		{"offline, in both", then(onlyB, model.OK, v1+"?"+firstAddress, "enable=false"), Holds, ""},
		{"as the console sends it", then(onlyB, model.OK, v1+"?accessToken=x", "namespaceId=&clusterName=DEFAULT&"+
			"serviceName=DEFAULT_GROUP@@ephemeral-1&ip=10.0.0.1&port=80&ephemeral=true&weight=1&enabled=false&"+
			"metadata={}"), Holds, ""},
		{"a partial update", then(onlyB, model.OK, "PATCH /nacos/v1/ns/instance", off), Holds, ""},
		{"without an answer", then(onlyB, model.Unknown, v1, off), Holds, ""},
		{"a weight", then(heavier, model.OK, v1, firstAddress+"&weight=2.5"), Holds, ""},
		{"metadata as pairs", then([]model.Instance{with(a, describedAs("version", "1", "k", "v")), b}, model.OK,
			v1, firstAddress+"&metadata=k%3Dv"), Holds, ""},
		{"it stays listed", then([]model.Instance{a, b}, model.OK, v1, off), Violated, "console disabled it"},
		{"another weight", then(heavier, model.OK, v1, firstAddress+"&weight=3"), Violated, "console overrode it"},
		{"a refused request", then(onlyB, model.Fail, v1, off), Violated, "does not list"},
		{"another namespace", then(onlyB, model.OK, v1, off+"&namespaceId=qa"), Violated, "does not list"},
		{"another cluster", then(onlyB, model.OK, v1, off+"&clusterName=east"), Violated, "does not list"},
	})

	// b falls silent at 10 s, and is still listed as healthy just before its removal.
	protected := func(request ...string) *sketch {
		return provides(39, a).registers("c2", b, 1, 1.1).heartbeats("c2", b, 5, 10).
			event("c2", model.ClientSilent, 11).
			asks(8, model.OK, request...).allObserve(35, 39, a, b)
	}
	const service = "serviceName=ephemeral-1&protectThreshold="
	checkExamples(t, Expiry, []example{
		{"a threshold not reached", protected("PUT /nacos/v1/ns/service", service+"0.4"), Violated, "unhealthy"},
	})
	for _, route := range []string{"PUT /nacos/v1/ns/service", "POST /nacos/v2/ns/service"} {
		require.NotEqual(t, Violated, protected(route, service+"0.5").judged(t, Expiry).Outcome, route)
	}

	offline := then(onlyB, model.OK, v1, off)
	require.Equal(t, Holds, offline.judged(t, NoLoss).Outcome)
	require.Equal(t, provides(60, b).allObserve(10, 60, b).impacts()["live_missing"], offline.impacts()["live_missing"])
	require.Contains(t, tableOf(offline),
		"console asked to take 10.0.0.1:80 offline at 20.0 s (PUT /nacos/v1/ns/instance "+off+").")
}

func TestAnOfflineInstanceMustNotReturn(t *testing.T) {
	a, b := with(instance(1, "1")), with(instance(2, "1"))
	// The node of a is cut off from 30 s until a time, and its client registers it again at 31 s.
	returns := func(healed, listedAgain float64, keepsOverrides bool) *sketch {
		s := ephemeralSketch(300).writes(model.OperatorOf("e1"), model.Update, with(a, switchedOff), 20, 20.1, model.OK)
		s.registers("e1", a, 1, 1.1).registers("e2", b, 1, 1.1).heartbeats("e1", a, 5, 300).heartbeats("e2", b, 5, 300).
			registers("e1", a, 31, 31.1).onLinks(run.KindIsolate, 30, healed, "n3", "n1", "n2")
		s.in.Run.Traits = &run.Traits{KeepsOverrides: keepsOverrides}
		return s.tolerating(ofDesigns()...).observes("n1", 10, 20, a, b).observes("n1", 21, listedAgain, b).
			observes("n1", listedAgain, 300, a, b)
	}
	const says = "operator-of-e1 disabled it at 20.1"
	checkExamples(t, AsWritten, []example{
		{"it stays offline", returns(40, 300, true), Holds, ""},
		{"long after a short outage", returns(40, 270, true), Violated, says},
		{"long after a long outage", returns(95, 270, true), Violated, says},
		{"long after a registration that may have enabled it", returns(40, 270, false), Violated, says},
		{"with such a registration", returns(40, 32, false), Holds, ""},
		{"after an outage in which its override may have expired", returns(95, 110, true), Holds, ""},
	})
	incident := returns(40, 270, true).tolerating(StaleConnection).judged(t, AsWritten).Incidents[0]
	require.Equal(t, Wrong, incident.Kind)
	require.Equal(t, "listed an instance again that an operator had taken offline", incident.What)
	var before []string
	for _, event := range incident.Before.Events {
		before = append(before, event.Text)
	}
	require.Contains(t, before, "operator-of-e1 asked to take 10.0.0.1:80 offline at 20.0 s.")
}

func TestOperationsExcuseNothing(t *testing.T) {
	a := with(instance(1, "1"))
	for _, kind := range run.Kinds() {
		if !kind.IsOperation() {
			continue
		}
		lost := provides(60, a).allObserve(10, 21, a).observes("n1", 21, 23).allObserve(23, 60, a).step(kind, 20, "n1")
		require.Equal(t, Violated, lost.tolerating(ofDesigns()...).judged(t, NoLoss).Outcome, kind)
	}
}

func TestAFailedOperationLeavesTheRunUndecided(t *testing.T) {
	s := provides(60, subject).allObserve(10, 60, subject).step(run.KindTakeOffline, 20).with(func(s *run.Injection) {
		s.HadEffect, s.Evidence = false, "e1 had no instance"
	})
	verdicts := Judge(t.Context(), s.input(), map[Property]Outcome{NoLoss: Holds})
	require.True(t, slices.ContainsFunc(verdicts, func(v Verdict) bool {
		return v.Property == Exercised && v.Outcome == Undecided && strings.Contains(v.Reason, "e1 had no instance")
	}), verdicts)
}

// objective returns the verdict on a sketch's only objective.
func (s *sketch) objective(t *testing.T, o measure.Objectives) Verdict {
	s.in.Objectives = o
	verdicts := Judge(t.Context(), s.input(), nil)
	return verdicts[len(verdicts)-1]
}

func TestTheEndOfAnOfflineInstanceMeetsNoObjective(t *testing.T) {
	a, b := with(instance(1, "1")), with(instance(2, "1"))
	// offline has b taken offline at 19 s, after its last heartbeat.
	offline := func() *sketch {
		return provides(150, a).registers("e2", b, 1, 1.1).heartbeats("e2", b, 2, 17).
			writes(model.OperatorOf("e2"), model.Update, with(b, switchedOff), 19, 19.1, model.OK).
			allObserve(2, 19, a, b).allObserve(20, 25, a)
	}
	dies := func() *sketch { return offline().event("e2", model.ClientSilent, 20) }
	returns := func() *sketch {
		return dies().writes(model.OperatorOf("e2"), model.Update, b, 25, 25.1, model.OK).allObserve(26, 47, a, b)
	}
	limit := new(5 * time.Second)
	for _, o := range []measure.Objectives{{DeadListed: limit}, {DeadHealthy: limit}} {
		require.Equal(t, Undecided, dies().allObserve(25, 150, a).objective(t, o).Outcome)
		require.Equal(t, Undecided, offline().deregisters("e2", b, 21, 21.1).objective(t, o).Outcome)
		require.Equal(t, Violated, returns().allObserve(47, 150, a).objective(t, o).Outcome)
		partly := dies().deregisters("c1", a, 149.5, 149.6).objective(t, o)
		require.Equal(t, Undecided, partly.Outcome)
		require.Contains(t, partly.Reason, "no client died while it was online")
	}
}

func TestAThresholdHidesUnhealthyEntries(t *testing.T) {
	a, b := with(instance(1, "1")), with(instance(2, "1"))
	// The heartbeats of b do not arrive after 17 s, so that it may be unhealthy from 32 s on. A late threshold follows
	// a fault.
	protected := func(from, threshold float64) Verdict {
		s := provides(45, a).registers("e2", b, 1, 1.1).heartbeats("e2", b, 2, 17).
			sets(model.UpdateService, from, threshold).allObserve(2, 45, a, b)
		if from > 19 {
			s.fault(run.KindIsolate, 18, 19)
		}
		s.in.Run.Traits = &run.Traits{Shows: &run.Shows{Unhealthy: true}}
		return s.objective(t, measure.Objectives{LiveUnhealthy: new(time.Duration(0))})
	}
	require.Equal(t, CauseNotMeasurable, protected(8, 1).Cause)
	for _, v := range []Verdict{protected(8, 0.5), protected(40, 1)} {
		require.Equal(t, Holds, v.Outcome)
		require.Contains(t, v.Unchecked, "the protection threshold of ephemeral-1 may have hidden unhealthy entries")
	}
	for _, v := range []Verdict{protected(8, 0), protected(8, 0.4)} {
		require.Equal(t, Holds, v.Outcome)
		require.Empty(t, v.Unchecked)
	}
}

func TestAThresholdPrecedesTheIncidentsOfItsService(t *testing.T) {
	a, b := with(instance(1, "1")), with(instance(2, "1"))
	s := provides(100, a).registers("e2", b, 1, 1.1).heartbeats("e2", b, 2, 47).event("e2", model.ClientSilent, 50).
		asks(8, model.OK, "PUT /nacos/v1/ns/service", "serviceName=ephemeral-1&protectThreshold=1").
		allObserve(2, 77, a, b).allObserve(77, 100, a)
	events := s.objective(t, measure.Objectives{DeadHealthy: new(20 * time.Second)}).Before.Events
	require.Len(t, events, 1)
	require.Contains(t, events[0].Text, "set the protection threshold of ephemeral-1 to 1 at 8.0 s")
}

func TestADrainExcusesOnlyASubscriberWithoutANode(t *testing.T) {
	a := instance(1, "1")
	// stale has a subscriber that misses a registration at 100 s for twenty seconds. n3 is dead from 30 s on.
	stale := func(protocol model.Protocol, sender string, drained ...string) *sketch {
		s := ephemeralSketch(160).speaking(protocol, "nacos2").pushed("s1", 1, bystander).
			pushed("s1", 120, a, bystander)
		s.records[0].Node, s.records[1].Node = sender, sender
		s.registers("c1", bystander, 0.5, 0.6).registers("c1", a, 100, 100.1)
		for _, node := range []string{"n1", "n2"} {
			s.observes(node, 1, 100, bystander).observes(node, 100.5, 160, a, bystander)
		}
		return s.step(run.KindDrainNode, 20, drained...).step(run.KindKill, 30, "n3")
	}
	for name, c := range map[string]struct {
		sketch *sketch
		isOwed bool
	}{
		"it polls, and n2 serves": {stale(model.HTTP, "n1", "n1"), true},
		"it polls no node":        {stale(model.HTTP, "n1", "n1", "n2"), false},
		"n2 has long been back":   {stale(model.HTTP, "n1", "n1", "n2").step(run.KindUndrainNode, 35, "n2"), true},
		"its connection stays":    {stale(model.GRPC, "n1", "n1", "n2"), true},
		"it can connect to n2":    {stale(model.GRPC, "n3", "n1"), true},
		"it cannot connect again": {stale(model.GRPC, "n3", "n1", "n2"), false},
		"its drained node restarted": {
			stale(model.GRPC, "n1", "n1", "n2").fault(run.KindKill, 35, 36).step(run.KindRestart, 36, "n1"), false,
		},
	} {
		require.Equal(t, c.isOwed, c.sketch.judged(t, Pushed).Outcome == Violated, name)
	}
}

func TestAFaultWithoutPersistentWritersIsCheckedInPart(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	weighted := func() *sketch {
		return persistentSketch().registers("p1", a, 1, 1.1).lists("p1", 2, 2.1, a).fault(run.KindIsolate, 20, 40).
			writes(model.OperatorOf("p1"), model.Update, with(a, weighing(2)), 15, 15.1, model.OK)
	}
	unchecked := func(s *sketch) string {
		v := Judge(t.Context(), s.input(), map[Property]Outcome{Linearizable: Holds})
		linearizable := v[slices.IndexFunc(v, func(v Verdict) bool { return v.Property == Linearizable })]
		require.Equal(t, Holds, linearizable.Outcome, linearizable)
		return linearizable.Unchecked
	}
	require.Contains(t, unchecked(weighted()), "no client's persistent write met isolate n1 at 20")
	require.Empty(t, unchecked(weighted().registers("p2", b, 30, 30.1)))
}
