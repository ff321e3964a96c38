package checker

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/account"
	"muster/checker/measure"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/reports/opening"
)

// accounted returns the verdicts and the figures of a sketch that expects some properties to hold.
func (s *sketch) accounted(t *testing.T, properties ...Property) ([]Verdict, measure.Figures) {
	expected := map[Property]Outcome{}
	for _, p := range properties {
		expected[p] = Holds
	}
	in := s.input().indexed()
	verdicts := judge(t.Context(), in, expected, s.in.allObjectives())
	return verdicts, figuresOf(in, verdicts)
}

func verdictOn(t *testing.T, verdicts []Verdict, p Property) Verdict {
	at := slices.IndexFunc(verdicts, func(v Verdict) bool { return v.Property == p })
	require.GreaterOrEqual(t, at, 0, "no verdict on %s", p)
	return verdicts[at]
}

// values returns the figures that comparisons use, by name.
func (s *sketch) values() map[string]float64 { return valuesOf(Measure(s.input())) }

func valuesOf(figures measure.Figures) map[string]float64 {
	all := map[string]float64{}
	for _, f := range figures.Values {
		all[f.Name] = f.Value
	}
	return all
}

func TestWhatNoObjectiveMayMiss(t *testing.T) {
	a := instance(1, "1")
	live := func() *sketch { return ephemeralSketch(60).registers("e1", a, 1, 1.1).heartbeats("e1", a, 2, 59) }
	for name, c := range map[string]struct {
		sketch *sketch
		figure Property
		want   string
	}{
		"only the leader's answer is empty": {
			live().allObserve(2, 60, a).reads("e2", "n1", model.ReadLinearizable, 30.1, 30.2), "empty_lists", "1",
		},
		"one answer is slow": {
			live().observes("n1", 2, 10, a).observes("n1", 10, 50).observes("n1", 50, 60, a).
				reads("e2", "n1", model.ReadLocal, 30.1, 37), "live_missing", "40.0 s",
		},
		"a client dies just before the end": {
			live().event("e1", model.ClientSilent, 57.5).allObserve(2, 60, a), "dead_healthy", "at least 2.0 s",
		},
		"a deregistered instance comes back": {
			ephemeralSketch(60).registers("e1", a, 1, 1.1).deregisters("e1", a, 9, 9.1).observes("n1", 2, 9, a).
				observes("n1", 9.5, 20).observes("n1", 20, 50, a).observes("n1", 50, 60), "change_delay", "30.0 s",
		},
	} {
		assert.Equal(t, c.want, c.sketch.impacts()[c.figure], name)
	}
}

func TestSubscribersHaveObjectivesOfTheirOwn(t *testing.T) {
	a := instance(1, "1")
	for limit, want := range map[time.Duration]Outcome{5: Violated, 10: Holds} {
		s := ephemeralSketch(60).registers("e1", a, 9, 10).observes("n1", 2, 40).observes("n1", 40, 60, a).
			receives("s1", 2).receives("s1", 18, a)
		limits := measure.Objectives{ChangeDelay: new(limit * time.Second)}
		s.in.ZoneObjectives = []measure.ZoneObjectives{{Zone: measure.Subscribers, Limits: limits}}
		verdicts, figures := s.accounted(t)
		v := verdictOn(t, verdicts, "change_delay@subscribers")
		assert.Equal(t, want, v.Outcome, v.Reason)
		assert.Contains(t, v.Reason, "8.0 s, for a limit")
		harms := fmt.Sprint(opening.Of(s.in.Run, figures.Paths, figures.Account, 8).Also)
		assert.Equal(t, want == Violated, strings.Contains(harms, "against your objective change_delay@sub"), harms)
		assert.Contains(t, tableOf(s), "subscribers | 1 missing instance for up to 8.0 s at s1")
	}
}

func TestAViewerThatIsStuckHasNotRecovered(t *testing.T) {
	stuck := Incident{Kind: Stuck, Viewers: []string{"n1", "n2"}, From: at(80), To: at(120)}
	stuck.Properties = []Property{NoLoss}
	late := func(node string) Incident {
		return Incident{Kind: Late, Viewers: []string{node}, From: at(90), To: at(110), Properties: []Property{Spread}}
	}
	all := Incidents([]Verdict{{Incidents: []Incident{stuck, late("n1"), late("n3")}}})
	require.Len(t, all, 2)
	assert.Equal(t, []Property{NoLoss, Spread}, all[0].Properties)
	assert.Equal(t, []string{"n3"}, all[1].Viewers)
}

