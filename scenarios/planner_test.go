package scenarios

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/model/seeded"
)

// planned returns a plan from 5 s to 45 s with a swarm of the allowed kinds.
func planned(intensity Intensity, nodes int, seed uint64, allowed func(run.Kind) bool) Plan {
	random := rand.New(rand.NewPCG(seed, 0))
	p := Planner{
		Random: random, Intensity: intensity, Kinds: Swarm(random, allowed), Roles: []Role{Any, Leader},
		Nodes: nodes, Until: 45 * time.Second, SlowTimers: seed%2 == 0,
	}
	return p.Finish(5 * time.Second)
}

// Scenario files, saved seeds and measured figures depend on what a seed draws.
func TestSeedsKeepTheirPlans(t *testing.T) {
	t.Setenv(seeded.SaltVariable, "") // the hashes are pinned
	anything, err := Find("anything-goes")
	require.NoError(t, err)
	for want, plan := range map[string]func(uint64) Plan{
		"2668c45113252871": func(seed uint64) Plan {
			plan := drawn(anything, seed).Plan
			for i := range plan {
				plan[i].Fault.Optional = false // not drawn, and it does not change the run
			}
			return plan
		},
		"42dacc473c3fbbcc": func(seed uint64) Plan {
			return planned(Strong, 3+int(seed%3), seed, func(kind run.Kind) bool {
				return ClassOf(kind) != incident && ClassOf(kind) != corruption
			})
		},
	} {
		hash := sha256.New()
		for seed := range uint64(100) {
			require.NoError(t, json.NewEncoder(hash).Encode(plan(seed)))
		}
		require.Equal(t, want, fmt.Sprintf("%x", hash.Sum(nil)[:8]))
	}
}

func TestSwarmSelectsOnlyAllowedKinds(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, kind := range run.Kinds() {
		swarm := slices.Compact(Swarm(random, func(k run.Kind) bool { return k == kind }))
		if ClassOf(kind) == "" {
			require.Empty(t, swarm, kind)
		} else {
			require.Equal(t, []run.Kind{kind}, swarm)
		}
	}
}

// A second loss of a voter, before the first is made good, could leave no majority.
func TestPlansLoseOneVoterAtMost(t *testing.T) {
	drawn := map[run.Kind]bool{}
	for seed := range uint64(300) {
		plan := planned(Strong, 3, seed, func(kind run.Kind) bool {
			return ClassOf(kind) == incident || kind == run.KindRemoveNode || kind == run.KindKill
		})
		require.Empty(t, plan.InForce(), "seed %d", seed)
		losses := 0
		for i, step := range plan {
			drawn[step.Fault.Kind] = true
			switch step.Fault.Kind {
			case run.KindMove:
				require.Len(t, slices.DeleteFunc(plan[:i].InForce(), func(s Step) bool {
					return !s.Fault.Kind.Stops()
				}), 1, "seed %d", seed)
				fallthrough
			case run.KindWipeDisk, run.KindWrongMembers, run.KindRemoveNode:
				losses++
			}
		}
		require.LessOrEqual(t, losses, 1, "seed %d", seed)
	}
	require.True(t, drawn[run.KindMove] && drawn[run.KindWipeDisk] && drawn[run.KindRightMembers])
}

func TestPlansCutPortsAndSettleUnlistedNodes(t *testing.T) {
	ports, sequels := map[int]bool{}, map[string]bool{}
	for seed := range uint64(300) {
		p := Planner{
			Random: rand.New(rand.NewPCG(seed, 0)), Intensity: Strong, Nodes: 3, Until: time.Minute, SlowTimers: true,
			Kinds: []run.Kind{run.KindIsolate, run.KindUnlistNode}, Ports: []int{run.RaftPort},
		}
		var edits Plan
		sequel := ""
		for _, step := range p.Finish(0) {
			if step.Fault.Kind.Cuts() {
				ports[step.Fault.Port] = true
			} else if changesVoters(step) {
				edits, sequel = append(edits, step), sequel+" "+string(step.Fault.Kind)
				require.Equal(t, edits[0].Fault.On, step.Fault.On)
			}
		}
		sequels[sequel] = true
	}
	require.Equal(t, map[int]bool{0: true, run.RaftPort: true}, ports)
	require.Equal(t, map[string]bool{
		"": true, " unlist-node": true, " unlist-node relist-node": true, " unlist-node remove-node": true,
	}, sequels)
}

func TestCutsAreHalfOpenOnlyOnRequest(t *testing.T) {
	for _, isAllowed := range []bool{false, true} {
		drawn := map[bool]bool{}
		for seed := range uint64(50) {
			p := Planner{
				Random: rand.New(rand.NewPCG(seed, 0)), Intensity: Strong, Nodes: 3, Until: time.Minute,
				Kinds: []run.Kind{run.KindCut, run.KindIsolate}, HalfOpenCuts: isAllowed,
			}
			for _, step := range p.Finish(0) {
				require.NoError(t, step.Fault.Validate(p.Nodes, 0))
				drawn[step.Fault.HalfOpen] = true
			}
		}
		require.Equal(t, isAllowed, drawn[true])
	}
}

