package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// harmsWithApplications is the list of harms of a run with applications. What muster's own clients suffered comes
// last.
func harmsWithApplications(d *diagnosis, violations []verdict.Evidence) []harm {
	in := d.in
	ofProviders, ofOthers := in, in
	ofProviders.Events, ofOthers.Events = divideExpiries(in)
	wrongly, rightly := expiryHarms(ofProviders)
	ofLive, ofDead := expiryHarms(ofOthers)
	var connections, own []harm
	for _, h := range slices.Concat(ofLive, outageHarms(d), worst(silences(in)), ofDead) {
		if isOfConnections(h.clauses[0].claim) { // the log does not say whose they were
			connections = append(connections, h)
			continue
		}
		h.clauses[0] = in.ofOwnClients(h.clauses[0])
		own = append(own, h)
	}
	return slices.Concat(requestHarms(in), abruptEnds(in), wrongly, listHarms(in, violations), electionHarms(in),
		deathHarms(in, violations), rightly, connections, own)
}

func isOfConnections(c claim.Claim) bool {
	if lesser, is := c.(claim.Lesser); is {
		c = lesser.Like
	}
	_, is := c.(claim.Dropped)
	return is
}

// divideExpiries separates the expiries of providers from the other events. It names their instances as the lists do.
func divideExpiries(in Input) (ofProviders, others []run.NodeEvent) {
	for _, e := range in.Events {
		id, found := expiredProvider(in, e)
		if !found {
			others = append(others, e)
			continue
		}
		e.Attributes = map[string]any{
			"service": id.Service.String(), "instance": id.Key.String(), "silent_ms": e.Number("silent_ms"),
		}
		ofProviders = append(ofProviders, e)
	}
	return ofProviders, others
}

// expiredProvider returns the provider whose expiry a node has logged in an event.
func expiredProvider(in Input, e run.NodeEvent) (_ instanceID, found bool) {
	if e.Name != run.EventInstanceExpired {
		return instanceID{}, false
	}
	named := applications.Named(e.Text("instance"), "", in.Run.Machines)
	for id, provider := range in.Lists.Owners {
		if id.Service.String() == e.Text("service") && slices.Equal(named, []string{provider}) {
			return id, true
		}
	}
	return instanceID{}, false
}

// missingProviders describes an episode in which nodes or consumers lacked live providers.
func missingProviders(in Input, e episode[facts.Lapse]) []clause {
	c := claim.ProvidersMissing{During: e.span}
	lacked := map[string][]string{}
	var holders []string
	empty := claim.EmptyAtConsumers{During: span{From: facts.Never}}
	for _, l := range e.parts {
		c.Longest, c.ToTheEnd = max(c.Longest, l.Span.Length()), c.ToTheEnd || l.ToTheEnd
		holders = append(holders, l.Holder)
		if !wasShown(in, l.Lists[len(l.Lists)-1]) {
			continue
		}
		lacked[l.Holder] = words.SortedNames(append(lacked[l.Holder], in.Lists.Owners[l.ID]))
		for _, v := range l.Lists {
			if v.Received() && len(v.Listed) == 0 && wasShown(in, v) {
				empty.During = span{From: min(empty.During.From, v.Answered), To: max(empty.During.To, v.Answered)}
				empty.Consumers = append(empty.Consumers, v.Client)
			}
		}
	}
	with, keys := facts.Grouped(words.SortedNames(holders), func(holder string) string {
		return strings.Join(lacked[holder], " ")
	}, strings.Compare)
	for _, key := range keys {
		c.Gaps = append(c.Gaps, claim.Gap{Holders: with[key], Providers: lacked[with[key][0]]})
	}
	longest := slices.MaxFunc(e.parts, func(a, b facts.Lapse) int {
		return cmp.Compare(a.Span.Length(), b.Span.Length())
	})
	clauses := []clause{stating(c, fmt.Sprintf("the longest: %s at %s, %s; %s", longest.ID.Key, longest.Holder,
		facts.Between(longest.Span.From, longest.Span.To), providerRule(in.Bounds)))}
	if len(empty.Consumers) > 0 {
		clauses = append(clauses, stating(empty, fmt.Sprintf("the events %q in the history", model.ConsumerListed)))
	}
	return clauses
}

// wasShown is false for the empty list that figures assume while a consumer has shown none since its start.
func wasShown(in Input, v *view) bool {
	shown := true
	for _, r := range in.History.Records {
		if r.T > v.Answered {
			break
		}
		isRelevant := r.Call == model.ConsumerStarted || r.Call == model.ConsumerListed
		if isRelevant && r.Client == v.Node {
			shown = r.Call == model.ConsumerListed
		}
	}
	return shown
}

func providerRule(bounds Bounds) string {
	return fmt.Sprintf("a provider is live from its first listing until it is stopped, even while it is paused or cut "+
		"off, and a delay of up to %s after that listing is not mentioned", words.Bound(bounds.Sync))
}

// asDeadProviders rewords the harm of dead instances for providers.
func (h *harm) asDeadProviders(c claim.DeadListed, longest facts.Lapse) {
	last := longest.Lists[len(longest.Lists)-1]
	h.clauses = []clause{stating(claim.DeadProviders(c), fmt.Sprintf("the longest: %s, last in the list of %s at %s",
		longest.ID.Key, longest.Holder, words.Seconds(last.Answered)))}
}
