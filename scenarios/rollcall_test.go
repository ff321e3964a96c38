package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model/run"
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
		{planOf(cut) + "load: {persistent_clients: 2}", "41", "probed"},
		{planOf(cut) + "load: {roll_calls: []}", "", ""},
		{planOf(cut, "30s heal") + "lasts: 70s", "51", brief + " expiry probed"},
		{planOf(cut, "30s heal") + "lasts: 55s", "", brief + " expiry probed"},
		{planOf(cut, "30s heal") + "load: {stop: 40s}", "", brief + " probed"},
		{planOf("15s clock-drift, on: [leader], drift_ppm: 500000"),
			"41 with expiry", "durable converged expiry probed pushed"},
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

func TestAWaitForAWriteThatCannotComeIsNamed(t *testing.T) {
	const crash = "plan: [{at: 15s, within: 2s, after_write: true, fault: {kind: crash, on: [all]}}]\n"
	for load, isVain := range map[string]bool{
		"":                             false,
		"load: {ephemeral_clients: 4}": true,
		"load: {warm_up: 20s}":         true,
	} {
		isNamed := slices.ContainsFunc(filled(t, crash+load).Undecidable(), func(o run.Omission) bool {
			return o.What == "a fault just after a write"
		})
		assert.Equal(t, isVain, isNamed, load)
	}
}

// partsOf names the optional parts of each roll call.
func partsOf(s Scenario) string {
	var all []string
	for _, call := range s.Load.RollCalls {
		var parts []string
		for i, has := range []bool{call.Change, call.Update, call.SeveralServices, call.Probe} {
			if has {
				parts = append(parts, []string{"change", "update", "services", "probe"}[i])
			}
		}
		all = append(all, strings.Join(parts, " "))
	}
	return strings.Join(all, ", ")
}

func TestARollCallHasThePartsThatCanBeJudged(t *testing.T) {
	const cut, unprobed = "15s isolate, on: [leader]", "change update services"
	const whole = unprobed + " probe"
	for _, c := range []struct{ file, want string }{
		{planOf(cut), whole},
		{planOf(cut, "60s heal"), unprobed + ", " + whole},
		{planOf(cut) + "expect: {available: holds}", unprobed},
		{planOf(cut) + "load: {ephemeral_clients: 2}", unprobed},
		{planOf(cut) + "load: {persistent_clients: 2}", "change update"},
		{planOf(cut) + "load: {observe_interval: 0s}", ""},
		{planOf(cut) + "load: {roll_calls: [{from: 41s, wait: 7s}]}", ""},
		{planOf(cut) + "cluster: {arguments: [--health-checks=false]}", unprobed},
		{planOf("15s kill, on: [n1, n2]"), unprobed},
	} {
		s := filled(t, c.file)
		assert.Equal(t, c.want, partsOf(s), c.file)
		assert.Equal(t, strings.HasSuffix(c.want, "probe"), s.expects(verdict.Probed), c.file)
	}
}

func TestACopyFromAnEarlierReleaseKeepsItsRollCalls(t *testing.T) {
	copies, err := ReadFile("testdata/printed-by-8d1f950b.yaml")
	require.NoError(t, err)
	require.Len(t, copies, 16)
	for _, s := range copies {
		assert.True(t, s.IsBuiltIn(), s.Name)
	}
	read := copies[0]

	slower := read.WithBounds(history.Bounds{Detect: 55 * time.Second})
	require.Equal(t, "73 with expiry, 136 with expiry", rollCallsOf(slower))
	require.Equal(t, ", ", partsOf(slower))
	require.False(t, slower.expects(verdict.Probed))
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
	tuned := killed.WithBounds(history.Bounds{Converge: killed.Bounds.Converge, Detect: 55 * time.Second})
	for _, slower := range []Scenario{varied, tuned} {
		require.NoError(t, slower.Validate())
		require.Equal(t, killed.Plan[1].At+30*time.Second, slower.Plan[1].At)
		require.Equal(t, "73 with expiry, 131 with expiry", rollCallsOf(slower))
	}

	brief, err := killed.Edited(map[string]string{"plan[1].at": "30s"})
	require.NoError(t, err)
	require.Equal(t, "46 with expiry", rollCallsOf(brief))
}
