package simtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/simtest/simtestcore"
)

func TestTheLogAndTheStorySayWhatACrashLost(t *testing.T) {
	for name, crash := range map[string]func(*World){
		"as a fault":  func(w *World) { w.program("n1").Crash() },
		"through Sim": func(w *World) { require.NoError(w, w.Sim().Machine("n1").Crash()) },
	} {
		r, log := execute(t, simtestcore.Case{Seed: 1}, func(w *World) {
			w.Boot("n1", "./testdata/journal", "no sync").WriteFile("/journal", []byte("milk\n"))
			w.Run(time.Second)
			_, err := askJournal(w.Client, "n1", "tea")
			require.NoError(w, err)
			crash(w)
			w.Error("no tea")
		})
		const lost = "on n1, /journal lost its last 4 of 9 bytes\n"
		require.Contains(t, log, lost, name)
		require.Contains(t, r.Story(), lost, name)
	}
}
