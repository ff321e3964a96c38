package incident_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/internal/incident"
	"muster/checker/verdict"
	"muster/model/words"
)

func TestAJoinedIncidentSaysOnlyWhatEachOfItsViewersDid(t *testing.T) {
	stuck := func(what string, waited time.Duration, viewers ...string) verdict.Incident {
		return verdict.Incident{Kind: verdict.Stuck, What: what, Viewers: viewers, To: time.Minute, Duration: waited}
	}
	old := stuck("served old values", 30*time.Second, "n2", "n3")
	for want, other := range map[string]verdict.Incident{
		"n2 and n3: served old values; n1 and n2: failed requests": stuck("failed requests", time.Second, "n1", "n2"),
		"n2 and n3: served old values":                             stuck("failed requests", time.Second, "n2"),
		"n1, n2 and n3: served old values":                         stuck("served old values", time.Second, "n1", "n2"),
	} {
		var got []string
		for _, i := range incident.Group([]verdict.Incident{old, other}) {
			got = append(got, words.ListOf(i.Viewers)+": "+i.What)
		}
		require.Equal(t, want, strings.Join(got, "; "))
	}
}
