package discovery

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/internal/conclude"
	"muster/model"
	"muster/model/run"
)

// This file says when requests are not required to succeed. An excuse begins with its cause. It ends as soon as the
// cause is gone and the requests have recovered, so that it cannot hide a later mistake, and at the latest at its
// deadline:
//
//	            kill        the registry drops it
//	requests   ...|.x.x.x.x.x|.x.x..............................  x failed
//	excuse        |===============|
//	                         |<------- Bounds.Recover ------->| the deadline

// The reasons for which a request is not required to succeed.
var (
	consumerStarts = conclude.Exemption{Name: "consumer-starts", Text: "while a consumer started"}
	startDisturbed = conclude.Exemption{
		Name: "start-disturbed", Text: "after a consumer started during or soon after a fault",
	}
	providerKilled = conclude.Exemption{Name: "provider-killed", Text: "after a provider was killed"}
	pathImpaired   = conclude.Exemption{Name: "path-impaired", Text: "while a fault hit an application or its links"}
	noProvider     = conclude.Exemption{Name: "no-provider", Text: "while no running provider was listed"}
	changeUnheard  = conclude.Exemption{
		Name: "change-unheard", Text: "after a provider stopped during or soon after a fault",
	}
)

// excuse is a period in which the requests to one consumer may fail.
type excuse struct {
	facts.Span
	why conclude.Exemption
	// overdue is set if it ended at its deadline, before the requests had recovered.
	overdue bool
}

// covers reports whether a request was in progress during the excuse.
func (e excuse) covers(r applications.Request) bool { return e.From <= r.To && r.From < e.To }

// streak is a series of successes that shows that requests have recovered.
type streak struct {
	lasts    time.Duration
	requests int
}

// A balancer may avoid a dead provider for some requests by chance. A consumer that starts has no dead one.
var (
	afterFault = streak{10 * time.Second, 10}
	afterStart = streak{time.Second, 5}
)

// excusesOf returns the excuses of a consumer.
func (t *traffic) excusesOf(consumer string) []excuse {
	if t.neverServed(consumer) {
		return t.untilFirstResponse(consumer)
	}
	all := t.startsOf(consumer)
	add := func(why conclude.Exemption, cause facts.Span) {
		all = append(all, t.excuse(consumer, why, cause, afterFault, t.deadline(cause)))
	}
	for _, v := range t.vacant {
		if from := t.withoutProviderFrom(consumer, v); from < v.To {
			add(noProvider, facts.Span{From: from, To: v.To})
			t.limitToOneOutage(&all[len(all)-1], consumer, v.To)
		}
	}
	for _, provider := range t.providers {
		for _, l := range t.lives[provider] {
			if why, excused := t.excusesStop(provider, l); excused {
				add(why, facts.Span{From: l.To, To: t.forgotten(provider, min(l.Exited, t.in.End()))})
			}
		}
	}
	for _, s := range t.faults() {
		if t.hindersRequests(s, consumer) {
			add(pathImpaired, t.impairment(s))
		}
	}
	return all
}

// excuse returns the excuse for a cause.
func (t *traffic) excuse(
	consumer string, why conclude.Exemption, cause facts.Span, enough streak, deadline time.Duration,
) excuse {
	recovered := t.recovery(consumer, cause.To, enough)
	return excuse{facts.Span{From: cause.From, To: min(recovered, deadline)}, why, deadline < recovered}
}

// limitToOneOutage ends an excuse before the second outage after its cause was gone. That suits a cause which leaves no
// dead provider behind, so that requests do not succeed by chance.
func (t *traffic) limitToOneOutage(e *excuse, consumer string, gone time.Duration) {
	outages := t.requests[consumer].SentDuring(facts.Span{From: gone, To: e.To}).Outages(t.interval)
	if len(outages) > 1 {
		e.To = outages[0].To
		e.overdue = false
	}
}

// recovery returns when the first streak after a moment began, or facts.Never. The next step or the end of the run may
// cut a streak short, if it has enough requests by then.
func (t *traffic) recovery(consumer string, after time.Duration, enough streak) time.Duration {
	requests := t.requests[consumer].SentDuring(facts.Span{From: after, To: facts.Never})
	first := 0
	for n, r := range requests {
		if r.Failed() {
			first = n + 1
			continue
		}
		began, next := requests[first].From, facts.Never
		if n+1 < len(requests) {
			next = requests[n+1].To
		}
		step, _ := slices.BinarySearch(t.steps, began)
		isCutShort := next == facts.Never
		if step < len(t.steps) && t.steps[step] <= next {
			isCutShort = true
		}
		isLong := r.From-began >= enough.lasts || isCutShort
		if isLong && n+1-first >= enough.requests {
			return began
		}
	}
	return facts.Never
}

// deadline returns when requests must have recovered from a cause, or facts.Never if faults leave no time for that. The
// cause counts as gone after a lease at the latest.
func (t *traffic) deadline(cause facts.Span) time.Duration {
	bounds := t.in.Bounds
	for _, period := range t.calm {
		from := max(cause.From, period.From)
		gone := min(max(cause.To, from), from+bounds.RemovedAfter+bounds.ExpirySlack)
		if gone+bounds.Recover <= period.To {
			return gone + bounds.Recover
		}
	}
	return facts.Never
}

func (t *traffic) startsWithin() time.Duration {
	return cmp.Or(t.in.Scenario().Applications.StartsWithin, model.DefaultStartsWithin)
}

