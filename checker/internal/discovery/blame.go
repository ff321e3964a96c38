package discovery

import (
	"fmt"
	"slices"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// This file says who is at fault for requests that were required to succeed. It looks at the first failure of an
// outage, because the later ones also depend on how soon the others react.

// outage is a series of failed requests that nothing excuses.
type outage struct {
	applications.Outage
	consumer string
	// began is when requests began to fail, excused ones included.
	began time.Duration
	// blamed, if not nil, replaces the explanation of the first failure.
	blamed *finding
}

// first returns the period of the first failed request.
func (o outage) first() facts.Span { return o.Failed[0].Span }

// finding is the blame for an outage.
type finding struct {
	party verdict.Party
	// machine is the application at fault, if any. mistake is a fixed name, which becomes part of a signature.
	machine, mistake string
	// because and doubt are as in verdict.Incident.
	because, doubt string
	// until is set if it explains only the failures before that moment, such as when the registry dropped an address.
	until time.Duration
}

func ofProvider(provider, mistake, because string, arguments ...any) *finding {
	return &finding{
		party: verdict.ProviderLibrary, machine: provider, mistake: mistake,
		because: fmt.Sprintf(because, arguments...),
	}
}

func ofConsumer(o outage, mistake, because string, arguments ...any) *finding {
	return &finding{
		party: verdict.ConsumerLibrary, machine: o.consumer, mistake: mistake,
		because: fmt.Sprintf(because, arguments...),
	}
}

func (f *finding) doubting(doubt string) *finding {
	f.doubt = doubt
	return f
}

// blame returns the first explanation of an outage that the evidence supports.
func (t *traffic) blame(o outage) *finding {
	if o.blamed != nil {
		return o.blamed
	}
	for _, explain := range []func(outage) *finding{
		t.exit, t.silentStart, t.wrongRegistry, t.closedAddress, t.emptiedList, t.missingProviders,
		t.removedProvider, t.changingProvider, t.absentRegistry, t.slowRestart, t.unusedPort,
	} {
		if f := explain(o); f != nil {
			return f
		}
	}
	f := ofConsumer(o, "unexplained", "the registry listed running providers, and each accepted connections")
	if slices.ContainsFunc(t.endpoints, func(e *endpoint) bool { return !e.probed }) {
		f.because = "the registry listed running providers"
		return f.doubting("muster found no port in their entries, so it could not try them")
	}
	return f.doubting("muster does not see the calls to the providers, which may have answered with errors")
}

// promptly is how soon after an event a failure must begin to count as its effect. It is also the time within which a
// consumer that follows a change is not clearly slow.
const promptly = 5 * time.Second

// exit blames an application that has exited unexpectedly.
func (t *traffic) exit(o outage) *finding {
	const noticedWithin = time.Second // a connection may break before muster sees the exit
	if at, found := t.exitDuring(o.consumer, facts.Span{From: o.From, To: o.first().To + noticedWithin}); found {
		return ofConsumer(o, "exit", "%s exited unexpectedly at %s", o.consumer, words.Tenths(at))
	}
	lives := t.lives[o.consumer]
	if n := applications.LifeAt(lives, o.first().To); n > 0 && lives[n-1].Cause == model.StoppedByExit {
		if ready := t.requests[o.consumer].SentDuring(lives[n].Span).FirstSuccess(); o.From-promptly < ready {
			return ofConsumer(o, "exit", "%s exited unexpectedly at %s", o.consumer, words.Tenths(lives[n-1].To))
		}
	}
	for _, provider := range t.providers {
		for _, l := range t.lives[provider] {
			around := facts.Span{From: l.To - t.lag, To: later(l.To, promptly)}
			if l.Cause == model.StoppedByExit && o.first().Overlaps(around) {
				return ofProvider(provider, "exit", "%s exited unexpectedly at %s", provider, words.Tenths(l.To))
			}
		}
	}
	return nil
}

// silentStart blames a consumer that has not even answered since its start.
func (t *traffic) silentStart(o outage) *finding {
	lives := t.lives[o.consumer]
	n := applications.LifeAt(lives, o.From)
	if n < 0 {
		return nil
	}
	sinceStart := t.requests[o.consumer].SentDuring(facts.Span{From: lives[n].From, To: o.From + 1})
	if slices.ContainsFunc(sinceStart, func(r applications.Request) bool { return r.Status != 0 }) {
		return nil
	}
	if t.closedAddress(o) != nil { // it may be waiting for that provider
		return nil
	}
	if f := t.slowRestart(o); f != nil && o.To < t.in.End()-promptly {
		return f
	}
	return ofConsumer(o, "no-response", "%s did not respond to %s for %s after its start", o.consumer,
		t.in.Scenario().Applications.Request.URL, words.Tenths(o.To-lives[n].From))
}

// slowRestart blames a consumer whose requests have failed since its restart, for much longer than at its first start.
func (t *traffic) slowRestart(o outage) *finding {
	lives, ready := t.lives[o.consumer], t.requests[o.consumer].FirstSuccess()
	n := applications.LifeAt(lives, o.From)
	if n < 1 || ready > lives[n].From || o.began-lives[n].From > applications.OutageGap(t.interval) {
		return nil
	}
	return ofConsumer(o, "slow-restart", "%s failed requests for %s after its restart, but its first start took %s",
		o.consumer, words.Tenths(o.To-lives[n].From), words.Tenths(ready-lives[0].From)).
		doubting(fmt.Sprintf("a correct restart may need more than the %s that muster allowed; "+
			"applications.starts_within sets that time", words.Tenths(t.restartsWithin(o.consumer))))
}

// wrongRegistry blames a registry that fails others too, although no fault explains that.
func (t *traffic) wrongRegistry(o outage) *finding {
	for _, fault := range t.registryFaults {
		if o.Holds(fault.at) && !t.isDisturbed(facts.Span{From: fault.at, To: fault.at}) {
			return &finding{party: verdict.Registry, mistake: "wrong-list", because: fault.because}
		}
	}
	return nil
}

// closedAddress blames a provider for a listed address that accepted no connection.
func (t *traffic) closedAddress(o outage) *finding {
	for _, e := range t.endpoints {
		closed, isClosed := e.closedDuring(o.first())
		l, isListed := e.listedDuring(facts.Span{From: o.From, To: o.first().To + t.lag})
		wasBothAtOnce := l.lastSeen > closed.From+model.ProbeInterval && l.From+model.ProbeInterval < closed.To
		if !isClosed || !isListed || !wasBothAtOnce || t.isUnused(e) {
			continue
		}
		f := t.whyClosed(e, l, closed)
		if outlastsListing := min(o.To, closed.To)-l.To > promptly; outlastsListing && o.From < l.To && e.accepted {
			f.until = l.To
		}
		return f
	}
	return nil
}

// whyClosed says what a provider did whose address was listed while it was closed.
func (t *traffic) whyClosed(e *endpoint, l listing, closed facts.Span) *finding {
	lives := t.lives[e.provider]
	life := lives[max(0, applications.LifeAt(lives, closed.From-model.ProbeInterval))]
	stayed := words.Tenths(l.lastSeen - closed.From)
	if l.To == facts.Never {
		stayed += ", until the end"
	}
	switch lease := t.in.Bounds.RemovedAfter + t.in.Bounds.ExpirySlack; {
	case e.probed && !e.accepted:
		return ofProvider(e.provider, "wrong-port", "%s was listed with port %d, at which nothing listened",
			e.provider, e.port)
	case closed.From <= l.From && closed.To != facts.Never:
		return ofProvider(e.provider, "listed-early", "%s was listed %s before it listened", e.provider,
			words.Tenths(closed.To-l.From))
	case closed.From <= l.From, closed.From+model.ProbeInterval < life.To:
		return ofProvider(e.provider, "not-listening", "%s ran and was listed, but did not listen at port %d",
			e.provider, e.port)
	case !life.Terminated():
		return ofProvider(e.provider, "no-lease",
			"the entry of %s has no lease, or a very long one: after its death it stayed listed for %s",
			e.provider, stayed).doubting("muster does not see leases, so the registry may have failed to end one")
	case min(l.lastSeen, closed.To)-closed.From > lease+t.in.Bounds.Recover/2:
		return ofProvider(e.provider, "no-lease",
			"%s exited without deregistering, and its entry has no lease: it stayed listed for %s", e.provider, stayed)
	case l.To > closed.To:
		return ofProvider(e.provider, "no-deregistration",
			"%s exited without deregistering: it stayed listed until it had started again", e.provider)
	}
	return ofProvider(e.provider, "no-deregistration",
		"%s stopped listening without deregistering, or before that took effect: it stayed listed for %s",
		e.provider, stayed)
}

// isUnused reports whether nothing ever listened at an endpoint, although another port of the same listing was open.
// The entry may name a port that no consumer needs.
func (t *traffic) isUnused(e *endpoint) bool {
	return !e.accepted && len(e.listings) > 0 && slices.ContainsFunc(t.endpoints, func(other *endpoint) bool {
		_, isListed := other.listedDuring(e.listings[0].Span)
		return other.provider == e.provider && other.accepted && isListed
	})
}

// unusedPort blames a provider for a port that closedAddress has passed over.
func (t *traffic) unusedPort(o outage) *finding {
	for _, e := range t.endpoints {
		if _, isListed := e.listedDuring(o.first()); isListed && e.probed && t.isUnused(e) {
			return ofProvider(e.provider, "wrong-port", "%s was listed with port %d, at which nothing listened",
				e.provider, e.port).doubting("it listened at another of its listed ports")
		}
	}
	return nil
}

// removedProvider explains failures that began when a provider was gone which the registry had dropped, or did so soon.
func (t *traffic) removedProvider(o outage) *finding {
	var gone *endpoint
	var dropped, closedAt time.Duration
	for _, e := range t.endpoints {
		closed, isClosed := e.closedDuring(o.first())
		l, wasListed := e.listedDuring(facts.Span{To: o.From})
		if !isClosed || !wasListed || l.To > o.first().To+t.lag {
			continue
		}
		if o.began <= max(closed.From, l.To)+promptly && l.To > dropped {
			gone = e
			dropped = l.To
			closedAt = closed.From
		}
	}
	if gone == nil {
		return nil
	}
	failedFor := o.To - dropped
	if failedFor <= promptly && closedAt-dropped < 2*model.ProbeInterval {
		return ofProvider(gone.provider, "no-drain",
			"%s stopped listening as soon as it had deregistered, before %s could learn of that", gone.provider,
			o.consumer).doubting("a consumer that retries at another provider would not have failed")
	}
	f := ofConsumer(o, "old-list", "requests failed for %s after the registry had dropped %s",
		words.Tenths(failedFor), gone.provider)
	if failedFor <= promptly {
		return f.doubting("a provider that serves for longer after it has deregistered would avoid this too")
	}
	return f
}

// changingProvider suspects a provider that accepted connections, but had just been listed or asked to stop.
func (t *traffic) changingProvider(o outage) *finding {
	const doubt = "it accepted connections, and muster does not see its responses"
	for _, provider := range t.providers {
		for _, l := range t.lives[provider] {
			if l.Terminated() && o.first().Overlaps(facts.Span{From: l.To, To: l.Exited}) {
				return ofProvider(provider, "shutdown", "requests began to fail while %s was shutting down", provider).
					doubting(doubt)
			}
		}
	}
	for _, e := range t.endpoints {
		l, isListed := e.listedDuring(facts.Span{From: o.From, To: o.From + t.lag})
		n := applications.LifeAt(t.lives[e.provider], l.From)
		if !isListed || n < 0 || o.began-l.From > promptly || t.isDisturbed(o.first()) {
			continue
		}
		if t.lives[e.provider][n].From > t.lives[o.consumer][0].From {
			return ofProvider(e.provider, "not-ready", "requests began to fail as soon as %s was listed", e.provider).
				doubting(doubt)
		}
	}
	return nil
}

// absentRegistry explains failures while the registry was down, or the consumer could not reach it.
func (t *traffic) absentRegistry(o outage) *finding {
	isConsumer := func(machine string) bool { return machine == o.consumer }
	separates := func(d disturbance) bool {
		if len(d.fault.Links) == 0 {
			return d.Overlaps(o.first()) && t.hitsRegistry(d.fault)
		}
		reaches := affects(d.fault, t.isNode, t.isNode) || affects(d.fault, t.isNode, isConsumer)
		return d.Overlaps(o.first()) && reaches
	}
	if !slices.ContainsFunc(t.disturbances, separates) {
		return nil
	}
	for _, e := range t.endpoints {
		if _, isClosed := e.closedDuring(o.first()); isClosed && slices.Contains(t.runningAt(o.From), e.provider) {
			if _, isListed := e.listedDuring(o.first()); isListed && e.accepted {
				return ofProvider(e.provider, "not-listening",
					"%s stopped listening when the registry was down or cut off", e.provider)
			}
		}
	}
	return ofConsumer(o, "dropped-list",
		"%s did not keep using its last list when the registry was down or cut off, although %s still ran",
		o.consumer, words.SomeOf(t.runningAt(o.From)))
}
