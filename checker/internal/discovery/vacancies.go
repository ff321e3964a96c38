package discovery

import (
	"slices"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/model/words"
)

// This file is about vacancies: the periods in which the registry lists no running provider. A consumer that keeps its
// last list serves on, unless that list is of no use.
//
//	the vacancy comes from                    failed requests are
//	the stop or the start of the providers    excused
//	a fault that has ended their leases       the consumer's fault, until it restarts or a provider stops
//	anything else                             the providers' fault

// withoutProviderFrom returns from when a vacancy excuses the requests to a consumer, or facts.Never.
func (t *traffic) withoutProviderFrom(consumer string, vacancy facts.Span) time.Duration {
	began := vacancy.From - t.lagAt(vacancy.From)
	switch {
	case !t.hasStartedProvider(vacancy.From):
		return began
	case !t.mayHaveEndedLeases(vacancy.From):
		return facts.Never
	case !t.hasServed(consumer, began):
		return began
	}
	from := facts.Never
	for _, machine := range append(slices.Clone(t.providers), consumer) {
		for _, l := range t.lives[machine] {
			if l.Exited >= began {
				from = min(from, max(l.To, began))
			}
		}
	}
	return from
}

// hasServed reports whether a consumer had a list at a moment: it had served a request since its last start.
func (t *traffic) hasServed(consumer string, at time.Duration) bool {
	n := applications.LifeAt(t.lives[consumer], at)
	return n >= 0 && t.requests[consumer].SentDuring(t.lives[consumer][n].Span).FirstSuccess() <= at
}

// hasStartedProvider reports whether a provider ran at a moment that was no longer starting.
func (t *traffic) hasStartedProvider(at time.Duration) bool {
	return slices.ContainsFunc(t.runningAt(at), func(provider string) bool {
		began := t.lives[provider][applications.LifeAt(t.lives[provider], at)].From
		wasListed := slices.ContainsFunc(t.endpoints, func(e *endpoint) bool {
			l, isListed := e.listedDuring(facts.Span{From: began, To: at - t.lag})
			return e.provider == provider && isListed && l.From >= began
		})
		return wasListed || at-began > t.startsWithin()
	})
}

// mayHaveEndedLeases reports whether a fault may have cost the providers their entries at a moment.
func (t *traffic) mayHaveEndedLeases(at time.Duration) bool {
	return slices.ContainsFunc(t.disturbances, func(d disturbance) bool {
		return d.endsLeases && d.From <= at && at <= d.To
	})
}

// lagAt returns how much earlier than muster a consumer may have met a change at a moment. muster's own steps have
// exact times.
func (t *traffic) lagAt(at time.Duration) time.Duration {
	if _, isStep := slices.BinarySearch(t.steps, at); isStep {
		return 0
	}
	return t.lag
}

// vacancyOf returns the vacancy in which an outage's first request failed, give or take the lag of the polls.
func (t *traffic) vacancyOf(o outage) (_ facts.Span, found bool) {
	around := facts.Span{From: o.From - t.lag, To: o.first().To + t.lag}.Among(t.vacant)
	if len(around) == 0 || len(t.runningAt(o.From)) == 0 || around[len(around)-1].To <= o.began {
		return facts.Span{}, false
	}
	return around[len(around)-1], true
}

// emptiedList blames a consumer that failed when a fault had ended the leases of the providers. It explains no failure
// after they should have registered again.
func (t *traffic) emptiedList(o outage) *finding {
	vacancy, isVacant := t.vacancyOf(o)
	if !isVacant || !t.mayHaveEndedLeases(vacancy.From) {
		return nil
	}
	deadline, running := t.deadline(vacancy), t.runningAt(o.From)
	if o.From >= min(deadline, t.withoutProviderFrom(o.consumer, vacancy)) {
		return nil
	}
	for _, e := range t.endpoints {
		_, wasListed := e.listedDuring(facts.Span{From: vacancy.From - t.lag, To: vacancy.From})
		_, isClosed := e.closedDuring(o.first())
		if wasListed && isClosed && e.accepted && slices.Contains(running, e.provider) {
			return ofProvider(e.provider, "not-listening", "%s stopped listening when its lease had ended", e.provider)
		}
	}
	f := ofConsumer(o, "dropped-list",
		"%s did not keep using its last list when a fault had emptied the registry's, although %s still ran",
		o.consumer, words.SomeOf(running))
	if deadline < vacancy.To {
		f.until = deadline
	}
	return f
}

// missingProviders blames the running providers if the registry listed none of them.
func (t *traffic) missingProviders(o outage) *finding {
	gap, isVacant := t.vacancyOf(o)
	if !isVacant {
		return nil
	}
	running := t.runningAt(o.From)
	f := ofProvider(running[0], "not-listed", "%s ran without being listed for %s", words.SomeOf(running),
		words.Tenths(min(gap.To, t.in.End())-gap.From))
	switch {
	case len(t.endpoints) == 0:
		f.because = "no entry of the service had the address of " + words.SomeOf(running)
	case gap.To != facts.Never:
		return f.doubting("muster does not see heartbeats, so the registry may have dropped a live entry")
	}
	return f
}
