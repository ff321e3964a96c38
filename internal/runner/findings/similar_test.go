package findings_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/findings"
)

// suggested reports whether a known bug is named for its own symptom and scenario, on a build.
func suggested(bug findings.Finding, build findings.Build) bool {
	symptom := verdict.Verdict{Property: bug.Property, Outcome: verdict.Violated, Reason: bug.Symptom}
	return slices.Contains(findings.Finding{}.Similar(build, bug.Scenario, symptom), bug.Name)
}

func TestFixedBugsAreNotSuggested(t *testing.T) {
	for _, bug := range findings.All() {
		require.True(t, suggested(bug, bug.Has), bug.Name)
		require.False(t, suggested(bug, bug.Fixed), bug.Name)
	}
	for name, releases := range map[string]map[string]bool{
		"etcd#14370": {"v3.5.4": true, "v3.5.5": false, "v3.5.10": false, "v3.6.0": false},
		"etcd#13766": {"v3.5.7": false},
		"etcd#20221": {"v3.5.21": true, "v3.5.22": false, "v3.6.0": true, "v3.7.4": false},
		"etcd#18667": {"v3.6.2": true, "v3.7.0": false},
		"nats#8233":  {"v2.12.0": true, "v2.12.2": false, "v2.11.20": false}, // its first fix is not known
	} {
		bug, err := findings.Find(name)
		require.NoError(t, err)
		for version, want := range releases {
			require.Equal(t, want, suggested(bug, bug.Release(version)), "%s in %s", name, version)
		}
	}
}
