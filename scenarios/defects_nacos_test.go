package scenarios_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/model/nacosrelease"
	"muster/scenarios"
)

func TestEachSwitchOfAReleaseIsADefect(t *testing.T) {
	var behaviours []string
	for _, s := range nacosrelease.Switches() {
		defect, err := scenarios.FindDefect(s.Name)
		assert.NoError(t, err)
		assert.True(t, strings.HasPrefix(defect.Source, s.Releases()), s.Name)
		if !s.IsDefect() {
			behaviours = append(behaviours, s.Name)
		}
	}
	assert.ElementsMatch(t, scenarios.NacosSwitches(), behaviours)
}

func TestTheEnvironmentOfARelease(t *testing.T) {
	environment := func(c scenarios.Cluster) string { return strings.Join(c.FailpointEnvironment(), "\n") }
	as := func(release string) scenarios.Cluster { return scenarios.Cluster{AsNacos: true, NacosRelease: release} }
	assert.Equal(t, environment(as("")), environment(as("2.5.1")))
	assert.Contains(t, environment(as("")), "membership/ignoresTimeouts")

	old := as("2.2.0")
	assert.Contains(t, environment(old), "muster/nodes/rpc/neverSuspect=return(true)")
	assert.NotContains(t, environment(old), "membership/ignoresTimeouts")
	assert.Empty(t, old.Defects(), "a release's defects are no sabotage")

	without := old.Without("rpc/neverSuspect", "liveness/wallClock")
	assert.Contains(t, environment(without), "rpc/neverSuspect=off")
	assert.Equal(t, 1, strings.Count(environment(without), "liveness/wallClock"), "it is only named as off")
	assert.Empty(t, without.Defects())
}