func TestExtremePlansCanBeCarriedOut(t *testing.T) {
	const until = 45 * time.Second
	allowed := func(kind run.Kind) bool {
		isOfStores := slices.Contains([]run.Family{run.MachineFamily, run.DiskFamily}, kind.Family()) || kind.Cuts()
		return isOfStores && ClassOf(kind) != incident
	}
	for seed := range uint64(300) {
		s := small()
		s.Cluster, s.Lasts = Nodes(3+int(seed%3)), time.Minute
		s.Plan = planned(Extreme, s.Cluster.Nodes, seed, allowed)
		require.NoError(t, s.Validate(), "seed %d", seed)
		require.Empty(t, s.Plan.InForce(), "seed %d", seed)
		for i, step := range s.Plan {
			named := len(slices.DeleteFunc(step.Fault.Roles(), func(r Role) bool { return r != Any && r != Leader }))
			before := s.Plan[:i].InForce()
			for _, open := range before {
				kind := open.Fault.Kind
				if kind.Stops() {
					named += len(open.Fault.On)
				}
				if kind == run.KindTerminate && step.Fault.Kind == run.KindRestart {
					require.GreaterOrEqual(t, step.At-open.At, 12*time.Second, "seed %d: time to shut down", seed)
				}
				if step.Fault.Kind == run.KindDiskRepair && !slices.ContainsFunc(before, mayExit) {
					require.LessOrEqual(t, step.At+hangs(open), until, "seed %d: a hung sync ends in time", seed)
				}
			}
			require.LessOrEqual(t, named, s.Cluster.Nodes, "seed %d: step %d names a stopped node", seed, i+1)
			if slowsAllSyncs(s.Plan[0]) && i > 0 && step.Fault.Kind.Lasts() && !slowsAllSyncs(step) {
				require.True(t, slices.ContainsFunc(before, slowsAllSyncs), "seed %d: syncs stay slow", seed)
			}
		}
	}
}

func TestPreemptionIsAddedToAPlanAndUndone(t *testing.T) {
	const from, until, seeds = 5 * time.Second, 45 * time.Second, 300
	with := map[string]int{}
	for seed := range uint64(seeds) {
		random, nodes := rand.New(rand.NewPCG(seed, 1)), 1+int(seed%5)
		require.Empty(t, PreemptNone.Draw(random, nodes, from, until))
		if len(PreemptSome.Draw(random, nodes, from, until)) > 0 {
			with["some"]++
		}
		s, steps := small(), PreemptAll.Draw(random, nodes, from, until)
		faults := planned(Strong, nodes, seed, func(kind run.Kind) bool { return kind == run.KindPause })
		s.Cluster, s.Lasts, s.Plan = Nodes(nodes), time.Minute, faults.With(steps)
		require.NoError(t, s.Validate(), "seed %d", seed)
		require.Empty(t, s.Plan.InForce())
		require.GreaterOrEqual(t, s.Plan[0].At, from)
		require.LessOrEqual(t, s.Plan[len(s.Plan)-1].At, until)
		preemption, others := s.Plan.SplitPreemption()
		require.Equal(t, []Plan{steps, faults}, []Plan{preemption, others})

		with[map[bool]string{true: "all nodes", false: "fewer nodes"}[steps[0].Fault.On[0] == Others]]++
		with[map[bool]string{true: "all the time", false: "a stretch"}[steps[1].At-steps[0].At == until-from]]++
		for i, step := range s.Plan {
			if step.Fault.Kind == run.KindResume && slices.Contains(s.Plan[:i].InForce().Kinds(), run.KindPreempt) {
				with["a pause"]++
				break
			}
		}
	}
	for what, percent := range map[string]int{
		"some": 33, "all nodes": 72, "fewer nodes": 28, "all the time": 75, "a stretch": 25, "a pause": 95,
	} {
		require.InDelta(t, percent, 100*with[what]/seeds, 8, what)
	}
}

func TestAStopOfANamedNodeAllowsForAnEarlierOne(t *testing.T) {
	p := Planner{Random: rand.New(rand.NewPCG(1, 1)), Intensity: Strong, Nodes: 3, Until: time.Minute}
	for _, optional := range []bool{false, true} {
		require.True(t, p.Inject(time.Second, run.KindCrash, Node(1)))
		require.Equal(t, optional, p.Plan[len(p.Plan)-1].Fault.Optional)
	}
}

func TestBurstsMixQuickStepsWithLongPauses(t *testing.T) {
	count := func(bursts bool) (quick, long int) {
		for seed := range uint64(200) {
			p := Planner{
				Random: rand.New(rand.NewPCG(seed, 0)), Intensity: Strong, Kinds: []run.Kind{run.KindPause}, Nodes: 3,
				Until: time.Minute, SlowTimers: true, Bursts: bursts,
			}
			plan := p.Finish(0)
			for i := 1; i < len(plan) && plan[i].At < p.Until; i++ {
				if pause := plan[i].At - plan[i-1].At; pause > 15*time.Second {
					long++
				} else if pause > 0 && pause < time.Second {
					quick++
				}
			}
		}
		return quick, long
	}
	quick, _ := count(false)
	require.Zero(t, quick)
	quick, long := count(true)
	require.Greater(t, quick, 200)
	require.Greater(t, long, 50)
}

func TestClientsAreCutOffOnlyOnRequest(t *testing.T) {
	for cuts, want := range map[bool]float64{false: 0, true: 0.25} {
		var all, ofClients float64
		for seed := range uint64(1000) {
			p := Planner{Random: rand.New(rand.NewPCG(seed, 0)), Nodes: 3, Until: time.Minute, CutsClients: cuts}
			require.True(t, p.Inject(time.Second, run.KindCut, Leader))
			if all++; slices.Contains(slices.Concat(p.Plan[0].Fault.Sides...), Clients) {
				ofClients++
			}
		}
		require.InDelta(t, want, ofClients/all, want/4)
	}
}
