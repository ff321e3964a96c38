package findings_test

import (
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/findings"
	"muster/model/run"
	"muster/scenarios"
)

// Every finding can be run, under both spellings of its name, and expects a violation only with the bug.
func TestFindings(t *testing.T) {
	require.NotEmpty(t, findings.All())
	for _, f := range findings.All() {
		t.Run(f.Name, func(t *testing.T) {
			require.NoError(t, f.Scenario.Validate())
			require.NotEmpty(t, f.Symptom)
			require.NotEqual(t, f.Has, f.Mended)
			require.DirExists(t, "../"+f.Has.Kind.Clients())
			require.Equal(t, checker.Violated, f.On(f.Has, 1).Expect[f.Property])
			require.Equal(t, checker.Holds, f.On(f.Mended, 1).Expect[f.Property])
			for _, name := range []string{f.Name, f.Scenario.Name} {
				found, err := findings.Find(name)
				require.NoError(t, err)
				require.Equal(t, f.Name, found.Name)
			}
			for _, build := range []findings.Build{f.Has, f.Mended, f.Release("v99.0.0")} {
				if build.Kind == nil {
					continue
				}
				options := map[string]string{"server": build.String(), "server-version": build.Version}
				_, found, ok := findings.Of(run.Run{Scenario: f.Scenario.Name + "-shrunk", Options: options})
				require.True(t, ok)
				require.Equal(t, build, found)
			}
			page, err := os.ReadFile("../docs/findings.md")
			require.NoError(t, err)
			require.Contains(t, string(page), f.Name, "docs/findings.md must mention it")
		})
	}
	_, err := findings.Find("nats#1")
	require.ErrorContains(t, err, "choose one of nats#7564")
}

// A bug is shown only by its own symptom; a hunt takes any violation.
func TestShows(t *testing.T) {
	violated := func(property checker.Property, reason, evidence string) checker.Verdict {
		return checker.Verdict{
			Property: property, Outcome: checker.Violated, Reason: reason,
			Evidence: []checker.Evidence{{Text: evidence}},
		}
	}
	for _, test := range []struct {
		finding string
		verdict checker.Verdict
		want    bool
	}{
		{"etcd#15271", violated(checker.Watched, "a change comes twice (unique)", ""), true},
		{"etcd#15220", violated(checker.Watched, "a change comes twice (unique)", ""), false},
		{"raft#429", violated(checker.Running, "", "panic: log not found"), true},
		{"raft#429", violated(checker.Running, "", "panic: failed to save current term"), false},
		{"raft", violated(checker.Running, "", "panic: failed to save current term"), true},
		{"raft", checker.Verdict{Property: checker.Alike, Outcome: checker.Undecided}, false},
	} {
		f, err := findings.Find(test.finding)
		require.NoError(t, err)
		require.Equal(t, test.want, f.Shows(test.verdict), "%s by %v", test.finding, test.verdict)
	}
}

// A hunt draws valid scenarios, undoes every fault in time, and expects every promise to hold.
func TestHunts(t *testing.T) {
	for _, hunt := range findings.Hunts() {
		kinds := map[run.Kind]bool{}
		for seed := range uint64(300) {
			s := hunt.On(hunt.Has, seed)
			require.NoError(t, s.Validate(), "seed %d", seed)
			require.Equal(t, s, hunt.On(hunt.Release("v1.0.0"), seed), "the seed alone decides")
			require.Equal(t, s, hunt.With(s).On(hunt.Has, seed+1), "a fixed scenario is not drawn again")
			for property, outcome := range s.Expect {
				require.Equal(t, checker.Holds, outcome, property)
			}
			for i, step := range s.Plan {
				kinds[step.Fault.Kind] = true
				undoes := func(later scenarios.Step) bool {
					return slices.Contains(later.Fault.Kind.Undoes(), step.Fault.Kind) &&
						(later.Fault.Kind == run.KindHeal || slices.Equal(later.Fault.On, step.Fault.On))
				}
				require.Equal(t, step.Fault.Kind.Lasts(), slices.ContainsFunc(s.Plan[i:], undoes))
				require.Less(t, step.At+s.Bounds.Converge, s.Lasts)
			}
		}
		require.Greater(t, len(kinds), 15)
		options := map[string]string{"server-version": hunt.Has.Version}
		_, build, _ := findings.Of(run.Run{Scenario: hunt.Scenario.Name, Options: options})
		require.Equal(t, hunt.Has, build)
	}
}
