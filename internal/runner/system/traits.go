package system

import (
	"muster/checker/verdict"
	"muster/model/run"
	"muster/registries"
	"muster/registries/nacos"
)

// nacosShows applies to a system that speaks Nacos's protocols, unless it declares something else.
var nacosShows = run.Shows{Unhealthy: true, Duplicates: run.DuplicatesByConnection, Elections: true}

// TraitsOf returns the traits that a registry declares, and those that follow from its other facts.
func TraitsOf(facts registries.Facts) *run.Traits {
	t := facts.Traits
	t.UpdateReplaces = t.UpdateReplaces || facts.Own // an adapter has no call for an update
	t.Watches = facts.Own
	t.UntimedPushes = !facts.Promises.Pushes
	t.OnlyLocalReads = !facts.Promises.Linearizable
	t.LogsTerms = facts.Promises.Terms
	t.Unpromised = append([]string{string(verdict.WellFormed)}, facts.Unpromised...) // Promises never implies it
	if t.Promised == nil {
		t.Promised = timersOf(facts).Promised(facts.Promises.Pushes)
	}
	var shows run.Shows
	if t.Shows != nil {
		shows = *t.Shows
	} else if !facts.Own {
		shows = nacosShows
	}
	shows.Elections = facts.Promises.Leads
	t.Shows = &shows
	return &t
}

// Recorded returns what a run records of the system for the checkers. asNacos is set if its scenario asks muster's node
// to imitate Nacos.
func (d Description) Recorded(asNacos bool) (*run.Weaknesses, *run.Traits) {
	if !d.Server.Is(AnyNode) {
		return d.Weaknesses, d.Traits
	}
	if !asNacos {
		traits := *d.Traits
		becomesOther := d.Server.Next != nil && !isOwnNode(d.Server.Next.Program.Package)
		if becomesOther {
			dropOwnPromises(&traits)
		}
		return d.Weaknesses, &traits
	}
	imitated := Registry(nacos.Registry{}, "")
	imitated.Traits.KeepsOverrides = true // it is still muster's node
	return imitated.Weaknesses, imitated.Traits
}
