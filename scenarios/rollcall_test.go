package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
)

// rollCallsOf describes the beginning of each roll call, in seconds.
func rollCallsOf(s Scenario) string {
	var all []string
	for _, call := range s.Load.RollCalls {
		text := fmt.Sprint(call.From.Seconds())
		if call.Expiry {
			text += " with expiry"
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

func TestARollCallFollowsEachBound(t *testing.T) {
	const cut = "15s isolate, on: [leader]"
	const brief = "the takeover during a fault"
	for _, c := range []struct{ file, want, notJudged string }{
		{planOf(cut, "30s heal"), "51 with expiry", brief},
		{planOf(cut, "60s heal"), "41, 81 with expiry", ""},
		{planOf(cut, "90s heal"), "41 with expiry, 111 with expiry", ""},
		{planOf(cut), "41 with expiry", ""},
		{planOf(cut) + "bounds: {detect: 1m}", "76 with expiry", ""},
		{planOf(cut) + "expect: {available: holds}", "41", ""},
		{planOf(cut) + "load: {persistent_clients: 2}", "41", ""},
		{planOf(cut) + "load: {roll_calls: []}", "", ""},
		{planOf(cut, "30s heal") + "lasts: 70s", "51", brief + " expiry"},
		{planOf(cut, "30s heal") + "lasts: 55s", "", brief + " expiry"},
		{planOf(cut, "30s heal") + "load: {stop: 40s}", "", brief},
		{planOf("15s clock-drift, on: [leader], drift_ppm: 500000"),
			"41 with expiry", "durable converged expiry pushed"},
	} {
		s := filled(t, c.file)
		assert.Equal(t, c.want, rollCallsOf(s), c.file)
		var notJudged []string
		for _, o := range s.Undecidable() {
			notJudged = append(notJudged, o.What)
		}
		assert.Equal(t, c.notJudged, strings.Join(notJudged, " "), c.file)
	}
}

func TestTheCatalogFollowsItsBounds(t *testing.T) {
	for _, s := range Catalog() {
		require.True(t, s.followsSchedule(), s.Name)
		require.Equal(t, s, s.Rescheduled(s), s.Name)
	}
	killed, err := Find("leader-killed")
	require.NoError(t, err)
	require.Equal(t, "43 with expiry, 101 with expiry", rollCallsOf(killed))

	varied, err := killed.Edited(map[string]string{"bounds.detect": "55s"})
	require.NoError(t, err)
	tuned := killed.WithBounds(checker.Bounds{Converge: killed.Bounds.Converge, Detect: 55 * time.Second})
	for _, slower := range []Scenario{varied, tuned} {
		require.NoError(t, slower.Validate())
		require.Equal(t, killed.Plan[1].At+30*time.Second, slower.Plan[1].At)
		require.Equal(t, "73 with expiry, 131 with expiry", rollCallsOf(slower))
	}

	brief, err := killed.Edited(map[string]string{"plan[1].at": "30s"})
	require.NoError(t, err)
	require.Equal(t, "46 with expiry", rollCallsOf(brief))
}
