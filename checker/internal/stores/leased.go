package stores

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
	"muster/model/words"
)

// Leased judges the lifetime of leases by range reads, watches and the answers to renewals:
//
//	grant, renew   [-]  [-]  [-]
//	TTL                      |---------|--sync--|
//	its keys          must be there      either   must be gone
//
// A renewal that is acknowledged more than a TTL after the one before promises nothing, because the revocation may be
// under way. The next timely one does. A new leader restarts every TTL, so keys must be gone only after a whole TTL
// without faults and handovers. The end of a lease is atomic and final: all its keys go at once, and it is never
// renewed again.
func Leased(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Leased,
		Guarantee: fmt.Sprintf("A lease and its keys exist as long as the lease is "+
			"renewed within its TTL. Within %s after it expires, all of them are removed, atomically and "+
			"permanently.", words.Bound(in.Bounds.Sync))}
	leases, reads := leasesOf(in)
	g, moved := reach.Of(in), history.Handovers(in, in.Bounds.Elect)
	var kept, expired int
	var delays incident.Tracker[*storeLease]
	broken := map[leaseRule][]verdict.Evidence{}
	for _, l := range leases {
		reported := map[leaseRule]bool{}
		complain := func(rule leaseRule, r *model.Record, format string, arguments ...any) {
			if !reported[rule] {
				text := fmt.Sprintf("%s learned at %s that %s's lease of %s ", r.Client, words.Seconds(r.T),
					l.grant.Invoked.Client, words.Bound(l.grant.Invoked.Data.TTL)) + fmt.Sprintf(format, arguments...)
				broken[rule] = append(broken[rule], verdict.Evidence{T: r.T, Client: r.Client, Op: r.Op, Text: text})
			}
			reported[rule] = true
		}
		const promised = "although acknowledged renewals keep it alive until "
		if l.refused != nil && l.refused.T < l.until {
			complain(leaseDenied, l.refused, "is not found, %s", promised+words.Seconds(l.until))
		}
		for _, read := range reads {
			if l.grant.Completed.Phase == model.OK && l.grant.Completed.T < read.Invoked.T && l.keysIn(read) == 0 {
				l.emptied = earlierRecord(l.emptied, &read.Completed)
			}
		}
		if l.emptied != nil && l.emptied.T < l.until {
			complain(leaseEarly, l.emptied, "has lost its keys, %s", promised+words.Seconds(l.until))
		}
		ended := earlierRecord(l.emptied, l.refused)
		if ended != nil && l.renewed != nil && ended.T < l.renewed.Invoked.T {
			complain(leaseRevived, &l.renewed.Completed, "is renewed, although it had ended by %s",
				words.Seconds(ended.T))
		}
		for _, read := range reads {
			found, all := l.keysIn(read), len(l.grant.Invoked.Data.Entries)
			since := g.Earliest(read.Invoked.T, l.grant.Invoked.Data.TTL+in.Bounds.Sync)
			alive := l.grant.Completed.T < read.Invoked.T && read.Completed.T < l.until
			idle := facts.Span{From: since, To: read.Invoked.T}
			dead := l.touched < since && g.Always(idle, (*reach.Epoch).HasStableMajority) && len(idle.Among(moved)) == 0
			if found == 0 {
				delays.Right(l, read.Completed.T)
			}
			switch {
			case alive && found < all:
				complain(leaseEarly, &read.Completed, "has lost keys, %s", promised+words.Seconds(l.until))
			case dead && found > 0:
				complain(leaseLate, &read.Completed, "still has keys, although nobody has renewed it since %s",
					words.Seconds(l.touched))
				deadline := incident.After(in, "its end", l.touched+l.grant.Invoked.Data.TTL,
					facts.BoundSync).OrRecovery(in, read.Invoked.T)
				delays.Behind(l, deadline, "kept the keys of a lease", broken[leaseLate][len(broken[leaseLate])-1])
				delays.StillBehind(l, read.Completed.T)
			case found > 0 && ended != nil && ended.T < read.Invoked.T:
				complain(leaseRevived, &read.Completed, "has keys, although it had ended by %s", words.Seconds(ended.T))
			case found > 0 && found < all:
				complain(leaseTorn, &read.Completed, "has %d of its %d keys", found, all)
			case alive:
				kept++
			case dead && l.grant.Completed.Phase == model.OK:
				expired++
			}
		}
	}
	result.Incidents = delays.Incidents()
	for _, e := range slices.Concat(broken[leaseEarly], broken[leaseDenied], broken[leaseRevived], broken[leaseTorn]) {
		result.Incidents = append(result.Incidents, incident.Of(verdict.Wrong, e))
	}
	of := words.Counted(len(leases), "lease")
	for _, rule := range []leaseRule{leaseEarly, leaseDenied, leaseLate, leaseRevived, leaseTorn} {
		result.Evidence = conclude.EarliestFirst(broken[rule])
		if len(result.Evidence) > 0 {
			return conclude.Violated(result, leaseCauses[rule], "%d of %s "+string(rule), len(result.Evidence), of)
		}
	}
	if kept == 0 || expired == 0 {
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"%s, observed %s while renewed and %s after expiry; both are needed",
			of, words.Counted(kept, "time"), words.Counted(expired, "time"))
	}
	return conclude.Holds(result, "%s, found %s while renewed and absent %s after expiry",
		of, words.Counted(kept, "time"), words.Counted(expired, "time"))
}

