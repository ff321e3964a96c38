package story

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/model/run"
	"muster/model/words"
)

// expiryHarms describes the expiries that nodes logged. wrongly holds the episodes that hit clients which were
// alive.
func expiryHarms(in Input) (wrongly, rightly []harm) {
	lists := in.Lists
	ids := map[[2]string]instanceID{}
	for id := range lists.Owners {
		ids[[2]string{id.Service.String(), id.Key.String()}] = id
	}
	idOf := func(e run.NodeEvent) instanceID { return ids[[2]string{e.Text("service"), e.Text("instance")}] }
	for _, e := range loggedEpisodes(in, run.EventInstanceExpired) {
		h := expiredInstances(in, e, idOf)
		if slices.ContainsFunc(e.parts, func(e run.NodeEvent) bool {
			return facts.Within(lists.Live[idOf(e)], e.T, e.T)
		}) {
			wrongly = append(wrongly, h)
		} else {
			rightly = append(rightly, h)
		}
	}
	silent := facts.Silences(in.History, in.End)
	for _, e := range loggedEpisodes(in, run.EventClientExpired) {
		dropped := claim.Dropped{During: e.span, Connections: len(e.parts), Nodes: machinesOf(e.parts)}
		h := newHarm(e.span, stating(dropped, citeEvents(e.parts)))
		h.weight = time.Duration(len(e.parts))
		if slices.ContainsFunc(slices.Concat(slices.Collect(maps.Values(silent))...), e.span.Overlaps) {
			rightly = append(rightly, h)
		} else {
			wrongly = append(wrongly, h)
		}
	}
	return worst(wrongly), worst(rightly)
}

// loggedEpisodes groups the nodes' events of one name into episodes.
func loggedEpisodes(in Input, name string) []episode[run.NodeEvent] {
	events := slices.DeleteFunc(slices.Clone(in.Events), func(e run.NodeEvent) bool { return e.Name != name })
	return episodesOf(events, in.Bounds.Sync, func(e run.NodeEvent) span { return span{From: e.T, To: e.T} })
}

// expiredInstances describes an episode of expiries, and when the instances were listed again.
func expiredInstances(in Input, e episode[run.NodeEvent], idOf func(run.NodeEvent) instanceID) harm {
	of, names := facts.Grouped(e.parts, func(e run.NodeEvent) string {
		return e.Text("service") + " " + e.Text("instance")
	}, strings.Compare)
	var silent time.Duration
	var last *view
	var providers []string
	back := 0
	for _, name := range names {
		expiry := of[name][len(of[name])-1]
		if owner := in.Lists.Owners[idOf(expiry)]; in.Run.HasApplication(owner) {
			providers = append(providers, owner)
		}
		silent = max(silent, time.Duration(expiry.Number("silent_ms"))*time.Millisecond)
		if v := listedAgain(in.Lists, idOf(expiry), expiry); v != nil {
			back++
			if last == nil || v.Answered > last.Answered {
				last = v
			}
		}
	}
	expired := claim.Expired{
		During: e.span, Instances: len(names), Providers: providers, Nodes: machinesOf(e.parts), Silent: silent,
	}
	clauses := []clause{stating(expired, citeEvents(e.parts))}
	if back > 0 {
		clauses = append(clauses, stating(claim.Back{Instances: back, Of: len(names), By: last.Answered},
			"the last to return is in "+citeView(last)))
	}
	h := newHarm(e.span, clauses...)
	h.weight = time.Duration(len(names))
	return h
}

// listedAgain returns the list with which the last node showed an instance again after its expiry. It returns nil if
// the node that expired it never did.
func listedAgain(all *facts.Lists, id instanceID, expiry run.NodeEvent) (last *view) {
	held := all.Held[id.Service]
	// A node may serve its cached list for a moment after an expiry.
	shows := func(v *view) bool {
		return !v.Pushed() && v.Asked >= expiry.T+facts.ApplyGrace && v.Next(id.Key, 0) < len(v.Listed)
	}
	if !slices.ContainsFunc(held[expiry.Machine], shows) {
		return nil
	}
	for _, node := range slices.Sorted(maps.Keys(held)) {
		at := slices.IndexFunc(held[node], shows)
		if at >= 0 && (last == nil || held[node][at].Answered > last.Answered) {
			last = held[node][at]
		}
	}
	return last
}

func machinesOf(events []run.NodeEvent) []string {
	var machines []string
	for _, e := range events {
		machines = append(machines, e.Machine)
	}
	return words.SortedNames(machines)
}

func citeEvents(events []run.NodeEvent) string {
	return fmt.Sprintf("%s of %s in the nodes' logs, the first from %s at %s",
		words.Counted(len(events), "line"), events[0].Name, events[0].Machine, words.Seconds(events[0].T))
}
