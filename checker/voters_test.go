package checker

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/internal/reach"
	"muster/checker/measure"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// chooses adds the event in which a leader chooses the voters.
func (s *sketch) chooses(t float64, leader, voters string) *sketch {
	return s.logs(t, leader, run.EventRaftVoters, map[string]any{"voters": voters})
}

// withoutN3 returns a sketch in which n1 leads, and n3 is down from 20 s to 65 s.
func withoutN3() *sketch {
	return newSketch("persistent-1", false, 300).becomes(1, "n1", "leader").
		fault(run.KindKill, 20, 65).on("n3").tolerating(NeedsMajority)
}

func TestAMajorityIsOneOfTheVoters(t *testing.T) {
	removed := func() *sketch { return withoutN3().chooses(30, "n1", "n1 n2") }
	uncommitted := func() *sketch {
		return withoutN3().onLinks(run.KindIsolate, 29, 100, "n1", "n2", "n3").chooses(30, "n1", "n1 n2").
			becomes(31, "n1", "follower")
	}
	five := withoutN3().fault(run.KindKill, 20, 0).on("n4").fault(run.KindKill, 100, 0).on("n3", "n5")
	five.in.History.Header.Nodes = []string{"n1", "n2", "n3", "n4", "n5"}
	for name, c := range map[string]struct {
		sketch           *sketch
		voters, majority string
	}{
		"all vote":                 {withoutN3().step(run.KindKill, 70, "n1"), "n1 n2 n3", "n2 n3"},
		"one of two voters":        {removed().step(run.KindKill, 70, "n1"), "n1 n2", ""},
		"both voters and a reader": {removed(), "n1 n2", "n1 n2 n3"},
		"the vote returns": {
			removed().chooses(80, "n1", "n1 n2 n3").step(run.KindKill, 90, "n1"), "n1 n2 n3", "n2 n3",
		},
		"two of three voters among five members": {five.chooses(30, "n1", "n1 n2 n5"), "n1 n2 n5", "n1 n2"},
		"a leader removes itself as it shuts down": {
			withoutN3().step(run.KindTerminate, 100, "n1").chooses(100.1, "n1", "n2 n3").
				becomes(105, "n2", "leader"), "n2 n3", "n2 n3",
		},
		"a leader that is cut off changes nothing": {
			uncommitted().step(run.KindKill, 90, "n1"), "n1 n2 n3", "n2 n3",
		},
		"but it counts by its change": {uncommitted().step(run.KindKill, 90, "n2"), "n1 n2 n3", ""},
		"until another is elected": {
			uncommitted().becomes(70, "n2", "leader").step(run.KindKill, 150, "n2"), "n1 n2 n3", "n1 n3",
		},
		"or it commits the change later": {uncommitted().becomes(105, "n1", "leader"), "n1 n2", "n1 n2 n3"},
	} {
		t.Run(name, func(t *testing.T) {
			g := reach.Of(c.sketch.input().indexed())
			require.Equal(t, c.voters, strings.Join(g.NamesOf(g.Final().Voters()), " "), "voters")
			require.Equal(t, c.majority, strings.Join(g.NamesOf(g.Final().Majority), " "), "majority")
		})
	}
}

func TestALostVoteExplainsTheOutage(t *testing.T) {
	failing := func() *sketch {
		s := withoutN3().step(run.KindKill, 60, "n1")
		for second := 2.0; second < 299; second++ {
			phase := model.OK
			if second >= 60 {
				phase = model.Fail
			}
			s.does("p1", model.Register, "n2", second, second+0.1, phase, func(invoked, _ *model.Record) {
				invoked.Instance = new(instance(1, "1"))
			})
		}
		return s
	}
	require.Equal(t, Violated, failing().judged(t, Available).Outcome, "two of three voters must serve")
	s := failing().chooses(30, "n1", "n1 n2")
	require.NotEqual(t, Violated, s.judged(t, Available).Outcome)
	require.Contains(t, s.judged(t, Durable).Reason, "of 2 voters, because n3 lost its vote at 30.0 s")

	const why = "n3 lost its vote at 30.0 s, so n2 and n3 could not elect a leader: only n1 and n2 could vote."
	s.in.Objectives = measure.Objectives{WriteOutage: new(time.Minute), Leaderless: new(time.Minute)}
	for _, v := range Judge(t.Context(), s.input(), nil)[1:] {
		require.Equal(t, why, v.Before.Events[0].Text, v.Property)
	}
}

func TestACutFromTheOtherVoterEndsALeadership(t *testing.T) {
	s := withoutN3().chooses(30, "n1", "n1 n2").onLinks(run.KindCut, 70, 90, "n1", "n2").
		becomes(73, "n1", "follower").becomes(95, "n2", "leader")
	require.Equal(t, "25.0 s", s.impacts()["leaderless"])
}
