package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/internal/story/claim"
	"muster/model"
)

// outageHarms describes when no call at all succeeded, then the outages of single kinds of calls, of single clients'
// heartbeats and of single nodes. It omits the outages that add little to an outage of all calls.
func outageHarms(d *diagnosis) []harm {
	calls := d.in.FairCalls
	var total, ofKinds, ofNodes []harm
	var covered []span
	for _, o := range facts.OutagesOf(calls) {
		failed := o.Among(calls)
		nodes := distinct(failed, func(r *model.Record) string { return r.Node })
		if (len(nodes) != 1 || nodes[0] == "") &&
			slices.ContainsFunc(failed, func(o *model.Operation) bool { return o.Invoked.Call != model.Heartbeat }) {
			total = append(total, d.outageHarm(claim.Outage{During: o.Span}, failed))
			covered = append(covered, o.Span)
		}
	}
	further := func(calls []*model.Operation) []facts.Outage {
		return slices.DeleteFunc(facts.OutagesOf(calls), func(o facts.Outage) bool {
			left := o.Span.Without(covered)
			return !slices.ContainsFunc(left, func(s span) bool {
				return s == o.Span || s.Length() >= facts.LongOutage
			})
		})
	}
	byKind, _ := facts.Grouped(calls, func(o *model.Operation) facts.Kind {
		kind, _ := d.in.Design.KindOf(&o.Invoked)
		return kind
	}, cmp.Compare[facts.Kind])
	for _, kind := range facts.Kinds {
		if kind == facts.Heartbeat {
			continue
		}
		users := len(distinct(byKind[kind], clientOf))
		for _, o := range further(byKind[kind]) {
			failed := o.Among(byKind[kind])
			outage := claim.Outage{During: o.Span, Kind: kind, Clients: distinct(failed, clientOf), Of: users}
			ofKinds = append(ofKinds, d.outageHarm(outage, failed))
		}
	}
	byNode, nodes := facts.Grouped(calls, func(o *model.Operation) string { return o.Invoked.Node }, strings.Compare)
	delete(byNode, "")
	for _, node := range words.SortedNames(nodes) {
		for _, o := range further(byNode[node]) {
			failed := o.Among(byNode[node])
			h := d.outageHarm(claim.Outage{During: o.Span, Node: node}, failed)
			h.nodes = []string{node}
			ofNodes = append(ofNodes, h)
		}
	}
	heartbeats := d.heartbeatHarms(byKind[facts.Heartbeat], further)
	return slices.Concat(worst(total), worst(ofKinds), worst(heartbeats), d.subscriptionHarms(), worst(ofNodes))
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

// outageHarm completes an outage with the causes of its failed calls.
func (d *diagnosis) outageHarm(o claim.Outage, failed []*model.Operation) harm {
	o.Causes = d.causesOf(failed)
	o.Polls = !slices.ContainsFunc(failed, isOfClient)
	o.RollCalls = slices.ContainsFunc(d.in.RollCalls, func(call *model.Operation) bool {
		isInside := o.During.From < call.Completed.T && call.Completed.T < o.During.To
		return call.Completed.Phase == model.OK && isInside && d.concerns(o, call)
	})
	o.NeverRecovered = d.neverRecovered(o)
	if needsLeader(o.Kind) {
		d.addSuccessors(o.Causes)
	}
	return newHarm(o.During, stating(o, citeCalls(failed)))
}

// isOfClient reports whether a story's totals count a call.
func isOfClient(o *model.Operation) bool {
	_, hasKind := facts.KindOf(o.Invoked)
	return hasKind || o.Invoked.Call == model.Send
}

// concerns reports whether a call has the kind and the node of an outage.
func (d *diagnosis) concerns(outage claim.Outage, o *model.Operation) bool {
	kind, _ := d.in.Design.KindOf(&o.Invoked)
	otherKind := outage.Kind != "" && kind != outage.Kind
	otherNode := outage.Node != "" && o.Invoked.Node != outage.Node
	return !otherKind && !otherNode
}

// neverRecovered reports whether an outage lasted to the last of its calls, at nodes that should recover.
func (d *diagnosis) neverRecovered(outage claim.Outage) bool {
	var since []*model.Operation
	for _, o := range facts.InvokedFrom(d.in.FairCalls, outage.During.From) {
		if !d.concerns(outage, o) {
			continue
		}
		if o.Completed.Phase == model.OK {
			return false
		}
		since = append(since, o)
	}
	return d.in.NeverRecovered != nil && d.in.NeverRecovered(since, outage.Node != "")
}

// heartbeatHarms describes outages of heartbeats client by client. Heartbeats are rare and failed ones are repeated, so
// a period without any success may have affected only a few clients.
func (d *diagnosis) heartbeatHarms(
	heartbeats []*model.Operation, outagesOf func([]*model.Operation) []facts.Outage,
) (all []harm) {
	type gap struct {
		span
		failed []*model.Operation
	}
	var gaps []gap
	of, clients := facts.Grouped(heartbeats,
		func(o *model.Operation) string { return o.Invoked.Client }, strings.Compare)
	for _, client := range clients {
		for _, o := range outagesOf(of[client]) {
			gaps = append(gaps, gap{o.Span, o.Among(of[client])})
		}
	}
	for _, e := range episodesOf(gaps, 0, func(g gap) span { return g.span }) {
		missed := claim.MissedHeartbeats{During: e.span, Of: len(clients)}
		var failed []*model.Operation
		for _, g := range e.parts {
			missed.Longest, failed = max(missed.Longest, g.Length()), append(failed, g.failed...)
		}
		missed.Clients, missed.Causes = distinct(failed, clientOf), d.causesOf(failed)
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
		if isOfClient(o) {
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
