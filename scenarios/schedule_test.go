package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestAFileLastsUntilTheSteadyCallsHaveShownItsRecovery(t *testing.T) {
	const cut = "15s isolate, on: [leader]"
	const brief = "whether the other nodes serve a lost node's clients"
	for _, c := range []struct {
		file      string
		lasts     float64
		notJudged string
	}{
		{planOf(cut, "30s heal"), 69, brief},
		{planOf(cut, "60s heal"), 99, ""},
		{planOf(cut), 59, ""},
		{planOf(cut) + "bounds: {detect: 1m}", 94, ""},
		{planOf(cut) + "load: {protocol: grpc}", 81, ""},
		{planOf(cut) + "load: {protocol: grpc}\nexpect: {available: holds}", 59, ""},
		{planOf(cut, "30s heal") + "load: {stop: 40s}", 69, brief},
		{planOf(cut, "30s heal") + "lasts: 55s", 55, brief + " expiry"},
	} {
		s := filled(t, c.file)
		assert.Equal(t, c.lasts, s.Lasts.Seconds(), c.file)
		var notJudged []string
		for _, o := range s.Undecidable(OwnNode()) {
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
		isNamed := slices.ContainsFunc(filled(t, crash+load).Undecidable(OwnNode()), func(o run.Omission) bool {
			return o.What == "a fault just after a write"
		})
		assert.Equal(t, isVain, isNamed, load)
	}
}

func TestSteadyCallsSuitTheFileAndTheSystem(t *testing.T) {
	const second = time.Second
	plan := planOf("15s isolate, on: [leader]")
	usual := model.SteadyCalls{
		Interval: second, RoamingInterval: second, Hold: 6 * second, Subscribers: true, Deaths: true, Lease: shortLease,
		Servers: true,
	}
	none := func(c *model.SteadyCalls) { *c = model.SteadyCalls{} }
	for more, change := range map[string]func(*model.SteadyCalls){
		"":                                              func(*model.SteadyCalls) {},
		"expect: {available: holds}":                    func(*model.SteadyCalls) {},
		"ignore: [pushed]":                              func(c *model.SteadyCalls) { c.Subscribers = false },
		"load: {ephemeral_clients: 2}":                  func(c *model.SteadyCalls) { c.Servers = false },
		"load: {lease: 4s}":                             func(c *model.SteadyCalls) { c.Lease = 0 },
		"load: {protocol: grpc}":                        func(c *model.SteadyCalls) { c.Lease = 0 },
		"cluster: {nodes: 9}":                           func(c *model.SteadyCalls) { c.Interval = 3 * second },
		"load: {steady_calls: {interval: 3s}}":          func(c *model.SteadyCalls) { c.Interval = 3 * second },
		"load: {steady_calls: {hold: 9s}}":              func(c *model.SteadyCalls) { c.Hold = 9 * second },
		"load: {steady_calls: {servers: false}}":        func(c *model.SteadyCalls) { c.Servers = false },
		"load: {steady_calls: {interval: 0s}}":          none,
		"load: {roll_calls: [], lulls: [{from: 9s}]}":   none,
		"cluster: {arguments: [--health-checks=false]}": func(c *model.SteadyCalls) { c.Servers = false },
		"load: {roll_calls: [{from: 41s, wait: 7s, push: true}]}": func(c *model.SteadyCalls) {
			*c = model.SteadyCalls{Interval: second, From: 41 * second, Hold: 7 * second, Subscribers: true}
		},
	} {
		want := usual
		change(&want)
		assert.Equal(t, want, filled(t, plan+more).Load.SteadyCalls, more)
	}

	running := filled(t, plan).Scheduled(System{Promises: []verdict.Property{verdict.Expiry}, IsRunning: true})
	assert.Equal(t, model.SteadyCalls{Interval: 2 * second, RoamingInterval: second, Hold: 6 * second, Deaths: true},
		running.Load.SteadyCalls)
	assert.Equal(t, []verdict.Property{verdict.Expiry}, running.Promised)
}

func TestACopyFromAnEarlierReleaseOpens(t *testing.T) {
	copies, err := ReadFile("testdata/printed-by-8d1f950b.yaml")
	require.NoError(t, err)
	require.Len(t, copies, 16)
	for _, s := range copies {
		assert.True(t, s.ExpectsAsBuiltIn(), s.Name)
		assert.Positive(t, s.Load.SteadyCalls.Interval, s.Name)
		assert.NotContains(t, s.Text(), "roll_calls", s.Name)
	}
}

func TestAScheduleReplacesAnEarlierOne(t *testing.T) {
	slow := OwnNode()
	slow.Restarts = time.Minute
	slow.ShortLeases = false
	for _, s := range Catalog() {
		require.Equal(t, s, s.Scheduled(OwnNode()), s.Name)
		require.Equal(t, s.Text(), s.Scheduled(slow).Scheduled(OwnNode()).Text(), s.Name)
	}
}

func TestOnlyUnsetTimesFollowTheBounds(t *testing.T) {
	killed, err := Find("leader-killed")
	require.NoError(t, err)
	varied, err := killed.Edited(map[string]string{"bounds.detect": "55s"})
	require.NoError(t, err)
	require.Equal(t, killed.Plan[1].At+30*time.Second, varied.Plan[1].At)
	require.Equal(t, killed.Lasts+30*time.Second, varied.Lasts)

	brief, err := killed.Edited(map[string]string{"plan[1].at": "30s"})
	require.NoError(t, err)
	require.Equal(t, 30*time.Second, brief.Plan[1].At)
	require.Equal(t, killed.Lasts-killed.Plan[1].At, brief.Lasts-brief.Plan[1].At)

	killed.Lasts = 5 * time.Minute // as a Go program sets it
	require.Equal(t, 5*time.Minute, killed.Scheduled(OwnNode()).Lasts)
	killed.Bounds.Detect = 55 * time.Second
	slower := killed.Scheduled(OwnNode())
	require.Equal(t, 5*time.Minute+30*time.Second, slower.Lasts, "a slower system gets its time")
	require.Equal(t, slower, slower.Scheduled(OwnNode()), "and only once")
}
