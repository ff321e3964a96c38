package reduce

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/internal/search/cases"
	"muster/model/run"
	"muster/scenarios"
)

func TestAFaultKeepsTheStepThatUndoesOnlyIt(t *testing.T) {
	bridge, heal := scenarios.Bridge(scenarios.Any), scenarios.Heal()
	bridge.ID = "a"
	heal.Undoes = "a"
	faults := []cases.Fault{{Fault: scenarios.Isolate(scenarios.Leader)}, {Fault: bridge}, {Fault: heal}}
	assert.Equal(t, faults[1:], WithoutFaults(faults, 0, 1))
	assert.Equal(t, faults[:1], WithoutFaults(faults, 1, 2))
	settled := settledFault(bridge, []string{"n1", "n2", "n3"})
	assert.Equal(t, run.KindPartition, settled.Kind)
	assert.True(t, heal.Reverts(settled))
}

func TestADrawnRoleAfterFollowersIsSettled(t *testing.T) {
	fault := scenarios.Partition(scenarios.Side(scenarios.Followers), scenarios.Side(scenarios.Follower))
	assert.Equal(t, scenarios.Side(scenarios.Node(2)), settledFault(fault, []string{"n3", "n4", "n2"}).Sides[1])
}
