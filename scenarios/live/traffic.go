package live

import (
	"fmt"

	"muster/model/run"
	"muster/scenarios"
)

// traffic is what has been counted on bad ways.
type traffic struct {
	// sent are the packets that went through, waited those that had to since the way is narrow, and lost those that did
	// not.
	sent, waited, lost uint64
}

// since returns what was counted after an earlier count.
func (t traffic) since(before traffic) traffic {
	return traffic{t.sent - before.sent, t.waited - before.waited, t.lost - before.lost}
}

// evidence returns what a kind of strike on links did to them.
func (t traffic) evidence(kind run.Kind) scenarios.Evidence {
	switch kind {
	case run.KindNarrowLink:
		return scenarios.Evidence{
			Bit: t.waited > 0, Text: fmt.Sprintf("packets had to wait %d times, %d went through", t.waited, t.sent),
		}
	case run.KindLossyLink:
		return scenarios.Evidence{
			Bit: t.lost > 0, Text: fmt.Sprintf("%d packets lost, %d went through", t.lost, t.sent),
		}
	}
	return scenarios.Evidence{Bit: t.sent > 0, Text: fmt.Sprintf("%d packets on bad links", t.sent)}
}
