package allowed

import "muster/checker/facts"

// protect applies a service's protect threshold to the checks of a list. Nacos lists all instances as healthy if the
// share of the healthy ones is at most the threshold.
func (m *Model) protect(s *Service, l *List, checks []Check) {
	maxHealthy := len(l.Listed)
	for n := range checks {
		// An instance that should be gone may have either health. Its own check reports it, or counts its excuse.
		if c := &checks[n]; c.Entry != nil && len(c.States.Writes) > 0 {
			switch healthy, unhealthy := c.health(c.States); {
			case !unhealthy:
				l.MinHealthy++
			case !healthy:
				maxHealthy--
			}
		}
	}
	read := l.commitReading
	if l.Sampled { // a change of the threshold is not pushed
		read.Shows = func(*facts.Action) bool { return false }
	}
	// The list need not hold all that counts: Nacos 1.x counts disabled instances too.
	partial := l.Filter.HealthyOnly || m.Traits.AlwaysProtects
	may := false
	must := !partial
	for _, settings := range s.SettingsAt(read) {
		reached := func(healthy int) bool {
			return settings != nil && float32(healthy)/float32(len(l.Listed)) <= float32(settings.ProtectThreshold)
		}
		reachedUnseen := settings != nil && partial && settings.ProtectThreshold > 0
		may = may || reached(l.MinHealthy) || reachedUnseen
		must = must && reached(maxHealthy)
	}
	l.mustProtect = must
	for n := range checks {
		checks[n].States.MayProtect = may
	}
}
