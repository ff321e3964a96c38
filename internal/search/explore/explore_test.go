package explore

import (
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/search"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/registries/consul"
	"muster/registries/nats"
	"muster/scenarios"
)

var built = sync.OnceValues(func() (*simulated.Programs, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	return simulated.BuildPrograms(context.Background(), root)
})

func opened(t *testing.T, folder string) *Search {
	t.Helper()
	programs, err := built()
	require.NoError(t, err)
	s, err := Open(t.Context(), folder, programs, Options{Seed: 1})
	require.NoError(t, err)
	t.Cleanup(func() { s.Close() })
	return s
}

// dry returns a search that can plan rounds, but not run them.
func dry(options Options) *Search { return &Search{options: options, corpus: newCorpus()} }

// planned returns the round with a number.
func (s *Search) planned(number int) round {
	return s.next(number, search.Random(s.options.Seed, number))
}

// variations records an entry, and returns its variations of every sort.
func (s *Search) variations(t *testing.T, parent Entry) (all []branch) {
	require.NoError(t, s.corpus.Record([]Entry{parent}))
	for _, a := range aimings {
		all = append(all, s.branches(parent, a, rand.New(rand.NewPCG(1, 1)))...)
	}
	return all
}

// pretend returns the entry of a run that reached a feature and had an election.
func pretend(c Case, feature Feature) Entry {
	return Entry{
		Case: c, Features: []Feature{"log line: " + elected, feature},
		Moments: []Moment{{At: 7 * time.Second, Node: 2, Label: elected}},
	}
}

// requireHealed requires that the plan undoes every fault, except for the case's standing one.
func requireHealed(t *testing.T, c Case) {
	t.Helper()
	left := c.Scenario.Plan.InForce()
	if c.Standing != nil && len(left) > 0 {
		require.Equal(t, scenarios.At(c.Until, *c.Standing), left[len(left)-1])
		left = left[:len(left)-1]
	}
	require.Empty(t, left)
}

func TestDrawnCasesAreValidAndEndHealed(t *testing.T) {
	s, kinds, standing := dry(Options{Unguided: true}), map[run.Kind]bool{}, 0
	for number := range 1000 {
		c := s.planned(number).trunk
		require.NoError(t, c.validate())
		requireHealed(t, c)
		standing += len(c.Scenario.Plan.InForce())
		for _, step := range c.Scenario.Plan {
			if step.Fault.Kind.Family() == run.ClockFamily && c.Background != nil {
				require.Less(t, step.At, c.Scenario.Lasts)
			} else {
				require.LessOrEqual(t, step.At, c.Until)
			}
			kinds[step.Fault.Kind] = true
		}
	}
	require.InDelta(t, 1000/standingEvery, standing, 100)
	for _, kind := range run.Kinds() {
		require.True(t, kinds[kind] || scenarios.ClassOf(kind) == "" || kind == run.KindBitRot, kind)
	}
	require.False(t, kinds[run.KindBitRot], "only stores draw it")
}

func TestACaseHasASpareOnlyIfItsPlanStartsOne(t *testing.T) {
	parent := small(scenarios.Plan{scenarios.At(10*time.Second, scenarios.AddNode(scenarios.Node(4)))}, writers)
	parent.Scenario.Cluster.Spares = 1
	for _, c := range []struct {
		keptUntil time.Duration
		spares    int
	}{{9 * time.Second, 0}, {11 * time.Second, 1}} {
		p := dry(Options{}).planner(parent.before(c.keptUntil), rand.New(rand.NewPCG(1, 1)))
		p.Kinds = []run.Kind{run.KindIsolate}
		varied, forks := p.branch(parent, c.keptUntil, c.keptUntil)
		require.Equal(t, c.spares, varied.Scenario.Cluster.Spares)
		require.Equal(t, c.spares == 1, forks, "a fork has the machines of its parent")
	}
}

func TestNoNodeIsBothStoppedAndRemoved(t *testing.T) {
	victim := scenarios.Node(2)
	for _, c := range []struct {
		first, then run.Kind
		allowed     bool
	}{
		{run.KindKill, run.KindRemoveNode, false},
		{run.KindRemoveNode, run.KindTornCrash, false},
		{run.KindReplaceNode, run.KindFullDisk, false},
		{run.KindIsolate, run.KindRemoveNode, true},
		{run.KindRemoveNode, run.KindIsolate, true},
	} {
		p := dry(Options{}).planner(small(nil, writers), rand.New(rand.NewPCG(1, 1)))
		require.True(t, p.Inject(6*time.Second, c.first, victim))
		require.Equal(t, c.allowed, p.Inject(7*time.Second, c.then, victim), "%s, then %s", c.first, c.then)
	}
}

