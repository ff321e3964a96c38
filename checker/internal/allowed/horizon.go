package allowed

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model/run"
)

// Horizon says how fresh a list of persistent instances must be: it reflects every write acknowledged before At.
type Horizon struct {
	At time.Duration
	// Reason completes "the write was acknowledged, and".
	Reason string
}

// Horizons computes the horizon of each list, as the latest of three:
//
//   - A linearizable read reflects all that was acknowledged before it began.
//   - A list in the majority is at most Bounds.Sync behind. Other nodes keep what they had; see Groups.Horizon.
//   - At any time, a node that shows a write has all that were acknowledged before that write was invoked.
//
// The last holds for registries that apply the writes of a service in the order of one log, as Nacos, etcd, ZooKeeper,
// Consul and NATS do. A node that is cut off or replays its log shows an old state, but none with holes. The list
// itself must show the later write, because NATS answers from any replica. So must an earlier list of the same process,
// because a ZooKeeper list takes several reads, and a node may load its snapshot piece by piece.
//
// So a hole counts from the second list:
//
//	register a   [--]
//	register b         [--]
//	list at n3               [-] only b
//	list at n3                  |<- ApplyGrace ->|[-] only b: wrong, even if n3 is cut off
type Horizons struct {
	Groups *reach.Groups
	// faultTimes holds the sorted times of each machine's own faults.
	faultTimes map[string][]time.Duration
	progress   map[facts.Place]*progress
}

// progress follows the newest write that a node has shown of a service since its last fault or restart.
type progress struct {
	// requestedAt is when the previous list was requested.
	requestedAt time.Duration
	// recentWrites are the lists that are not yet facts.ApplyGrace old. newestWriteAt covers the older ones.
	recentWrites  []shownWrite
	newestWriteAt time.Duration
}

// shownWrite records that a list answered at one time showed a write invoked at another.
type shownWrite struct{ answeredAt, invokedAt time.Duration }

// NewHorizons returns the horizons of a run, before its first list.
func NewHorizons(in history.Input) Horizons {
	h := Horizons{Groups: reach.Of(in), faultTimes: map[string][]time.Duration{}, progress: map[facts.Place]*progress{}}
	for _, s := range in.Plan.Injections {
		fault := s.Kind.Fault()
		if s.Skipped != "" || s.Kind.Family() == run.NetworkFamily || fault.Harmless() {
			continue
		}
		for _, machine := range s.Machines {
			h.faultTimes[machine] = append(h.faultTimes[machine], s.At)
		}
	}
	for _, times := range h.faultTimes {
		slices.Sort(times)
	}
	return h
}

// Next returns the horizon of a view that shows a write invoked at newest. strict is the part that does not depend
// on the groups, and that no tolerance excuses. Views must come in the order of their requests.
func (h *Horizons) Next(v facts.View, newest time.Duration) (strict, required Horizon) {
	strict = Horizon{min(newest, h.shownBefore(v, newest)), "the node shows a write that was sent after that"}
	if v.Linearizable() && v.Asked >= strict.At {
		strict = Horizon{v.Asked, "the read is linearizable"}
	}
	if at := h.Groups.Horizon(v); at >= strict.At && h.Groups.IsFromMember(v) {
		return strict, Horizon{at, "no fault explains the delay"}
	}
	return strict, strict
}

// shownBefore records a view, and returns the newest write that the node's process showed facts.ApplyGrace or more
// before.
func (h *Horizons) shownBefore(v facts.View, newest time.Duration) time.Duration {
	at := facts.Place{Service: v.Service, Node: v.Node}
	p := h.progress[at]
	if p == nil || h.hadFault(v.Node, facts.Span{From: p.requestedAt, To: v.Answered}) {
		p = &progress{}
		h.progress[at] = p
	}
	p.recentWrites = slices.DeleteFunc(p.recentWrites, func(w shownWrite) bool {
		old := w.answeredAt+facts.ApplyGrace <= v.Asked
		if old {
			p.newestWriteAt = max(p.newestWriteAt, w.invokedAt)
		}
		return old
	})
	p.requestedAt = v.Asked
	p.recentWrites = append(p.recentWrites, shownWrite{v.Answered, newest})
	return p.newestWriteAt
}

// hadFault reports whether a fault of a node's own was injected during a period.
func (h *Horizons) hadFault(node string, during facts.Span) bool {
	faults := h.faultTimes[node]
	next, _ := slices.BinarySearch(faults, during.From)
	return next < len(faults) && faults[next] <= during.To
}