// The time that a start takes varies, above all on a busy host. So a restart may take a multiple of the first start,
// plus a margin. The margin is well below the 30 s at which libraries refresh a list.
const restartFactor, restartMargin = 3, 15 * time.Second

// restartsWithin returns how long a restart may take, for a consumer that has served. A scenario may set that, up to
// the time for which a run waits.
func (t *traffic) restartsWithin(consumer string) time.Duration {
	first := t.requests[consumer].FirstStart(t.lives[consumer][0], t.interval)
	usual := min(restartFactor*first+restartMargin, model.DefaultStartsWithin)
	return max(first, min(cmp.Or(t.in.Scenario().Applications.StartsWithin, usual), t.in.Bounds.Recover))
}

// neverServed reports whether the run has ended before its plan, because requests did not begin to succeed in time.
func (t *traffic) neverServed(consumer string) bool {
	requests := t.requests[consumer]
	last := requests.SentDuring(facts.Span{From: t.in.End() - afterFault.lasts - 10*t.interval, To: facts.Never})
	isOverdue := t.in.Run.ApplicationsReady == 0 && t.in.End()-t.lives[consumer][0].From >= t.startsWithin()
	return isOverdue && len(last.Failures()) > 0
}

// untilFirstResponse returns the only excuse of a consumer that has never served. It has none if it never responded.
func (t *traffic) untilFirstResponse(consumer string) []excuse {
	for _, r := range t.requests[consumer] {
		if r.Status != 0 {
			return []excuse{{Span: facts.Span{To: r.From}, why: consumerStarts}}
		}
	}
	return nil
}

// startsOf returns the excuses for the starts of a consumer. One that follows its own exit has none.
func (t *traffic) startsOf(consumer string) (all []excuse) {
	lives, requests := t.lives[consumer], t.requests[consumer]
	ready := requests.FirstSuccess()
	for n, l := range lives {
		limit := t.startsWithin()
		if l.From > ready {
			if lives[n-1].Cause == model.StoppedByExit {
				continue
			}
			limit = t.restartsWithin(consumer)
		}
		start := facts.Span{From: l.From, To: l.From}
		add := func(why conclude.Exemption, deadline time.Duration) {
			e := t.excuse(consumer, why, start, afterStart, deadline)
			e.overdue = false // its limit is not Bounds.Recover
			all = append(all, e)
		}
		add(consumerStarts, l.From+limit)
		if from := t.undisturbedFrom(l.From, limit); n > 0 && from > l.From {
			add(startDisturbed, min(later(from, limit), t.deadline(start)))
		}
	}
	return all
}

// undisturbedFrom returns the first moment from another on after which nothing disturbs for a time, or facts.Never.
func (t *traffic) undisturbedFrom(at, lasting time.Duration) time.Duration {
	for _, d := range t.disturbances { // they are in the order of their beginning
		if d.Overlaps(facts.Span{From: at, To: later(at, lasting)}) {
			at = max(at, d.To)
		}
	}
	return at
}

// exitDuring returns when a consumer had exited unexpectedly, if it had no process for that reason during a period.
func (t *traffic) exitDuring(consumer string, during facts.Span) (at time.Duration, found bool) {
	lives := t.lives[consumer]
	for n, l := range lives {
		down := facts.Span{From: l.To, To: facts.Never}
		if n+1 < len(lives) {
			down.To = lives[n+1].From
		}
		if l.Cause == model.StoppedByExit && down.Overlaps(during) {
			return l.To, true
		}
	}
	return 0, false
}

// excusesStop reports whether requests may fail after the end of a provider's life, and why.
func (t *traffic) excusesStop(provider string, l applications.Life) (_ conclude.Exemption, excused bool) {
	switch {
	case l.To == facts.Never:
		return conclude.Exemption{}, false
	case l.Cause == model.StoppedByExit: // a program may give up when it has lost its lease
		return pathImpaired, slices.ContainsFunc(t.disturbances, func(d disturbance) bool {
			return d.Holds(l.To) && slices.Contains(d.fault.Machines, provider)
		})
	case l.Terminated():
		return changeUnheard, t.isDisturbed(facts.Span{From: l.To, To: min(l.Exited, t.in.End())})
	}
	return providerKilled, true
}

// forgotten returns when no list offered the addresses of a provider that exited at a moment, unless they were open
// again.
func (t *traffic) forgotten(provider string, exited time.Duration) time.Duration {
	at := exited
	for _, e := range t.endpoints {
		l, isListed := e.listedDuring(facts.Span{From: exited, To: exited + t.lag})
		closed, isClosed := e.closedDuring(facts.Span{From: exited, To: exited})
		if e.provider == provider && isListed && isClosed {
			at = max(at, min(l.To, closed.To))
		}
	}
	return at
}

// impairment returns for how long a fault hinders requests. A pause of providers does so until the registry has dropped
// them.
func (t *traffic) impairment(s run.Injection) facts.Span {
	during := inForce(s)
	if !s.Kind.Has(run.Pauses) || s.Period > 0 || slices.ContainsFunc(s.Machines, t.isNoProvider) {
		return during
	}
	dropped := during.From
	for _, e := range t.endpoints {
		if slices.Contains(s.Machines, e.provider) {
			dropped = max(dropped, e.droppedAfter(during.From+t.lag))
		}
	}
	during.To = min(during.To, dropped)
	return during
}

// droppedAfter returns the first moment from another on at which the endpoint was not listed.
func (e *endpoint) droppedAfter(at time.Duration) time.Duration {
	if l, isListed := e.listedDuring(facts.Span{From: at, To: at}); isListed {
		return l.To
	}
	return at
}
