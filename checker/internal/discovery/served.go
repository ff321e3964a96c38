package discovery

import (
	"context"
	"fmt"
	"slices"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/verdict"
	"muster/model/words"
)

// Served judges the requests that muster has sent to the consumers.
//
// It cannot see the calls from a consumer to a provider. So it infers who is at fault from the lists, from the lives of
// the programs, and from whether the listed addresses accepted connections.
func Served(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Served, Guarantee: fmt.Sprintf(
		"Requests to a running consumer succeed, also during a graceful rollout and while only the registry is down "+
			"or cut off. After a provider is lost, they succeed again within a lease and %s without a fault.",
		words.Bound(in.Bounds.Recover))}
	t := trafficOf(in)
	if len(t.requests) == 0 {
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no request was sent to a running consumer; give one with --request")
	}
	j := t.judgeRequests()
	if len(j.outages) > 0 {
		return j.addCounts(j.violated(result))
	}
	if doubt := j.doubt(); doubt.Exists() {
		return j.addCounts(conclude.UndecidedBy(result, doubt))
	}
	result = j.addCounts(conclude.Holds(result, "all %s that had to succeed did", words.Counted(j.required, "request")))
	return conclude.Without(result, j.unwitnessed())
}

// judgement sorts the requests of a run.
type judgement struct {
	*traffic
	excuses map[string][]excuse
	// total counts all requests, and required those that nothing excuses. exempt holds the excused failures.
	total, required int
	exempt          map[conclude.Exemption]applications.Requests
	outages         []outage
}

func (t *traffic) judgeRequests() *judgement {
	j := &judgement{traffic: t, excuses: map[string][]excuse{}, exempt: map[conclude.Exemption]applications.Requests{}}
	for _, consumer := range t.consumers {
		j.excuses[consumer] = t.excusesOf(consumer)
		var required applications.Requests
		for _, r := range t.requests[consumer] {
			if e, excused := j.excuseFor(consumer, r); !excused {
				required = append(required, r)
			} else if r.Failed() {
				j.exempt[e.why] = append(j.exempt[e.why], r)
			}
		}
		j.total += len(t.requests[consumer])
		j.required += len(required)
		j.addOutages(consumer, required)
	}
	return j
}

// excuseFor returns the first excuse that covers a request to a consumer. If the consumer has exited unexpectedly, the
// only excuse is that it had not finished starting.
func (j *judgement) excuseFor(consumer string, r applications.Request) (_ excuse, found bool) {
	_, hasExited := j.exitDuring(consumer, r.Span)
	applies := func(e excuse) bool {
		isOfStart := e.why == consumerStarts || e.why == startDisturbed
		if hasExited && !isOfStart {
			return false
		}
		return e.covers(r)
	}
	if at := slices.IndexFunc(j.excuses[consumer], applies); at >= 0 {
		return j.excuses[consumer][at], true
	}
	return excuse{}, false
}

// addOutages adds the outages among the required requests to a consumer.
func (j *judgement) addOutages(consumer string, required applications.Requests) {
	all := j.requests[consumer].Outages(j.interval)
	for _, part := range required.Outages(j.interval) {
		whole := all[slices.IndexFunc(all, func(o applications.Outage) bool { return o.Holds(part.From) })]
		j.outages = append(j.outages, j.divided(outage{Outage: part, consumer: consumer, began: whole.From})...)
	}
}

// divided splits an outage that continued after its first explanation had ceased to hold, as when the registry has
// dropped the address that began it. The rest gets the whole blame if the first part was brief.
func (j *judgement) divided(o outage) []outage {
	until := j.blame(o).until
	before := o.Failed.SentDuring(facts.Span{To: until + 1})
	if until == 0 || len(before) == len(o.Failed) {
		return []outage{o}
	}
	first, rest := o, o
	first.To = until
	first.Failed = before
	rest.Failed = o.Failed[len(before):]
	rest.From = rest.Failed[0].From
	if first.Length() > promptly {
		return []outage{first, rest}
	}
	o.blamed = j.blame(rest)
	return []outage{o}
}

