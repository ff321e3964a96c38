package checker

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/story"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// narrativeOf judges one property of a story and returns the resulting narrative.
func narrativeOf(s *sketch, property Property) string {
	return partOf(s, property, func(story.Sentence) bool { return true })
}

// partOf is like narrativeOf, but returns only some sentences.
func partOf(s *sketch, property Property, wanted func(story.Sentence) bool) string {
	in := s.input()
	var text []string
	for _, one := range Tell(in, Judge(context.Background(), in, map[Property]Outcome{property: Holds})) {
		if wanted(one) {
			text = append(text, one.Text)
		}
	}
	return strings.Join(text, " ")
}

func aboutEvents(s story.Sentence) bool {
	return s.About != story.AboutClients && s.About != story.AboutSummary && s.Property == ""
}

func TestStoryDescribesTheFailure(t *testing.T) {
	led := func(s *sketch) *sketch {
		return s.logs(1, "n1", run.EventRaftState, map[string]any{"state": "leader"}).
			logs(15.5, "n1", run.EventRaftState, map[string]any{"state": "follower"}).
			logs(16.2, "n2", run.EventRaftState, map[string]any{"state": "leader"})
	}
	unrecovered := func() *sketch {
		a := instance(1, "1")
		return ephemeralSketch(60).registers("e1", a, 1, 1.1).heartbeats("e1", a, 20, 55).
			allObserve(1.5, 18, a).allObserve(18, 60, sick(a))
	}
	busy := persistentSketch().fault(run.KindPause, 2, 40)
	for at := 10.0; at < 20; at++ {
		busy.fault(run.KindIsolate, at, at+0.5)
	}
	for name, c := range map[string]struct {
		sketch   *sketch
		property Property
		want     []string
	}{
		"a snapshot that takes a write back": {
			persistentSketch().registers("c4", instance(7, "1"), 15.3, 15.4).
				logs(5, "n1", run.EventRaftSnapshot, map[string]any{"state": "restored"}).
				logs(30, "n1", run.EventRaftSnapshot, map[string]any{"state": "restored"}).allObserve(31, 100),
			Durable, []string{"n1 restored a snapshot at 30.0 s."},
		},
		"other nodes that restored a snapshot": {
			persistentSketch().registers("c4", instance(7, "1"), 15.3, 15.4).
				logs(20, "n3", run.EventRaftSnapshot, map[string]any{"state": "restored"}).
				logs(30, "n1", run.EventRaftSnapshot, map[string]any{"state": "restored"}).allObserve(31, 100),
			Durable, []string{"n3 restored a snapshot at 20.0 s. n1 restored a snapshot at 30.0 s."},
		},
		"a loss between two lists that are far apart": {
			persistentSketch().registers("c4", instance(7, "1"), 15.3, 15.4).
				observes("n1", 15.5, 18, instance(7, "1")).allObserve(31, 100),
			Durable, []string{"n1 listed that version until 17.5 s (not at 31.0 s);"},
		},
		"a registration that does not spread": {
			ephemeralSketch(90).fault(run.KindCrash, 10, 80).on("n3").registers("c1", instance(1, "1"), 20, 20.1).
				observes("n2", 20, 40, instance(1, "1")).observes("n2", 40, 45),
			Spread, []string{"n1 acknowledged c1's registration of 10.0.0.1:80 at 20.1 s;"},
		},
		"a sync that failed": {
			ephemeralSketch(60).fault(run.KindIsolate, 4, 10).registers("e1", instance(1, "1"), 5, 5.1).
				logs(0, "n2", run.EventNodeStart, map[string]any{"node": "10.0.0.2:8848"}).
				logs(2, "n1", run.EventDistroSyncFailed, map[string]any{"target": "10.0.0.2:8848"}).
				logs(12, "n1", run.EventDistroSyncFailed, map[string]any{"target": "10.0.0.2:8848"}).
				logs(13, "n1", run.EventDistroSyncFailed, map[string]any{"target": "10.0.0.3:8848"}).
				observes("n1", 6, 60, instance(1, "1")).observes("n2", 6, 60).observes("n3", 6, 60, instance(1, "1")),
			Converged, []string{
				"n1 acknowledged e1's registration of 10.0.0.1:80 at 5.1 s;",
				"A sync from n1 to n2 failed at 12.0 s. The nodes disagree",
			},
		},
		"a long fault behind many short ones": {
			busy.registers("c4", instance(7, "1"), 15.3, 15.4).allObserve(41, 100),
			Durable, []string{"n1 was paused from 2.0 s to 40.0 s.", "n1 was cut off from the other nodes from 15.0 s"},
		},
		"a write that was acknowledged and is gone": {
			led(persistentSketch()).fault(run.KindIsolate, 15, 36).registers("c4", instance(7, "1"), 15.3, 15.4).
				observes("n1", 15.5, 36, instance(7, "1")).observes("n1", 36, 100).observes("n2", 15.5, 100).
				observes("n3", 15.5, 100),
			Durable, []string{
				"n1 became leader at 1.0 s. n1 was cut off from the other nodes from 15.0 s to 36.0 s. " +
					"n1 stepped down at 15.5 s. n2 was elected at 16.2 s.",
				"n1 acknowledged c4's registration of 10.0.0.7:80 at 15.4 s; n1 listed that version until 35.5 s; " +
					"n2 and n3 never listed that version after that.",
			},
		},
		"a client that fell silent": {
			ephemeralSketch(100).registers("e1", instance(1, "1"), 1, 1.1).heartbeats("e1", instance(1, "1"), 5, 20).
				allObserve(2, 100, instance(1, "1")),
			NoGhost, []string{
				"e1 sent the last sign of life for 10.0.0.1:80 at 20.0 s, so it must be gone by 58.0 s; " +
					"n1, n2 and n3 listed it until the end.",
			},
		},
		"an expiry that comes too early": {
			ephemeralSketch(43).registers("e1", instance(1, "1"), 1, 1.1).heartbeats("e1", instance(1, "1"), 5, 20).
				logs(39.9, "n2", run.EventInstanceExpired, map[string]any{
					"service": ephemeralSketch(0).service.String(), "instance": "10.0.0.1:80#DEFAULT",
					"silent_ms": 19900.0,
				}).allObserve(2, 42, instance(1, "1")).allObserve(42, 43),
			Expiry, []string{
				"e1 sent the last sign of life for 10.0.0.1:80 at 20.0 s; n1, n2 and n3 listed it until 41.5 s. " +
					"n2 expired it at 39.9 s, after measuring 19.9 s without a heartbeat.",
			},
		},
		"an instance that does not recover": {
			unrecovered(), NoLoss, []string{
				"none of its heartbeats was acknowledged from 1.1 s until 20.0 s; " +
					"n1, n2 and n3 listed it until 17.5 s, as unhealthy from 18.0 s until the end.",
				"lists 10.0.0.1:80#DEFAULT with ",
				"unhealthy, although its client is alive: e1's last heartbeat, at 25.000 s, was acknowledged.",
			},
		},
		"an expiry between heartbeats": {
			unrecovered(), Expiry, []string{"although its heartbeats were acknowledged until 55.010 s."},
		},
		"one node that differs from the others": {
			ephemeralSketch(60).registers("e1", instance(1, "2"), 1, 1.1).observes("n1", 2, 60, with(instance(1, "1"))).
				observes("n2", 2, 60, with(instance(1, "2"))).observes("n3", 2, 60, with(instance(1, "2"))),
			Converged, []string{`n2 lists weight 1 {version: "2"}, but n1 lists weight 1 {version: "1"}`},
		},
		"a write that only a client saw": {
			persistentSketch().registers("a", instance(1, "1"), 10, 11).allObserve(16, 100).
				reads("b", "n3", model.ReadLinearizable, 12, 12.1, instance(1, "1")).
				reads("c", "n3", model.ReadLinearizable, 14, 15),
			Linearizable, []string{
				"n1 and n2 never listed that version after that; n3 listed that version at 12.1 s (not at 15.0 s).",
				"The list that n3 returned to c at 15.0 s lacked it.",
			},
		},
		"a deregistration that a list ignores": {
			persistentSketch().registers("a", instance(1, "1"), 10, 11).
				writes("a", model.Deregister, instance(1, "1"), 12, 13, model.OK).
				reads("c", "n3", model.ReadLinearizable, 14, 15, instance(1, "1")),
			Linearizable, []string{"The list that n3 returned to c at 15.0 s still had it."},
		},
		"a leader that crashed gave nothing up": {
			led(persistentSketch()).fault(run.KindCrash, 10, 15.5).allObserve(20, 100),
			Durable, []string{"n1 lost power at 10.0 s and stayed down until 15.5 s. n2 was elected"},
		},
		"a list that has no place": {
			persistentSketch().registers("a", instance(1, "1"), 10, 11).registers("b", instance(1, "2"), 12, 13).
				lists("c", 14, 15, instance(1, "1")),
			Linearizable, []string{
				`These 3 operations have no valid order: A, register 10.0.0.1:80 weight 1 {version: "1"} by a`,
				"Their timing puts A before B and B before C.",
				`In any order that begins ABC, C would show 10.0.0.1:80 weight 1 {version: "2"}.`,
			},
		},
		"a list that goes back behind another": {
			persistentSketch().registers("z", instance(2, "1"), 1, 2).registers("a", instance(1, "1"), 10, 20).
				lists("b", 11, 12, instance(1, "1"), instance(2, "1")).lists("c", 14, 15, instance(2, "1")),
			Linearizable, []string{
				"These 3 operations have no valid order", "by c, which lacks 10.0.0.1:80 (14.000–15.000 s).",
				"Their timing puts B before C.",
				`In any order that begins ABC, C would show 10.0.0.1:80 weight 1 {version: "1"}.`,
				"In any order that begins B, B would lack 10.0.0.1:80.",
			},
		},
		"two lists that saw two writes in different orders": {
			persistentSketch().registers("z", instance(3, "1"), 1, 2).lists("z", 3, 4, instance(3, "1")).
				registers("a", instance(1, "1"), 10, 20).registers("b", instance(2, "1"), 11, 20).
				lists("c", 12, 15, instance(1, "1"), instance(3, "1")).
				lists("d", 13, 16, instance(2, "1"), instance(3, "1")),
			Linearizable, []string{
				"These 4 operations have no valid order: A, register 10.0.0.1:80",
				"In any order that begins ABC or BAC or BDAC, C would show 10.0.0.1:80",
				"In any order that begins D, D would lack 10.0.0.1:80 and 10.0.0.2:80.",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			text := narrativeOf(c.sketch, c.property)
			for _, want := range c.want {
				require.Contains(t, text, want)
			}
		})
	}
}