// muster simulate --registry fits a saved case again, and must judge it as the search did.
func TestCasesAskOnlyWhatARegistryPromises(t *testing.T) {
	for _, space := range []Space{{Registry: nats.Registry{}}, {Registry: consul.Registry{}}} {
		space.lacks = []string{profileFlag, snapshotFlag, membersFlag}
		s := dry(Options{Unguided: true, Space: space})
		for number := range 100 {
			c := s.planned(number).trunk
			require.NoError(t, c.validate())
			fitted, err := fit.ToContract(system.Registry(space.Registry, ""), c.Scenario)
			require.NoError(t, err)
			if c.Scenario.Cluster.Defaults == scenarios.ServerDefaults { // they have moved its times since
				fitted.Bounds = c.Scenario.Bounds
				fitted.Lasts = c.Scenario.Lasts
				fitted.Load.Stop = c.Scenario.Load.Stop
			}
			require.Equal(t, fitted, c.Scenario)
		}
	}
}

func TestCasesStayInTheirSpace(t *testing.T) {
	s := dry(Options{Unguided: true, Space: Space{
		Protocol: model.HTTP, Ignored: []verdict.Property{verdict.Kept},
		lacks: []string{profileFlag, snapshotFlag, membersFlag},
	}})
	require.NoError(t, s.corpus.Record([]Entry{{Case: s.planned(0).trunk}})) // nobody logged who leads
	for number := range 200 {
		require.NotRegexp(t, `grpc|"kept": |"--|-node"|"leader"|"follower"`, s.planned(number).trunk.Scenario.Text())
	}
}

// small returns a cheap case with some clients and a plan that ends at 14 s.
func small(plan scenarios.Plan, with ...clients) Case {
	random := rand.New(rand.NewPCG(1, 1))
	c := newCase(random)
	s := &c.Scenario
	s.Plan = plan
	for _, add := range with {
		add(&c, random)
	}
	c.Until, s.Lasts = 14*time.Second, 42*time.Second
	s.Load.OperationsPerSecond, s.Load.Stop, s.Load.Silences = 5, 12*time.Second, nil
	return c
}

func TestAimedFaultsMeetTheirMomentAndForksRepeatAlone(t *testing.T) {
	s := opened(t, t.TempDir())
	parent, err := s.Try(t.Context(), small(scenarios.Plan{
		scenarios.At(6*time.Second, scenarios.Isolate(scenarios.Leader)),
		scenarios.At(14*time.Second, scenarios.Heal()),
	}, writers))
	require.NoError(t, err)
	at := slices.IndexFunc(parent.Moments, func(m Moment) bool { return m.Label == elected })
	require.GreaterOrEqual(t, at, 0)
	var b branch
	for random, possible := rand.New(rand.NewPCG(1, 1)), false; !possible ||
		b.Scenario.Plan[1].Fault.Kind != run.KindKill || len(b.Scenario.Plan) > 4; {
		b, possible = atEvents.aim(s, parent.Case, parent.Moments[at], random)
	}
	forked, err := s.run(t.Context(), round{trunk: parent.Case, branches: []branch{b}})
	require.NoError(t, err)
	require.Contains(t, forked[0].Features, Feature("fault in a state: stop just after raft.state leader"))
	alone, err := s.Try(t.Context(), b.Case)
	require.NoError(t, err)
	require.Equal(t, alone, forked[0])
}

func TestAKilledSearchResumesExactly(t *testing.T) {
	slow.Test(t, "it makes many runs")
	folder := t.TempDir()
	path := filepath.Join(folder, search.JournalFile)
	resume := func(from int) []byte {
		s := opened(t, folder)
		require.Equal(t, from, s.Progress().Runs)
		require.NoError(t, s.Run(t.Context(), func(p Progress) bool { return p.Runs < 2 }))
		require.NoError(t, s.Close())
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		return text
	}
	whole := resume(0)
	require.NoError(t, os.Truncate(path, int64(len(whole)-100)))
	require.Equal(t, string(whole), string(resume(1)))
}

