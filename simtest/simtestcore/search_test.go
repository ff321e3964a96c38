package simtestcore

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/search"
	"muster/internal/search/cases"
	"muster/model/run"
	"muster/sim"
)

// needsAim executes a test that fails only if n2 crashes within 5 ms of one line of a minute. Drawing alone would
// hardly ever hit that.
func needsAim(d Draw) Result {
	const at = 31_234_567 * time.Microsecond
	space := Space{
		Lasts: time.Minute, Groups: []Group{{Machines: []string{"n1", "n2", "n3"}, MaxAffected: 3}},
		Programs: []string{"n1", "n2", "n3"}, Clients: []string{"c1"}, Kinds: Kinds(),
	}
	phase := cases.Phase{Lasts: space.Lasts, Faults: d.Faults(0, space, search.Random(d.Seed, 0))}
	r := failing(Test, func(c Case) string {
		for _, f := range c.Faults() {
			if f.Kind == run.KindCrash && slices.Contains(f.On, "n2") && at < f.At && f.At < at+5*time.Millisecond {
				return "lost"
			}
		}
		return ""
	})(Case{Seed: d.Seed, Phases: []cases.Phase{phase}})
	// A line of its own makes every seventh seed a parent, so that one seed's earlier faults do not decide the search.
	r.Lines = []sim.Line{{At: at, Machine: "n2", Text: "renaming the snapshot"}}
	if d.Seed%7 == 0 {
		r.Lines = append(r.Lines, sim.Line{At: time.Minute, Machine: "n1", Text: string(rune(0x4e00 + d.Seed%1000))})
	}
	return r
}

// searched resumes the search in a folder for a number of executions.
func searched(t *testing.T, folder, build string, runs int) (draws []Draw, failed *Result) {
	s := NewSearch()
	require.NoError(t, s.Open(folder, build))
	defer s.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	failed, err := Search(ctx, s, 1, 1, func(d Draw) Result {
		if draws = append(draws, d); len(draws) == runs {
			cancel()
		}
		return needsAim(d)
	})
	require.NoError(t, err)
	return draws, failed
}

func TestSearchAimsAtRareEventsAndResumes(t *testing.T) {
	whole, failed := searched(t, t.TempDir(), "a", 5000)
	require.NotNil(t, failed)
	found := whole[len(whole)-1]
	require.NotEmpty(t, found.Aims, "it is a variation")
	seeds := slices.DeleteFunc(slices.Clone(whole), func(d Draw) bool { return len(d.Aims) > 0 })
	for i, d := range seeds {
		require.EqualValues(t, 1+i, d.Seed, "new seeds are consecutive")
	}

	folder := t.TempDir()
	start, _ := searched(t, folder, "a", firstRuns)
	rest, _ := searched(t, folder, "a", 5000)
	require.Equal(t, whole, append(start, rest...))
	for _, build := range []string{"a", "b"} {
		draws, failed := searched(t, folder, build, 5000)
		require.NotNil(t, failed)
		require.Equal(t, []Draw{found}, draws, "a known failure comes first, for build %s", build)
	}
}

// Older builds stored a failure of Recovers under the property eventually.
func TestAFailureThatACorpusNamesOtherwiseComesFirst(t *testing.T) {
	const journal = `{"format":1,"build":"old"}
[{"seed":7,"failure":{"Property":"eventually","Outcome":"violated","Kind":"stale: consumer"}}]
`
	for _, build := range []string{"old", "new"} {
		folder, s := t.TempDir(), NewSearch()
		require.NoError(t, os.WriteFile(filepath.Join(folder, search.JournalFile), []byte(journal), 0o666))
		require.NoError(t, s.Open(folder, build))
		var seeds []uint64
		failed, err := Search(t.Context(), s, 1, 1, func(d Draw) Result {
			seeds = append(seeds, d.Seed)
			return failing(verdict.Pushed, func(Case) string { return "stale" })(example)
		})
		require.NoError(t, errors.Join(err, s.Close()))
		require.Equal(t, uint64(7), seeds[0], build)
		require.Equal(t, verdict.Pushed, failed.Signature().Property)
	}
}

func TestAFailureInProgressAtTheDeadlineCounts(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	failed, err := Search(ctx, NewSearch(), 1, 2, func(d Draw) Result {
		if d.Seed == 1 {
			<-ctx.Done()
			return Result{}
		}
		cancel()
		return failing(Test, func(Case) string { return "lost" })(example)
	})
	require.NoError(t, err)
	require.NotNil(t, failed)
}

// A search can continue from every corpus that it accepts.
func FuzzCorpus(f *testing.F) {
	f.Add(`{"format":1,"inherited":[{"seed":1,"aims":[{"at_ns":5,"machine":"others"}]}]}
[{"seed":2,"features":["a"],"moments":[{"phase":-1,"at_ns":7,"label":"b"}]},{"failure":{}}]
`)
	f.Fuzz(func(t *testing.T, text string) {
		folder, s := t.TempDir(), NewSearch()
		require.NoError(t, os.WriteFile(filepath.Join(folder, search.JournalFile), []byte(text), 0o666))
		if s.Open(folder, "") == nil {
			require.NoError(t, s.Close())
			searched(t, folder, "", 20)
		}
	})
}
