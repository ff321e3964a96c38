package trace

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestClusterViewsOmitWhatWasNotLogged(t *testing.T) {
	s := state{before: run.Run{Machines: []run.Machine{
		{Name: "n1", Address: "10.0.0.1", Role: "node"}, {Name: "n2", Address: "10.0.0.2", Role: "node"},
	}}}
	var out strings.Builder
	s.clusterViews(&out, []run.NodeEvent{
		{Machine: "n1", Name: run.EventRaftState, Attributes: map[string]any{"state": "leader", "term": 2.0}},
		{Machine: "n2", Name: run.EventRaftLeader, Attributes: map[string]any{"leader": "10.0.0.1", "term": 2.0}},
	})
	require.Contains(t, out.String(), "  n1  leader since term 2\n  n2  -  leader: n1 (term 2)\n")
}
