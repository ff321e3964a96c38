package history

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
)

// named returns the bound with one of facts.BoundNames.
func (b Bounds) named(name string) time.Duration {
	return map[string]time.Duration{
		facts.BoundConverge:       b.Converge,
		facts.BoundDetect:         b.Detect,
		facts.BoundElect:          b.Elect,
		facts.BoundSync:           b.Sync,
		facts.BoundPush:           b.Push,
		facts.BoundUnhealthyAfter: b.UnhealthyAfter,
		facts.BoundRemovedAfter:   b.RemovedAfter,
		facts.BoundExpirySlack:    b.ExpirySlack,
		facts.BoundProbedDown:     b.ProbedDown,
		facts.BoundProbedUp:       b.ProbedUp,
		facts.BoundRecover:        b.Recover,
		facts.BoundEmptyService:   b.EmptyService,
	}[name]
}

// Bound returns the bound with one of facts.BoundNames, and who has set it.
func (in Input) Bound(name string) verdict.Bound {
	b := verdict.Bound{Name: name, Limit: in.Bounds.named(name), Origin: verdict.OriginDefault}
	if name == facts.BoundPush {
		b.Limit = cmp.Or(b.Limit, in.Bounds.Sync/2)
	}
	// A file that takes no defaults sets every bound that it declares. The same is presumed of a run that has not
	// recorded what its file sets, such as one that was made from another run.
	presumed := in.Run.WrittenBounds == nil && in.Scenario().IsWritten() && in.index.declared.named(name) > 0
	switch {
	case slices.Contains(in.Run.WrittenBounds, name):
		b.Origin = verdict.OriginFile
	case in.Traits().Promised[name] == b.Limit:
		b.Origin = verdict.OriginSystem
	case presumed && !facts.IsSearched(in.Run.Scenario): // muster has written that file
		b.Origin = verdict.OriginFile
	}
	return b
}

// withGrantedLease returns the bounds with the leases that servers have granted, unless the scenario's file sets the
// time of a removal. If the leases differ, the shortest is the earliest expiry, and the longest moves the deadline.
func (in Input) withGrantedLease() Bounds {
	var granted []time.Duration
	for _, o := range in.Operations() {
		if result := o.Completed.Data; o.Invoked.Call == model.Register && result != nil && result.TTL > 0 {
			granted = append(granted, result.TTL)
		}
	}
	b := in.Bounds
	if len(granted) == 0 || slices.Contains(in.Run.WrittenBounds, facts.BoundRemovedAfter) {
		return b
	}
	shortest := slices.Min(granted)
	if b.UnhealthyAfter == b.RemovedAfter {
		b.UnhealthyAfter = shortest
	}
	b.RemovedAfter, b.ExpirySlack = shortest, b.ExpirySlack+slices.Max(granted)-shortest
	return b
}
