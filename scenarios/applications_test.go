package scenarios_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/scenarios"
)

func TestOwnClientPassesTheScenariosForApplications(t *testing.T) {
	for _, scenario := range scenarios.ApplicationCatalog() {
		t.Run(scenario.Name, func(t *testing.T) {
			t.Parallel()
			require.NoError(t, scenario.Validate())
			verdicts := judged(t, scenario, 1)
			for _, property := range []verdict.Property{verdict.Listed, verdict.Pushed} {
				assert.Equal(t, verdict.Holds, verdicts[property].Outcome, verdicts[property].String())
			}
		})
	}
}
