package stores

import (
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
)

// silentWatch is a watch that failed to deliver an acknowledged write for too long.
type silentWatch struct {
	watch *watch
	owed  *storeWrite
	until time.Duration
}

// watchSetup is the time that a new watch gets before its silence counts.
const watchSetup = time.Second

// silentWatchesOf returns the watches that failed to deliver a write for longer than Bounds.Sync outside faults. If a
// client resumes a watch and is still waiting for the same write, the times add up:
//
//	put               [-]
//	first watch    |------------|                 silent for less than Sync
//	second watch                  |----------|    the same, but wrong: the sum is more
func silentWatchesOf(in history.Input, watches []*watch, writes *writeLog) (found []silentWatch) {
	times := reach.TimesOf(in)
	troubled := reach.Of(in).UnsettledPeriods() // the history need not say which node serves a watch
	for _, cut := range times.PacketLosses {    // TCP may wait as long again before it retransmits
		troubled = append(troubled, facts.Span{From: cut.From, To: cut.To + min(cut.Length(), reach.LongestBackoff)})
	}
	last, waited := map[string]silentWatch{}, map[string]time.Duration{} // by client
	for _, w := range watches {
		client := w.began.Client
		s := silentWatch{w, w.owed(writes), min(w.ended, in.LeavesAt(client, w.began.T), times.End)}
		if before := last[client]; before.owed != s.owed || before.until > w.began.T {
			waited[client] = 0
		}
		last[client] = s
		if s.owed == nil {
			continue
		}
		from := max(w.began.T+watchSetup, w.delivered, s.owed.Completed.T)
		excused := facts.Joined(slices.Concat(troubled, reach.Of(in).Absences(w.began.Node)))
		for _, calm := range (facts.Span{From: from, To: s.until}).Without(excused) {
			waited[client] += calm.Length()
		}
		if waited[client] > max(reach.Of(in).Sync(from), reach.Of(in).Sync(s.until)) {
			found = append(found, s)
		}
	}
	return found
}

// owed returns the first acknowledged write that a finished watch has not reached, or nil.
func (w *watch) owed(writes *writeLog) *storeWrite {
	first, _ := slices.BinarySearch(writes.revisions, max(w.asked.Revision, w.last+1, w.progress+1))
	for _, revision := range writes.revisions[first:] {
		for _, write := range writes.byRevision[revision] {
			// A watch without a revision begins whenever the server sets it up.
			asked := w.asked.Revision > 0 || w.last > 0 || write.Invoked.T > w.began.T+watchSetup
			if asked && write.acknowledged() && w.covers(write.Key) {
				return write
			}
		}
	}
	return nil
}

// incident returns the silence as an incident. It is late if a later watch of the same client got past the write.
func (s silentWatch) incident(in history.Input, watches []*watch) verdict.Incident {
	client, until, resumed := s.watch.began.Client, s.until, false
	for _, w := range watches {
		if w.began.Client == client && w.began.T >= s.until && w.last >= s.owed.Revision {
			until, resumed = w.firstDelivered, true
			break
		}
	}
	e := verdict.Evidence{T: s.until, Client: client, Text: fmt.Sprintf("%s lacks revision %d", client,
		s.owed.Revision)}
	i := incident.After(in, "a write", s.owed.Completed.T, facts.BoundSync).Missed("received no change", e, until,
		resumed)
	i.Viewers = []string{client}
	return i
}
