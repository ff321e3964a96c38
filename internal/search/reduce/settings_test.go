package reduce

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/search/cases"
	"muster/scenarios"
)

func TestOnlySettingsThatMatterStay(t *testing.T) {
	type trial = Trial[cases.Setup, struct{}]
	s, err := scenarios.Find("calm")
	require.NoError(t, err)
	s.Cluster.Settings = map[string]string{"tick": "1", "n2/tick": "2", "n3/tick": "3", "queue": "4", "n3/batch": "5"}
	shrinker := Shrinker[cases.Setup, struct{}]{
		Key: ScenarioKey, Best: trial{Case: cases.Of(s, 1)},
		Run: func(_ context.Context, c cases.Case[cases.Setup]) (trial, error) {
			cluster := cases.Scenario(c).Cluster
			return trial{Case: c, Fails: cluster.Nodes > 1 && cluster.SettingsOf("n2")["tick"] == "2"}, nil
		},
	}
	require.NoError(t, Scenario(t.Context(), &shrinker))
	require.Equal(t, map[string]string{"n2/tick": "2"}, cases.Scenario(shrinker.Best.Case).Cluster.Settings)

	s.Cluster.Defaults = scenarios.ServerDefaults
	shrinker = Shrinker[cases.Setup, struct{}]{Key: ScenarioKey, Best: trial{Case: cases.Of(s, 1)}, Run: shrinker.Run}
	require.NoError(t, Scenario(t.Context(), &shrinker))
	require.Contains(t, cases.Scenario(shrinker.Best.Case).Cluster.Settings, "queue", "its default may be slower")
}