// callLapses returns the stored lapses of calls.
func callLapses(figures measure.Figures) []*account.Lapse {
	isOfLists := func(l *account.Lapse) bool { return !l.IsOfCalls() }
	return slices.DeleteFunc(slices.Clone(figures.Account.Lapses), isOfLists)
}

// window is a period in milliseconds.
type window [2]int64

// windowsAt returns the times of the sketch's stored lapses at some kind of place.
func (s *sketch) windowsAt(place account.Place) (all []window) {
	for _, l := range callLapses(Measure(s.input())) {
		if l.Place == place {
			from, to := l.From.Round(time.Millisecond), l.To.Round(time.Millisecond)
			all = append(all, window{from.Milliseconds(), to.Milliseconds()})
		}
	}
	return all
}

// leaderCutOff has n1 cut off from 10 s to 30 s. n2 takes over, and serves from 12.1 s on.
func leaderCutOff() *sketch {
	return persistentSketch().leadsTerm("n1", 0.5, 2).onLinks(run.KindIsolate, 10, 30, "n1", "n2", "n3").
		leadsTerm("n2", 11.5, 3).allObserve(1, 99).acceptsWrites("n2", 1, 10).failsWrites("n2", 10.3, 12).
		failsWrites("n1", 10.3, 30)
}

func TestOneFailoverHasOneTime(t *testing.T) {
	// Updates come back first, and the next registration only after five seconds.
	s := leaderCutOff().callsOften(model.Update, "n2", 12, 15, model.OK).acceptsWrites("n2", 15, 90)
	s.in.Objectives.WriteOutage = new(time.Second)
	verdicts, figures := s.accounted(t)
	const want = 2100.0
	assert.Equal(t, want, verdictOn(t, verdicts, "write_outage").Objective.Measured.Value)
	assert.Equal(t, want, *figures.Failovers[0].Write)
	assert.Equal(t, want, valuesOf(figures)["persistent_write_unavailable_longest_ms"])
	assert.Equal(t, 2100*time.Millisecond, figures.Paths.Sides[0].Cells[0].Recovery.Length())
	assert.Contains(t, harmsOf(s), "Raft for the clients: no write succeeded for 2.1 s, from 10.0 s to 12.1 s")
}

func TestWhatIsAnOutageOfTheCluster(t *testing.T) {
	killed := func() *sketch {
		return persistentSketch().leadsTerm("n2", 0.5, 2).fault(run.KindKill, 10, 60).acceptsWrites("n2", 1, 20)
	}
	hangs := func(s *sketch, node string, from, to float64) *sketch {
		return s.does("p9", model.Register, node, from, to, model.Unknown, func(r, _ *model.Record) {
			r.Instance = new(instance(9, "1"))
		})
	}
	pinned := func(s *sketch, at float64) *sketch {
		return s.does(model.PinnedPrefix+"n2-writer-1", model.Register, "n2", at, at+0.1, model.OK,
			func(r, _ *model.Record) { r.Instance = new(instance(8, "1")) })
	}
	for name, c := range map[string]struct {
		sketch *sketch
		want   []window
	}{
		"one call to a dead node": {hangs(killed(), "n1", 20, 23).acceptsWrites("n2", 23, 30), nil},
		"and then a long pause":   {hangs(killed(), "n1", 20, 23).acceptsWrites("n2", 28, 30), nil},
		"one long call to it": {
			hangs(killed(), "n1", 20, 40).acceptsWrites("n2", 40, 50), []window{{20e3, 40.1e3}},
		},
		"one call to a running node": {
			hangs(killed(), "n2", 20, 23).acceptsWrites("n2", 23, 30), []window{{20e3, 23.1e3}},
		},
		"a pinned client succeeds meanwhile": {
			pinned(killed().failsWrites("n3", 20, 40), 30.2).acceptsWrites("n2", 40, 50), []window{{20e3, 40.1e3}},
		},
	} {
		assert.Equal(t, c.want, c.sketch.windowsAt(account.AtClients), name)
	}
}

