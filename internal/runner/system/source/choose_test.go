package source

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/scenarios"
)

func namesChosen(t *testing.T, spec Spec, words string) (names []string) {
	chosen, err := spec.FindScenarios(strings.Fields(words))
	require.NoError(t, err, words)
	for _, s := range chosen {
		names = append(names, s.Name)
	}
	return names
}

func TestGroupsAndExceptions(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("members", 0o777))
	require.NoError(t, os.WriteFile("members/mine.yaml", []byte("plan: []"), 0o666))
	for words, want := range map[string]string{
		"clocks":                                "clock-skew clock-storm drift-then-partition standing-skew",
		"standing-skew clocks except failover":  "standing-skew clock-skew clock-storm",
		"calm families except every-pair split": "calm every-place every-message every-change",
		"members":                               "mine", // a folder of scenarios comes first
		"calm members except mine":              "calm",
	} {
		assert.Equal(t, strings.Fields(want), namesChosen(t, Spec{}, words), words)
	}
	assert.Len(t, namesChosen(t, Spec{}, "except families"), len(scenarios.Catalog()))
	withProvider := Spec{Applications: model.Applications{Provider: "./shop", Service: "shop"}}
	assert.Len(t, namesChosen(t, withProvider, "except compaction"), len(scenarios.ApplicationCatalog())-1)

	for words, want := range map[string]string{
		"calm except":              "except must come once",
		"except calm except split": "except must come once",
		"clocks except clocks":     "no scenario is left",
		"except failvoer":          "did you mean failover?",
	} {
		_, err := Spec{}.FindScenarios(strings.Fields(words))
		assert.ErrorContains(t, err, want, words)
	}
}

func TestOnlyAScenarioThatNobodyNamesIsImplied(t *testing.T) {
	chosen, err := Spec{}.FindScenarios([]string{"clocks", "clock-storm"})
	require.NoError(t, err)
	for _, s := range chosen {
		assert.Equal(t, s.Name != "clock-storm", s.IsImplied, s.Name)
	}
}

func TestEachScenarioIsInAGroupThatHasAnotherName(t *testing.T) {
	var groups []string
	for _, topic := range scenarios.Topics() {
		groups = append(groups, topic.Name)
		_, err := scenarios.Find(topic.Name)
		assert.Error(t, err)
	}
	assert.Len(t, namesChosen(t, Spec{}, strings.Join(groups, " ")),
		len(scenarios.Entries())+len(scenarios.ApplicationCatalog()))
}
