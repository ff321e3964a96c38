package simtestcore

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model/run"
)

func TestExitsUnderDiskFaultsAreJudgedAndCounted(t *testing.T) {
	for _, c := range []struct {
		kind      run.Kind
		reason    string
		excusedBy verdict.Tolerance
	}{
		{run.KindDiskErrors, "exit status 2, panic: input/output error", verdict.ExitOnDiskFault},
		{run.KindDiskErrors, "exit status 2, panic: runtime error: index out of range", ""},
		{run.KindWipeDisk, "exit status 1: no log", verdict.ExitAfterDataLoss},
		{run.KindWipeDisk, "exit status 2, panic: no log", ""},
	} {
		r := Result{Injections: []run.Injection{{At: time.Second, Kind: c.kind, Machines: []string{"n1"}}}}
		exit := history.Exit{Exit: run.Exit{At: 2 * time.Second, Machine: "n1"}, Reason: c.reason}
		for range 2 { // each fault of the machine looks at its exit again
			require.Equal(t, c.excusedBy != "", r.AddExit(t.Context(), exit, r.Injections), c.reason)
		}
		verdicts := r.Judge(t.Context())
		if c.excusedBy == "" {
			require.Empty(t, verdicts)
			continue
		}
		require.Contains(t, verdicts[0].Reason, "1 exit allowed: "+string(c.excusedBy))
	}
}
