package scenarios

import (
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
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

func TestTheCatalogSetsEveryKeyOfTheVariety(t *testing.T) {
	all := Catalog()
	for _, family := range Families() {
		for _, member := range family.Members() {
			all = append(all, member.Scenario)
		}
	}
	onlyRestricting := []string{"Basic", "EphemeralOnly", "ChangesNamed"}
	for field := range reflect.TypeFor[model.Variety]().Fields() {
		isSet := func(s Scenario) bool { return !reflect.ValueOf(s.Load.Variety).FieldByIndex(field.Index).IsZero() }
		assert.True(t, slices.Contains(onlyRestricting, field.Name) || slices.ContainsFunc(all, isSet),
			"no entry of the catalog sets %s", field.Name)
	}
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
