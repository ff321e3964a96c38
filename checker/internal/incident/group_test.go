package incident_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/internal/incident"
	"muster/internal/base/verdict"
)

func TestAJoinedIncidentSaysOnlyWhatEachOfItsViewersDid(t *testing.T) {
	stuck := func(what string, waited time.Duration, viewers ...string) verdict.Incident {
		return verdict.Incident{Kind: verdict.Stuck, What: what, Viewers: viewers, To: time.Minute, Duration: waited}
	}
	old := stuck("served old values", 30*time.Second, "n2", "n3")
	for want, other := range map[string]verdict.Incident{
		"n2 and n3 still served old values":     stuck("failed requests", time.Second, "n1", "n2"),
		"n1, n2 and n3 still served old values": stuck("served old values", time.Second, "n1", "n2"),
		"n1 and n2 still failed requests":       stuck("failed requests", time.Hour, "n1", "n2"),
	} {
		joined := incident.Group([]verdict.Incident{old, other})
		require.Len(t, joined, 1)
		require.Regexp(t, "^"+want, joined[0].Harm())
	}
}
