package stores

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
	"muster/model/words"
)

// Watched judges watches by the nine rules of etcd's robustness tests. These examples violate them for a watch from
// revision 5; | separates responses:
//
//	ordered        6 5
//	unique         6 | 6, of one key
//	atomic         6 | 6, of two keys
//	reliable       6 8, if 7 is known to be a change
//	resumable      3; or 6 first, if 5 is known to be a change
//	bookmarkable   "all up to 7 is sent" | 7
//	previous       a previous value that the key did not have
//	created        a key that was there is called new, or the other way round
//	filtered       a key that was not asked for
//
// Like those tests, it also rejects a progress notification that goes back, and a watch that falls silent. etcd sets no
// bound on delays in an unhealthy cluster, so only silence outside faults and the recovery from them counts.
func Watched(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Watched,
		Guarantee: fmt.Sprintf("A watch delivers every change to its keys, "+
			"starting at the requested revision: exactly once, in order, one whole revision at a time, unaltered, "+
			"before any progress notification that covers it, and within %s if there is no "+
			"fault.", words.Bound(in.Bounds.Sync))}
	broken := map[breach]int{}
	var all []verdict.Evidence
	complain := func(w *watch, r *model.Record, e kv.Entry, rule breach) {
		evidence := verdict.Evidence{T: r.T, Client: r.Client, Op: r.Op, Subject: rule.subject(), Text: fmt.Sprintf(
			"%s is watching from revision %d and has reached %d at %s; revision %d of %s: %s",
			r.Client, w.asked.Revision, max(w.last, w.progress), words.Seconds(r.T), e.Revision,
			cmp.Or(e.Key, "the store"), rule)}
		all = append(all, evidence)
		if broken[rule]++; broken[rule] <= evidencePerRule {
			result.Evidence = append(result.Evidence, evidence)
		}
	}
	writes := writeLogOf(in, model.Get, model.Range)
	log := changeLogOf(in, writes)
	watches := map[watchKey]*watch{}
	var order []*watch
	var compacted uint64
	changes := 0
	for i := range in.History.Records {
		r := &in.History.Records[i]
		switch w := watches[watchKey{r.Client, r.Op}]; {
		case r.Call == model.Watch && r.Phase != model.Invoke && w != nil:
			w.ended = r.T
		case r.Data == nil:
		case r.Call == model.Compact && r.Phase == model.Invoke:
			compacted = max(compacted, r.Data.Revision)
		case r.Call == model.Watch && r.Phase == model.Invoke:
			w = &watch{asked: r.Data, received: changeLog{}, began: r, ended: facts.Never}
			watches[watchKey{r.Client, r.Op}], order = w, append(order, w)
		case r.Call == model.Watched && w != nil:
			changes += len(r.Data.Entries)
			earlier := w.last
			for _, e := range r.Data.Entries {
				rule := cmp.Or(w.misplaced(e, earlier), w.untrue(e, log, compacted), inventedChange(e, r.T, writes))
				w.firstDelivered = cmp.Or(w.firstDelivered, r.T)
				if rule == missingPrevious && w.beginsWith(e, writes) {
					rule = missingFirstPrevious
				}
				if rule != (breach{}) {
					complain(w, r, e, rule)
				}
				w.gotPrevious = w.gotPrevious || e.Previous != ""
				w.first, w.last = cmp.Or(w.first, e.Revision), max(w.last, e.Revision)
				w.received[e.Revision], w.delivered = append(w.received[e.Revision], e), r.T
			}
			if len(r.Data.Entries) == 0 && r.Data.Revision > 0 {
				if r.Data.Revision < max(w.last, w.progress) {
					complain(w, r, kv.Entry{Revision: r.Data.Revision},
						breach{"progress", "", "a progress notification goes backwards"})
				}
				w.progress = max(w.progress, r.Data.Revision)
			}
			w.answer = r
		}
	}
	for _, revision := range facts.SortedKeys(log, cmp.Compare[uint64]) {
		for _, e := range log[revision] {
			for _, w := range order {
				if rule := w.skipped(e); rule != (breach{}) {
					complain(w, w.answer, e, rule)
				}
			}
		}
	}
	result.Incidents = incident.Episodes(verdict.Wrong, "", all)
	for _, s := range silentWatchesOf(in, order, writes) {
		end := *s.watch.began
		end.T = s.until
		complain(s.watch, &end, s.owed.Entry, breach{"live", "", "a watch falls silent although there is no fault"})
		result.Incidents = append(result.Incidents, s.incident(in, order))
	}
	switch {
	case len(broken) > 0:
		result.Evidence = conclude.EarliestFirst(result.Evidence)
		var texts, subjects []string
		for b := range broken {
			texts, subjects = append(texts, b.String()), append(subjects, b.subject())
		}
		slices.Sort(texts)
		slices.Sort(subjects)
		return conclude.About(conclude.Violated(result, verdict.CauseWrongData,
			"among %s delivered, "+words.ListOf(texts),
			words.Counted(changes, "change")),
			strings.Join(slices.Compact(subjects), ", "))
	case changes == 0:
		return conclude.Undecided(result, verdict.CauseNothingToJudge, "no watch received any change")
	}
	return conclude.Holds(result, "%s received %s", words.Counted(len(order), "subscription"),
		words.Counted(changes, "change"))
}

