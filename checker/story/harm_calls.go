package story

import (
	"fmt"
	"maps"
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/model"
	"muster/model/words"
)

// outageHarms describes when no call at all succeeded, then the outages of single rows, of single clients' heartbeats
// and of single nodes. It omits the outages that add little to an outage of all calls.
func outageHarms(d *diagnosis) []harm {
	outages := slices.DeleteFunc(slices.Clone(d.in.Outages), func(o account.Outage) bool { return o.HasFewCalls })
	var total, ofRows, ofNodes []harm
	var covered []span
	for _, o := range outages {
		nodes := distinct(o.Troubled, func(r *model.Record) string { return r.Node })
		isOfOneNode := len(nodes) == 1 && nodes[0] != ""
		isOfHeartbeats := slices.Equal(o.Kinds, []facts.Kind{facts.Heartbeat})
		if o.Use == "" && o.Node == "" && !isOfOneNode && !isOfHeartbeats {
			total = append(total, d.outageHarm(o))
			covered = append(covered, o.Span())
		}
	}
	var heartbeats []account.Outage
	for _, o := range outages {
		addsMuch := slices.ContainsFunc(o.Span().Without(covered), func(s span) bool {
			return s == o.Span() || s.Length() >= facts.LongOutage
		})
		switch {
		case !addsMuch:
		case o.Client != "" && o.Use == account.Heartbeats:
			heartbeats = append(heartbeats, o)
		case o.Client != "", o.Use == account.Heartbeats:
		case o.Use != "" && o.Node == "":
			ofRows = append(ofRows, d.outageHarm(o))
		case o.Use == "" && o.Node != "":
			ofNodes = append(ofNodes, d.outageHarm(o))
		}
	}
	return slices.Concat(worst(total), worst(ofRows), worst(d.heartbeatHarms(heartbeats)), d.subscriptionHarms(),
		worst(ofNodes))
}

func clientOf(r *model.Record) string { return r.Client }

// distinct returns the sorted values of a field of the calls' invocations.
func distinct(calls []*model.Operation, field func(*model.Record) string) []string {
	seen := map[string]bool{}
	for _, o := range calls {
		seen[field(&o.Invoked)] = true
	}
	return words.SortedNames(slices.Collect(maps.Keys(seen)))
}

// outageHarm states an outage with the causes of its failed calls.
func (d *diagnosis) outageHarm(o account.Outage) harm {
	c := claim.Outage{Outage: o, Causes: d.causesOf(o.Troubled)}
	if o.Use != "" {
		c.Clients = d.clientsOf(o.Troubled, o.Kinds)
		c.Of = len(d.clientsOf(d.in.Operations, o.Kinds))
	}
	if o.Use != "" && slices.ContainsFunc(o.Kinds, needsLeader) {
		d.addSuccessors(c.Causes)
	}
	h := newHarm(o.Span(), stating(c, citeCalls(o.Troubled)))
	if o.Node != "" {
		h.nodes = []string{o.Node}
	}
	return h
}

// clientsOf returns the clients that made those of some calls which have some kinds, apart from the roll calls.
func (d *diagnosis) clientsOf(calls []*model.Operation, kinds []facts.Kind) []string {
	return distinct(slices.DeleteFunc(slices.Clone(calls), func(o *model.Operation) bool {
		kind, _ := d.in.Design.KindOf(&o.Invoked)
		return !slices.Contains(kinds, kind) || model.OfRollCall(o.Invoked.Client, o.Invoked.Service)
	}), clientOf)
}

// isOfClient reports whether a story's totals count a call.
func isOfClient(o *model.Operation) bool {
	_, hasKind := facts.KindOf(o.Invoked)
	return hasKind || o.Invoked.Call == model.Send
}

// heartbeatHarms describes the outages of single clients' heartbeats. Heartbeats are rare and failed ones are repeated,
// so a period without any success may have affected only a few clients.
func (d *diagnosis) heartbeatHarms(outages []account.Outage) (all []harm) {
	for _, e := range episodesOf(outages, 0, account.Outage.Span) {
		missed := claim.MissedHeartbeats{
			During: e.span, Of: len(d.clientsOf(d.in.Operations, []facts.Kind{facts.Heartbeat})),
		}
		var failed []*model.Operation
		for _, o := range e.parts {
			missed.Longest = max(missed.Longest, o.Length())
			failed = append(failed, o.Troubled...)
		}
		missed.Clients = distinct(failed, clientOf)
		missed.Causes = d.causesOf(failed)
		all = append(all, newHarm(e.span, stating(missed, citeCalls(failed))))
	}
	return all
}

// subscriptionHarms describes the subscriptions that running nodes refused or ended.
func (d *diagnosis) subscriptionHarms() (all []harm) {
	var failures []*model.Record
	at := func(r *model.Record) span { return span{From: r.T, To: r.T} }
	for i := range d.in.History.Records {
		r := &d.in.History.Records[i]
		ofRollCall := model.OfRollCall(r.Client, r.Service)
		if r.Call == model.ClientUnserved && r.Service != (model.Service{}) && !ofRollCall &&
			d.stopped(r.Node, span{From: r.T - facts.LongOutage, To: r.T}) == "" {
			failures = append(failures, r)
		}
	}
	for _, e := range episodesOf(failures, d.in.Bounds.Converge, at) {
		first := e.parts[0]
		c := claim.Unserved{During: e.span, Failures: len(e.parts), Node: first.Node,
			Error: NormalizedError(model.Operation{Invoked: *first, Completed: *first})}
		for _, r := range e.parts {
			c.Subscribers = append(c.Subscribers, r.Client)
		}
		all = append(all, newHarm(e.span, stating(c, fmt.Sprintf("the events %q in the history, "+
			"the first of %s at %s", model.ClientUnserved, first.Client, words.Seconds(first.T)))))
	}
	return worst(all)
}

func citeCalls(failed []*model.Operation) string {
	first := failed[0].Invoked
	return fmt.Sprintf("the history: %s did not succeed within %s, counting observers' polls; the first is "+
		"operation %d of %s at %s", words.Counted(len(failed), "call"), words.Bound(facts.Noticeable),
		first.Op, first.Client, words.Seconds(first.T))
}

// maxCauses is how many causes of failed calls a story names.
const maxCauses = 4

// describeCalls counts the clients' calls, unless there are none, and has a sentence for each cause of their failures.
func (d *diagnosis) describeCalls() (count []clause, causes []Sentence) {
	var total, slow int
	var failed []*model.Operation
	for _, o := range d.in.Operations {
		if isOfClient(o) && !facts.IsCutShort(o, d.in.End) {
			total++
			if o.Completed.Phase != model.OK {
				failed = append(failed, o)
			} else if o.Completed.T-o.Invoked.T >= facts.Noticeable {
				slow++
			}
		}
	}
	if total == 0 {
		return nil, nil
	}
	const shown = "the history, without the observers' polls and the roll calls"
	all := d.causesOf(failed)
	for i, c := range all {
		if i == maxCauses && len(all) > maxCauses+1 {
			others := claim.OtherCauses{Calls: all[i:].Calls(), Causes: len(all) - i}
			causes = append(causes, about(AboutFailedCalls, 0, d.in.ofOwnClients(stating(others, shown))))
			break
		}
		causes = append(causes, about(AboutFailedCalls, c.During.From, d.in.ofOwnClients(stating(c, shown))))
	}
	calls := stating(claim.Calls{Succeeded: total - len(failed), Total: total, Slow: slow}, shown)
	return []clause{d.in.ofOwnClients(calls)}, causes
}
