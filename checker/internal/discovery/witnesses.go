package discovery

import (
	"fmt"
	"slices"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model/words"
)

// This file says what a run without a forbidden failure must show before Served holds.

// doubt says why the run cannot show that requests succeed.
func (j *judgement) doubt() conclude.Doubt {
	if j.succeedsWithoutProviders() {
		return conclude.Doubtf(verdict.CauseNothingToJudge, "requests succeeded although no provider was alive; "+
			"give a request that needs a provider, or set request.contains to a text that only a provider sends")
	}
	running := slices.DeleteFunc(slices.Clone(j.consumers), func(consumer string) bool {
		lives := j.lives[consumer]
		return lives[len(lives)-1].To != facts.Never
	})
	if len(running) == 0 {
		return conclude.Doubtf(verdict.CauseNothingToJudge, "no consumer was running in the end")
	}
	for _, consumer := range running {
		if doubt := j.doubtAbout(consumer); doubt.Exists() {
			return doubt
		}
	}
	return conclude.Doubt{}
}

// doubtAbout says why the run cannot show that requests to a running consumer succeed.
func (j *judgement) doubtAbout(consumer string) conclude.Doubt {
	alone := j.afterHandover()
	hasRecovered := j.endsWell(consumer, alone) && j.endsWell(consumer, facts.Span{To: j.lastAlive()})
	switch {
	case hasRecovered && j.hasWitness(consumer, facts.Span{To: facts.Never}):
		return conclude.Doubt{}
	case !j.endsCalm:
		return conclude.Doubtf(verdict.CauseFaultRemains,
			"a fault was still in force in the end, so requests to %s were not required to recover", consumer)
	case alone.Length() == 0:
		return conclude.Doubtf(verdict.CauseUnobserved,
			"the run ended before the traffic was handed over to a new provider")
	case hasRecovered:
		return conclude.Doubtf(verdict.CauseUnobserved, "no request to %s was required to succeed", consumer)
	}
	return conclude.Doubtf(verdict.CauseTooShort,
		"requests to %s had not recovered after the handover to a new provider", consumer)
}

// endsWell reports whether the last requests to a consumer that were completed within a period succeeded.
func (j *judgement) endsWell(consumer string, during facts.Span) bool {
	last := slices.DeleteFunc(slices.Clone(j.requests[consumer].SentDuring(during)),
		func(r applications.Request) bool { return r.To >= during.To })
	last = last[max(0, len(last)-afterStart.requests):]
	return len(last) > 0 && len(last.Failures()) == 0
}

// lastAlive returns until when any provider ran.
func (j *judgement) lastAlive() (until time.Duration) {
	for _, provider := range j.providers {
		until = max(until, j.lives[provider][len(j.lives[provider])-1].To)
	}
	return until
}

// afterHandover returns the period in which the providers of the plan were gone, until muster's next closing step. It
// is empty if there was none.
func (j *judgement) afterHandover() facts.Span {
	closing := j.in.Run.ClosingBegan
	from := closing
	for _, provider := range j.providers {
		for _, l := range j.lives[provider] {
			if l.From < closing {
				from = max(from, l.Exited)
			}
		}
	}
	next, _ := slices.BinarySearch(j.steps, later(from, 1))
	if closing == 0 || from == facts.Never || next == len(j.steps) {
		return facts.Span{}
	}
	return facts.Span{From: from, To: j.steps[next]}
}

// succeedsWithoutProviders reports whether the requests that were sent while no provider had a process all succeeded.
func (j *judgement) succeedsWithoutProviders() bool {
	var alive []facts.Span
	for _, provider := range j.providers {
		for _, l := range j.lives[provider] {
			alive = append(alive, facts.Span{From: l.From - j.lag, To: later(l.Exited, time.Second)})
		}
	}
	var sent applications.Requests
	for _, period := range (facts.Span{To: facts.Never}).Without(facts.Joined(alive)) {
		for _, consumer := range j.consumers {
			sent = append(sent, j.requests[consumer].SentDuring(period)...)
		}
	}
	return len(sent) > 0 && len(sent.Failures()) == 0
}

// hasWitness reports whether a required request to a consumer succeeded in a period.
func (j *judgement) hasWitness(consumer string, during facts.Span) bool {
	return slices.ContainsFunc(j.requests[consumer].SentDuring(during), func(r applications.Request) bool {
		_, excused := j.excuseFor(consumer, r)
		return !excused && !r.Failed()
	})
}

// unwitnessed names the steps of the plan during which requests must succeed as a rule, but none was required to.
func (j *judgement) unwitnessed() conclude.Doubt {
	var steps []string
	claim := func(during facts.Span, text string) {
		during.To = later(during.To, 2*j.interval)
		if !slices.ContainsFunc(j.consumers, func(consumer string) bool { return j.hasWitness(consumer, during) }) {
			steps = append(steps, fmt.Sprintf("%s at %s", text, words.Tenths(during.From)))
		}
	}
	for _, s := range j.faults() {
		hinders := func(consumer string) bool { return j.hindersRequests(s, consumer) }
		if j.hitsRegistry(s) && !slices.ContainsFunc(j.consumers, hinders) && inForce(s).Length() > 0 {
			claim(inForce(s), "the "+string(s.Kind))
		}
	}
	for _, provider := range j.providers {
		for _, l := range j.lives[provider] {
			if l.Terminated() && l.To < j.in.Run.ClosingBegan {
				claim(facts.Span{From: l.To, To: l.Exited}, "the shutdown of "+provider)
			}
		}
	}
	if len(steps) == 0 {
		return conclude.Doubt{}
	}
	return conclude.Doubtf(verdict.CauseNothingToJudge, "%s, because no request was required to succeed then",
		words.SomeOf(steps))
}
