package explore

import (
	"encoding/json"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/scenarios"
)

func TestPreemptionChangesNoOtherDraw(t *testing.T) {
	preempted, alone := map[scenarios.Preempting]int{}, 0
	for number := range 300 {
		plain := dry(Options{Unguided: true, Space: Space{Preempting: scenarios.PreemptNone}}).planned(number).trunk
		for _, runs := range []scenarios.Preempting{scenarios.PreemptSome, scenarios.PreemptAll} {
			s := dry(Options{Unguided: true, Space: Space{Preempting: runs}})
			c := s.planned(number).trunk
			require.NoError(t, c.validate())
			preemption, others := c.Scenario.Plan.SplitPreemption()
			if len(preemption) == 0 {
				require.Equal(t, plain, c)
				continue
			}
			preempted[runs]++
			require.Positive(t, c.Scenario.Load.Lockstep)
			require.GreaterOrEqual(t, c.rate(), plain.rate())
			if s.turnOf(number).kind == raceRound {
				require.Empty(t, others)
				alone++
			} else {
				require.Equal(t, plain.Scenario.Plan, others)
			}
		}
	}
	require.Equal(t, 300, preempted[scenarios.PreemptAll])
	require.InDelta(t, 37+263/3, preempted[scenarios.PreemptSome], 25)
	require.Equal(t, 37+150, alone)
}

func TestVariationsKeepTheirPreemption(t *testing.T) {
	killing := func(seed uint64) scenarios.Scenario {
		s := ownCase(seed)
		s.Draw.Kinds = append(s.Draw.Kinds, run.KindPreempt)
		return s
	}
	for _, space := range []Space{{}, {OwnCase: killing}} {
		space.Preempting = scenarios.PreemptAll
		s, atDelays := dry(Options{Unguided: true, Space: space}), 0
		for number := range 10 {
			parent := pretend(s.planned(number).trunk, "a")
			parent.Moments = []Moment{{At: 7 * time.Second, Node: 1, Label: "a"}, {At: 8 * time.Second, Node: 1}}
			parent.Delays = []Moment{{At: 9 * time.Second, For: 8 * time.Millisecond, Node: 1, Label: "store.go:88"}}
			line, err := json.Marshal([]Entry{parent})
			require.NoError(t, err)
			read, err := newCorpus().Decode(line)
			require.NoError(t, err)
			want, _ := parent.Scenario.Plan.SplitPreemption()
			for _, b := range s.variations(t, read[0]) {
				require.NoError(t, b.validate())
				requireHealed(t, b.Case)
				got, _ := b.Scenario.Plan.SplitPreemption()
				require.Equal(t, want, got)
				if b.at > 9*time.Second {
					atDelays++
					require.Regexp(t, `^a (crash|kill) while a goroutine was delayed at store.go:88$`, b.Aim)
					require.False(t, b.Allowed != nil && slices.Contains(b.Scenario.Plan.Kinds(), run.KindCrash))
				}
			}
		}
		require.Greater(t, atDelays, 7)
	}
}

func TestANodeIsStoppedWhileAGoroutineSleeps(t *testing.T) {
	s := opened(t, t.TempDir())
	c := small(scenarios.Plan{
		scenarios.At(5*time.Second, scenarios.Preempt(scenarios.Others)),
		scenarios.At(9*time.Second, scenarios.PreemptOff(scenarios.Victims)),
	}, writers)
	c.Until, c.Scenario.Load.Stop, c.Scenario.Lasts = 9*time.Second, 9*time.Second, 12*time.Second
	c.Scenario.Load.Variety.CanaryAt, c.Scenario.Expect = 0, scenarios.Expect{verdict.Linearizable: verdict.Holds}
	parent, err := s.Try(t.Context(), c)
	require.NoError(t, err)
	require.Len(t, parent.Delays, maxDelays)
	m := parent.Delays[0]
	var b branch
	for random, possible := rand.New(rand.NewPCG(1, 1)), false; !possible; {
		b, possible = s.aimAtDelay(parent.Case, m, random)
	}
	forked, err := s.run(t.Context(), round{trunk: parent.Case, branches: []branch{b}})
	require.NoError(t, err)
	alone, err := s.Try(t.Context(), b.Case)
	require.NoError(t, err)
	require.Equal(t, alone, forked[0])

	folder := run.Folder(filepath.Join(t.TempDir(), "run"))
	running, err := s.begin(t.Context(), b.Case, folder)
	require.NoError(t, err)
	defer running.Stage().Close()
	_, err = running.End(t.Context())
	require.NoError(t, err)
	stop := running.Injections()[1]
	require.Contains(t, []run.Kind{run.KindCrash, run.KindKill}, stop.Kind)
	delays, err := folder.Delays()
	require.NoError(t, err)
	require.True(t, slices.ContainsFunc(delays, func(d run.Delay) bool {
		return d.Site() == m.Label && d.Machine == stop.Machines[0] && d.T < stop.At && stop.At < d.T+d.For
	}), "%s at %v falls into %+v", stop.Text, stop.At, m)
}

// No program can handle a signal before its first statement, so the stage must not send one then.
func TestANodeThatIsDelayedAtItsStartSurvivesANewMemberList(t *testing.T) {
	first := scenarios.Node(1)
	c := small(scenarios.Plan{
		scenarios.At(5*time.Second, scenarios.Kill(first)),
		scenarios.At(5*time.Second, scenarios.DelayAt(first, "cmd/registry", time.Second)),
		scenarios.At(6*time.Second, scenarios.Restart(first)),
		scenarios.At(6500*time.Millisecond, scenarios.AddNode(scenarios.Node(4))),
	}, writers)
	c.Scenario.Cluster.Spares, c.Scenario.Load.Stop, c.Scenario.Lasts = 1, 9*time.Second, 10*time.Second
	c.Scenario.Load.Variety.CanaryAt, c.Scenario.Expect = 0, scenarios.Expect{verdict.Exercised: verdict.Holds}
	c.Scenario.Bounds.MinOperations = 1
	entry, err := opened(t, t.TempDir()).Try(t.Context(), c)
	require.NoError(t, err)
	require.Nil(t, entry.Failure)
	require.Empty(t, entry.Idle)
}
