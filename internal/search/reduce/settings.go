package reduce

import (
	"maps"
	"slices"
	"strings"

	"muster/internal/search/cases"
	"muster/model/minimize"
	"muster/scenarios"
)

// restoreDefaults removes the settings that the failure does not need. The bounds stay.
func restoreDefaults[R any](s *Shrinker[cases.Setup, R]) {
	base, seed := cases.Scenario(s.Best.Case), s.Best.Seed
	if keepsSettings(base) {
		return
	}
	// The values that nodes have of one setting are adjacent, so that they go together.
	keys := slices.SortedFunc(maps.Keys(base.Cluster.Settings), func(a, b string) int {
		return slices.Compare([]string{a[strings.Index(a, "/")+1:], a}, []string{b[strings.Index(b, "/")+1:], b})
	})
	Remove(s, keys, minimize.Without, func(fewer []string) cases.Case[cases.Setup] {
		return cases.Of(withSettings(base, func(key string) bool { return slices.Contains(fewer, key) }), seed)
	})
}

// keepsSettings reports whether a scenario's settings must stay. A server's own defaults may be slower than the bounds
// allow, and the run would then fail for another reason.
func keepsSettings(s scenarios.Scenario) bool { return s.Cluster.Defaults == scenarios.ServerDefaults }

// withSettings returns the scenario with the settings for which keep returns true.
func withSettings(s scenarios.Scenario, keep func(key string) bool) scenarios.Scenario {
	s.Cluster.Settings = maps.Clone(s.Cluster.Settings)
	maps.DeleteFunc(s.Cluster.Settings, func(key, _ string) bool { return !keep(key) })
	if len(s.Cluster.Settings) == 0 {
		s.Cluster.Settings = nil
	}
	return s
}

// withoutLostSettings removes the settings of nodes that the cluster no longer has.
func withoutLostSettings(s scenarios.Scenario) scenarios.Scenario {
	nodes := s.Cluster.DistinctNodes()
	return withSettings(s, func(key string) bool {
		node, _, own := strings.Cut(key, "/")
		return !own || slices.Contains(nodes, node)
	})
}

// withUsualSnapshots removes the interval of snapshots. Other arguments may be what the nodes need to start.
func withUsualSnapshots(s scenarios.Scenario) []scenarios.Scenario {
	at := slices.Index(s.Cluster.Arguments, "--snapshot-every")
	if at < 0 || at+1 == len(s.Cluster.Arguments) {
		return nil
	}
	s.Cluster.Arguments = slices.Concat(s.Cluster.Arguments[:at], s.Cluster.Arguments[at+2:])
	return []scenarios.Scenario{s}
}
