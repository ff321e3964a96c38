package requests

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"muster/checker/apimodel"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// Answers judges the requests that scripts send, with the model of package apimodel.
func Answers(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{
		Property:  verdict.Answers,
		Guarantee: "In a calm cluster, each request that a script sends gets the answer that the API defines.",
	}
	if in.Traits().OtherAnswers {
		return conclude.Undecided(result, verdict.CauseNothingToJudge, "the model does not describe the profile %s",
			in.Run.Profile)
	}
	u := undisturbedIn(in)
	b := u.BoundsOverHTTP()
	if b.RemovedAfter >= u.Times.End { // the nodes keep silent instances, whatever timeouts these ask for
		b.ExpirySlack = b.RemovedAfter
		b.RemovedAfter = in.EarliestRemoval()
	}
	m := apimodel.New(apimodel.Bounds{
		Sync: b.Sync, UnhealthyAfter: b.UnhealthyAfter, RemovedAfter: b.RemovedAfter, ExpirySlack: b.ExpirySlack,
		Retained: b.Retained, UnusedOverride: b.UnusedOverride, MaxLease: b.MaxLease,
	})
	m.Traits = in.Traits()
	var sent []*model.Operation
	var concise []verdict.Evidence
	for _, o := range in.Operations() {
		if o.Invoked.Call == model.Send && len(o.Invoked.Names) > 0 {
			sent = append(sent, o)
		} else {
			m.Ignore(o.Invoked.Service)
		}
	}
	exchanges, coverage, skipped := u.exchanges(in, sent), conclude.Counting("request"), conclude.Doubt{}
	for i, outcome := range m.Judge(exchanges)[:len(sent)] {
		switch o := sent[i]; {
		case !coverage.Count(outcome.Unjudged == "") && !skipped.Exists():
			skipped = conclude.Doubtf(verdict.CauseNothingToJudge,
				"the first request that is not checked is %s, because %s",
				describeExchange(exchanges[i]), outcome.Unjudged)
		case outcome.Problem != "":
			e := verdict.Evidence{T: o.Completed.T, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: history.NodeOf(o)}
			describe := func(request string) string {
				return fmt.Sprintf("%s gave a wrong answer to %s: %s", e.Node, request, outcome.Problem)
			}
			request := describeRequest(exchanges[i])
			e.Text = describe(request) + lastWrites(exchanges, outcome.Writes)
			result.Evidence = append(result.Evidence, e)
			e.Text = describe(words.Truncated(request, maxInIncident))
			concise = append(concise, e)
		}
	}
	result.Coverage, result.Incidents = coverage.Coverage, incident.Episodes(verdict.Wrong, "", concise)
	switch {
	case len(result.Evidence) > 0:
		return conclude.Violated(result, verdict.CauseWrongData, "%s differed from the model",
			words.Counted(len(result.Evidence), "answer"))
	case coverage.Judged == 0:
		return conclude.Without(conclude.Undecided(result, verdict.CauseNothingToJudge, "no script has sent a request"),
			skipped)
	}
	return conclude.Without(conclude.Holds(result, "the answers agreed with the model; %d of %s checked",
		coverage.Judged, words.Counted(coverage.Total, "request")), skipped)
}

// maxInIncident limits the request in an incident, which also lacks the earlier writes. A screen then has room for
// what was wrong.
const maxInIncident = 120

// describeRequest returns a request without the escapes of a query or a form.
func describeRequest(e apimodel.Exchange) string {
	text := strings.TrimSpace(e.Request + " " + e.Body)
	if plain, err := url.QueryUnescape(text); err == nil && e.Connection == "" {
		text = plain
	}
	if short := fmt.Sprintf("%.400s", text); short != text {
		text = short + "…"
	}
	return text
}

func describeExchange(e apimodel.Exchange) string {
	return fmt.Sprintf("%s at %.1f s", describeRequest(e), e.From.Seconds())
}

// lastWrites returns a clause that names the last two of some exchanges, or "" if there are none.
func lastWrites(exchanges []apimodel.Exchange, writes []int) (clause string) {
	for back, intro := range []string{"; the service's last write was ", ", after "} {
		if back < len(writes) {
			clause += intro + describeExchange(exchanges[writes[len(writes)-1-back]])
		}
	}
	return clause
}

// exchanges returns one exchange for each operation, followed by the ends of the scripts' connections.
func (u undisturbed) exchanges(in history.Input, sent []*model.Operation) (all []apimodel.Exchange) {
	periods := calmPeriods{undisturbed: u, end: firstRiskToData(in)}
	for _, o := range sent {
		answer := o.Completed
		e := apimodel.Exchange{
			From: o.Invoked.T, To: max(answer.T, o.Invoked.T), Request: o.Invoked.Names[0],
			Body: strings.Join(o.Invoked.Names[1:], ""), Status: answer.Status, Answer: answer.Body,
		}
		if u.UsesConnection(o.Invoked.Client) {
			e.Connection = o.Invoked.Client
		}
		impatient := answer.Status == 0 && !u.failed(o, false) && e.To-e.From < hangsAfter
		if !impatient && answer.Status != http.StatusForbidden && u.keepsConnection(e.Connection) {
			e.Period = periods.number(facts.Span{From: e.From, To: e.To}, history.NodeOf(o))
		}
		all = append(all, e)
	}
	for _, r := range in.History.Records {
		if r.Call == model.ClientSilent && u.UsesConnection(r.Client) {
			all = append(all, apimodel.Exchange{
				From: r.T, To: r.T, Period: periods.number(facts.Span{From: r.T, To: r.T}), Connection: r.Client,
				Request: apimodel.HangUp,
			})
		}
	}
	return all
}

// keepsConnection reports whether a script keeps its connection working until its last action.
func (u undisturbed) keepsConnection(client string) bool {
	return !slices.ContainsFunc(u.Load.Scripted, func(s model.Scripted) bool {
		return s.Name == client && slices.ContainsFunc(s.Actions, func(a model.Action) bool {
			endsScript := a.HangUp && a == s.Actions[len(s.Actions)-1]
			pauses := a.Do == model.ClientSilent && !endsScript
			return a.Freeze > 0 || pauses
		})
	})
}

// firstRiskToData returns the time of the first fault that may lose persistent data. Durable judges what must survive.
func firstRiskToData(in history.Input) time.Duration {
	for _, s := range in.Plan.Injections {
		family := s.Kind.Family()
		risksData := s.Kind.Has(run.ReplacesData) || family == run.DiskFamily || family == run.MembershipFamily
		if s.Skipped == "" && risksData {
			return s.At
		}
	}
	return facts.Never
}

// calmPeriods numbers the times between faults, up to an end.
type calmPeriods struct {
	undisturbed
	end time.Duration
	// moments has one from each period.
	moments []time.Duration
}

// number returns the apimodel.Exchange.Period of a request to some nodes.
func (p *calmPeriods) number(took facts.Span, nodes ...string) int {
	if took.To >= p.end || !p.covers(took, nodes...) {
		return 0
	}
	for i, moment := range p.moments {
		if p.covers(facts.Span{From: min(moment, took.From), To: max(moment, took.To)}) {
			return i + 1
		}
	}
	p.moments = append(p.moments, took.From)
	return len(p.moments)
}
