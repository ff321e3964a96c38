package checker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/model"
	"muster/model/kv"
)

// leased judges the lifetime of leased keys by range reads:
//
//	grant, renew   [-]  [-]  [-]
//	TTL                      |---------|--sync--|
//	its keys          must be there      either   must be gone
//
// Renewals count up to the first that was acknowledged too late. A new leader restarts every TTL, so keys must be gone
// only after a whole TTL without faults.
func leased(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: Leased, Guarantee: fmt.Sprintf(
		"The keys of a lease stay as long as it is renewed within its TTL, and are gone %s after it has run out.",
		bound(in.Bounds.Sync))}
	leases, reads := leasesOf(in)
	times := timesOf(in)
	var kept, expired, early, late int
	for _, l := range leases {
		asked := l.grant.Invoked.Data
		for _, read := range reads {
			found := l.keysIn(read)
			since := read.Invoked.T - asked.TTL - in.Bounds.Sync
			alive := l.grant.Completed.T < read.Invoked.T && read.Completed.T < l.until
			dead := l.touched < since && times.connected(since, read.Invoked.T)
			var wrong string
			switch {
			case alive && found < len(asked.Entries):
				early++
				wrong = "gone, though acknowledged renewals keep it until " + seconds(l.until)
			case dead && found > 0:
				late++
				wrong = "still there, though nobody has renewed it since " + seconds(l.touched)
			case alive:
				kept++
			case dead:
				expired++
			}
			if wrong != "" {
				verdict.Evidence = append(verdict.Evidence, Evidence{
					T: read.Completed.T, Client: read.Invoked.Client, Op: read.Invoked.Op,
					Text: fmt.Sprintf("%s read at %s that the keys of %s's lease of %s are %s", read.Invoked.Client,
						seconds(read.Completed.T), l.grant.Invoked.Client, bound(asked.TTL), wrong),
				})
				break
			}
		}
	}
	of := counted(len(leases), "lease")
	switch {
	case early > 0:
		return verdict.violated("%d of %s lost their keys while they were renewed", early, of)
	case late > 0:
		return verdict.violated("%d of %s kept their keys after they had run out", late, of)
	case kept == 0 || expired == 0:
		return verdict.undecided("%s, seen %s while renewed and %s after running out: want both",
			of, counted(kept, "time"), counted(expired, "time"))
	}
	return verdict.holds("%s, found %s while renewed and missed %s after running out",
		of, counted(kept, "time"), counted(expired, "time"))
}

// lease is a lease whose grant was acknowledged.
type lease struct {
	grant   *model.Operation
	until   time.Duration // its earliest possible expiry
	touched time.Duration // when the last attempt to renew it ended
}

// leasesOf returns the leases of a run and the answered range reads.
func leasesOf(in Input) (leases []*lease, reads []*model.Operation) {
	numbered := map[int64]*lease{}
	for _, o := range in.operations() {
		asked, answered := o.Invoked.Data, o.Completed.Phase == model.OK && o.Completed.Data != nil
		switch {
		case asked == nil:
		case o.Invoked.Call == model.Range && answered:
			reads = append(reads, o)
		case o.Invoked.Call == model.Grant && answered:
			l := &lease{grant: o, until: o.Invoked.T + asked.TTL, touched: o.Completed.T}
			numbered[o.Completed.Data.Lease], leases = l, append(leases, l)
		case o.Invoked.Call == model.Renew && numbered[asked.Lease] != nil:
			l := numbered[asked.Lease]
			l.touched = o.Completed.T
			if answered && o.Completed.T < l.until {
				l.until = o.Invoked.T + l.grant.Invoked.Data.TTL
			}
		}
	}
	return leases, reads
}

// keysIn counts the lease's keys that a read found.
func (l *lease) keysIn(read *model.Operation) (found int) {
	for _, own := range l.grant.Invoked.Data.Entries {
		if slices.ContainsFunc(read.Completed.Data.Entries, func(e kv.Entry) bool { return e.Key == own.Key }) {
			found++
		}
	}
	return found
}
