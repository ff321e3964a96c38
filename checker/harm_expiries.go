package checker

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/model/run"
)

// expiryHarms describes the expiries that nodes logged. wrongly holds the episodes that hit clients which were
// alive.
func expiryHarms(in Input) (wrongly, rightly []harm) {
	lists := in.followed()
	ids := map[[2]string]instanceID{}
	for id := range lists.owners {
		ids[[2]string{id.service.String(), id.key.String()}] = id
	}
	idOf := func(e run.NodeEvent) instanceID { return ids[[2]string{e.Text("service"), e.Text("instance")}] }
	for _, e := range loggedEpisodes(in, run.EventInstanceExpired) {
		h := expiredInstances(lists, e, idOf)
		if slices.ContainsFunc(e.parts, func(e run.NodeEvent) bool { return within(lists.live[idOf(e)], e.T, e.T) }) {
			wrongly = append(wrongly, h)
		} else {
			rightly = append(rightly, h)
		}
	}
	silent := silences(in.History, endOf(in))
	for _, e := range loggedEpisodes(in, run.EventClientExpired) {
		text := fmt.Sprintf("%s dropped %s %s.",
			machinesOf(e.parts), counted(len(e.parts), "silent connection"), amid(e.span))
		h := newHarm(e.span, Clause{text, citeEvents(e.parts)})
		h.weight = time.Duration(len(e.parts))
		if slices.ContainsFunc(slices.Concat(slices.Collect(maps.Values(silent))...), e.span.overlaps) {
			rightly = append(rightly, h)
		} else {
			wrongly = append(wrongly, h)
		}
	}
	const what = "Nodes also expired instances or connections"
	return worst(wrongly, what), worst(rightly, what)
}

// loggedEpisodes groups the nodes' events of one name into episodes.
func loggedEpisodes(in Input, name string) []episode[run.NodeEvent] {
	events := slices.DeleteFunc(slices.Clone(in.Events), func(e run.NodeEvent) bool { return e.Name != name })
	return episodesOf(events, in.Bounds.Sync, func(e run.NodeEvent) span { return span{e.T, e.T} })
}

// expiredInstances describes an episode of expiries, and when the instances were listed again.
func expiredInstances(lists *listsIndex, e episode[run.NodeEvent], idOf func(run.NodeEvent) instanceID) harm {
	of, names := grouped(e.parts, func(e run.NodeEvent) string {
		return e.Text("service") + " " + e.Text("instance")
	}, strings.Compare)
	var silent time.Duration
	var last *view
	back := 0
	for _, name := range names {
		expiry := of[name][len(of[name])-1]
		silent = max(silent, time.Duration(expiry.Number("silent_ms"))*time.Millisecond)
		if v := lists.listedAgain(idOf(expiry), expiry); v != nil {
			if back++; last == nil || v.answered > last.answered {
				last = v
			}
		}
	}
	text := fmt.Sprintf("%s expired %s on %s", counted(len(names), "instance"), amid(e.span), machinesOf(e.parts))
	if silent > 0 {
		text += fmt.Sprintf(", after up to %s without a heartbeat", tenths(silent))
	}
	clauses := []Clause{{text + ".", citeEvents(e.parts)}}
	if back > 0 {
		subject := fmt.Sprintf("%d of them %s", back, were(back))
		if len(names) == 1 {
			subject = "It was"
		} else if back == len(names) {
			subject = "All were"
		}
		text := fmt.Sprintf("%s back by %s.", subject, tenths(last.answered))
		clauses = append(clauses, Clause{text, "the last to return is in " + last.cited()})
	}
	h := newHarm(e.span, clauses...)
	h.weight = time.Duration(len(names))
	return h
}

// listedAgain returns the list with which the last node showed an instance again after its expiry. It returns nil if
// the node that expired it never did.
func (all *listsIndex) listedAgain(id instanceID, expiry run.NodeEvent) (last *view) {
	held := all.held[id.service]
	// A node may serve its cached list for a moment after an expiry.
	shows := func(v *view) bool {
		return !v.pushed() && v.asked >= expiry.T+applyGrace && v.next(id.key, 0) < len(v.listed)
	}
	if !slices.ContainsFunc(held[expiry.Machine], shows) {
		return nil
	}
	for _, node := range sortedKeys(held, strings.Compare) {
		at := slices.IndexFunc(held[node], shows)
		if at >= 0 && (last == nil || held[node][at].answered > last.answered) {
			last = held[node][at]
		}
	}
	return last
}

func machinesOf(events []run.NodeEvent) string {
	var machines []string
	for _, e := range events {
		machines = append(machines, e.Machine)
	}
	return someOf(machines)
}

func citeEvents(events []run.NodeEvent) string {
	return fmt.Sprintf("%s of %s in the nodes' logs, the first from %s at %s",
		counted(len(events), "line"), events[0].Name, events[0].Machine, seconds(events[0].T))
}

// clientSilence is a period in which a client sent nothing on purpose.
type clientSilence struct {
	client string
	span   span
}

// silenceHarms describes the clients that fell silent, and for how long nodes kept listing their instances.
func silenceHarms(in Input) []harm {
	var all []clientSilence
	periods := silences(in.History, endOf(in))
	for _, client := range sortedKeys(periods, strings.Compare) {
		for _, s := range periods[client] {
			all = append(all, clientSilence{client, s})
		}
	}
	var harms []harm
	beginning := func(s clientSilence) span { return span{s.span.from, s.span.from} }
	for _, e := range episodesOf(all, in.Bounds.Sync, beginning) {
		var clients []string
		var longest time.Duration
		var last *view
		for _, s := range e.parts {
			clients = append(clients, s.client)
			if v := in.followed().lastListing(s); v != nil && v.answered-s.span.from > longest {
				longest, last = v.answered-s.span.from, v
			}
		}
		clauses := []Clause{{
			fmt.Sprintf("%s fell silent %s.", someOf(clients), amid(e.span)),
			fmt.Sprintf("%s in the history, the first at %s", counted(len(e.parts), "silence"), seconds(e.span.from)),
		}}
		if last != nil {
			text := fmt.Sprintf("Nodes listed a silent instance for up to %s.", tenths(longest))
			clauses = append(clauses, Clause{text, "the longest ends with " + last.cited()})
		}
		h := newHarm(e.span, clauses...)
		h.weight = longest
		harms = append(harms, h)
	}
	return worst(harms, "Clients also fell silent")
}

// lastListing returns the last list from a node that had an instance of a client during its silence, or nil.
func (all *listsIndex) lastListing(s clientSilence) (last *view) {
	for _, id := range sortedKeys(all.owners, compareIDs) {
		if all.owners[id] != s.client {
			continue
		}
		for _, holder := range sortedKeys(all.held[id.service], strings.Compare) {
			for _, v := range all.held[id.service][holder] {
				if !v.pushed() && s.span.from <= v.answered && v.answered < s.span.to &&
					(last == nil || v.answered > last.answered) && v.next(id.key, 0) < len(v.listed) {
					last = v
				}
			}
		}
	}
	return last
}
