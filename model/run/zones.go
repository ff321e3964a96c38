package run

import "slices"

// Zones returns the names of the zones of some machines, in order.
func Zones(machines []Machine) (names []string) {
	for _, m := range machines {
		if m.Zone != "" && !slices.Contains(names, m.Zone) {
			names = append(names, m.Zone)
		}
	}
	return names
}

// ByZones returns some names of machines with each zone in place of its nodes and clients, if they include all of
// those nodes.
func ByZones(machines []Machine, names []string) (shorter []string) {
	zoneOf := map[string]string{}
	isPartial := map[string]bool{"": true}
	for _, m := range machines {
		zoneOf[m.Name] = m.Zone
		if m.Beside == "" && !slices.Contains(names, m.Name) {
			isPartial[m.Zone] = true
		}
	}
	for _, name := range names {
		if zone := zoneOf[name]; isPartial[zone] {
			shorter = append(shorter, name)
		} else if !slices.Contains(shorter, zone) {
			shorter = append(shorter, zone)
		}
	}
	return shorter
}

// ZoneOf returns the zone of a machine, or "".
func (r Run) ZoneOf(machine string) string {
	for _, m := range r.Machines {
		if m.Name == machine {
			return m.Zone
		}
	}
	return ""
}
