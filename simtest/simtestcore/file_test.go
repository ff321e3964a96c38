package simtestcore

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/search/cases"
	"muster/scenarios"
)

func TestCaseOfFormat1IsReadAndWritten(t *testing.T) {
	const released = `{"format": 1, "calls": [["c1 #2 at 1.5s"]],
		"phases": [{"lasts": "1m0s", "faults": [{"at": "1s", "until": "2s", "kind": "crash", "on": ["n1"]}]}]}`
	c, err := Decode([]byte(released), 7)
	require.NoError(t, err)
	crash := cases.Fault{At: time.Second, Until: 2 * time.Second, Fault: scenarios.Crash("n1")}
	require.Equal(t, Case{
		Seed: 7, Phases: []cases.Phase{{Lasts: time.Minute, Faults: []cases.Fault{crash}}},
		Load: Loads{{Calls: []Call{{"c1", 2, 1500 * time.Millisecond}}}},
	}, c)
	encoded, fits := EncodeWithin(c, 1000)
	require.True(t, fits)
	require.JSONEq(t, released, string(encoded), "a small case stays readable")
}
