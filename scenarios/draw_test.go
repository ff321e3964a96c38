package scenarios

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

// withDraw returns a scenario that leaves its plan to the seed.
func withDraw(kinds ...run.Kind) Scenario {
	s := small()
	s.Cluster = Nodes(5)
	s.Lasts = 2 * time.Minute
	s.Draw = &Draw{From: 10 * time.Second, Until: 100 * time.Second, Kinds: kinds}
	return s
}

func TestDrawnPlansAreSoundAndEndQuietly(t *testing.T) {
	seen := map[run.Kind]bool{}
	for seed := range uint64(60) {
		s := drawn(withDraw(drawKinds()...), seed)
		require.Nil(t, s.Draw, "what was drawn is not drawn again")
		require.NoError(t, s.Validate())
		require.Equal(t, s, drawn(withDraw(drawKinds()...), seed), "one seed, one plan")
		inForce := map[run.Kind]bool{}
		families := map[run.Family]int{}
		for _, step := range s.Plan {
			kind := step.Fault.Kind
			seen[kind] = true
			require.LessOrEqual(t, step.At, 100*time.Second)
			for _, undone := range kind.Undoes() {
				if inForce[undone] {
					delete(inForce, undone)
					families[undone.Family()]--
				}
			}
			if kind.Lasts() {
				inForce[kind] = true
				families[kind.Family()]++
				require.Equal(t, 1, families[kind.Family()], "one of a family at a time")
			}
		}
		require.Empty(t, inForce, "all is undone in the end")
	}
	for _, kind := range drawKinds() {
		require.True(t, seen[kind], "%s is never drawn", kind)
	}
	require.Equal(t, 10*time.Second, resolved(t, withDraw(run.KindKill), 1).Scenario().Plan[0].At)
	require.NotEqual(t, drawn(withDraw(run.KindKill, run.KindPause), 1).Plan,
		drawn(withDraw(run.KindKill, run.KindPause), 2).Plan)
}

func TestDrawsHoldEveryShapeOfPartialPartition(t *testing.T) {
	const held = 43 * time.Second // the bound and two writes
	for kind, fewestNodes := range map[run.Kind]int{
		run.KindPartition: 3, run.KindCut: 3, run.KindBridge: 3, run.KindMajorityRing: 4,
	} {
		for nodes := fewestNodes; nodes <= 7; nodes++ {
			s := withDraw(kind, run.KindKill)
			s.Cluster = Nodes(nodes)
			s.Load.ObserveInterval = time.Second
			manners := map[string]bool{}
			for seed := range uint64(800) {
				plan := drawn(s, seed).Plan
				last := plan[len(plan)-2]
				isPartial := last.Fault.Kind == kind && !slices.Contains(last.Fault.Roles(), Others)
				if isPartial && s.Draw.Until-last.At >= held {
					require.Equal(t, Plan{last}, plan[:len(plan)-1].InForce(), "it is the only fault")
					manners[fmt.Sprint(last.Fault.Period > 0, last.Fault.Rejects)] = true
				}
			}
			require.Len(t, manners, 4, "%s on %d nodes: plain, flapping, rejecting and both", kind, nodes)
		}
	}
}

func TestDrawsKeepToTheirKindsTimesAndCluster(t *testing.T) {
	s := withDraw(run.KindBridge, run.KindMajorityRing)
	s.Cluster = Nodes(3)
	s.Draw.Until = s.Draw.From + 10*time.Second
	for seed := range uint64(100) {
		for _, step := range drawn(s, seed).Plan {
			require.Contains(t, []run.Kind{run.KindBridge, run.KindHeal}, step.Fault.Kind)
			require.GreaterOrEqual(t, step.At, s.Draw.From)
			require.LessOrEqual(t, step.At, s.Draw.Until)
		}
	}
}

func TestDrawSaysWhatIsWrong(t *testing.T) {
	for want, change := range map[string]func(*Scenario){
		"draw from 1m40s until 10s": func(s *Scenario) {
			s.Draw.From, s.Draw.Until = s.Draw.Until, s.Draw.From
		},
		"non-empty interval within the run's": func(s *Scenario) { s.Draw.Until = time.Hour },
		"at least one kind of fault":          func(s *Scenario) { s.Draw.Kinds = nil },
		`of kind "lying-disk"; choose from`:   func(s *Scenario) { s.Draw.Kinds = []run.Kind{run.KindLyingDisk} },
		"plan and draw cannot both be set":    func(s *Scenario) { s.Plan = Plan{At(time.Second, Heal())} },
	} {
		s := withDraw(run.KindKill)
		change(&s)
		require.ErrorContains(t, s.Validate(), want)
	}
}

// Every kind of fault that does harm is used by some scenario.
func TestCatalogUsesEveryKind(t *testing.T) {
	used := map[run.Kind]bool{}
	for _, s := range Catalog() {
		for _, kind := range s.Plan.Kinds() {
			used[kind] = true
		}
	}
	survey := messageSurveys()[0].Scenario
	message := Site{Node: 1, Call: "send to port 1", Times: []time.Duration{messagesUntil - 1}}
	for _, trial := range atEachMessage(survey, []Site{message}) {
		for _, kind := range trial.Scenario.Plan.Kinds() {
			used[kind] = true
		}
	}
	for _, kind := range run.Kinds() {
		require.True(t, used[kind], "no scenario has a %s", kind)
	}
}

func TestDrawnFaultsAreOptional(t *testing.T) {
	s := Scenario{Cluster: Nodes(3), Draw: &Draw{Until: time.Minute, Kinds: []run.Kind{run.KindIsolate, run.KindKill}}}
	plan := drawn(s, 1).Plan
	require.NotEmpty(t, plan)
	for _, step := range plan {
		require.Equal(t, !step.Fault.Kind.Ends(), step.Fault.Optional, step)
	}
}

func TestADrawnSlowLinkGetsTheUsualSizes(t *testing.T) {
	s, err := Find("anything-goes")
	require.NoError(t, err)
	s.Harsh = true
	s.Cluster.Settings = map[string]string{"sync-clients": "1"}
	seen := map[bool]bool{}
	for seed := range uint64(40) {
		drawn := s.withDrawnPlan(seed)
		isSlow := run.AnyHas(drawn.Plan.Kinds(), run.DelaysPackets)
		require.Equal(t, isSlow, drawn.Cluster.Settings == nil, "seed %d", seed)
		seen[isSlow] = true
	}
	require.Len(t, seen, 2)
}