// leaseRule describes leases that break a rule.
type leaseRule string

const (
	leaseEarly   leaseRule = "lost their keys while they were renewed"
	leaseDenied  leaseRule = "were not found while they were renewed"
	leaseLate    leaseRule = "kept their keys after they had expired"
	leaseRevived leaseRule = "came back after they had ended"
	leaseTorn    leaseRule = "had only some of their keys"
)

var leaseCauses = map[leaseRule]verdict.Cause{
	leaseEarly: verdict.CauseMissing, leaseDenied: verdict.CauseRefused, leaseLate: verdict.CauseLingering,
	leaseRevived: verdict.CauseRevived,
	leaseTorn:    verdict.CauseWrongData,
}

// storeLease is a lease whose grant was not refused.
type storeLease struct {
	grant   *model.Operation
	renewed *model.Operation // the last acknowledged renewal, or the grant; nil if that got no answer
	until   time.Duration    // its earliest possible expiry
	touched time.Duration    // when the last attempt to renew it ended
	// refused is the first response that says the lease does not exist. emptied is the first that shows its keys gone.
	refused, emptied *model.Record
}

// leasesOf returns the leases of a run and the answered range reads.
func leasesOf(in history.Input) (leases []*storeLease, reads []*model.Operation) {
	numbered, owners := map[int64]*storeLease{}, map[string][]*storeLease{}
	for _, o := range in.Operations() {
		asked, answered := o.Invoked.Data, o.Completed.Phase == model.OK && o.Completed.Data != nil
		switch {
		case asked == nil:
		case o.Invoked.Call == model.Range && answered:
			reads = append(reads, o)
		case o.Invoked.Call == model.Grant && o.Completed.Phase != model.Fail && len(asked.Entries) > 0:
			l := &storeLease{grant: o, touched: o.Completed.T}
			leases = append(leases, l)
			if answered {
				numbered[o.Completed.Data.Lease], l.renewed, l.until = l, o, o.Invoked.T+asked.TTL
			}
			for _, e := range asked.Entries {
				owners[e.Key] = append(owners[e.Key], l)
			}
		case o.Invoked.Call == model.Renew && numbered[asked.Lease] != nil:
			numbered[asked.Lease].renew(o)
		}
	}
	for i := range in.History.Records {
		r := &in.History.Records[i]
		if r.Call != model.Watched || r.Data == nil {
			continue
		}
		for _, e := range r.Data.Entries {
			for _, l := range owners[e.Key] {
				if e.Deleted && l.renewed != nil && e.Revision > l.grant.Completed.Data.Revision {
					l.emptied = earlierRecord(l.emptied, r)
				}
			}
		}
	}
	return leases, reads
}

// renew records an attempt to renew the lease.
//
// A late acknowledgement promises nothing, and the next timely one does:
//
//	renew     [-]                 [-]     [-]
//	TTL       |-------------|     |-------------|
//	promised  |=============|             |=============|
func (l *storeLease) renew(o *model.Operation) {
	switch ttl := l.grant.Invoked.Data.TTL; {
	case refusedFor(o, NotFound):
		l.refused = earlierRecord(l.refused, &o.Completed)
	case o.Completed.Phase == model.OK:
		if o.Completed.T < l.renewed.Invoked.T+ttl {
			l.until = o.Invoked.T + ttl
		}
		l.renewed, l.touched = o, o.Completed.T
	case o.Completed.Phase == model.Unknown:
		l.touched = o.Completed.T
	}
}

// keysIn counts the lease's keys that a read found.
func (l *storeLease) keysIn(read *model.Operation) (found int) {
	for _, own := range l.grant.Invoked.Data.Entries {
		if slices.ContainsFunc(read.Completed.Data.Entries, func(e kv.Entry) bool { return e.Key == own.Key }) {
			found++
		}
	}
	return found
}

// earlierRecord returns the earlier of two records, either of which may be nil.
func earlierRecord(a, b *model.Record) *model.Record {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}
	if b.T < a.T {
		return b
	}
	return a
}
