package release_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/guest/release"
)

// What cannot be a release is refused before anything is fetched.
func TestOnlyReleases(t *testing.T) {
	const unversioned = "not a semantic version"
	for version, want := range map[string]string{
		"": unversioned, "latest": unversioned, "2.12.3": unversioned, "v3.0.0": "should be v2",
	} {
		wanted := release.Release{Module: "example.com/server/v2", Version: version}
		_, err := release.Build(t.Context(), wanted, t.TempDir(), nil)
		require.ErrorContains(t, err, want, "version %q", version)
	}
	wanted := release.Release{Module: "example.com/server/v2", Version: "v2.1.0"}
	require.Equal(t, "server v2.1.0", wanted.String())
	wanted.Name = "example"
	require.Equal(t, "example v2.1.0", wanted.String())
}
