package consistency

import (
	"context"
	"slices"

	"muster/checker/verdict"
)

// Leases checks mutual exclusion. A client holds a lease from the return of its Acquire, until it invokes Release or
// the TTL has passed since it invoked Acquire. That is all that a careful client can rely on. A renewal
// never shortens a lease.
//
//	c1  [Acquire]━━━━━━━━━━━━┫ TTL
//	c2              [Acquire]━━━━━━  wrong, if it returns before the TTL has passed
var Leases = Check{
	Property:  "lease",
	Guarantee: "No two clients hold a lease at the same time.",
	Calls:     []Call{Acquire, Release}, changes: []Call{Acquire}, observes: []Call{Acquire},
	judge: judgeLease,
}

func judgeLease(_ context.Context, _ *History, ops []*Op) (*violation, error) {
	releases := selected(ops, func(o *Op) bool { return o.Call == Release })
	var holders []*Op
	for _, next := range answers(ops, Acquire) {
		ended := func(grant *Op) bool {
			return grant.Invoked+grant.TTL <= next.Returned || slices.ContainsFunc(releases, func(release *Op) bool {
				return release.Client == grant.Client && grant.From < release.From && release.From < next.To
			})
		}
		if next.Refused || ended(next) {
			continue
		}
		holders = slices.DeleteFunc(holders, ended)
		for _, holder := range holders {
			if holder.Client != next.Client {
				return violated(verdict.CauseDiverged, []*Op{holder, next}, "%s and %s hold %q at the same time",
					holder.Client, next.Client, next.Key), nil
			}
		}
		holders = append(holders, next)
	}
	return nil, nil
}
