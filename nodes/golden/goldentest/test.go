package goldentest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/golden"
	"muster/nodes/golden/replay"
)

const (
	// concurrency is the number of concurrent cases. They mostly wait.
	concurrency = 96
	// attempts is the maximum number of attempts per case; a busy machine may miss a deadline.
	attempts = 3
)

// Test replays recordings concurrently against a cluster, checks the results with Demand, and returns them.
func Test(t *testing.T, nodes []string, files ...string) []golden.Result {
	player, err := replay.NewPlayer(nodes)
	require.NoError(t, err)
	meant := golden.Intended()
	results, err := player.PlayAll(t.Context(), replay.Order{
		Files: files, SideBySide: concurrency, Plays: attempts, Meant: meant,
	})
	require.NoError(t, err)
	Demand(t, results, meant)
	return results
}

// Demand fails the test if an unlisted case does not match strictly, or a listed one does. Cases listed with
// "Sometimes" may do either.
func Demand(t *testing.T, results []golden.Result, meant map[string]string) {
	for _, r := range results {
		reason, listed := meant[r.Name()]
		switch {
		case r.Outcome == golden.Strict && golden.Sometimes(reason):
		case r.Outcome == golden.Strict && listed:
			t.Errorf("%s matches the recording; remove it from the list of differences", r.Name())
		case r.Outcome == golden.Compatible && !listed, r.Outcome == golden.Different && !listed:
			var texts []string
			for _, d := range r.Differences {
				texts = append(texts, d.Text)
			}
			t.Errorf("%s (%s): %s\n  %s", r.Name(), r.About, r.Outcome, strings.Join(texts, "\n  "))
		}
	}
	t.Logf("\n%s", golden.MatrixOf(results))
}
