package fit

import (
	"time"

	"muster/internal/runner/system"
	"muster/scenarios"
)

// shortensLog reports whether a scenario of the catalog has no arguments but those for frequent snapshots.
func shortensLog(scenario scenarios.Scenario) bool {
	arguments := scenario.Cluster.Arguments
	return scenario.IsBuiltIn() && len(arguments) == 2 && arguments[0] == "--snapshot-every"
}

// needsSnapshots reports whether such a scenario tests nothing else. The others also test the shared services.
func needsSnapshots(scenario scenarios.Scenario) bool {
	return shortensLog(scenario) && !scenario.Load.Variety.Shares()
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

// SnapshotAdvice says how a system file can make snapshots frequent. It is empty for a file that does so or has nothing
// on disk, and for any other system.
func SnapshotAdvice(d system.Description) string {
	hasDisk := d.Design.Persistent || d.Design.Disk
	if !d.Server.Is(system.KindFile) || !hasDisk || len(shortLog(d)) > 0 {
		return ""
	}
	return "to make snapshots frequent, give the system file a range with compacts: true"
}

// withShortLog replaces the arguments of a scenario that shortens the log by the registry's own settings.
//
// Its scripts delete something while a node is cut off. For a registry without Nacos's API, providers do that instead.
func withShortLog(d system.Description, s scenarios.Scenario) scenarios.Scenario {
	if needsSnapshots(s) && !d.Can.SpeakNacos {
		s = withQuietProviders(s, s.Plan[len(s.Plan)-1].At-time.Second)
	}
	if d.Can.StartNodes {
		s.Cluster.Arguments = nil
		s.Cluster.Settings = shortLog(d)
	}
	return s
}
