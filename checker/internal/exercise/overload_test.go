package exercise

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model/run"
)

func TestOnlyADelayThatAnOverloadExplainsIsUndecided(t *testing.T) {
	const s = time.Second
	always := &run.HostLoad{Overloaded: "busy"}
	briefly := &run.HostLoad{Overloaded: "busy", Overloads: []run.Overload{{From: 20 * s, To: 30 * s}}}
	outage := func(began, took time.Duration, isEndless bool) verdict.Verdict {
		measured := verdict.Impact{Began: began, Value: float64(took.Milliseconds()), NeverRecovered: isEndless}
		return verdict.Verdict{Objective: &verdict.Objective{Limit: 1000, Unit: verdict.UnitTime, Measured: &measured}}
	}
	with := func(incidents ...verdict.Incident) verdict.Verdict { return verdict.Verdict{Incidents: incidents} }
	late := verdict.Incident{Kind: verdict.Late, To: 35 * s, Duration: 25 * s, Bound: &verdict.Bound{Limit: 20 * s}}
	for name, c := range map[string]struct {
		host        *run.HostLoad
		verdict     verdict.Verdict
		isUndecided bool
	}{
		"a simulated run":             {nil, outage(22*s, 2*s, false), false},
		"a quiet host":                {&run.HostLoad{}, outage(22*s, 2*s, false), false},
		"a busy host":                 {always, outage(22*s, 2*s, false), true},
		"during the overload":         {briefly, outage(22*s, 2*s, false), true},
		"before the overload":         {briefly, outage(12*s, 2*s, false), false},
		"too long even without it":    {briefly, outage(22*s, 20*s, false), false},
		"an outage that never ends":   {always, outage(22*s, 2*s, true), false},
		"a late list":                 {briefly, with(late), true},
		"a late list and a lost item": {always, with(late, verdict.Incident{Kind: verdict.Wrong}), false},
		"a stuck list":                {always, with(verdict.Incident{Kind: verdict.Stuck, Duration: 25 * s}), false},
	} {
		c.verdict.Outcome = verdict.Violated
		c.verdict.Expected = verdict.Holds
		got := WithoutOverload(history.Input{Run: run.Run{Host: c.host}}, c.verdict)
		require.Equal(t, c.isUndecided, got.Outcome == verdict.Undecided, name)
		if c.isUndecided {
			require.Contains(t, got.Reason, "the host was overloaded (busy)", name)
		}
	}
}
