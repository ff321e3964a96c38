package exact

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/model/difference"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

// pushes returns a run with a push of that many instances at each time. Its machines are like those of any other run
// until a second.
func pushes(differsFrom int, counts map[time.Duration]int) Run {
	r := Run{Fingerprint: trace.Fingerprint{Step: time.Second, Sums: make([]uint32, 10)}}
	for i := differsFrom; i < 10; i++ {
		r.Fingerprint.Sums[i] = 1
	}
	r.History.Header.End = 10 * time.Second
	for at, count := range counts {
		r.History.Records = append(r.History.Records, model.Record{
			T: at, Client: "s1", Phase: model.Event, Call: model.Pushed, Instances: make([]model.Instance, count),
		})
	}
	slices.SortFunc(r.History.Records, func(a, b model.Record) int { return int(a.T - b.T) })
	return r
}

func TestClasses(t *testing.T) {
	const s = time.Second
	type counts = map[time.Duration]int
	delayed := func(r Run, at time.Duration) Run {
		r.Delays = []run.Delay{{T: at, For: s}}
		return r
	}
	slowed := func(r Run, at time.Duration) Run {
		r.Slowed = &at
		return r
	}
	ended := func(r Run, at time.Duration) Run {
		r.History.Header.End = at
		return r
	}
	base, other := pushes(10, counts{4 * s: 1, 6 * s: 2}), pushes(3, counts{4 * s: 1, 6 * s: 1})
	for name, c := range map[string]struct {
		base, changed Run
		class         Class
		diverged      bool
	}{
		"identical":              {base, base, Identical, false},
		"unseen by clients":      {base, pushes(3, counts{4 * s: 1, 6 * s: 2}), Identical, true},
		"a nanosecond later":     {base, pushes(3, counts{4*s + 1: 1, 6 * s: 2}), Shifted, true},
		"different after shifts": {base, pushes(3, counts{4*s + 1: 1, 6 * s: 1}), Doubtful, true},
		"different at once":      {base, other, Different, true},
		"a record is missing":    {base, pushes(3, counts{4 * s: 1}), Different, true},
		"a node exits":           {base, ended(pushes(7, counts{4 * s: 1, 6 * s: 2}), 7*s), Different, true},
		"delayed before":         {base, delayed(other, 2*s), Rescheduled, false},
		"delayed afterwards":     {base, delayed(other, 5*s), Different, true},
		"delayed in both":        {delayed(base, 2*s), delayed(other, 2*s), Different, true},
		"slowed before":          {slowed(base, 0), slowed(other, 0), Rescheduled, false},
		"slowed afterwards":      {slowed(base, 5*s), slowed(other, 5*s), Different, true},
	} {
		p := Compare(c.base, c.changed)
		require.Equal(t, c.class, p.Class, name)
		require.Equal(t, c.diverged, p.Diverged(), name)
	}
}

func TestARareLineExplainsRareDivergences(t *testing.T) {
	const rare, common, unrelated = 0, 1, 2
	e := Evidence{
		diverged: 3, before: map[int]int{rare: 3, common: 3, unrelated: 1}, harmless: map[int]int{rare: 1, common: 20},
	}
	require.Greater(t, e.logLikelihood(rare), e.logLikelihood(common))
	require.Greater(t, e.logLikelihood(rare), e.logLikelihood(unrelated))
	e = Evidence{harmless: map[int]int{common: 20}} // only generated requests have shown a difference
	require.Greater(t, e.logLikelihood(rare), e.logLikelihood(common))
}

func TestTiedNeighboursAreNamedTogether(t *testing.T) {
	at := func(line int, in string, score float64) scored {
		return scored{difference.Lines{File: "a.go", First: line, Last: line, Declaration: in}, score}
	}
	var got []string
	for _, lines := range merged([]scored{
		at(10, "f", 0), at(18, "f", 0), at(19, "g", 0), at(14, "f", -1), at(12, "f", -5),
		at(9, "f", -6), at(40, "f", -7),
	}) {
		got = append(got, lines.String())
	}
	require.Equal(t, []string{"a.go:10-18 in f", "a.go:19 in g", "a.go:9 in f"}, got)
}

