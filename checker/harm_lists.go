package checker

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/model"
)

// flawWords describes each class of flaws, in the order in which a story has them.
var flawWords = []struct {
	class       flaw
	noun, state string
}{
	{flawMissing, "live instance", "missing"},
	{flawLost, "persistent instance", "stale"},
	{flawUnhealthy, "live instance", "listed as unhealthy"},
	{flawLingering, "deregistered or dead instance", "still listed"},
}

// staleStates describes the flaws of persistent instances.
var staleStates = map[flaw]string{
	flawLost: "missing", flawUndeleted: "listed after deregistration", flawOutdated: "listed in an old version",
}

// listHarms describes the episodes in which lists were wrong. Only the most severe one blames nodes.
func listHarms(in Input, violations []Evidence) (all []harm) {
	for _, words := range flawWords {
		lapses := slices.DeleteFunc(slices.Clone(in.followed().lapses), func(l lapse) bool {
			return l.flaw.class() != words.class
		})
		var harms []harm
		for _, e := range episodesOf(lapses, in.Bounds.Sync, func(l lapse) span { return l.span }) {
			state := words.state
			if count := countFlaws(e.parts); len(count) == 1 {
				state = cmp.Or(staleStates[e.parts[0].flaw], state)
			}
			h := newHarm(e.span, slices.Concat(
				[]Clause{{wrongLists(in, e, words.noun, state), citeLapses(e.parts, in.Bounds)}},
				whichInstances(in, e), remaining(e.parts), whoGotThem(e.parts))...)
			h.weight = 0
			for _, l := range e.parts {
				h.weight += l.span.length()
				h.decisive = h.decisive || slices.ContainsFunc(violations, l.shows)
				if !l.lists[0].pushed() && !slices.Contains(h.nodes, l.holder) {
					h.nodes = append(h.nodes, l.holder)
				}
			}
			harms = append(harms, h)
		}
		all = append(all, worst(harms, fmt.Sprintf("%ss were also %s", capitalized(words.noun), words.state))...)
	}
	if len(all) > 0 { // a node that is cut off makes the others' lists a little wrong too
		heaviest := slices.MaxFunc(all, func(a, b harm) int { return cmp.Compare(a.weight, b.weight) }).weight
		for i := range all {
			if all[i].weight < heaviest {
				all[i].nodes = nil
			}
		}
	}
	return all
}

// shows reports whether a piece of evidence is about the lapse.
func (l lapse) shows(e Evidence) bool {
	return e.Service != nil && *e.Service == l.id.service && e.Node == l.holder && l.span.holds(e.T) &&
		e.Instance == l.id.key.String()
}

// firstLapses returns the first lapse of each instance.
func firstLapses(lapses []lapse) []lapse {
	seen := map[instanceID]bool{}
	return slices.DeleteFunc(slices.Clone(lapses), func(l lapse) bool {
		again := seen[l.id]
		seen[l.id] = true
		return again
	})
}

// wrongLists says when, where and for how long how many instances had a flaw.
func wrongLists(in Input, e episode[lapse], noun, state string) string {
	when, longest := period(e.span), time.Duration(0)
	for _, l := range e.parts {
		if longest = max(longest, l.span.length()); l.toTheEnd {
			when = fmt.Sprintf("from %s until the end", tenths(e.span.from))
		}
	}
	n := len(firstLapses(e.parts))
	subject := counted(n, noun)
	if e.parts[0].flaw <= flawUnhealthy {
		if live := in.followed().liveDuring(e.span); live > n {
			subject = fmt.Sprintf("%d of %s", n, counted(live, noun))
		} else if n == 2 {
			subject = "both " + noun + "s"
		} else if n > 2 {
			subject = "all " + subject
		}
	}
	text := fmt.Sprintf("%s, %s %s %s", capitalized(when), subject, were(n), state)
	length := ""
	if tenths(longest) != tenths(0) {
		length = ", for up to " + tenths(longest)
	}
	counts, holders := holdersByCount(e.parts)
	if len(counts) == 1 && counts[0] == n {
		return fmt.Sprintf("%s at %s%s.", text, holders[0], length)
	}
	var places []string
	for i, count := range counts {
		if i == mostNames {
			places = append(places, "fewer elsewhere")
			break
		}
		each := ""
		if strings.Contains(holders[i], " and ") {
			each = " each"
		}
		places = append(places, fmt.Sprintf("%d%s at %s", count, each, holders[i]))
	}
	return fmt.Sprintf("%s%s: %s.", text, length, strings.Join(places, "; "))
}

// holdersByCount groups nodes and subscribers by the number of instances that they had wrong, the largest first.
func holdersByCount(lapses []lapse) (counts []int, holders []string) {
	ofHolder, names := grouped(lapses, func(l lapse) string { return l.holder }, strings.Compare)
	count := func(name string) int { return len(firstLapses(ofHolder[name])) }
	with, counts := grouped(names, count, func(a, b int) int { return cmp.Compare(b, a) })
	for _, n := range counts {
		var nodes, subscribers, both []string
		for _, name := range with[n] {
			if ofHolder[name][0].lists[0].pushed() {
				subscribers = append(subscribers, name)
			} else {
				nodes = append(nodes, cmp.Or(name, "an unnamed node"))
			}
		}
		if len(nodes) > 0 {
			both = append(both, someOf(nodes))
		}
		if len(subscribers) == 1 {
			both = append(both, "subscriber "+subscribers[0])
		} else if len(subscribers) > 1 {
			both = append(both, "subscribers "+someOf(subscribers))
		}
		holders = append(holders, strings.Join(both, " and at "))
	}
	return counts, holders
}

