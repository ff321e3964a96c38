package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
)

func TestBlocked(t *testing.T) {
	for how, c := range map[string]struct {
		reason string // empty if nothing is blocked for good
		leaked bool
	}{
		"leak":        {"chan send", true},
		"unreachable": {"sync.Mutex.Lock", true},
		"deadlock":    {"sync.RWMutex.Lock", false},
		"idle":        {},
		"contended":   {},
	} {
		t.Run(how, func(t *testing.T) {
			l, twin := newLab(t, sim.Options{Seed: 1}), newLab(t, sim.Options{Seed: 1})
			for _, each := range []*lab{l, twin} {
				each.boot("n1", load(t, "schedule"), "block", how)
				each.boot("n2", load(t, "schedule"), "block", "idle")
				each.run(1500 * time.Millisecond)
			}
			blocked, err := l.Blocked(30 * time.Second)
			require.NoError(t, err)
			others, err := l.Blocked(30*time.Second, l.Machine("n2"))
			require.NoError(t, err)
			require.Empty(t, others)
			moved, err := twin.Move()
			require.NoError(t, err)
			defer moved.Close()
			require.Error(t, twin.Run(time.Second), "it has no programs any more")
			l.run(time.Minute)
			require.NoError(t, moved.Run(time.Minute))
			require.Equal(t, moved.TraceHash(), l.TraceHash(), "looking and moving change nothing")
			inPlace, err := moved.BlockedInPlace(30 * time.Second)
			require.NoError(t, err)
			require.Equal(t, blocked, inPlace)

			if c.reason == "" {
				require.Empty(t, blocked)
				return
			}
			require.Len(t, blocked, 1)
			b, site := blocked[0], lineOf(t, "block.go", "// "+how+"\n")
			require.Equal(t, []any{"n1", c.reason, c.leaked, site}, []any{b.Machine, b.Reason, b.Leaked, b.Site()})
			require.Regexp(t, `^n1: goroutine \d+ \[`+c.reason+`(?s:.*)\nmain.block.func\d\n\t`+site+`$`, b.String())
		})
	}
}