func TestRealRuns(t *testing.T) {
	slow.Test(t, "it makes a dozen runs, and compiles the node with probes")
	root, err := scenarios.ModuleRoot(".")
	require.NoError(t, err)
	programs, err := simulated.BuildPrograms(t.Context(), root)
	require.NoError(t, err)
	s := scenarios.Scenario{
		Name: "busy", Claim: "Reads race with writes.", Profiles: []scenarios.Profile{scenarios.Nacos2},
		Cluster: scenarios.Nodes(3), Lasts: 12 * time.Second, Expect: scenarios.Expect{verdict.Running: verdict.Holds},
		Load: model.Load{
			EphemeralClients: 3, EphemeralServices: 1, PersistentClients: 4, PersistentServices: 1,
			OperationsPerSecond: 100, ReadShare: 0.5, Timeout: time.Second, BeatInterval: 5 * time.Second,
			ObserveInterval: time.Second, WarmUp: 4 * time.Second,
		},
	}
	b := Builds{Base: programs, Changed: programs, Defects: []string{"distro/skipSync"}}
	require.NoError(t, b.Locate(t.Context()))
	made := func(p *simulated.Programs, s scenarios.Scenario) Run {
		m, err := Make(t.Context(), p, s, 1)
		require.NoError(t, err)
		return m.Exact
	}
	base := made(b.Base, s)

	t.Run("probes and storing change nothing", func(t *testing.T) {
		text, err := json.Marshal(base)
		require.NoError(t, err)
		var stored Run
		require.NoError(t, json.Unmarshal(text, &stored))
		require.Equal(t, Pair{}, Compare(stored, made(b.Changed, s)))
	})
	t.Run("a defect recurs, and its line is named", func(t *testing.T) {
		p := Compare(base, made(b.Changed, b.WithDefects(s)))
		require.Greater(t, p.Machines.From, s.Load.WarmUp/2, "switching a defect on is no difference")
		p.Class = Doubtful
		p, err := b.Confirm(t.Context(), s, s, 1, p)
		require.NoError(t, err)
		require.Equal(t, Different, p.Class)
		require.Contains(t, p.Answers[0].Kind, "ephemeral instance")
		lines, err := b.Suspects(t.Context(), s, 1, p, Evidence{})
		require.NoError(t, err)
		require.Contains(t, lines[0].File, "nodes/distro/")
	})
	t.Run("a condition that keeps its case from running is named", func(t *testing.T) {
		b := Builds{Base: programs, Changed: programs, Defects: []string{"liveness/neverExpire"}}
		require.NoError(t, b.Locate(t.Context()))
		late := Pair{Machines: Interval{s.Lasts - time.Second, s.Lasts}}
		lines, err := b.Suspects(t.Context(), s, 1, late, Evidence{})
		require.NoError(t, err)
		require.Len(t, lines, 1)
		require.Equal(t, "NeverExpire", lines[0].Declaration)
	})
	t.Run("chance does not recur", func(t *testing.T) {
		// Other latencies on one side stand in for a build that sends one more packet.
		answers := func(control uint64, _ time.Duration) ([]difference.Answer, error) {
			one, err := jittered(t.Context(), programs, s, 1, 100+control, Interval{0, s.Lasts})
			require.NoError(t, err)
			other, err := jittered(t.Context(), programs, s, 1, 200+control, Interval{0, s.Lasts})
			found := difference.Answers(one, other)
			require.NotEmpty(t, found, "hundreds of reads race with writes")
			return found, err
		}
		first, err := answers(0, 0)
		require.NoError(t, err)
		p, err := confirm(Pair{Class: Doubtful, Answers: first}, answers)
		require.NoError(t, err)
		require.Equal(t, Doubtful, p.Class)
	})
}

func TestManyRacesSeldomPassTheControls(t *testing.T) {
	random, passed := rand.New(rand.NewPCG(1, 1)), 0
	var races []difference.Answer
	for i := range maxAnswers {
		races = append(races, difference.Answer{At: time.Duration(i) * time.Second})
	}
	repeat := func(uint64, time.Duration) ([]difference.Answer, error) {
		return slices.DeleteFunc(slices.Clone(races), func(difference.Answer) bool { return random.IntN(4) > 0 }), nil
	}
	const pairs = 2000
	for range pairs {
		if p, _ := confirm(Pair{Class: Doubtful, Answers: races}, repeat); p.Class == Different {
			passed++
		}
	}
	require.InDelta(t, pairs/64, passed, 20, "3.6 standard deviations")
}
