package findings_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/findings"
	"muster/model/run"
)

// Every finding can be run, by both ways to write its name, and says what turns red only with the bug.
func TestFindings(t *testing.T) {
	require.NotEmpty(t, findings.All())
	for _, f := range findings.All() {
		t.Run(f.Name, func(t *testing.T) {
			require.NoError(t, f.Scenario.Validate())
			require.NotEqual(t, f.Has, f.Mended)
			require.DirExists(t, "../"+f.Has.Kind.Clients())
			require.Equal(t, checker.Violated, f.On(f.Has).Expect[f.Property])
			require.Equal(t, checker.Holds, f.On(f.Mended).Expect[f.Property])
			for _, name := range []string{f.Name, f.Scenario.Name} {
				found, err := findings.Find(name)
				require.NoError(t, err)
				require.Equal(t, f.Name, found.Name)
			}
			for _, build := range []findings.Build{f.Has, f.Mended, f.Release("v99.0.0")} {
				options := map[string]string{"server": build.String(), "server-version": build.Version}
				_, found, ok := findings.Of(run.Run{Scenario: f.Scenario.Name, Options: options})
				require.True(t, ok)
				require.Equal(t, build, found)
			}
			page, err := os.ReadFile("../docs/findings.md")
			require.NoError(t, err)
			require.Contains(t, string(page), f.Name, "docs/findings.md tells of it")
		})
	}
	_, err := findings.Find("nats#1")
	require.ErrorContains(t, err, "want one of nats#7564")
}