func TestAnotherBuildInheritsFailuresFirst(t *testing.T) {
	folder, s := t.TempDir(), dry(Options{Unguided: true})
	novel, dull := pretend(s.planned(0).trunk, "a"), pretend(s.planned(1).trunk, "a")
	failed := pretend(s.planned(2).trunk, "a")
	failed.Failure = &Failure{Property: verdict.Durable}
	require.NoError(t, s.corpus.Open(folder, "first"))
	require.NoError(t, s.corpus.Record([]Entry{novel, dull, failed}))
	require.ErrorContains(t, newCorpus().Open(folder, "first"), "another search is using")
	require.NoError(t, s.Close())
	for _, build := range []string{"second", "third"} {
		s := dry(Options{})
		require.NoError(t, s.corpus.Open(folder, build))
		require.NoError(t, s.Close())
		require.Empty(t, s.Progress().Findings)
		require.Equal(t, 2, s.Inherited())
		require.Equal(t, []Case{failed.Case, novel.Case}, s.corpus.Inherited)
	}
}

func TestSearchesShareWhatIsNew(t *testing.T) {
	var board [][]byte
	exchange := func(_ context.Context, notes [][]byte) ([][]byte, error) {
		board = append(board, notes...)
		return board, nil
	}
	one, other := opened(t, t.TempDir()), opened(t, t.TempDir())
	c := one.planned(0).trunk
	require.NoError(t, one.corpus.Record([]Entry{pretend(c, "a"), pretend(c, "a")}))
	failed := Entry{Case: c, Failure: &Failure{Property: verdict.Durable}}
	require.NoError(t, other.corpus.Record([]Entry{pretend(c, "b"), failed}))
	for _, s := range []*Search{one, other, one, other} {
		s.options.Exchange = exchange
		require.NoError(t, s.Run(t.Context(), func(Progress) bool { return false }))
	}
	require.Len(t, board, 3, "nothing that is known, and nothing twice")
	for s, taken := range map[*Search]int{one: 2, other: 1} {
		require.Equal(t, taken, s.Progress().Taken)
		require.Len(t, s.corpus.Kept, 2)
		require.Len(t, s.Progress().Findings, 1)
		require.Equal(t, 1, s.corpus.Rounds)
	}
}

// stored opens a journal of the build "".
func stored(t *testing.T, journal string) (*corpus, error) {
	folder, c := t.TempDir(), newCorpus()
	require.NoError(t, os.WriteFile(filepath.Join(folder, search.JournalFile), []byte(journal), 0o666))
	return c, errors.Join(c.Open(folder, ""), c.Close())
}

func TestDamagedJournalsAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"":                         "line 1: the header is missing",
		"{\"format\":9}\n":         "line 1: unsupported format 9; this build reads format 1",
		"{\"format\":1}\n[]\nno\n": "line 3: invalid character",
		"{\"format\":1}\n[{}]\n":   "line 2: faults end at 0s",
	} {
		_, err := stored(t, text)
		require.ErrorContains(t, err, want)
	}
}

// A search can continue from every journal that it accepts.
func FuzzJournal(f *testing.F) {
	line, err := json.Marshal([]Entry{pretend(dry(Options{}).planned(0).trunk, "a")})
	require.NoError(f, err)
	f.Add("{\"format\":1}\n" + string(line) + "\n")
	f.Fuzz(func(t *testing.T, text string) {
		c, err := stored(t, text)
		if err != nil {
			return
		}
		for turn := range aimings {
			(&Search{corpus: c}).vary(turn, rand.New(rand.NewPCG(1, 1)))
		}
	})
}

