package simulated

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/model/run"
)

// Events logged before a fault are not evidence of it.
func TestEarlierFailpointsAreNoEvidence(t *testing.T) {
	s := New(nil, Options{})
	s.enabled["n1"] = 1
	later := &injected{
		injection: execution.Injection{Kind: run.KindFailpoint, Machines: []string{"n1", "n2"}}, enabled: []int{1, 0},
	}
	require.Equal(t, execution.Evidence{Text: "0 of 2 nodes enabled the defect"}, s.defectEvidence(later))
	s.enabled["n2"]++
	require.Equal(t, execution.Evidence{HadEffect: true, Text: "1 of 2 nodes enabled the defect"},
		s.defectEvidence(later))
}

func TestTheCommandNamesOtherPrograms(t *testing.T) {
	s := New(&Programs{}, Options{})
	require.Empty(t, s.programs.given(Options{}).Flags)
	s.programs.node, s.programs.next.name = "/their/registry", "/their/next"
	require.Equal(t, []string{"--node", "/their/registry", "--node-next", "/their/next"},
		s.programs.given(Options{}).Flags)
}
