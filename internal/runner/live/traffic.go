package live

import (
	"fmt"

	"muster/internal/runner/execution"
	"muster/model/run"
)

// traffic holds the packet counters of shaped links.
type traffic struct {
	// sent counts forwarded packets, waited the packets that a rate limit queued, and lost the dropped packets.
	sent, waited, lost uint64
	// blocked counts the packets that half-open cuts have dropped.
	blocked uint64
}

// since returns the difference from earlier counters.
func (t traffic) since(before traffic) traffic {
	return traffic{t.sent - before.sent, t.waited - before.waited, t.lost - before.lost, t.blocked - before.blocked}
}

// evidence describes the counters that matter for a kind of link fault.
func (t traffic) evidence(kind run.Kind) execution.Evidence {
	switch kind.Effects() {
	case run.BlocksPackets:
		return execution.Evidence{
			HadEffect: t.blocked > 0, Text: fmt.Sprintf("%d packets dropped, %d went through", t.blocked, t.sent),
		}
	case run.LimitsBandwidth:
		return execution.Evidence{
			HadEffect: t.waited > 0,
			Text:      fmt.Sprintf("packets had to wait %d times, %d went through", t.waited, t.sent),
		}
	case run.LosesPackets:
		return execution.Evidence{
			HadEffect: t.lost > 0, Text: fmt.Sprintf("%d packets lost, %d went through", t.lost, t.sent),
		}
	}
	return execution.Evidence{HadEffect: t.sent > 0, Text: fmt.Sprintf("%d packets sent over degraded links", t.sent)}
}