func TestStoryKeepsTheDecisiveEvents(t *testing.T) {
	kept := instance(7, "1")
	s := persistentSketch().registers("c4", kept, 5, 5.1).observes("n1", 6, 100, kept).observes("n2", 6, 100, kept).
		observes("n3", 6, 10, kept).observes("n3", 10, 100).
		logs(9.9, "n3", run.EventRaftSnapshot, map[string]any{"state": "restored"})
	for at := 11.0; at < 31; at++ {
		s.fault(run.KindPause, at, at+0.5).
			logs(at, "n2", run.EventRaftSnapshot, map[string]any{"state": "restored"})
	}
	in := s.input()
	var sentences []string
	for _, one := range Tell(in, Judge(t.Context(), in, map[Property]Outcome{Durable: Holds})) {
		sentences = append(sentences, one.About+string(one.Property)+": "+one.Text)
	}
	require.Len(t, sentences, 8, sentences)
	require.Equal(t, []string{
		"summary: From 10.0 s until the end, 1 persistent instance was missing at n3, for up to 89.5 s.",
		"summary: Before that, n3 restored a snapshot at 9.9 s.",
	}, sentences[:2])
	require.Regexp(t, `^durable: n1 acknowledged c4's .* n3 does not list 10.0.0.7:80`, sentences[3])
	require.Equal(t, []string{
		"n3: n3 restored a snapshot at 9.9 s.",
		": The timeline also has, between 11.0 s and 30.0 s: 20 pause faults (n1), 20 snapshot restores (n2).",
	}, sentences[6:])
}

