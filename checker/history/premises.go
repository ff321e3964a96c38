package history

import (
	"time"

	"muster/checker/facts"
	"muster/model/run"
)

// beyondConsensus are the effects that consensus is not designed to survive. A node may forget its vote or its log, or
// count a majority of other members than its peers do.
const beyondConsensus = run.ReplacesData | run.IgnoresSyncs | run.FlipsBits | run.FalsifiesMembers

// ConsensusUntil returns the time of the first fault after which a term may have two leaders, and a committed write may
// be undone. It may be never.
func (in Input) ConsensusUntil() time.Duration {
	until := facts.Never
	for _, s := range in.Plan.Injections {
		if s.Skipped == "" && s.Kind.Has(beyondConsensus) {
			until = min(until, s.At)
		}
	}
	return until
}
