package scenarios

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestNoTrialOfEveryChangeIsTakenForTheFamily(t *testing.T) {
	for _, trial := range changeMembers() {
		trial.Scenario.Name = everyChange().Name
		require.NoError(t, trial.Scenario.Validate(), trial.Places)
		_, isFamily := trial.Scenario.Family()
		assert.False(t, isFamily, trial.Places)
	}
	_, isFamily := everyChange().Entry().Family()
	require.True(t, isFamily)
}

func TestTheLikeliestScenariosComeFirstWithEachSeed(t *testing.T) {
	var jobs []Job
	for _, s := range Catalog() {
		jobs = append(jobs, Job{Scenario: s, Seed: 1}, Job{Scenario: s, Seed: 2})
	}
	SortLikeliestFirst(jobs)
	for i, name := range likeliest {
		assert.Equal(t, name, jobs[i].Scenario.Name)
		assert.Equal(t, name, jobs[len(jobs)/2+i].Scenario.Name)
	}
}