func TestStoryHasTheEvidenceOfEveryViolation(t *testing.T) {
	s := persistentSketch()
	var verdicts []Verdict
	for i, property := range Properties {
		s.registers("c4", instance(i/2+1, "1"), 5, 5.1)
		verdicts = append(verdicts, Verdict{Property: property, Outcome: Violated, Evidence: []Evidence{
			{T: at(20), Text: "the best of " + string(property), Service: &s.service,
				Instance: instance(i/2+1, "1").Key().String()},
			{T: at(21), Text: "the second best"},
		}})
	}
	sentences := slices.DeleteFunc(Tell(s.input(), verdicts), func(s story.Sentence) bool { return s.Property == "" })
	require.Len(t, sentences, len(Properties))
	for i, property := range Properties {
		require.Equal(t, property, sentences[i].Property)
		require.Contains(t, sentences[i].Text, "the best of "+string(property))
	}
}

func TestStoryDescribesSteps(t *testing.T) {
	step := func(from, to float64, kind run.Kind, text string, machines ...string) run.Injection {
		return run.Injection{At: at(from), Until: at(to), Kind: kind, Text: text, Machines: machines, HadEffect: true}
	}
	for want, steps := range map[string][]run.Injection{
		"n1 was asked to shut down at 2.0 s and was restarted with another address at 7.0 s.": {
			step(2, 7, run.KindTerminate, "terminate n1 (leader)", "n1"),
			step(7, 0, run.KindMove, "restart n1 (leader) with another address", "n1"),
		},
		"n1 and n2 were killed at 2.0 s. muster restarted n2 with the next build at 7.0 s.": {
			step(2, 0, run.KindKill, "kill n1, n2", "n1", "n2"),
			step(7, 0, run.KindUpgrade, "restart n2 with the next build", "n2"),
		},
		"n3 lost power at 2.0 s and stayed down.": {step(2, 0, run.KindCrash, "crash n3", "n3")},
		"n1 was cut off from the other nodes from 2.0 s to 9.0 s, on and off every 2s.": {
			step(2, 9, run.KindIsolate, "isolate n1 (leader), on and off every 2s", "n1"),
		},
		"From 2.0 s to 9.0 s: a flood in the basement.": {step(2, 9, "flood", "a flood in the basement")},
		"At 2.0 s: flood.": {step(2, 0, "flood", "")},
	} {
		s := persistentSketch()
		s.in.Plan.Injections = steps
		require.Equal(t, want, narrativeOf(s, OneLeader))
	}
}

