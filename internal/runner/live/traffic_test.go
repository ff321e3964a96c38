package live

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/network"
)

func TestTrafficOnBadLinksIsEvidence(t *testing.T) {
	counted := traffic{sent: 17, waited: 20, lost: 3}
	require.Equal(t, traffic{sent: 2, waited: 1}, counted.since(traffic{sent: 15, waited: 19, lost: 3}))
	for kind, want := range map[run.Kind]execution.Evidence{
		run.KindNarrowLink: {HadEffect: true, Text: "packets had to wait 20 times, 17 went through"},
		run.KindLossyLink:  {HadEffect: true, Text: "3 packets lost, 17 went through"},
		run.KindSlowLink:   {HadEffect: true, Text: "17 packets sent over degraded links"},
	} {
		require.Equal(t, want, counted.evidence(kind))
		require.False(t, traffic{}.evidence(kind).HadEffect)
	}
	require.False(t, traffic{sent: 17}.evidence(run.KindLossyLink).HadEffect, "what only passes proves no loss")
}

func TestPacketsOnDegradedLinks(t *testing.T) {
	now := time.Unix(1, 0)
	after := func(delays ...time.Duration) (due []time.Time) {
		for _, delay := range delays {
			due = append(due, now.Add(delay))
		}
		return due
	}
	// Each kind is given the same parameters, so one whose effects the relay ignores passes packets like a good link.
	parameters := scenarios.Parameters{Share: 1, Delay: time.Second, Rate: 1000}
	arrivals := map[run.Effects][]time.Time{
		run.LosesPackets: nil, run.DelaysPackets: after(time.Second), run.DelaysSomePackets: after(time.Second),
		run.LimitsBandwidth: after(500 * time.Millisecond), run.DuplicatesDatagrams: after(0, 0),
		run.ReordersDatagrams: after(reorderDelay),
	}
	var counted traffic
	require.Equal(t, after(0), new(shapedLink).pass(now, 500, &counted))
	for _, kind := range run.Kinds() {
		if kind.Has(run.DegradesLinks) && Cannot(kind) == "" {
			var link shapedLink
			require.NoError(t, stage.DegradeLink(&link.Link, execution.Injection{Kind: kind, Parameters: parameters}))
			require.Equal(t, arrivals[kind.Effects()], link.pass(now, 500, new(traffic)), kind)
		}
	}
	narrow := shapedLink{shape: shape{Link: network.Link{Bandwidth: 1000}}}
	narrow.pass(now, 500, &counted)
	require.Equal(t, after(time.Second), narrow.pass(now, 500, &counted), "it waits for the one before")
	require.Equal(t, traffic{waited: 1}, counted)
}

// An outage is declared, but no stage implements its effect.
func TestEffectsWithoutAnImplementationAreRefused(t *testing.T) {
	s := newStage(Options{})
	s.host = &loopback{}
	s.processes["n1"] = &process{name: "n1"}
	_, err := s.Inject(t.Context(), execution.Injection{Kind: run.KindOutage, Machines: []string{"n1"}})
	require.ErrorIs(t, err, execution.ErrUnsupported)
}

func TestParseProcStat(t *testing.T) {
	found, err := parseProcStat(
		"4711 (a (very) odd) name) T 1 4711 4711 0 -1 4194304 100 0 0 0 12 3 0 0 20 0 9 0 100 1 2")
	require.NoError(t, err)
	require.Equal(t, procStat{stopped: true, used: 150 * time.Millisecond}, found)
	for _, wrong := range []string{"", "1 (x) S 1 2", "1 (x) S 1 1 1 0 -1 0 0 0 0 0 x 3 0"} {
		_, err := parseProcStat(wrong)
		require.ErrorContains(t, err, "/proc/PID/stat")
	}
}
