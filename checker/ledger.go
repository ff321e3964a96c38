package checker

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// serviceLedger holds the ledgers of a service's instances, sorted and by key.
type serviceLedger struct {
	all   []*ledger
	byKey map[model.InstanceKey]*ledger
}

// ledger holds the writes of one persistent instance.
type ledger struct {
	id instanceID
	// writes are the registrations and deregistrations, in the order of invocation.
	writes []ledgerWrite
	// acknowledged are the writes with an answer, in the order of their answers.
	acknowledged []action
	// latest[i] is the write among acknowledged[:i+1] that was invoked last.
	latest []action
	// updates are an operator's. They override the content of all registrations, even later ones.
	updates []action
}

type ledgerWrite struct {
	action
	// first is when a write with the same effect was first invoked. A list cannot distinguish a write from its retries.
	first time.Duration
	// allDone is the latest time at which this write or an earlier one can take effect.
	allDone time.Duration
}

func ledgersOf(writes map[instanceID][]action, ids []instanceID) map[model.Service]serviceLedger {
	services := map[model.Service]serviceLedger{}
	for _, id := range ids {
		service, l := services[id.Service], newLedger(id, writes[id])
		if service.byKey == nil {
			service.byKey = map[model.InstanceKey]*ledger{}
		}
		service.all, service.byKey[id.Key] = append(service.all, l), l
		services[id.Service] = service
	}
	return services
}

func newLedger(id instanceID, actions []action) *ledger {
	l, first := &ledger{id: id}, map[string]time.Duration{}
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
				l.acknowledged = append(l.acknowledged, a)
			}
		}
	}
	slices.SortStableFunc(l.acknowledged, func(a, b action) int { return cmp.Compare(a.Returned, b.Returned) })
	l.latest = slices.Clone(l.acknowledged)
	for i := 1; i < len(l.latest); i++ {
		if l.latest[i].Invoked < l.latest[i-1].Invoked {
			l.latest[i] = l.latest[i-1]
		}
	}
	return l
}

// due returns the last write that was acknowledged before a horizon, or nil.
func (l *ledger) due(horizon time.Duration) *action {
	if n := sort.Search(len(l.acknowledged), func(i int) bool { return l.acknowledged[i].Returned >= horizon }); n > 0 {
		return &l.latest[n-1]
	}
	return nil
}

// find returns the last write that satisfies ok, was invoked by until, and may have taken effect at or after since.
func (l *ledger) find(since, until time.Duration, ok func(*action) bool) *ledgerWrite {
	end := sort.Search(len(l.writes), func(i int) bool { return l.writes[i].Invoked > until })
	for i := end - 1; i >= 0 && l.writes[i].allDone >= since; i-- {
		if w := &l.writes[i]; w.Effective() >= since && ok(&w.action) {
			return w
		}
	}
	return nil
}

// allows reports whether a list with the given horizon and response time may show the instance as listed. A nil listed
// means absent.
func (l *ledger) allows(listed *model.Instance, horizon, answered time.Duration) bool {
	var since time.Duration
	if due := l.due(horizon); due != nil {
		since = due.Invoked
	} else if listed == nil {
		return true
	}
	if l.find(since, answered, func(a *action) bool { return leaves(a, listed) }) != nil {
		return true
	}
	// After an update only presence is known; see model.PersistentService.
	updates := l.updates[:facts.Sent(l.updates, answered)]
	if listed == nil {
		return slices.ContainsFunc(updates, func(a action) bool { return !a.Instance.Enabled })
	}
	if len(updates) == 0 || !listed.Enabled || listed.Ephemeral {
		return false
	}
	return l.find(since, answered, func(a *action) bool { return a.Call == model.Register }) != nil ||
		slices.ContainsFunc(updates, func(a action) bool { return a.Effective() >= since }) // Nacos 1.x registers
}

// leaves reports whether a list shows the instance as listed right after a write. nil means absent.
func leaves(write *action, listed *model.Instance) bool {
	written := &write.Instance
	if hidden := write.Call == model.Deregister || !written.Enabled; hidden || listed == nil {
		return hidden && listed == nil
	}
	return listed.Enabled && !listed.Ephemeral && listed.Weight == written.Weight &&
		sameMetadata(listed.Metadata, written.Metadata)
}

// newestShown returns the latest time t such that the view shows a write invoked at or after t, or 0.
func (s serviceLedger) newestShown(v view) (newest time.Duration) {
	for _, listed := range v.Listed {
		l := s.byKey[listed.Key()]
		if l == nil || len(l.updates) > 0 {
			continue
		}
		if w := l.find(0, v.Answered, func(a *action) bool { return leaves(a, &listed) }); w != nil {
			newest = max(newest, w.first)
		}
	}
	return newest
}

// contradiction describes what a view shows of the instance, and what it should have shown.
func (l *ledger) contradiction(v view, h listHorizon) string {
	shown := look(v, l.id.Key)
	if listed, _ := v.Find(l.id.Key); listed.Ephemeral {
		shown += " ephemeral"
	}
	text := fmt.Sprintf("%s at %s", listsAs(l.id.Key, shown), words.Seconds(v.Answered))
	due := l.due(h.at)
	if due == nil {
		return text + ", which no client had written"
	}
	return fmt.Sprintf("%s, but %s by %s was acknowledged at %s, and %s",
		text, model.NewWrite(due.Call, due.Instance), due.Client, words.Seconds(due.Returned), h.reason)
}
