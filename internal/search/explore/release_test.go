package explore

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/model/nacosrelease"
	"muster/scenarios"
)

func TestDrawnCasesImitateTheReleaseWithItsProfile(t *testing.T) {
	profiles := map[nacosrelease.Release]scenarios.Profile{"1.4.1": scenarios.Nacos1, "2.2.3": scenarios.Nacos2}
	for release, profile := range profiles {
		d := system.OwnNode()
		d.Server.ImitatesNacos = true
		d.Server.NacosRelease = release
		space, err := SpaceOf(d, scenarios.PreemptSome, nil)
		require.NoError(t, err)
		generator := &Generator{space: space, roles: []scenarios.Role{scenarios.Any, scenarios.Leader}}
		random := rand.New(rand.NewPCG(1, 1))
		for number := range 60 {
			s := generator.Next(number, random).Scenario
			require.True(t, s.Cluster.AsNacos)
			require.Equal(t, string(release), s.Cluster.NacosRelease)
			require.Equal(t, profile, s.Profiles[0])
		}
	}
}