// What searches found in the node and its clients, without defects, stays fixed.
func TestFixedBugsStayFixed(t *testing.T) {
	slow.Test(t, "it makes many runs")
	const second = time.Second
	at, all := scenarios.At, scenarios.Others
	restart := at(14*second, scenarios.Restart(scenarios.Victims))
	for _, c := range []struct {
		name  string
		run   Case
		more  func(*scenarios.Scenario)
		holds verdict.Property
	}{
		{
			"a new member gets no vote before it takes part",
			small(scenarios.Plan{
				at(5*second, scenarios.Pause(scenarios.Follower)),
				at(8*second, scenarios.ReplaceNode(scenarios.Follower, scenarios.Node(4))),
				at(14*second, scenarios.Resume(scenarios.Victims)),
			}, writers),
			func(s *scenarios.Scenario) { s.Cluster.Spares = 1 }, verdict.Durable,
		},
		{
			"instances in a snapshot are probed after a restart",
			small(scenarios.Plan{at(13*second, scenarios.Kill(all)), restart}, writers, servers),
			func(s *scenarios.Scenario) {
				s.Cluster.Arguments, s.Lasts = []string{snapshotFlag, "4"}, 60*second
				s.Load.Outages = []model.Outage{
					{Server: 1, From: 5 * second, For: 10 * second}, {Server: 2, From: 15 * second},
				}
			}, verdict.Probed,
		},
		{
			"the connections of a restarted node are dropped",
			small(scenarios.Plan{at(13*second, scenarios.Kill(scenarios.Node(1))), restart}, providers),
			func(s *scenarios.Scenario) {
				*s = s.Over(model.GRPC)
				s.Lasts, s.Load.OperationsPerSecond = 72*second, 0
				for client := range 3 {
					s.Load.Silences = append(s.Load.Silences, model.Silence{Client: client + 1, From: 11 * second})
				}
			}, verdict.NoGhost,
		},
		{
			"pushes of a node whose clock stands still are believed",
			small(scenarios.Plan{
				at(5*second, scenarios.ClockFreeze(all)), at(20*second, scenarios.ClockReset(scenarios.Victims)),
			}, providers),
			func(s *scenarios.Scenario) { *s = s.Over(model.GRPC); s.Lasts = 50 * second }, verdict.Converged,
		},
		{
			"a cut goes on flapping after a crash that waited for a write",
			small(scenarios.Plan{
				at(5*second, scenarios.Flapping(scenarios.Isolate(scenarios.Node(1)), second)),
				at(6*second, scenarios.Pause(scenarios.Node(1))), at(7*second, scenarios.TornCrash(scenarios.Node(1))),
				at(14*second, scenarios.Heal()), restart,
			}, writers),
			func(s *scenarios.Scenario) { s.Lasts = 15 * second }, verdict.OneLeader,
		},
		{
			"a broken disk excuses an exit while a crash waits for a write",
			small(scenarios.Plan{
				at(5*second, scenarios.Pause(scenarios.Node(1))), at(5*second, scenarios.Crash(scenarios.Node(2))),
				at(5*second, scenarios.DiskErrors(scenarios.Node(2), 1)),
				at(6*second, scenarios.Restart(scenarios.Victims)),
				at(6*second, scenarios.TornCrash(scenarios.Node(1))),
				at(7*second, scenarios.DiskRepair(scenarios.Victims)), restart,
			}, writers),
			func(s *scenarios.Scenario) { s.Lasts = 15 * second }, verdict.OneLeader,
		},
		{
			"a workload with nothing to do stays until the end", small(nil, writers),
			func(s *scenarios.Scenario) {
				s.Lasts, s.Load.OperationsPerSecond, s.Load.ObserveInterval = 15*second, 0, 0
				s.Expect = scenarios.Expect{verdict.OneLeader: verdict.Holds}
			}, verdict.OneLeader,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.more(&c.run.Scenario)
			entry, err := opened(t, t.TempDir()).Try(t.Context(), c.run)
			require.NoError(t, err)
			require.Nil(t, entry.Failure)
			require.Contains(t, entry.Held, c.holds)
		})
	}
}

// judged runs a case, and returns its verdicts.
func judged(t *testing.T, c Case) map[verdict.Property]verdict.Verdict {
	running, err := opened(t, t.TempDir()).begin(t.Context(), c, execution.NoFolder)
	require.NoError(t, err)
	result, _ := runner.Conclude(t.Context(), running)
	require.NoError(t, result.Err)
	verdicts := map[verdict.Property]verdict.Verdict{}
	for _, v := range result.Verdicts {
		verdicts[v.Property] = v
	}
	return verdicts
}

func TestACaseOfAnotherBuildStillHitsItsFunction(t *testing.T) {
	for _, call := range []string{"sync in storage.syncFolder@00000000", "sync in nothing@00000000"} {
		entry, err := opened(t, t.TempDir()).Try(t.Context(), small(scenarios.Plan{
			scenarios.At(6*time.Second, scenarios.Kill(scenarios.Node(2))),
			scenarios.At(7*time.Second, scenarios.Restart(scenarios.Victims)),
			scenarios.At(7*time.Second, scenarios.StallCall(scenarios.Node(2), call, time.Second)),
		}, writers))
		require.NoError(t, err)
		require.NotContains(t, entry.Scenario.Plan[2].Fault.Call, "@")
		require.Equal(t, strings.Contains(call, "nothing"), entry.missed, call)
	}
}
