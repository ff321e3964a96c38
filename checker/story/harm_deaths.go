package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// deathHarms describes for how long the instances of dead clients stayed listed.
func deathHarms(in Input, violations []verdict.Evidence) []harm {
	dead := slices.DeleteFunc(slices.Clone(in.Lists.Lapses), func(l facts.Lapse) bool {
		return l.Flaw != facts.FlawDead
	})
	var harms []harm
	// The last heartbeats of clients that die together are up to an interval apart.
	together := max(in.Bounds.Sync, in.HeartbeatInterval)
	for _, e := range episodesOf(dead, together, func(l facts.Lapse) span { return span{From: l.Since, To: l.Since} }) {
		longest := slices.MaxFunc(e.parts, func(a, b facts.Lapse) int {
			return cmp.Compare(a.Span.To-a.Since, b.Span.To-b.Since)
		})
		c := claim.DeadListed{Longest: span{From: longest.Since, To: longest.Span.To}, ToTheEnd: longest.ToTheEnd}
		h := newHarm(c.Longest)
		harmful := false
		for _, l := range e.parts {
			c.Clients = append(c.Clients, in.ownerOf(l.ID))
			side := &c.AtNodes
			if l.Lists[0].Pushed() {
				side = &c.AtSubscribers
			}
			*side = max(*side, l.Span.To-l.Since)
			harmful = harmful || l.Late || l.ToTheEnd || l.Span.To-l.Since > together
		}
		c.Clients, c.Instances = words.SortedNames(c.Clients), len(facts.FirstLapses(e.parts))
		c.Healthy = healthyFor(in, e.span)
		h.clauses = []clause{stating(c, fmt.Sprintf("the longest: %s, last in %s", longest.ID.Key,
			citeView(longest.Lists[len(longest.Lists)-1])))}
		h.consistsOf(in, e.parts, violations)
		if in.hasApplications() {
			h.asDeadProviders(c, longest)
		}
		if harmful { // a short silence harms nobody
			harms = append(harms, h)
		}
	}
	return worst(harms)
}

// healthyFor returns the longest time for which an instance was listed as healthy after a death in a period.
func healthyFor(in Input, deaths span) (longest time.Duration) {
	for _, l := range in.Lists.DeadHealthy {
		if l.Flaw == facts.FlawDead && deaths.Holds(l.Since) && in.Lists.Owners[l.ID] != "" {
			longest = max(longest, l.Span.To-l.Since)
		}
	}
	return longest
}

// silences describes the clients that fell silent on purpose.
func silences(in Input) (harms []harm) {
	type silence struct {
		client string
		from   time.Duration
	}
	var all []silence
	periods := facts.Silences(in.History, in.End)
	for _, client := range slices.Sorted(maps.Keys(periods)) {
		if model.OfRollCall(client, model.Service{}) {
			continue
		}
		for _, s := range periods[client] {
			all = append(all, silence{client, s.From})
		}
	}
	for _, e := range episodesOf(all, in.Bounds.Sync, func(s silence) span { return span{From: s.from, To: s.from} }) {
		var clients []string
		for _, s := range e.parts {
			clients = append(clients, s.client)
		}
		shown := fmt.Sprintf("%s in the history, the first at %s",
			words.Counted(len(e.parts), "silence"), words.Seconds(e.span.From))
		fell := claim.FellSilent{During: e.span, Clients: words.SortedNames(clients)}
		h := newHarm(e.span, stating(fell, shown))
		h.weight = time.Duration(len(clients))
		harms = append(harms, h)
	}
	return harms
}
