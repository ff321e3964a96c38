package nacosrelease

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestATextNamesAReleaseOrHasANearestOne(t *testing.T) {
	for text, want := range map[string]struct {
		nearest Release
		isKnown bool
	}{
		"2.2.3": {"2.2.3", true}, "v2.2.3-slim": {"2.2.3", true}, "2.4.2.1": {"2.4.2", true},
		"2.2": {"2.2.4", true}, "2": {"2.5.5", true}, "v1": {"1.4.8", true}, "3.0.0": {"3.0.0", true},
		"2.2.30": {"2.2.4", false}, "2.20": {"2.5.5", false}, "2.5.2": {"2.5.2", true}, "3.1": {"3.1.2", true},
		"1.3.2": {"1.4.0", false}, "10": {"3.3.2", false},
		"": {}, "latest": {}, "2.2.x": {}, "2..3": {}, "02.2.3": {}, "2.2.3 ": {},
	} {
		nearest, isKnown := Nearest(text)
		assert.Equal(t, want.nearest, nearest, text)
		assert.Equal(t, want.isKnown, isKnown, text)
	}
	_, err := Parse("3.4.0")
	assert.ErrorContains(t, err, "knows nothing about Nacos 3.4.0; the nearest that it knows is 3.3.2, among 1.4.0 to")
}

func FuzzParse(f *testing.F) {
	for _, text := range []string{"2.2.3", "v2", "2.2.3.4-x", "999.0", "-"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		release, err := Parse(text)
		require.Equal(t, err == nil, slices.Contains(All(), release))
	})
}

func TestAReleaseHasTheDefectsBetweenTheirFirstReleaseAndTheirFix(t *testing.T) {
	has := map[Release]bool{"": false, "2.1.2": false, "2.2.0": true, "2.2.4": true, "2.3.0": false}
	for release, want := range has {
		assert.Equal(t, want, slices.Contains(release.Defects(), "rpc/neverSuspect"), release)
	}
	assert.Equal(t, []string{"distro/removalIgnored", "probe/acrossNamespaces"}, Release("1.4.1").Defects())
	assert.NotContains(t, Release("2.0.2").Defects(), "connected/neverRedo", "a server does not decide its clients")
	assert.Empty(t, Release("2.5.0").Defects())
	assert.Empty(t, Release("3.2.4").Defects(), "a behaviour that a later release has fixed is no defect")
	assert.True(t, Release("3.3.0").Lacks("registry/overridesEndWithConnection"))
	assert.True(t, Release("2.2.0").Lacks("membership/ignoresTimeouts"))
	assert.False(t, Release("2.2.1").Lacks("membership/ignoresTimeouts"))
	assert.False(t, Release("").Lacks("membership/ignoresTimeouts"))
}

func TestEachSwitchHasKnownReleasesAndASource(t *testing.T) {
	for _, s := range Switches() {
		assert.Subset(t, append(All(), ""), []Release{s.First, s.Fixed, s.Backported}, s.Name)
		assert.True(t, slices.ContainsFunc(All(), s.includes), s.Name)
		assert.NotEmpty(t, s.Source, s.Name)
	}
	for name, want := range map[string]string{
		"rpc/neverSuspect": "Nacos 2.2.0 to 2.2.4", "liveness/checkEverybody": "Nacos 2.0.0",
		"connected/redoUnwanted": "Nacos's client 2.0.3 to 2.2.0",
		"distro/offersNothing":   "Nacos 1.4.0 to 3.3.2 (assumed for 1.4)",

		"distro/snapshotWithoutConnections": "Nacos 2.5.5 and 3.3.0 to 3.3.2",
	} {
		s, _ := Find(name)
		assert.Equal(t, want, s.Releases())
	}
}

// Nacos 1 changes health in place (HealthCheckCommon), resets counts only for new instances (Cluster.updateIps), and
// sends every change and replaces every list that differs (DistroConsistencyServiceImpl).
func TestNacos1LacksTheBehavioursOfClientsInNacos2(t *testing.T) {
	for _, name := range []string{
		"registry/healthOverwrites", "probe/countsPerRegistration", "distro/syncsOnlyOwn", "distro/keepsUnlistedCopies",
	} {
		assert.True(t, Release("1.4.8").Lacks(name), name)
		assert.False(t, Release("2.0.0").Lacks(name), name)
	}
}