// countFlaws counts instances by the flaw of their first lapse.
func countFlaws(lapses []lapse) map[flaw]int {
	count := map[flaw]int{}
	for _, l := range firstLapses(lapses) {
		count[l.flaw]++
	}
	return count
}

// whichInstances names the clients of an episode's ephemeral instances, unless all were affected. It counts persistent
// ones by their flaws, if these differ.
func whichInstances(in Input, e episode[lapse]) []Clause {
	first := firstLapses(e.parts)
	var names, owners, flaws []string
	for _, l := range first {
		names, owners = append(names, l.id.key.String()), append(owners, in.followed().owners[l.id])
	}
	count := countFlaws(e.parts)
	for _, f := range slices.Sorted(maps.Keys(count)) {
		flaws = append(flaws, fmt.Sprintf("%d %s %s", count[f], were(count[f]), staleStates[f]))
	}
	shown := "the instances: " + someOf(names)
	switch flaw := first[0].flaw; {
	case len(flaws) > 1:
		return []Clause{{"Of these, " + listOf(flaws) + ".", shown}}
	case flaw >= flawLost, flaw <= flawUnhealthy && len(first) > 1 && len(first) == in.followed().liveDuring(e.span):
		return nil
	case len(first) == 1:
		return []Clause{{fmt.Sprintf("It belongs to %s.", owners[0]), shown}}
	}
	return []Clause{{fmt.Sprintf("They belong to %s.", someOf(owners)), shown}}
}

// remaining counts the instances that were wrong until the end, if only some were.
func remaining(lapses []lapse) []Clause {
	left := firstLapses(slices.DeleteFunc(slices.Clone(lapses), func(l lapse) bool { return !l.toTheEnd }))
	if len(left) == 0 || len(left) == len(firstLapses(lapses)) {
		return nil
	}
	return []Clause{{
		fmt.Sprintf("At the end, %d %s still wrong.", len(left), were(len(left))),
		fmt.Sprintf("for example %s in %s", left[0].id.key, left[0].lists[len(left[0].lists)-1].cited()),
	}}
}

// whoGotThem counts the wrong lists that reached clients other than observers, and the empty ones among them.
func whoGotThem(lapses []lapse) (clauses []Clause) {
	seen := map[*view]bool{}
	var lookUps, empty []*view
	for _, l := range lapses {
		for _, v := range l.lists {
			if v.call != model.Query && (!v.pushed() || v.sampled) || seen[v] {
				continue
			}
			seen[v] = true
			if v.call == model.Query {
				lookUps = append(lookUps, v)
			}
			if len(v.listed) == 0 {
				empty = append(empty, v)
			}
		}
	}
	for _, lists := range [][]*view{lookUps, empty} {
		slices.SortStableFunc(lists, func(a, b *view) int { return cmp.Compare(a.answered, b.answered) })
	}
	if len(empty) > 0 {
		clauses = append(clauses, emptyLists(empty))
	}
	if len(lookUps) > 0 {
		var clients []string
		for _, v := range lookUps {
			clients = append(clients, v.client)
		}
		clauses = append(clauses, Clause{
			fmt.Sprintf("%s by %s got a wrong list.", counted(len(lookUps), "look-up"), someOf(clients)),
			"the first: " + lookUps[0].cited(),
		})
	}
	return clauses
}

// emptyLists describes empty look-ups and pushes, which are in the order of their arrival.
func emptyLists(empty []*view) Clause {
	pushes := 0
	for _, v := range empty {
		if v.pushed() {
			pushes++
		}
	}
	var parts []string
	if n := len(empty) - pushes; n > 0 {
		parts = append(parts, counted(n, "look-up"))
	}
	if pushes == 1 {
		parts = append(parts, "1 push")
	} else if pushes > 1 {
		parts = append(parts, fmt.Sprintf("%d pushes", pushes))
	}
	during := span{empty[0].answered, empty[len(empty)-1].answered}
	return Clause{
		fmt.Sprintf("Clients were given empty lists %s, in %s.", period(during), listOf(parts)),
		"the first: " + empty[0].cited(),
	}
}

// cited cites a list's place in the history.
func (v view) cited() string {
	if v.pushed() {
		return fmt.Sprintf("the list of %s that %s held at %s", v.service, v.client, seconds(v.answered))
	}
	return fmt.Sprintf("operation %d of %s, a list of %s at %s, %s",
		v.op, v.client, v.service, v.node, between(v.asked, v.answered))
}

// citeLapses cites the longest of some lapses, and the rule by which its lists were wrong.
func citeLapses(lapses []lapse, bounds Bounds) string {
	l := slices.MaxFunc(lapses, func(a, b lapse) int { return cmp.Compare(a.span.length(), b.span.length()) })
	rule := liveRule(bounds)
	if l.flaw >= flawLingering {
		rule = fmt.Sprintf("a list other than a linearizable read may be %s behind", bound(bounds.Sync))
	}
	return fmt.Sprintf("the longest: %s at %s, %s, in %s beginning with %s; %s", l.id.key, l.holder,
		between(l.span.from, l.span.to), counted(len(l.lists), "list"), l.lists[0].cited(), rule)
}

func liveRule(bounds Bounds) string {
	return fmt.Sprintf("an instance is live from %s after its registration until its client deregisters it or dies",
		bound(bounds.Sync))
}
