package conformance

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChangesOfTheWholeClusterNeedConsent(t *testing.T) {
	for _, profile := range []string{"nacos1", "nacos2", "auth"} {
		require.ErrorContains(t, refuseChanges(profile, ""), "add --disposable", profile)
	}
	require.Error(t, refuseChanges("auth", "no-token"), "it deletes a service with a common name")
	require.NoError(t, refuseChanges("nacos2", "v1-instance/"))
}