// evidencePerRule limits the evidence for each broken rule.
const evidencePerRule = 3

// earlyProgress describes a progress notification that covers an undelivered change.
var earlyProgress = breach{"bookmarkable", "", "a progress notification overtakes a change"}

// A previous value may be missing in a watch's first events, or later. Stored known failures name the first case by the
// rule alone.
var (
	missingFirstPrevious = breach{"previous", "", "a watch's first changes lack their previous values"}
	missingPrevious      = breach{"previous", "missing", "a change lacks its previous value"}
)

type watchKey struct {
	client string
	op     int64
}

// watch is the state of one watch.
type watch struct {
	asked       *kv.Data
	received    changeLog
	first, last uint64        // the first and the highest revision delivered
	progress    uint64        // the highest progress notification
	answer      *model.Record // the latest
	began       *model.Record
	// firstDelivered and delivered are when the first and the latest change came.
	firstDelivered, delivered, ended time.Duration
	// gotPrevious is set once a change has come with a previous value.
	gotPrevious bool
}

// beginsWith reports whether e is among the watch's first events: none has had a previous value yet, and e may have
// happened before the first of them was delivered.
func (w *watch) beginsWith(e kv.Entry, writes *writeLog) bool {
	requestedLater := func(write *storeWrite) bool { return write.Invoked.T > w.firstDelivered }
	return !w.gotPrevious && !slices.ContainsFunc(writes.byRevision[e.Revision], requestedLater)
}

func (w *watch) covers(key string) bool { return w.asked.Key == "" || w.asked.Key == key }

// misplaced returns the rule that delivering e now breaks, if any. earlier is the highest revision of previous
// responses.
func (w *watch) misplaced(e kv.Entry, earlier uint64) breach {
	switch _, again := w.received.at(e.Revision, e.Key); {
	case !w.covers(e.Key):
		return breach{"filtered", "", "a key was not requested"}
	case e.Revision < w.asked.Revision:
		return breach{"resumable", "too-old", "a change precedes the start revision of its watch"}
	case again:
		return breach{"unique", "", "a change is delivered twice"}
	case e.Revision < w.last:
		return breach{"ordered", "", "a change is delivered after a newer one"}
	case e.Revision == earlier:
		return breach{"atomic", "", "a revision is split across two responses"}
	case e.Revision <= w.progress:
		return earlyProgress
	}
	return breach{}
}

// untrue returns how e contradicts the log, if it does. Previous values up to compacted may be missing.
func (w *watch) untrue(e kv.Entry, log changeLog, compacted uint64) breach {
	happened, _ := log.at(e.Revision, e.Key)
	hasPrevious := e.Previous != "" || e.Revision > compacted
	switch before, known := log.before(e); {
	case happened.Value != e.Value || happened.Deleted != e.Deleted:
		return breach{"reliable", "altered", "a change differs from other records of it"}
	case !w.asked.Detailed || !known:
	case e.Created != before.Deleted:
		return breach{"created", "", "a change is wrong about whether its key is new"}
	case e.Previous == before.Value || !hasPrevious:
	case e.Previous == "":
		return missingPrevious
	default:
		return breach{"previous", "wrong", "a change names a previous value that its key did not have"}
	}
	return breach{}
}

// skipped returns the rule that a finished watch broke by omitting e, if any.
func (w *watch) skipped(e kv.Entry) breach {
	what := "a write"
	if e.Deleted {
		what = "a deletion"
	}
	switch _, received := w.received.at(e.Revision, e.Key); {
	case received || !w.covers(e.Key) || e.Revision < w.asked.Revision:
	case e.Revision < w.first && e.Deleted:
		return breach{"resumable", "missed-deletion", "a watch misses a deletion at its start"}
	case e.Revision < w.first:
		return breach{"resumable", "missed-write", "a watch misses a write at its start"}
	case e.Revision <= w.last:
		return breach{"reliable", "skipped", what + " is skipped"}
	case e.Revision <= w.progress:
		return earlyProgress
	}
	return breach{}
}

// inventedChange returns the broken rule if no client made the change e, which was delivered at the given time.
// Otherwise it returns none. Changes below the first known revision may be older than the history.
func inventedChange(e kv.Entry, at time.Duration, writes *writeLog) breach {
	if len(writes.revisions) == 0 || e.Revision < writes.revisions[0] {
		return breach{}
	}
	deleted := e.Deleted && writes.mayHaveDeleted(e.Key, at)
	made := deleted || writes.sourceOf(e, at) != nil
	if owners := writes.byRevision[e.Revision]; len(owners) > 0 {
		made = slices.ContainsFunc(owners, func(w *storeWrite) bool { return w.Key == e.Key })
	}
	if made {
		return breach{}
	}
	return breach{"reliable", "invented", "no client made a delivered change"}
}

// breach is one way to break a rule of watches. The zero value means that none is broken.
type breach struct {
	// way is set if the rule can be broken in several ways. Findings and signatures depend on rule and way.
	rule, way string
	text      string
}

// subject identifies the breach in Verdict.Subject: "unique", "reliable/skipped".
func (b breach) subject() string { return path.Join(b.rule, b.way) }

func (b breach) String() string { return b.text + " (" + b.rule + ")" }