// addCounts records in a concluded verdict what was not required.
func (j *judgement) addCounts(v verdict.Verdict) verdict.Verdict {
	v.Coverage = verdict.Coverage{
		Judged: j.required, Total: j.total, Unconstrained: j.total - j.required, Unit: "request",
	}
	if j.required < j.total {
		v.Reason += fmt.Sprintf("; %d more were not required to succeed", j.total-j.required)
	}
	plan := applications.PlanPeriod(j.in.Run)
	for _, why := range []conclude.Exemption{
		consumerStarts, startDisturbed, providerKilled, pathImpaired, noProvider, changeUnheard,
	} {
		v = why.AddTo(v, len(j.exempt[why]), "failed request")
		for _, r := range j.exempt[why] {
			if r.From < plan.From || r.From >= plan.To {
				v.Exempt[len(v.Exempt)-1].OutsidePlan++
			}
		}
	}
	return v
}

// violated concludes a verdict with an incident for each outage.
func (j *judgement) violated(v verdict.Verdict) verdict.Verdict {
	failed := 0
	for _, o := range j.outages {
		failed += len(o.Failed)
		v.Incidents = append(v.Incidents, j.incident(o))
	}
	v.Incidents = incident.Group(v.Incidents)
	for _, i := range v.Incidents {
		v.Evidence = append(v.Evidence, i.Evidence)
	}
	worst := v.Incidents[0]
	v = conclude.Violated(v, verdict.CauseRefused, "%d of %s that had to succeed failed; at fault: the %s", failed,
		words.Counted(j.required, "request"), string(worst.AtFault))
	return conclude.About(v, worst.Subject)
}

// incident returns the incident of an outage. It is late or stuck if it has outlasted an excuse or the run.
func (j *judgement) incident(o outage) verdict.Incident {
	f, service := j.blame(o), j.in.Scenario().Applications.Scoped()
	whole := facts.Span{From: o.From, To: o.To}
	isOverdue := slices.ContainsFunc(j.excuses[o.consumer], func(e excuse) bool {
		return e.overdue && o.began <= e.To && e.To <= o.From
	})
	if isOverdue {
		whole.From = o.began
	}
	sent := j.requests[o.consumer].SentDuring(facts.Span{From: whole.From, To: o.Failed[len(o.Failed)-1].From + 1})
	length, kind := "within "+words.Tenths(whole.Length()), verdict.Wrong
	switch {
	case j.lastsToTheEnd(o):
		length += ", until the end"
		kind = verdict.Stuck
	case isOverdue:
		kind = verdict.Late
	}
	i := incident.Of(kind, verdict.Evidence{
		T: whole.From, Node: o.consumer, Service: &service, Subject: string(f.party) + ": " + f.mistake,
		Text: fmt.Sprintf("%d of %s to %s failed %s (%s)", len(sent.Failures()), words.Counted(len(sent), "request"),
			o.consumer, length, o.Failed[0].Failure()),
	})
	i.To = min(o.To, j.in.End())
	if kind == verdict.Late {
		i.Duration = whole.Length()
		i.Bound = new(j.in.Bound(facts.BoundRecover))
	}
	i.AtFault = f.party
	i.Because = f.because
	i.Doubt = f.doubt
	i.Output = quoteOutput(j.in, f.machine, whole)
	return i
}

// lastsToTheEnd reports whether requests failed from an outage on until the last one, for longer than a short change
// takes.
func (j *judgement) lastsToTheEnd(o outage) bool {
	requests := j.requests[o.consumer]
	rest := requests.SentDuring(facts.Span{From: o.From, To: facts.Never}).Outages(j.interval)
	endsLate := requests[len(requests)-1].From-rest[0].To <= applications.OutageGap(j.interval)
	return endsLate && o.To-o.began > j.in.Bounds.Recover/4
}
