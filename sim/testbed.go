package sim

import (
	"errors"

	"muster/sim/machine"
)

// SetTestbed prepares the machine's program as a test binary. Call it between Boot and the next Run.
func (m *Machine) SetTestbed(bed machine.Testbed) (*machine.TestProbe, error) {
	if m.alive() != nil || m.begun {
		return nil, m.fail("set the testbed of", errors.New("its program must be about to start"))
	}
	return m.process.SetTestbed(bed)
}
