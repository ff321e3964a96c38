package tolerance

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model/run"
)

func TestANodeThatWasDownHasNoCopy(t *testing.T) {
	for restart, want := range map[float64]bool{20.5: true, 15: false, 0: true} {
		in := history.Input{Run: run.Run{Lasted: time.Minute}}
		in.History.Header.Nodes = []string{"n1", "n2", "n3"}
		in.Plan.Injections = []run.Injection{
			{Kind: run.KindKill, At: 3 * time.Second, Until: time.Duration(restart * 1e9), Machines: []string{"n3"}},
			{Kind: run.KindKill, At: 20 * time.Second, Until: 21 * time.Second, Machines: []string{"n1", "n2"}},
		}
		times := reach.TimesOf(in.Indexed())
		require.Equal(t, want, allDied(times.MemoryLosses, times.Nodes, 11*time.Second, 34*time.Second),
			"n3 returns at %v s", restart)
	}
}
