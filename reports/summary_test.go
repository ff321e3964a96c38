package reports

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model"
	"muster/model/run"
)

func TestSummaryOfAnOutage(t *testing.T) {
	silent := checker.NodeUnavailability{Node: "n1"}
	silent.Windows = []checker.Window{{From: 16060, To: 22500}, {From: 22530, To: 22536}}
	r := Result{Figures: checker.Figures{Living: 6, Silent: []checker.NodeUnavailability{silent}}}
	require.Equal(t, []string{
		"n1 answered no call with success for 6.44\u00a0s, from 16.06\u00a0s on.",
		"Every node listed all living instances whenever it answered, 6 of them.",
	}, r.felt())
}

func TestSummaryCountsTheRefusalsThatItNames(t *testing.T) {
	s, _ := refusing(t, func(number int, r *model.Record) {
		r.Error = "cause " + string(rune('a'+number))
		if number >= 7 {
			r.Phase, r.Error = model.OK, ""
		}
	})
	require.Contains(t, s.refused(), "7 calls did not succeed, among them these 3: ")
}

func TestRunsOfAnotherRegistryStandApart(t *testing.T) {
	ours := Result{Run: run.Run{Scenario: "calm"}}
	etcd := Result{Run: run.Run{Scenario: "calm", Options: map[string]string{"registry": "etcd@3.6.16"}}}
	all := groups([]Result{etcd, ours})
	require.Len(t, all, 2)
	require.Equal(t, "calm [registry: etcd@3.6.16]", all[1].title())
	require.Equal(t, []string{"The nodes ran etcd@3.6.16."}, etcd.felt())
}
