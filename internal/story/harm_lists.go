package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/internal/engine/facts"
	"muster/internal/engine/verdict"
	"muster/internal/engine/words"
	"muster/model"
)

// flawPhrases describes each class of flaws, in the order in which a story has them.
var flawPhrases = []struct {
	class       facts.Flaw
	noun, state string
}{
	{facts.FlawMissing, "live instance", "missing"},
	{facts.FlawLost, "persistent instance", "stale"},
	{facts.FlawUnhealthy, "live instance", "listed as unhealthy"},
	{facts.FlawLingering, "deregistered or dead instance", "still listed"},
}

// staleStates describes the flaws of persistent instances.
var staleStates = map[facts.Flaw]string{
	facts.FlawLost: "missing", facts.FlawUndeleted: "listed after deregistration",
	facts.FlawOutdated: "listed in an old version",
}

// listHarms describes the episodes in which lists were wrong. Only the most severe one blames nodes.
func listHarms(in Input, violations []verdict.Evidence) (all []harm) {
	for _, phrases := range flawPhrases {
		lapses := slices.DeleteFunc(slices.Clone(in.Lists.Lapses), func(l facts.Lapse) bool {
			return l.Flaw.Class() != phrases.class
		})
		var harms []harm
		for _, e := range episodesOf(lapses, in.Bounds.Sync, func(l facts.Lapse) span { return l.Span }) {
			state := phrases.state
			if count := countFlaws(e.parts); len(count) == 1 {
				state = cmp.Or(staleStates[e.parts[0].Flaw], state)
			}
			h := newHarm(e.span, slices.Concat(
				[]Clause{{wrongLists(in, e, phrases.noun, state), citeLapses(e.parts, in.Bounds)}},
				whichInstances(in, e), remaining(e.parts), whoGotThem(e.parts))...)
			h.weight = 0
			for _, l := range e.parts {
				h.weight += l.Span.Length()
				h.decisive = h.decisive || slices.ContainsFunc(violations, func(e verdict.Evidence) bool {
					return lapseShows(l, e)
				})
				if !l.Lists[0].Pushed() && !slices.Contains(h.nodes, l.Holder) {
					h.nodes = append(h.nodes, l.Holder)
				}
			}
			harms = append(harms, h)
		}
		all = append(all, worst(harms, fmt.Sprintf("%ss were also %s", capitalized(phrases.noun), phrases.state))...)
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

// lapseShows reports whether a piece of evidence is about the lapse.
func lapseShows(l facts.Lapse, e verdict.Evidence) bool {
	return e.Service != nil && *e.Service == l.ID.Service && e.Node == l.Holder && l.Span.Holds(e.T) &&
		e.Instance == l.ID.Key.String()
}

// FirstLapses returns the first lapse of each instance.
func FirstLapses(lapses []facts.Lapse) []facts.Lapse {
	seen := map[instanceID]bool{}
	return slices.DeleteFunc(slices.Clone(lapses), func(l facts.Lapse) bool {
		again := seen[l.ID]
		seen[l.ID] = true
		return again
	})
}

// wrongLists says when, where and for how long how many instances had a flaw.
func wrongLists(in Input, e episode[facts.Lapse], noun, state string) string {
	when, longest := period(e.span), time.Duration(0)
	for _, l := range e.parts {
		if longest = max(longest, l.Span.Length()); l.ToTheEnd {
			when = fmt.Sprintf("from %s until the end", words.Tenths(e.span.From))
		}
	}
	n := len(FirstLapses(e.parts))
	subject := words.Counted(n, noun)
	if e.parts[0].Flaw <= facts.FlawUnhealthy {
		if live := in.Lists.LiveDuring(e.span); live > n {
			subject = fmt.Sprintf("%d of %s", n, words.Counted(live, noun))
		} else if n == 2 {
			subject = "both " + noun + "s"
		} else if n > 2 {
			subject = "all " + subject
		}
	}
	text := fmt.Sprintf("%s, %s %s %s", capitalized(when), subject, were(n), state)
	length := ""
	if words.Tenths(longest) != words.Tenths(0) {
		length = ", for up to " + words.Tenths(longest)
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
func holdersByCount(lapses []facts.Lapse) (counts []int, holders []string) {
	ofHolder, names := facts.Grouped(lapses, func(l facts.Lapse) string { return l.Holder }, strings.Compare)
	count := func(name string) int { return len(FirstLapses(ofHolder[name])) }
	with, counts := facts.Grouped(names, count, func(a, b int) int { return cmp.Compare(b, a) })
	for _, n := range counts {
		var nodes, subscribers, both []string
		for _, name := range with[n] {
			if ofHolder[name][0].Lists[0].Pushed() {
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
func countFlaws(lapses []facts.Lapse) map[facts.Flaw]int {
	count := map[facts.Flaw]int{}
	for _, l := range FirstLapses(lapses) {
		count[l.Flaw]++
	}
	return count
}

// whichInstances names the clients of an episode's ephemeral instances, unless all were affected. It counts persistent
// ones by their flaws, if these differ.
func whichInstances(in Input, e episode[facts.Lapse]) []Clause {
	first := FirstLapses(e.parts)
	var names, owners, flaws []string
	for _, l := range first {
		names, owners = append(names, l.ID.Key.String()), append(owners, in.Lists.Owners[l.ID])
	}
	count := countFlaws(e.parts)
	for _, f := range slices.Sorted(maps.Keys(count)) {
		flaws = append(flaws, fmt.Sprintf("%d %s %s", count[f], were(count[f]), staleStates[f]))
	}
	shown := "the instances: " + someOf(names)
	switch flaw := first[0].Flaw; {
	case len(flaws) > 1:
		return []Clause{{"Of these, " + words.ListOf(flaws) + ".", shown}}
	case flaw >= facts.FlawLost,
		flaw <= facts.FlawUnhealthy && len(first) > 1 && len(first) == in.Lists.LiveDuring(e.span):
		return nil
	case len(first) == 1:
		return []Clause{{fmt.Sprintf("It belongs to %s.", owners[0]), shown}}
	}
	return []Clause{{fmt.Sprintf("They belong to %s.", someOf(owners)), shown}}
}

// remaining counts the instances that were wrong until the end, if only some were.
func remaining(lapses []facts.Lapse) []Clause {
	left := FirstLapses(slices.DeleteFunc(slices.Clone(lapses), func(l facts.Lapse) bool { return !l.ToTheEnd }))
	if len(left) == 0 || len(left) == len(FirstLapses(lapses)) {
		return nil
	}
	return []Clause{{
		fmt.Sprintf("At the end, %d %s still wrong.", len(left), were(len(left))),
		fmt.Sprintf("for example %s in %s", left[0].ID.Key, citeView(left[0].Lists[len(left[0].Lists)-1])),
	}}
}

// whoGotThem counts the wrong lists that reached clients other than observers, and the empty ones among them.
func whoGotThem(lapses []facts.Lapse) (clauses []Clause) {
	seen := map[*view]bool{}
	var lookUps, empty []*view
	for _, l := range lapses {
		for _, v := range l.Lists {
			if v.Call != model.Query && (!v.Pushed() || v.Sampled) || seen[v] {
				continue
			}
			seen[v] = true
			if v.Call == model.Query {
				lookUps = append(lookUps, v)
			}
			if len(v.Listed) == 0 {
				empty = append(empty, v)
			}
		}
	}
	for _, lists := range [][]*view{lookUps, empty} {
		slices.SortStableFunc(lists, func(a, b *view) int { return cmp.Compare(a.Answered, b.Answered) })
	}
	if len(empty) > 0 {
		clauses = append(clauses, emptyLists(empty))
	}
	if len(lookUps) > 0 {
		var clients []string
		for _, v := range lookUps {
			clients = append(clients, v.Client)
		}
		clauses = append(clauses, Clause{
			fmt.Sprintf("%s by %s got a wrong list.", words.Counted(len(lookUps), "look-up"), someOf(clients)),
			"the first: " + citeView(lookUps[0]),
		})
	}
	return clauses
}

// emptyLists describes empty look-ups and pushes, which are in the order of their arrival.
func emptyLists(empty []*view) Clause {
	pushes := 0
	for _, v := range empty {
		if v.Pushed() {
			pushes++
		}
	}
	var parts []string
	if n := len(empty) - pushes; n > 0 {
		parts = append(parts, words.Counted(n, "look-up"))
	}
	if pushes == 1 {
		parts = append(parts, "1 push")
	} else if pushes > 1 {
		parts = append(parts, fmt.Sprintf("%d pushes", pushes))
	}
	during := span{From: empty[0].Answered, To: empty[len(empty)-1].Answered}
	return Clause{
		fmt.Sprintf("Clients were given empty lists %s, in %s.", period(during), words.ListOf(parts)),
		"the first: " + citeView(empty[0]),
	}
}

// citeView cites a list's place in the history.
func citeView(v *view) string {
	if v.Pushed() {
		return fmt.Sprintf("the list of %s that %s held at %s", v.Service, v.Client, words.Seconds(v.Answered))
	}
	return fmt.Sprintf("operation %d of %s, a list of %s at %s, %s",
		v.Op, v.Client, v.Service, v.Node, facts.Between(v.Asked, v.Answered))
}

// citeLapses cites the longest of some lapses, and the rule by which its lists were wrong.
func citeLapses(lapses []facts.Lapse, bounds Bounds) string {
	l := slices.MaxFunc(lapses, func(a, b facts.Lapse) int { return cmp.Compare(a.Span.Length(), b.Span.Length()) })
	rule := liveRule(bounds)
	if l.Flaw >= facts.FlawLingering {
		rule = fmt.Sprintf("a list other than a linearizable read may be %s behind", words.Bound(bounds.Sync))
	}
	return fmt.Sprintf("the longest: %s at %s, %s, in %s beginning with %s; %s", l.ID.Key, l.Holder,
		facts.Between(l.Span.From, l.Span.To), words.Counted(len(l.Lists), "list"), citeView(l.Lists[0]), rule)
}

func liveRule(bounds Bounds) string {
	return fmt.Sprintf("an instance is live from %s after its registration until its client deregisters it or dies",
		words.Bound(bounds.Sync))
}
