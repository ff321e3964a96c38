package fit

import (
	"muster/internal/runner/system"
	"muster/scenarios"
)

// onlyShortensLog reports whether a scenario of the catalog has no arguments but those for frequent snapshots, and can
// do without them: the registry has its own settings for that, or the scenario also tests the shared services.
func onlyShortensLog(d system.Description, scenario scenarios.Scenario) bool {
	arguments := scenario.Cluster.Arguments
	snapshots := scenario.IsBuiltIn() && len(arguments) == 2 && arguments[0] == "--snapshot-every"
	return snapshots && (len(shortLog(d)) > 0 || scenario.Load.Variety.Shares())
}

// shortLog returns the settings with which a registry takes snapshots and compacts most often.
func shortLog(d system.Description) map[string]string {
	settings := map[string]string{}
	for _, r := range d.Server.Settings.Ranges {
		if r.Compacts {
			settings[r.Setting] = r.Least()
		}
	}
	return settings
}
