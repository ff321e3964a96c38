package scenarios

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/sim"
)

// A scenario must not accept a site that the simulator refuses later.
func FuzzSitesFollowTheSimulatorsRule(f *testing.F) {
	for _, site := range []string{
		"", "/", "a.go", "a.go:1", "a.go:0", "a.go:", "a.go:+1", "a:1", ":1", "a b.go", "a,b", "x.org/m@v1/a.go:1:2",
	} {
		f.Add(site)
	}
	f.Fuzz(func(t *testing.T, site string) {
		require.Equal(t, fmt.Sprint(sim.CheckSite(site)), fmt.Sprint(checkSite(site)))
	})
}

func TestWrongSelectionsAreRefused(t *testing.T) {
	for want, fault := range map[string]Fault{
		`invalid call "fsync": must be one of create,`: FailCall(Any, "fsync"),
		`invalid call "sync@12"`:                       CrashAfterCall(Any, "sync@12"),
		`invalid call ""`:                              StallCall(Any, "", time.Second),
		"kill cannot have a port":                      OnPort(Kill(Any), 7848),
		"65535":                                        OnPort(Isolate(Any), 70000),
		"use fail-send":                                FailCall(Any, "send"),
		"call must be a send":                          LoseAnswer(Any, "sync"),
		`"send to port 8848 (POST)"`:                   LoseAnswer(Any, "send POST"),
		"use fail-call":                                FailSend(Any, "sync"),
		`kill cannot have "call"`:                      atCall(run.KindKill, Any, "sync", 0),
		`such as wal/, got "*.db"`: {
			Kind: run.KindBitRot, On: Side(Any), Parameters: Parameters{Bits: 1, Files: "*.db"},
		},
	} {
		require.ErrorContains(t, fault.Validate(3, 0), want)
	}
}