func TestEachOutageHasOneStanding(t *testing.T) {
	failedOver := func() *sketch { return leaderCutOff().acceptsWrites("n2", 12, 90) }
	staleRoute := func() *sketch { return failsWithoutN1(run.KindIsolate, model.Query, 60) }
	for name, c := range map[string]struct {
		sketch *sketch
		judged []Property
		node   string
		want   account.Standing
		excuse string
	}{
		"an election": {failedOver(), []Property{Available}, "n2", account.WithinBound, ""},
		"a minority":  {failedOver(), []Property{Available}, "n1", account.ByDesign, ""},
		"a partial partition": {
			oneLinkCut(persistentSketch()).leadsTerm("n1", 0.5, 2).failsWrites("n2", 50, 60).
				acceptsWrites("n2", 60, 61),
			[]Property{Available}, "n2", account.NotJudged, "",
		},
		"a late recovery": {
			failedOver().failsWrites("n3", 60, 70).acceptsWrites("n3", 70, 72), []Property{Available}, "n3",
			account.Violated, "",
		},
		"the same without a check": {
			failedOver().failsWrites("n3", 60, 70).acceptsWrites("n3", 70, 72), nil, "n3", account.NotJudged, "",
		},
		"a tolerance": {
			staleRoute().tolerating(StaleRoute), []Property{Available}, "n2", account.Excused, "stale-route",
		},
	} {
		_, figures := c.sketch.accounted(t, c.judged...)
		at := slices.IndexFunc(figures.Account.Lapses, func(l *account.Lapse) bool {
			return l.Viewer == c.node && l.IsOfCalls()
		})
		require.GreaterOrEqual(t, at, 0, name)
		assert.Equal(t, c.want, figures.Account.Lapses[at].Standing, name)
		assert.Equal(t, c.excuse, figures.Account.Lapses[at].Tolerance, name)
	}
}

func TestAnExcuseHasTheLengthOfItsOutage(t *testing.T) {
	verdicts, figures := failsWithoutN1(run.KindIsolate, model.Query, 60).tolerating(StaleRoute).accounted(t, Available)
	at := slices.IndexFunc(figures.Account.Lapses, func(o *account.Lapse) bool {
		return o.Standing == account.Excused && o.Viewer == "n2"
	})
	require.GreaterOrEqual(t, at, 0)
	assert.Equal(t, figures.Account.Lapses[at].Length(), verdictOn(t, verdicts, Available).Excused[0].Length)
}

func TestNeverRecoveredNeverPasses(t *testing.T) {
	for _, call := range []model.Call{model.Register, model.Update, model.Query, model.Observe, model.ProbeWrite} {
		for _, named := range [][]Property{{Available}, {OneLeader}} {
			s := persistentSketch().leadsTerm("n1", 0.5, 2).acceptsWrites("n1", 1, 99).
				callsOften(call, "n2", 60, 99, model.Unknown)
			s.in.Run.Details = []byte(`{"load": {}}`)
			verdicts, figures := s.accounted(t, named...)
			assert.True(t, slices.ContainsFunc(figures.Account.Lapses, func(o *account.Lapse) bool {
				return o.Calls.NeverRecovered && o.Standing == account.Violated
			}), call)
			v := verdictOn(t, verdicts, Available)
			assert.Equal(t, Violated, v.Outcome, call)
			assert.False(t, v.AsExpected(), call)
		}
	}
}

