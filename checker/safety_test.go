package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// leadsTerm logs that a node became leader.
func (s *sketch) leadsTerm(node string, t, term float64) *sketch {
	return s.logs(t, node, run.EventRaftState, map[string]any{"state": "leader", "term": term})
}

func TestAPromiseIsJudgedWhateverTheScenarioExpects(t *testing.T) {
	const absent Outcome = ""
	for name, c := range map[string]struct {
		details  string
		expected map[Property]Outcome
		want     Outcome
	}{
		"promised":     {`{"promised": ["durable"]}`, map[Property]Outcome{Running: Holds}, Violated},
		"not promised": {`{"promised": ["pushed"]}`, map[Property]Outcome{Running: Holds}, absent},
		"ignored": {
			`{"promised": ["durable"], "ignore": ["durable"]}`, map[Property]Outcome{Running: Holds}, absent,
		},
		"lists are expected to be wrong": {
			`{"promised": ["durable"]}`, map[Property]Outcome{Pushed: Violated}, Violated,
		},
		"data is expected to be lost": {
			`{"promised": ["durable", "linearizable"]}`, map[Property]Outcome{Linearizable: Violated}, absent,
		},
	} {
		t.Run(name, func(t *testing.T) {
			lost := persistentSketch().registers("c1", instance(1, "1"), 1, 2).allObserve(60, 70)
			lost.in.Run.Details = []byte(c.details)
			got := absent
			for _, v := range Judge(t.Context(), lost.input(), c.expected) {
				if v.Property == Durable {
					got = v.Outcome
					require.False(t, v.AsExpected())
				}
			}
			require.Equal(t, c.want, got)
		})
	}
}

func TestSafetyChecksAreOnByDefault(t *testing.T) {
	const absent Outcome = ""
	type change func(*sketch)
	twoLeaders := func(s *sketch) { s.leadsTerm("n1", 1, 2).leadsTerm("n2", 20, 2) }
	leak := func(s *sketch) { s.observes("n1", 70, 71, instance(9, "1")) }
	malformed := func(s *sketch) {
		s.does("c1", model.Query, "n1", 5, 6, model.Fail, func(_, r *model.Record) { r.Malformed = true })
	}
	sends := func(s *sketch) { s.does("c1", model.Send, "n1", 5, 6, model.OK, func(_, _ *model.Record) {}) }
	polled := func(s *sketch) {
		s.in.Run.Stage = "live"
		s.in.Events[1].Attributes["by"] = "muster"
	}
	wiped := func(t float64) change { return func(s *sketch) { s.fault(run.KindWipeDisk, t, t+1) } }
	traits := func(t run.Traits) change { return func(s *sketch) { s.in.Run.Traits = &t } }
	option := func(key, value string) change {
		return func(s *sketch) { s.in.Run.Options = map[string]string{key: value} }
	}
	ignored := func(s *sketch) { s.in.Run.Details = []byte(`{"ignore": ["one-leader"]}`) }
	for name, c := range map[string]struct {
		property Property
		changes  []change
		want     Outcome
	}{
		"no exit":            {Running, nil, Holds},
		"a target":           {Running, []change{option("target", "n1")}, absent},
		"nothing is decided": {Running, []change{func(s *sketch) { s.records = nil }}, absent},
		"no terms":           {OneLeader, nil, absent},
		"two leaders":        {OneLeader, []change{twoLeaders}, Violated},
		"in another system":  {OneLeader, []change{twoLeaders, option(run.OptionRegistry, "etcd")}, Violated},
		"after a wipe":       {OneLeader, []change{twoLeaders, wiped(10)}, Holds},
		"before a wipe":      {OneLeader, []change{twoLeaders, wiped(30)}, Violated},
		"a polled term":      {OneLeader, []change{twoLeaders, polled}, Holds},
		"a term from a log":  {OneLeader, []change{twoLeaders, polled, traits(run.Traits{LogsTerms: true})}, Violated},
		"ignored":            {OneLeader, []change{twoLeaders, ignored}, absent},
		"a leak":             {Scoped, []change{leak}, Violated},
		"unpromised":         {Scoped, []change{leak, traits(run.Traits{Unpromised: []string{"scoped"}})}, absent},
		"a script's request": {Scoped, []change{leak, sends}, absent},
		"a malformed answer": {WellFormed, []change{malformed}, Violated},
	} {
		t.Run(name, func(t *testing.T) {
			s := persistentSketch().registers("c1", instance(1, "1"), 1, 2).allObserve(60, 70, instance(1, "1"))
			s.in.Run.Details = []byte(`{"load": {}}`)
			for _, change := range c.changes {
				change(s)
			}
			got := absent
			for _, v := range Judge(t.Context(), s.input(), map[Property]Outcome{Durable: Holds}) {
				if v.Property == c.property {
					got = v.Outcome
					require.Equal(t, Holds, v.Expected)
				}
			}
			require.Equal(t, c.want, got)
		})
	}
}
