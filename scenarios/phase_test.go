package scenarios_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/scenarios"
)

// readText returns the scenario of a file with a text.
func readText(t *testing.T, text string) scenarios.Scenario {
	t.Helper()
	path := filepath.Join(t.TempDir(), "own.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	found, err := scenarios.ReadFile(path)
	require.NoError(t, err)
	return found[0]
}

// blip returns a scenario with objectives, whose cut begins at a time and lasts 11 s.
func blip(t *testing.T, at time.Duration, more string) scenarios.Scenario {
	t.Helper()
	return readText(t, fmt.Sprintf(`
load: {ephemeral_clients: 4, silences: [{client: 1, from: %v, for: 7s}]}
plan:
  - {at: %v, fault: {kind: partition, sides: [[all], [clients]]}}
  - {at: %v, fault: {kind: heal}}
objectives: {live_missing: 0s}
%s`, at+2*time.Second, at, at+11*time.Second, more))
}

func phased(s scenarios.Scenario, period time.Duration) scenarios.Scenario {
	s, _ = s.WithPhases(scenarios.System{Period: period})
	return s
}

// widestGap returns the longest part of a period that has none of some times, which repeat with that period.
func widestGap(times []time.Duration, period time.Duration) (widest time.Duration) {
	var phases []time.Duration
	for _, t := range times {
		phases = append(phases, (t%period+period)%period)
	}
	slices.Sort(phases)
	for i, next := range append(phases[1:], phases[0]+period) {
		widest = max(widest, next-phases[i])
	}
	return widest
}

func TestEightSeedsCoverEveryPeriod(t *testing.T) {
	const short = 5 * time.Second
	for _, period := range []time.Duration{short, 2 * short, 3 * short, 6 * short, 8 * short, 12 * short} {
		for _, first := range []uint64{1, 9, 1001} {
			s := phased(blip(t, 31*time.Second, ""), period)
			var faults, heartbeats, againstFault []time.Duration
			for seed := first; seed < first+run.Phases; seed++ {
				drawn := resolved(t, s, seed).Scenario()
				faults = append(faults, drawn.Plan[0].At)
				heartbeats = append(heartbeats, drawn.Load.HeartbeatPhase)
				againstFault = append(againstFault, drawn.Load.HeartbeatPhase-drawn.Plan[0].At)
			}
			name := fmt.Sprintf("a period of %v, from seed %d", period, first)
			const rounding = 2 * time.Millisecond
			assert.LessOrEqual(t, widestGap(faults, period), (period+short)/run.Phases+rounding, name)
			assert.LessOrEqual(t, widestGap(faults, short), short/run.Phases+rounding, name)
			assert.LessOrEqual(t, widestGap(againstFault, short), short/run.Phases+rounding, name)
			assert.LessOrEqual(t, widestGap(heartbeats, short), 2*short/run.Phases+rounding, name)
		}
	}
}

func TestEightSeedsMoveBothEndsOfTheCatalogsFaults(t *testing.T) {
	const period = 10 * time.Second
	for _, written := range scenarios.Catalog() {
		last := len(written.Plan) - 1
		if last < 0 || written.Plan[0].At < written.Load.WarmUp {
			continue
		}
		s := phased(written, period)
		var starts, ends []time.Duration
		for seed := uint64(1); seed <= run.Phases; seed++ {
			drawn := resolved(t, s, seed).Scenario()
			starts = append(starts, drawn.Plan[0].At)
			ends = append(ends, drawn.Plan[last].At)
			assert.Equal(t, written.Lasts-written.Plan[last].At, drawn.Lasts-drawn.Plan[last].At, s.Name)
			assert.Equal(t, drawn.Plan, resolved(t, phased(drawn, period), seed+1).Scenario().Plan, "it moves once")
		}
		assert.Equal(t, written.Plan[0].At, starts[0], s.Name)
		assert.GreaterOrEqual(t, s.ShiftWithin, 2*s.Bounds.OrDefaults().Converge, s.Name)
		assert.LessOrEqual(t, widestGap(starts, period), 2*period/run.Phases+period/20, s.Name)
		assert.LessOrEqual(t, widestGap(ends, period), 3*period/run.Phases, s.Name)
		assert.LessOrEqual(t, widestGap(ends, s.ShiftWithin), 2*s.ShiftWithin/run.Phases, s.Name)
	}
}

func TestThePhaseDoesNotDependOnTheWrittenTime(t *testing.T) {
	const period = 10 * time.Second
	for seed := range uint64(12) {
		usual := resolved(t, phased(blip(t, 30*time.Second, ""), period), seed).Scenario()
		for _, at := range []time.Duration{30500 * time.Millisecond, 33 * time.Second, 127 * time.Second} {
			written := phased(blip(t, at, ""), period)
			drawn := resolved(t, written, seed).Scenario()
			shift := drawn.Plan[0].At - at
			assert.Equal(t, usual.Plan[0].At%period, drawn.Plan[0].At%period)
			assert.Equal(t, usual.Load.HeartbeatPhase, drawn.Load.HeartbeatPhase)
			assert.True(t, 0 <= shift && shift < period, "the shift is %v", shift)
			assert.Equal(t, written.Plan[1].At+shift, drawn.Plan[1].At)
			assert.Equal(t, written.Load.Silences[0].From+shift, drawn.Load.Silences[0].From)
			assert.Equal(t, written.Load.Stop+shift, drawn.Load.Stop)
			assert.Equal(t, written.Lasts+shift, drawn.Lasts)
			assert.Equal(t, at, written.Plan[0].At, "the original must not change")
			assert.Equal(t, drawn,
				resolved(t, phased(drawn, period), seed+1).Scenario(), "a replay or a fork must not move it again")
		}
	}
}

func TestWhichPlansMove(t *testing.T) {
	const seed, cut = 2, "{kind: partition, sides: [[all], [clients]]}"
	const objective = "objectives: {live_missing: 0s}\n"
	complete := "name: saved\nclaim: A case.\nprofiles: [nacos2]\ncluster: {nodes: 3}\nlasts: 60s\nexpect: {}\n" +
		"load: {ephemeral_clients: 1, ephemeral_services: 1, timeout: 3s, heartbeat_interval: 5s}\n" + objective
	later := "plan: [{at: 30s, fault: " + cut + "}]\n"
	early := objective + "plan: [{at: 0s, fault: " + cut + "}, {at: 30s, fault: "
	for name, c := range map[string]struct {
		text string
		want []float64
	}{
		"with objectives":         {later + objective, []float64{32.5}},
		"without objectives":      {later, []float64{30}},
		"its own period":          {later + "shift_within: 16s", []float64{40}},
		"its own shift":           {later + objective + "shift: 250ms", []float64{30.25}},
		"no shift":                {later + objective + "shift: 0s", []float64{30}},
		"a complete file":         {later + complete, []float64{32.5}},
		"a reproducer":            {later + complete + "seed: 2", []float64{30}},
		"a lasting early fault":   {early + "{kind: kill, on: [any]}}]", []float64{0, 32.5}},
		"a fault of a cold start": {early + "{kind: heal}}]", []float64{0, 30}},
	} {
		s, untried := readText(t, c.text).WithPhases(scenarios.System{})
		staysFixed := s.ShiftWithin == 0 && name != "without objectives"
		assert.Equal(t, staysFixed, len(untried) == 1, "whether %s says that its plan stays", name)
		var times []float64
		for _, step := range resolved(t, s, seed).Scenario().Plan {
			times = append(times, step.At.Seconds())
		}
		assert.Equal(t, c.want, times, name)
	}
}

func TestARunOutlastsTheTimersOfItsFaults(t *testing.T) {
	const kill = "plan: [{at: 30s, fault: {kind: kill, on: [any]}}]\n"
	const missing, effect = "objectives: {live_missing: 0s}\n", "a node forgets"
	const outage, stop = "objectives: {write_outage: 5s}\n", "load: {stop: 1m}"
	const timer, lease = 3 * time.Minute, 30 * time.Second
	for name, c := range map[string]struct {
		text         string
		timer        time.Duration
		outlasts     time.Duration // 0: the run stays as it is
		mayStillCome string
	}{
		"the system's timer": {text: kill + missing, timer: timer, outlasts: timer},
		"a long lease":       {text: kill + missing + "load: {lease: 8m}", timer: timer, outlasts: 8 * time.Minute},
		"an outage":          {text: kill + outage, timer: timer, outlasts: timer},
		"an early stop":      {text: kill + outage + stop, timer: timer, outlasts: timer},
		"no objectives":      {text: kill, timer: timer, outlasts: timer},
		"no fault":           {text: missing + "plan: []", timer: timer},
		"a long own length":  {text: kill + missing + "lasts: 4m", timer: timer},
		"a short own length": {text: kill + missing + "lasts: 2m", timer: timer, mayStillCome: "up to 180 s"},
		"a timer of an hour": {
			text: kill + missing, timer: time.Hour, outlasts: lease, mayStillCome: effect + ", up to 3600 s",
		},
	} {
		before := readText(t, c.text)
		on := scenarios.OwnNode()
		on.Timers = []run.Timer{{Length: c.timer, Effect: effect, StartedBy: run.AnyOutage}}
		after := before.Scheduled(on)
		omitted := after.TimerOmissions(on)
		if c.outlasts == 0 {
			assert.Equal(t, before.Lasts, after.Lasts, name)
		} else {
			assert.Greater(t, after.Lasts, 30*time.Second+c.outlasts, name)
			assert.Less(t, after.Lasts, 2*time.Minute+c.outlasts, name)
		}
		omitted = slices.DeleteFunc(omitted, func(o run.Omission) bool { return o.OfDefault })
		if c.mayStillCome == "" {
			assert.Empty(t, omitted, name)
		} else if assert.Len(t, omitted, 1, name) {
			assert.Contains(t, omitted[0].What, c.mayStillCome, name)
		}
	}
}