func TestOnlyARunThatChecksAvailableSaysNeverRecovered(t *testing.T) {
	for name, c := range map[string]struct {
		scenario, details string
		node              string
		isStuck           bool
	}{
		"a user's file":     {"mine", `{"file": "mine.yaml"}`, "n2", true},
		"a search":          {"explored", `{"file": "saved.json"}`, "n2", false},
		"an experiment":     {"timings", `{}`, "n2", false},
		"behind a balancer": {"mine", `{"file": "mine.yaml"}`, "", true},
	} {
		s := persistentSketch().leadsTerm("n1", 0.5, 2).acceptsWrites("n1", 1, 60).failsWrites(c.node, 60, 99)
		s.in.Run.Scenario = c.scenario
		s.in.Run.Details = []byte(c.details)
		s.in.Run.Expect = map[string]string{string(OneLeader): string(Holds)}
		verdicts, figures := s.accounted(t, OneLeader)
		fails := slices.ContainsFunc(verdicts, func(v Verdict) bool { return v.Outcome == Violated })
		assert.Equal(t, c.isStuck, fails, name)
		assert.Equal(t, c.isStuck, IsNever(valuesOf(figures)["persistent_write_unavailable_total_ms"]), name)
		assert.Equal(t, !c.isStuck, figures.Account.Unjudged != "", name)
	}
}

func TestCallsBehindABalancer(t *testing.T) {
	served := func() *sketch {
		return persistentSketch().leadsTerm("n2", 0.5, 2).allObserve(1, 9).acceptsWrites("", 1, 60)
	}
	verdicts, _ := served().fault(run.KindKill, 10, 0).failsWrites("", 60, 99).accounted(t, Available)
	assert.NotEqual(t, Violated, verdictOn(t, verdicts, Available).Outcome, "they may have gone to the dead node")

	_, figures := served().failsWrites("", 60, 80).acceptsWrites("", 80, 99).accounted(t, Available)
	require.NotEmpty(t, figures.Account.Unjudged)
	assert.Equal(t, account.NotJudged, callLapses(figures)[0].Standing)
}

func TestPollsHideNoOutageOfTheClientsReads(t *testing.T) {
	s := ephemeralSketch(60).allObserve(1, 60).callsOften(model.Query, "n1", 10, 20, model.OK).
		callsOften(model.Query, "n1", 20, 24, model.Fail).callsOften(model.Query, "n1", 24, 30, model.OK)
	s.in.Objectives.ReadOutage = new(2 * time.Second)
	verdicts, _ := s.accounted(t)
	assert.Equal(t, Violated, verdictOn(t, verdicts, "read_outage").Outcome)
}

func TestALimitInsideTheRangeOfAnOutageIsUndecided(t *testing.T) {
	reads := func(s *sketch, from, to float64, outcome model.Phase) *sketch {
		return s.callsOften(model.Query, "n1", from, to, outcome)
	}
	before := func(until float64) *sketch { return reads(ephemeralSketch(60).allObserve(1, 60), 10, until, model.OK) }
	for name, calls := range map[string]func() *sketch{
		"nobody calls after the failures": func() *sketch {
			return reads(reads(before(20), 20, 22, model.Fail), 28, 40, model.OK)
		},
		"nobody calls before the failures": func() *sketch {
			return reads(reads(before(20), 26, 28, model.Fail), 28, 40, model.OK)
		},
	} {
		for limit, want := range map[time.Duration]Outcome{1: Violated, 5: Undecided, 10: Holds} {
			s := calls()
			s.in.Objectives.ReadOutage = new(limit * time.Second)
			verdicts, _ := s.accounted(t)
			v := verdictOn(t, verdicts, "read_outage")
			assert.Equal(t, want, v.Outcome, "%s: %s", name, v.Reason)
			assert.Regexp(t, `^[12]\.\d s to 8\.\d s, for a limit`, v.Reason, name)
		}
	}
}

