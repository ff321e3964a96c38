package checker

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/checker/history"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// busy returns a sketch that claims to test persistent writes and linearizable reads, with that many successes of each.
func busy(each int) *sketch {
	s := persistentSketch()
	for i := range each {
		t := float64(i) / 10
		s.registers("c1", instance(1, "1"), t, t+0.01).lists("c2", t, t+0.01, instance(1, "1"))
	}
	s.in.Run.Expect = map[string]string{string(Linearizable): string(Holds)}
	return s
}

func (s *sketch) sometimes(conditions ...history.Condition) *sketch {
	s.in.Sometimes = conditions
	return s
}

func (s *sketch) claiming(property Property) *sketch {
	s.in.Run.Expect[string(property)] = string(Holds)
	return s
}

func on(stage string, s *sketch) *sketch {
	s.in.Run.Stage = stage
	return s
}

// under gives a sketch a scenario.
func under(details string, s *sketch) *sketch {
	s.in.Run.Details = []byte(details)
	return s
}

// The clients of busy(50) stop at 5 s.
func TestACallMustMeetAFault(t *testing.T) {
	a := instance(1, "1")
	late := func(s *sketch) *sketch { return s.lists("c2", 30, 30.1, a) }
	for name, c := range map[string]struct {
		sketch *sketch
		met    bool
	}{
		"calls during a cut":          {busy(50).fault("isolate", 4, 20), true},
		"calls before a cut":          {busy(50).fault("isolate", 10, 20), false},
		"a call after a cut":          {late(busy(50).fault("isolate", 10, 20)), false},
		"a call that waits for a cut": {busy(50).fault("isolate", 10, 20).lists("c2", 9, 11, a), true},
		"only observers":              {busy(50).fault("isolate", 10, 20).observes("n1", 0, 99, a), false},
		"heartbeats":                  {busy(50).fault("isolate", 10, 20).heartbeats("c3", a, 1, 100), true},
		"one fault of two":            {busy(50).fault("isolate", 1, 2).fault("isolate", 10, 20), true},
		"a clock that stays wrong":    {late(busy(50).fault("clock-jump", 10, 0)), true},
		"soon after a reset":          {late(busy(50).fault("reset-connections", 20, 20)), true},
		"long after a reset":          {late(busy(50).fault("reset-connections", 6, 6)), false},
		"soon after a restart":        {late(busy(50).fault("kill", 19, 20)), true},
		"long after bit rot":          {late(busy(50).fault("bit-rot", 6, 6)), true},
	} {
		for _, expected := range []map[Property]Outcome{{Exercised: Holds}, nil} {
			v := Judge(t.Context(), c.sketch.input(), expected)[0]
			assert.Equal(t, c.met, v.Outcome == Holds, "%s: %v", name, v)
			assert.Equal(t, !c.met, v.Cause == CauseFaultUnmet, name)
		}
	}
	one := busy(50).fault("isolate", 1, 2).fault("isolate", 10, 20)
	assert.Contains(t, Judge(t.Context(), one.input(), nil)[0].Reason, "no client call met isolate n1 at 10.000 s")
}

func TestARestartAloneTestsNothing(t *testing.T) {
	restart := run.Injection{At: at(3), Kind: run.KindRestart, Text: "restart n2", Skipped: "n2 has no fault"}
	for name, c := range map[string]struct {
		sketch *sketch
		want   Outcome
		count  int
	}{
		"alone":          {busy(50), Undecided, 2},
		"beside a fault": {busy(50).fault("isolate", 1, 2), Holds, 3}, // with running
	} {
		in := under("{}", c.sketch).input()
		in.Plan.Injections = append(in.Plan.Injections, restart)
		verdicts := Judge(t.Context(), in, map[Property]Outcome{Linearizable: Holds})
		assert.Len(t, verdicts, c.count, name)
		for _, v := range verdicts {
			assert.Equal(t, c.want, v.Outcome, "%s: %v", name, v)
		}
	}
}

