package scenarios

import (
	"time"
)

// AfterWrite returns a step that injects a fault as soon as a client has seen a persistent write acknowledged after at.
// Without such a write, it comes at at+within. A system that acknowledges before it has synced then loses the write.
func AfterWrite(at, within time.Duration, fault Fault) Step {
	return Step{At: at, Within: within, AfterWrite: true, Fault: fault}
}

// waitsInVain reports whether a step waits for a write that the load cannot make.
func (s Scenario) waitsInVain(step Step) bool {
	l := s.Load
	if !step.AfterWrite || l.Store != "" || len(l.Scripted) > 0 {
		return false
	}
	hasStopped := 0 < l.Stop && l.Stop < step.At
	return !l.Registers(false) || step.At+step.Within <= l.WarmUp || hasStopped
}