func TestWhatNobodyObservedMeetsNoObjective(t *testing.T) {
	subject := instance(1, "1")
	// registered has a live instance, and observers that see nothing at n3 from 20 s to 60 s.
	registered := func() *sketch {
		s := ephemeralSketch(100).registers("e1", subject, 1, 1.1).observes("n1", 2, 100, subject).
			observes("n2", 2, 100, subject).observes("n3", 2, 20, subject)
		s.in.Run.Details = []byte(`{"load": {"observe_interval_ns": 500000000}}`)
		s.in.Objectives.LiveMissing = new(10 * time.Second)
		return s
	}
	for name, c := range map[string]struct {
		sketch *sketch
		want   Outcome
		unseen int
	}{
		"nobody polls": {registered().observes("n3", 60, 100, subject), Undecided, 1},
		"the node is down": {
			registered().observes("n3", 60, 100, subject).fault(run.KindKill, 20, 59).on("n3"), Holds, 0,
		},
		"it is starting": {
			registered().observes("n3", 60, 100, subject).fault(run.KindKill, 20, 59).on("n3").
				fault(run.KindRestart, 59, 0).on("n3").with(func(s *run.Injection) { s.Began = at(40) }), Holds, 0,
		},
		"it refuses": {
			registered().callsOften(model.Observe, "n3", 20, 60, model.Fail).observes("n3", 60, 100, subject), Holds, 0,
		},
		"what was seen misses it": {
			registered().observes("n3", 60, 80).observes("n3", 80, 100, subject), Violated, 1,
		},
	} {
		verdicts, figures := c.sketch.accounted(t)
		v := verdictOn(t, verdicts, "live_missing")
		assert.Equal(t, c.want, v.Outcome, "%s: %s", name, v.Reason)
		assert.Len(t, figures.Account.Unobserved, c.unseen, name)
	}

	verdicts, _ := registered().observes("n3", 60, 100, subject).fault(run.KindIsolate, 15, 70).
		onLinks(run.KindPartition, 20, 59, "n3", "clients").accounted(t)
	assert.Contains(t, verdictOn(t, verdicts, "live_missing").Reason, `; "partition n1" at 20.0 s kept the observers`)
}

func TestAZoneThatWasGivenNoClientsIsNoSide(t *testing.T) {
	const east = `{"name": "east", "clients": {"persistent_clients": 1}}`
	for zones, want := range map[string]Outcome{
		``: Undecided,
		east + `, {"name": "west", "clients": {"subscribers": 1}}`: Undecided,
		east + `, {"name": "west", "clients": {}}`:                 Holds,
		east: Holds,
	} {
		s := persistentSketch().registers("p1", instance(1, "1"), 1, 1.1)
		s.in.Run.Details = []byte(`{"load": {"zones": [` + zones + `]}}`)
		s.in.Run.Machines = []run.Machine{
			{Name: "n1", Role: "node", Zone: "east"}, {Name: "w1", Role: "workload", Zone: "east", Beside: "n1"},
			{Name: "n2", Role: "node", Zone: "west"}, {Name: "w2", Role: "workload", Zone: "west", Beside: "n2"},
		}
		s.in.Run.Clients = map[string][]string{"w1": {"p1"}}
		s.in.Objectives.WriteOutage = new(10 * time.Second)
		verdicts, _ := s.accounted(t)
		v := verdictOn(t, verdicts, "write_outage")
		assert.Equal(t, want, v.Outcome, "%s: %s", zones, v.Reason)
	}
}

func TestAnInstanceStopsBeingMissingWithItsDeregistration(t *testing.T) {
	subject := instance(1, "1")
	s := ephemeralSketch(100).registers("e1", subject, 1, 1.1).deregisters("e1", subject, 31, 31.1).
		observes("n1", 2, 20, subject).observes("n1", 20, 31).observes("n1", 35, 100)
	figures := Measure(s.input())
	assert.InDelta(t, 11, valuesOf(figures)["missing_instance_seconds"], 0.1)
	assert.InDelta(t, 11, figures.Account.Harms[0].Length.Seconds(), 0.1)
}

func TestWhichHarmsOverlapWrongClocks(t *testing.T) {
	clocks := func(s *sketch) string {
		in := s.input()
		figures := Measure(in)
		return fmt.Sprint(opening.Of(in.Run, figures.Paths, figures.Account, 0).Clocks)
	}
	failsAt40 := func() *sketch {
		return persistentSketch().acceptsWrites("n2", 1, 40).failsWrites("n2", 40, 42).acceptsWrites("n2", 42, 99)
	}
	assert.Regexp(t, `1 event overlaps .* Raft at n2: 4 writes failed within 2.1 s, from 40.0 s`,
		clocks(failsAt40().fault(run.KindClockFreeze, 10, 90)))
	assert.Contains(t, clocks(failsAt40().fault(run.KindClockFreeze, 10, 30)), "no call in the table failed")
	assert.Equal(t, "[]", clocks(failsAt40()))
}