func TestStoryHasRestartsThatNobodyPlanned(t *testing.T) {
	s := persistentSketch().logs(0, "n2", run.EventNodeStart, nil).logs(30, "n2", run.EventNodeStart, nil)
	require.Equal(t, "n2 started again at 30.0 s.", narrativeOf(s, OneLeader))
}

func TestStoryOmitsUndoStepsThatFaultsImply(t *testing.T) {
	s := persistentSketch().allObserve(20, 100)
	s.in.Plan.Injections = []run.Injection{
		{At: at(2), Until: at(9), Kind: run.KindPause, Text: "pause n1, n2", Machines: []string{"n1", "n2"},
			HadEffect: true},
		{At: at(3), Until: at(5), Kind: run.KindPause, Text: "pause n3", Machines: []string{"n3"}, HadEffect: true},
		{At: at(5), Kind: run.KindResume, Text: "resume n1, n3", Machines: []string{"n1", "n3"}, HadEffect: true},
		{At: at(9), Kind: run.KindResume, Text: "resume n2", Machines: []string{"n2"}, HadEffect: true},
	}
	require.Equal(t, "n1 and n2 were paused from 2.0 s to 9.0 s. n3 was paused from 3.0 s to 5.0 s. "+
		"muster resumed n1, n3 at 5.0 s.", partOf(s, Durable, aboutEvents))
}

// Faults are described in the past tense, and each clause of the story cites its source.
func TestEachClauseCitesItsSource(t *testing.T) {
	s := persistentSketch().registers("c4", instance(7, "1"), 15.3, 15.4).allObserve(15.5, 100).
		logs(1, "n1", run.EventRaftState, map[string]any{"state": "leader"})
	s.in.Plan.Injections = []run.Injection{{
		At: at(2), Until: at(9), Kind: run.KindSlowLink, Text: "slow the links between n1 and n2 by 10ms",
		Machines: []string{"n1", "n2"}, HadEffect: true, Evidence: "44 packets delayed",
	}}
	in := s.input()
	var clauses []story.Clause
	for _, sentence := range Tell(in, Judge(context.Background(), in, map[Property]Outcome{Durable: Holds})) {
		clauses = append(clauses, sentence.Clauses...)
	}
	for _, c := range clauses {
		require.NotEmpty(t, c.Shown, c.Text)
	}
	require.Subset(t, clauses, []story.Clause{
		{Text: "n1 became leader at 1.0 s.", Shown: "n1 logged raft.state at 1.000 s: leader"},
		{
			Text:  "muster slowed the links between n1 and n2 by 10ms from 2.0 s to 9.0 s.",
			Shown: "fault at 2.000 s: slow the links between n1 and n2 by 10ms; 44 packets delayed",
		},
		{
			Text:  "n1 acknowledged c4's registration of 10.0.0.7:80 at 15.4 s;",
			Shown: "operation 1 of c4, register at n1, 15.300–15.400 s: ok",
		},
		{
			Text:  "n1, n2 and n3 never listed that version after that.",
			Shown: "0 of 169 lists from n1 show it; 0 of 169 lists from n2 show it; 0 of 169 lists from n3 show it",
		},
	})
}
