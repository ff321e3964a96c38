package regression

import (
	"strings"

	"muster/checker"
	"muster/model/run"
)

// hasTwoPaths reports whether a run's system replicates as Nacos does, with both Raft and Distro.
func hasTwoPaths(r run.Run) bool {
	name, _, _ := strings.Cut(r.Registry(), "@")
	musterNode := r.Traits != nil && r.Traits.KeepsOverrides
	return musterNode || name == "nacos"
}

// calls names the calls that a figure is about: "persistent writes", or "persistent writes on Raft (CP)".
func (s Series) calls() string {
	kind := s.measure().kind
	plural := kind.Noun() + "s"
	switch {
	case !s.twoPaths:
		return plural
	case kind == checker.EphemeralWrite, kind == checker.EphemeralRead, kind == checker.Heartbeat:
		return plural + " on Distro (AP)"
	}
	return plural + " on Raft (CP)"
}
