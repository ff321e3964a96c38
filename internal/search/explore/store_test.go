package explore

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// ownCase is a Space.OwnCase. Odd seeds have one node, no network faults, and runs of over ten minutes.
func ownCase(seed uint64) scenarios.Scenario {
	s := scenarios.Scenario{
		Name: "store", Claim: "It keeps its keys.", Profiles: []scenarios.Profile{"store"},
		Cluster: scenarios.Nodes(1), Lasts: 11 * time.Minute,
		Load: model.Load{
			Store: model.Keys, PersistentClients: 4, PersistentServices: 4, OperationsPerSecond: 8,
			Timeout: time.Second, WarmUp: 3 * time.Second, Stop: 20 * time.Second, ObserveInterval: 2 * time.Second,
		},
		Draw: &scenarios.Draw{From: 6 * time.Second, Until: 22 * time.Second, Kinds: []run.Kind{run.KindKill}},
		Expect: scenarios.Expect{
			verdict.Stored: verdict.Holds, verdict.Running: verdict.Holds, verdict.Exercised: verdict.Holds,
		},
	}
	if seed%2 == 0 {
		s.Cluster, s.Lasts, s.Expect[verdict.Alike] = scenarios.Nodes(3), time.Minute, verdict.Holds
		s.Draw.Kinds = append(s.Draw.Kinds, run.KindPartition)
	}
	return s
}

func TestTheCasesOfAStoreHaveOnlyItsFaults(t *testing.T) {
	s := dry(Options{Space: Space{OwnCase: ownCase, Ignored: []verdict.Property{verdict.Alike}}})
	random := rand.New(rand.NewPCG(1, 1))
	for _, nodes := range []int{1, 3, 1, 3} {
		var first Case
		for first.Scenario.Cluster.Nodes != nodes {
			first = s.fresh(random)
		}
		parent := pretend(s.improve(first, random), "a")
		parent.Moments[0].Node = 1
		cases := []Case{parent.Case}
		for _, b := range s.variations(t, parent) {
			cases = append(cases, b.Case)
		}
		require.Len(t, cases, 2, "one variation for the one moment")
		for _, c := range cases {
			want := ownCase(c.Seed)
			for _, step := range c.Scenario.Plan {
				require.GreaterOrEqual(t, step.At, want.Draw.From)
				require.LessOrEqual(t, step.At, want.Draw.Until)
				if kind := step.Fault.Kind; !kind.Ends() && kind != run.KindSlowDisk { // all syncs may take time
					require.Contains(t, want.Draw.Kinds, kind)
				}
			}
			want.Plan, want.Draw = c.Scenario.Plan, nil
			want.Expect = scenarios.Expect{verdict.Stored: verdict.Holds, verdict.Running: verdict.Holds}
			require.Equal(t, want, c.Scenario)
			require.Equal(t, nodes, c.Scenario.Cluster.Nodes, "a cheaper cluster must not crowd out the others")
		}
		line, err := json.Marshal([]Entry{parent})
		require.NoError(t, err)
		read, err := newCorpus().Decode(line)
		require.NoError(t, err)
		require.Equal(t, parent.Case, read[0].Case)
		_, err = newCorpus().Decode(bytes.ReplaceAll(line, []byte(`"kinds":["kill"`), []byte(`"kinds":["heal"`)))
		require.Error(t, err)
	}
}

func TestStoresIgnoreOnlyTheirOwnProperties(t *testing.T) {
	for want, ignored := range map[string][]verdict.Property{
		`cannot ignore "durable"; choose one of `: {verdict.Durable},
		`cannot ignore "running"`:                 {verdict.Running},
		"all properties are ignored":              {verdict.Stored, verdict.Alike, verdict.OneLeader},
	} {
		require.ErrorContains(t, Space{OwnCase: ownCase, Ignored: ignored}.Validate(), want)
	}
	require.NoError(t, Space{OwnCase: ownCase, Ignored: []verdict.Property{verdict.Alike}}.Validate())
}

func TestASearchForABugRunsItsScenarioWithOneSeedAfterAnother(t *testing.T) {
	scenario := ownCase(2)
	s := dry(Options{Seed: 7, Space: Space{
		OwnCase:  func(uint64) scenarios.Scenario { return scenario },
		ShowsBug: func(verdict.Verdict) bool { return false },
	}})
	for number := range 2 * len(usualCycle) {
		r := s.planned(number)
		require.Equal(t, round{trunk: Case{Scenario: scenario, Seed: 7 + uint64(number), Special: bugCase}}, r)
		require.NoError(t, r.trunk.validate())
	}
}

func TestAnotherFailureDoesNotHideTheBug(t *testing.T) {
	c := newCorpus()
	for _, showsBug := range []bool{false, true} {
		failure := &Failure{Property: verdict.Watched, Cause: "wrong-data", ShowsBug: showsBug}
		require.NoError(t, c.Record([]Entry{{Case: small(nil, writers), Failure: failure}}))
	}
	require.Len(t, c.progress().Findings, 2)
}
