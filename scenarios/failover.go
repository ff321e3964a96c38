package scenarios

import "time"

// WithFailoverProbe returns the scenario with a failover probe (see model.Load.FailoverProbe), if it has faults and its
// clients write persistent instances at least once a second. In a quieter scenario, the probe's writes could repair
// what a node has missed.
func (s Scenario) WithFailoverProbe() Scenario {
	l := s.Load
	if l.FailoverProbe != 0 || l.Store != "" || l.PersistentClients == 0 || len(s.Plan) == 0 && s.Draw == nil {
		return s
	}
	persistent := float64(l.PersistentClients) / float64(l.PersistentClients+l.EphemeralClients)
	if l.OperationsPerSecond*(1-l.ReadShare)*persistent >= 1 {
		s.Load.FailoverProbe = 250 * time.Millisecond
	}
	return s
}
