package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestEveryTrialSaysWhatItDoesToWhat(t *testing.T) {
	at := []time.Duration{messagesFrom + time.Second}
	sites := []Site{
		{Call: "send to port 8848 (POST nacos)", Times: at},
		{Node: 1, Call: "send from port 7848 in wire.write@0123abcd", Times: at},
		{Node: 1, Call: "send to port 2380", Times: at},
		{Node: 1, Call: "send over UDP", Times: at},
	}
	for _, call := range calls {
		sites = append(sites, Site{Node: 1, Call: call, Times: []time.Duration{Forming + time.Second}})
	}
	var targets []string
	for _, f := range Families() {
		require.NotEmpty(t, f.Limits, f.Name)
		trials := f.Members()
		if f.Branches != nil {
			trials = f.Branches(trials[0].Scenario, sites)
		}
		require.NotEmpty(t, trials, f.Name)
		for _, trial := range trials {
			require.NotEmpty(t, trial.Target, trial.Scenario.Claim)
			require.NotEmpty(t, trial.Faults, trial.Scenario.Claim)
			targets = append(targets, trial.Target)
		}
	}
	require.Subset(t, targets, []string{
		"HTTP API: requests from clients", "Raft: answers from nodes", "port 2380: requests from nodes",
		"UDP: datagrams from nodes", "truncating a file",
	})
}
