package story

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestASlowRestartIsDatedByItsStart(t *testing.T) {
	const s = time.Second
	n3 := []string{"n3"}
	kill := run.Injection{Kind: run.KindKill, Text: "kill n3", At: 20 * s, Until: 50 * s, Machines: n3, HadEffect: true}
	cut := run.Injection{Kind: run.KindIsolate, Text: "isolate n3", At: 30 * s, Until: 50 * s, Machines: n3,
		HadEffect: true}
	restart := run.Injection{
		Kind: run.KindRestart, Text: "restart n3", Began: 40 * s, At: 50 * s, Machines: n3, HadEffect: true,
	}
	heal := run.Injection{Kind: run.KindHeal, Began: 45 * s, At: 50 * s, HadEffect: true}
	for want, steps := range map[string][]run.Injection{
		"n3 was killed at 20.0 s and was restarted at 40.0 s.":       {kill, restart},
		"n3 was cut off from the other nodes from 30.0 s to 45.0 s.": {cut, heal},
	} {
		nodes := run.Run{Machines: []run.Machine{{Name: "n3", Role: "node"}}}
		events := faultEvents(Input{Run: nodes, Plan: run.Plan{Injections: steps}})
		require.Len(t, events, 1)
		require.Equal(t, want, events[0].Sentence)
	}
}
