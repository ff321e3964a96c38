// Package traits says which traits a stage records for the system that it has run.
package traits

import (
	"maps"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/verdict"
	"muster/model/run"
	"muster/registries"
)

// nacosShows applies to a system that speaks Nacos's protocols, unless it declares something else.
var nacosShows = run.Shows{Unhealthy: true, Duplicates: run.DuplicatesByConnection, Elections: true}

// OfNode returns the traits of muster's node or, if replaced is set, of a program that runs in its place.
func OfNode(replaced bool) *run.Traits {
	t := &run.Traits{KeepsOverrides: true, WritesToLeader: !replaced, RaftPort: run.RaftPort, Shows: new(nacosShows)}
	if !replaced { // another program may have its Raft on the members' port
		t.MembersPort = run.MembersPort
	}
	return t
}

// Of returns the traits that a registry declares, and those that follow from its other facts.
func Of(registry registries.Facts) *run.Traits {
	t, promises := registry.Traits, registry.Promises
	t.UpdateReplaces = t.UpdateReplaces || registry.Own // an adapter has no call for an update
	t.Watches, t.UntimedPushes, t.OnlyLocalReads = registry.Own, !promises.Pushes, !promises.Linearizable
	t.LogsTerms = promises.Terms
	t.Unpromised = append([]string{string(verdict.WellFormed)}, registry.Unpromised...) // Promises never implies it
	if t.Promised == nil {
		t.Promised = Promised(promises)
	}
	var shows run.Shows
	if t.Shows != nil {
		shows = *t.Shows
	} else if !registry.Own {
		shows = nacosShows
	}
	shows.Elections, t.Shows = promises.Leads, &shows
	return &t
}

// Promised returns the run.Traits.Promised of some promises.
func Promised(p registries.Promises) map[string]time.Duration {
	all := map[string]time.Duration{
		facts.BoundConverge: p.Converges, facts.BoundSync: p.Sync, facts.BoundExpirySlack: p.Slack,
		facts.BoundUnhealthyAfter: p.Lease, facts.BoundRemovedAfter: p.Lease,
	}
	if p.Pushes {
		all[facts.BoundPush] = p.Sync / 2
	}
	maps.DeleteFunc(all, func(_ string, bound time.Duration) bool { return bound == 0 })
	return all
}