func TestExercised(t *testing.T) {
	a := instance(1, "1")
	withoutEffect := func(s *sketch) *sketch {
		s.in.Plan.Injections[0].HadEffect, s.in.Plan.Injections[0].Evidence = false, "no packet dropped"
		return s
	}
	skippedLive := func(cause run.SkipCause, text string) *sketch {
		s := on("live", skippedFor(busy(50).fault("clock-jump", 1, 2), text).fault("isolate", 3, 4))
		s.in.Plan.Injections[0].SkipCause = cause
		return s
	}
	unsupported := func() *sketch {
		s := skippedFor(busy(50).fault("clock-jump", 1, 2), "it has no clocks")
		s.in.Plan.Injections[0].SkipCause = run.SkipUnsupported
		return s
	}
	const firstOptional = `{"plan": [{"fault": {"optional": true}}, {}]}`
	interrupted := busy(50)
	interrupted.in.Run.Interrupted = "n2 ended with status 2"
	differing := busy(50).sometimes(history.ViewsDiffered)
	differing.ephemeral = true
	differing.observes("n1", 1, 9, a).observes("n2", 1, 9)
	differing.observes("n1", 95, 99)
	identical := busy(50).sometimes(history.ViewsDiffered)
	identical.ephemeral = true
	identical.observes("n1", 1, 9, a).observes("n2", 1, 9, a).observes("n1", 95, 99, a)
	leaderOf := func(s *sketch, node string, t float64) *sketch {
		return s.logs(t, node, run.EventRaftState, map[string]any{"state": "leader", "term": 2.0})
	}
	checkExamples(t, Exercised, []example{
		{"enough", busy(50), Holds, "100 operations succeeded"},
		{"too few operations", busy(49), Undecided, "98 operations succeeded, fewer than 100"},
		{"too few of a kind", busy(60).claiming(Expiry), Undecided,
			"0 operations of kind beat succeeded, fewer than 10"},
		{"observers are no traffic", busy(49).observes("n1", 0, 99, a), Undecided, "98 operations"},
		{"beats are counted apart", busy(49).heartbeats("c3", a, 1, 100), Undecided, "98 operations"},
		{"a fault had an effect", busy(50).fault("isolate", 1, 2), Holds, "1 fault had an effect"},
		{"what heals is no fault", busy(50).fault("isolate", 1, 2).fault("heal", 2, 2), Holds, "1 fault had an effect"},
		{"a fault had no effect", withoutEffect(busy(50).fault("isolate", 1, 2)), Undecided,
			"isolate n1 at 1.000 s had no effect: no packet dropped"},
		{"an optional fault had no effect", under(firstOptional,
			withoutEffect(busy(50).fault("isolate", 1, 2).fault("isolate", 3, 4))), Holds,
			"1 of 2 faults had an effect"},
		{"another fault is optional", under(`{"plan": [{}, {"fault": {"optional": true}}]}`,
			withoutEffect(busy(50).fault("isolate", 1, 2).fault("isolate", 3, 4))), Undecided, "had no effect"},
		{"only an optional fault, which had no effect",
			under(firstOptional, withoutEffect(busy(50).fault("isolate", 1, 2))),
			Undecided, "none of the scenario's faults had an effect"},
		{"a condition may fail because of the nodes", under(`{"load": {}}`, busy(50).sometimes(history.MemberDown)),
			Undecided, "no fault of this run provoked it; to decide it, add such a fault to plan"},
		{"the cause excuses a skipped fault", skippedLive(run.SkipUnsupported, "reworded"), Holds, "1 of 2 faults"},
		{"its text does not", skippedLive(run.SkipNoTarget, "unsupported"), Undecided, "was not injected"},
		{"a stage could inject no fault", on("live", unsupported()), Undecided, "none of the scenario's faults"},
		{"the simulated stage can inject any", on("simulated", unsupported()),
			Undecided, "clock-jump n1 at 1.000 s was not injected: it has no clocks"},
		{"nobody played the role",
			on("simulated", skippedFor(busy(50).fault("isolate", 1, 2), "no node says that it leads")),
			Undecided, "isolate n1 at 1.000 s was not injected: no node says that it leads"},
		{"nobody played the role, live", on("live",
			skippedFor(busy(50).fault("isolate", 1, 2), "no node says that it leads")), Undecided, "was not injected"},
		{"there was nothing to heal", on("simulated",
			skippedFor(busy(50).fault("heal", 1, 2), "the network does not suffer from anything")), Holds, "0 faults"},
		{"observers to the end", busy(50).observes("n1", 0, 92, a), Holds, ""},
		{"the workload hung", busy(50).observes("n1", 0, 34, a), Undecided,
			"fell silent at 33.510 s, although the run continued until 100.000 s"},
		{"the run was interrupted", interrupted, Undecided, "n2 ended with status 2"},
		{"the leader changed", leaderOf(leaderOf(busy(50).sometimes(history.LeaderChanged), "n1", 1), "n2", 2),
			Holds, "1 condition occurred"},
		{"the leader was elected again", leaderOf(leaderOf(busy(50).sometimes(history.LeaderChanged), "n1", 1), "n1",
			2),
			Undecided, "1 node logged becoming leader"},
		{"a write was refused",
			busy(50).sometimes(history.WriteRefused).writes("c1", model.Register, a, 8, 9, model.Fail), Holds, ""},
		{"a write was left open", busy(50).sometimes(history.WriteRefused).mayRegister("c1", a, 8), Holds, ""},
		{"no write was refused", busy(50).sometimes(history.WriteRefused), Undecided, "write-refused did not occur"},
		{"a member was down", busy(50).sometimes(history.MemberDown).
			logs(1, "n1", run.EventMemberState, map[string]any{"state": "DOWN"}), Holds, ""},
		{"a member was only suspicious", busy(50).sometimes(history.MemberDown).
			logs(1, "n1", run.EventMemberState, map[string]any{"state": "SUSPICIOUS"}), Undecided, "DOWN"},
		{"an instance expired",
			busy(50).sometimes(history.InstanceExpired).logs(1, "n1", run.EventInstanceExpired, nil), Holds, ""},
		{"no instance expired", busy(50).sometimes(history.InstanceExpired), Undecided,
			"no node expired a silent instance"},
		{"a snapshot was loaded",
			busy(50).sometimes(history.SnapshotLoaded).logs(1, "n1", run.EventDistroLoaded, nil), Holds, ""},
		{"no snapshot was loaded", busy(50).sometimes(history.SnapshotLoaded), Undecided, "snapshot"},
		{"views differed", differing, Holds, ""},
		{"views did not differ", identical, Undecided, "views-differed did not occur"},
		{"an unknown condition", busy(50).sometimes("moon-full"), Undecided, "unknown condition; this build supports"},
	})
}

func TestAWatchWhoseNodeNeverReturnsIsUndecided(t *testing.T) {
	for until, want := range map[float64]Outcome{3: Holds, 0: Undecided} {
		for _, expected := range []map[Property]Outcome{{Exercised: Holds}, {Scoped: Holds}} {
			verdicts := Judge(t.Context(), on("live", busy(50).fault(run.KindOutage, 1, until)).input(), expected)
			at := slices.IndexFunc(verdicts, func(v Verdict) bool { return v.Property == Exercised })
			assert.Equal(t, want, verdicts[at].Outcome, verdicts[at].Reason)
		}
	}
}
