package allowed

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/checker/internal/history"
	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// ServiceLedger holds the ledgers of a service's instances, sorted and by key.
type ServiceLedger struct {
	All   []*Ledger
	ByKey map[model.InstanceKey]*Ledger
}

// Ledger holds the writes of one persistent instance.
type Ledger struct {
	ID facts.InstanceID
	// writes are the registrations and deregistrations, in the order of invocation.
	writes []ledgerWrite
	// Acknowledged are the writes with an answer, in the order of their answers.
	Acknowledged []facts.Action
	// latest[i] is the write among acknowledged[:i+1] that was invoked last.
	latest []facts.Action
	// updates are an operator's. They override the content of all registrations, even later ones.
	updates []facts.Action
}

type ledgerWrite struct {
	facts.Action
	// first is when a write with the same effect was first invoked. A list cannot distinguish a write from its retries.
	first time.Duration
	// allDone is the latest time at which this write or an earlier one can take effect.
	allDone time.Duration
}

func LedgersOf(writes map[facts.InstanceID][]facts.Action, ids []facts.InstanceID) map[model.Service]ServiceLedger {
	services := map[model.Service]ServiceLedger{}
	for _, id := range ids {
		service, l := services[id.Service], newLedger(id, writes[id])
		if service.ByKey == nil {
			service.ByKey = map[model.InstanceKey]*Ledger{}
		}
		service.All, service.ByKey[id.Key] = append(service.All, l), l
		services[id.Service] = service
	}
	return services
}

func newLedger(id facts.InstanceID, actions []facts.Action) *Ledger {
	l, first := &Ledger{ID: id}, map[string]time.Duration{}
	var allDone time.Duration
	for _, a := range actions {
		switch a.Call {
		case model.Update:
			l.updates = append(l.updates, a)
		case model.Register, model.Deregister:
			effect := model.NewWrite(a.Call, a.Instance).Shows()
			if _, again := first[effect]; !again {
				first[effect] = a.Invoked
			}
			allDone = max(allDone, a.Effective())
			l.writes = append(l.writes, ledgerWrite{a, first[effect], allDone})
			if a.Acknowledged() {
				l.Acknowledged = append(l.Acknowledged, a)
			}
		}
	}
	slices.SortStableFunc(l.Acknowledged, func(a, b facts.Action) int { return cmp.Compare(a.Returned, b.Returned) })
	l.latest = slices.Clone(l.Acknowledged)
	for i := 1; i < len(l.latest); i++ {
		if l.latest[i].Invoked < l.latest[i-1].Invoked {
			l.latest[i] = l.latest[i-1]
		}
	}
	return l
}

// Due returns the last write that was acknowledged before a horizon, or nil.
func (l *Ledger) Due(horizon time.Duration) *facts.Action {
	if n := sort.Search(len(l.Acknowledged), func(i int) bool { return l.Acknowledged[i].Returned >= horizon }); n > 0 {
		return &l.latest[n-1]
	}
	return nil
}

// find returns the last write that satisfies ok, was invoked by until, and may have taken effect at or after since.
func (l *Ledger) find(since, until time.Duration, ok func(*facts.Action) bool) *ledgerWrite {
	end := sort.Search(len(l.writes), func(i int) bool { return l.writes[i].Invoked > until })
	for i := end - 1; i >= 0 && l.writes[i].allDone >= since; i-- {
		if w := &l.writes[i]; w.Effective() >= since && ok(&w.Action) {
			return w
		}
	}
	return nil
}

// Allows reports whether a list with the given horizon and response time may show the instance as listed. A nil listed
// means absent.
func (l *Ledger) Allows(listed *model.Instance, horizon, answered time.Duration) bool {
	var since time.Duration
	if due := l.Due(horizon); due != nil {
		since = due.Invoked
	} else if listed == nil {
		return true
	}
	if l.find(since, answered, func(a *facts.Action) bool { return Leaves(a, listed) }) != nil {
		return true
	}
	// After an update only presence is known; see model.PersistentService.
	updates := l.updates[:facts.Sent(l.updates, answered)]
	if listed == nil {
		return slices.ContainsFunc(updates, func(a facts.Action) bool { return !a.Instance.Enabled })
	}
	if len(updates) == 0 || !listed.Enabled || listed.Ephemeral {
		return false
	}
	return l.find(since, answered, func(a *facts.Action) bool { return a.Call == model.Register }) != nil ||
		slices.ContainsFunc(updates, func(a facts.Action) bool { return a.Effective() >= since }) // Nacos 1.x registers
}

// Leaves reports whether a list shows the instance as listed right after a write. nil means absent.
func Leaves(write *facts.Action, listed *model.Instance) bool {
	written := &write.Instance
	if hidden := write.Call == model.Deregister || !written.Enabled; hidden || listed == nil {
		return hidden && listed == nil
	}
	return listed.Enabled && !listed.Ephemeral && listed.Weight == written.Weight &&
		history.SameMetadata(listed.Metadata, written.Metadata)
}

// NewestShown returns the latest time t such that the view shows a write invoked at or after t, or 0.
func (s ServiceLedger) NewestShown(v facts.View) (newest time.Duration) {
	for _, listed := range v.Listed {
		l := s.ByKey[listed.Key()]
		if l == nil || len(l.updates) > 0 {
			continue
		}
		if w := l.find(0, v.Answered, func(a *facts.Action) bool { return Leaves(a, &listed) }); w != nil {
			newest = max(newest, w.first)
		}
	}
	return newest
}

// Contradiction describes what a view shows of the instance, and what it should have shown.
func (l *Ledger) Contradiction(v facts.View, h listHorizon) string {
	shown := history.Look(v, l.ID.Key)
	if listed, _ := v.Find(l.ID.Key); listed.Ephemeral {
		shown += " ephemeral"
	}
	text := fmt.Sprintf("%s at %s", history.ListsAs(l.ID.Key, shown), words.Seconds(v.Answered))
	due := l.Due(h.At)
	if due == nil {
		return text + ", which no client had written"
	}
	return fmt.Sprintf("%s, but %s by %s was acknowledged at %s, and %s",
		text, model.NewWrite(due.Call, due.Instance), due.Client, words.Seconds(due.Returned), h.reason)
}
