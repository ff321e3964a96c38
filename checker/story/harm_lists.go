package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// flawClasses holds the classes of flaws, in the order in which a story describes them.
var flawClasses = []facts.Flaw{
	facts.FlawMissing, facts.FlawLost, facts.FlawUnhealthy, facts.FlawLingering, facts.FlawTwice,
}

// listHarms describes the episodes in which lists were wrong. Only the most severe one blames nodes.
func listHarms(in Input, violations []verdict.Evidence) (all []harm) {
	for _, class := range flawClasses {
		lapses := slices.DeleteFunc(slices.Clone(in.Lists.Lapses), func(l facts.Lapse) bool {
			return !l.Late || l.Flaw.Class() != class
		})
		var harms []harm
		for _, e := range episodesOf(lapses, in.Bounds.Sync, func(l facts.Lapse) span { return l.Span }) {
			h := newHarm(e.span, describeLapses(in, e)...)
			h.consistsOf(in, e.parts, violations)
			h.clauses = slices.Insert(h.clauses, 1, rareHeartbeats(in, e.parts[0])...)
			harms = append(harms, h)
		}
		all = append(all, worst(harms)...)
	}
	if len(all) > 0 { // a node that is cut off makes the others' lists a little wrong too
		heaviest := slices.MaxFunc(all, func(a, b harm) int { return cmp.Compare(a.weight, b.weight) }).weight
		for i := range all {
			all[i].secondary = all[i].weight < heaviest
		}
	}
	return all
}

// describeLapses describes an episode of one class of flaws. Providers can only be missing.
func describeLapses(in Input, e episode[facts.Lapse]) []clause {
	if in.hasApplications() {
		return missingProviders(in, e)
	}
	return slices.Concat([]clause{stating(wrongLists(in, e), citeLapses(e.parts, in.Bounds))},
		whichInstances(in, e), remaining(e.parts), whoGotThem(e.parts))
}

// consistsOf records the lapses of a harm. Their total length is its weight. It names the nodes and applications whose
// lists were late, but not muster's own subscribers.
func (h *harm) consistsOf(in Input, lapses []facts.Lapse, violations []verdict.Evidence) {
	h.weight, h.lapses = 0, lapses
	h.decisive = slices.ContainsFunc(violations, h.shows)
	for _, l := range lapses {
		h.weight += l.Span.Length()
		isMachine := !l.Lists[0].Pushed() || in.Run.HasApplication(l.Holder)
		if l.Late && isMachine && !slices.Contains(h.nodes, l.Holder) {
			h.nodes = append(h.nodes, l.Holder)
		}
	}
}

// rareHeartbeats explains a lapse by the load's heartbeats, if they are too far apart to keep an instance listed or
// healthy. Otherwise it returns nil.
func rareHeartbeats(in Input, l facts.Lapse) []clause {
	c := claim.RareHeartbeats{Every: in.HeartbeatInterval, Limit: in.Bounds.UnhealthyAfter}
	if c.Removes = l.Flaw == facts.FlawMissing; c.Removes {
		c.Limit = in.Bounds.RemovedAfter
	}
	if !l.Flaw.HidesLive() || c.Every < c.Limit || in.hasApplications() {
		return nil
	}
	return []clause{stating(c, "load.heartbeat_interval and the bounds in "+run.RunFile)}
}

// lapseShows reports whether a piece of evidence is about the lapse.
func lapseShows(l facts.Lapse, e verdict.Evidence) bool {
	return e.Service != nil && *e.Service == l.ID.Service && e.Node == l.Holder && l.Span.Holds(e.T) &&
		e.Instance == l.ID.Key.String()
}

// wrongLists summarizes an episode: its period, the number of instances with a flaw at each holder, and the longest
// lapse.
func wrongLists(in Input, e episode[facts.Lapse]) claim.WrongLists {
	c := claim.WrongLists{
		Class: e.parts[0].Flaw.Class(), During: e.span, Flaws: countFlaws(e.parts), Places: placesOf(e.parts),
	}
	for _, l := range e.parts {
		c.Longest, c.ToTheEnd = max(c.Longest, l.Span.Length()), c.ToTheEnd || l.ToTheEnd
	}
	if c.Class.HidesLive() {
		c.Live = in.Lists.LiveDuring(e.span)
	}
	return c
}

// placesOf groups nodes and subscribers by the number of instances that they had wrong, the largest first.
func placesOf(lapses []facts.Lapse) (places []claim.Place) {
	ofHolder, names := facts.Grouped(lapses, func(l facts.Lapse) string { return l.Holder }, strings.Compare)
	count := func(name string) int { return len(facts.FirstLapses(ofHolder[name])) }
	holdersWith, counts := facts.Grouped(names, count, func(a, b int) int { return cmp.Compare(b, a) })
	for _, n := range counts {
		p := claim.Place{Instances: n}
		for _, name := range holdersWith[n] {
			if ofHolder[name][0].Lists[0].Pushed() {
				p.Subscribers = append(p.Subscribers, name)
			} else {
				p.Nodes = append(p.Nodes, cmp.Or(name, "an unnamed node"))
			}
		}
		places = append(places, p)
	}
	return places
}

// countFlaws counts instances by the flaw of their first lapse.
func countFlaws(lapses []facts.Lapse) claim.Flaws {
	count := claim.Flaws{}
	for _, l := range facts.FirstLapses(lapses) {
		count[l.Flaw]++
	}
	return count
}

// whichInstances names the clients of an episode's ephemeral instances, unless all were affected. It counts persistent
// ones by their flaws, if these differ.
func whichInstances(in Input, e episode[facts.Lapse]) []clause {
	first := facts.FirstLapses(e.parts)
	var names, owners []string
	for _, l := range first {
		names, owners = append(names, l.ID.Key.String()), append(owners, in.Lists.Owners[l.ID])
	}
	flaws := countFlaws(e.parts)
	shown := "the instances: " + words.SomeOf(names)
	if len(flaws) > 1 {
		return []clause{stating(flaws, shown)}
	}
	flaw := first[0].Flaw
	affectsAllLive := flaw.HidesLive() && len(first) > 1 && len(first) == in.Lists.LiveDuring(e.span)
	if flaw.OfPersistent() || affectsAllLive {
		return nil
	}
	return []clause{stating(claim.Owners(owners), shown)}
}

// remaining counts the instances that were wrong until the end, if only some were.
func remaining(lapses []facts.Lapse) []clause {
	left := facts.FirstLapses(slices.DeleteFunc(slices.Clone(lapses), func(l facts.Lapse) bool { return !l.ToTheEnd }))
	if len(left) == 0 || len(left) == len(facts.FirstLapses(lapses)) {
		return nil
	}
	shown := fmt.Sprintf("for example %s in %s", left[0].ID.Key, citeView(left[0].Lists[len(left[0].Lists)-1]))
	return []clause{stating(claim.Remaining{Instances: len(left)}, shown)}
}

// whoGotThem counts the wrong lists that reached clients other than observers, and the empty ones among them.
func whoGotThem(lapses []facts.Lapse) (clauses []clause) {
	seen := map[*view]bool{}
	var lookUps, empty []*view
	for _, l := range lapses {
		for _, v := range l.Lists {
			if !v.Received() || seen[v] {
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
		clauses = append(clauses, stating(claim.WrongLookUps(clients), "the first: "+citeView(lookUps[0])))
	}
	return clauses
}

// emptyLists describes empty look-ups and pushes, which are in the order of their arrival.
func emptyLists(empty []*view) clause {
	c := claim.EmptyLists{During: span{From: empty[0].Answered, To: empty[len(empty)-1].Answered}}
	for _, v := range empty {
		if v.Pushed() {
			c.Pushes++
		} else {
			c.LookUps++
		}
	}
	return stating(c, "the first: "+citeView(empty[0]))
}

// noneMissing says so if there were live instances, and no list lacked one.
func noneMissing(in Input) []clause {
	live := in.Lists.LiveDuring(span{From: 0, To: facts.Never})
	lacks := func(l facts.Lapse) bool { return l.Late && l.Flaw == facts.FlawMissing }
	if live == 0 || slices.ContainsFunc(in.Lists.Lapses, lacks) {
		return nil
	}
	if in.hasApplications() {
		return []clause{stating(claim.NoProviderMissing{EndedEarly: in.Run.Interrupted != ""},
			"all lists of nodes and consumers; "+providerRule(in.Bounds))}
	}
	return []clause{stating(claim.NoneMissing{Live: live, EndedEarly: in.Run.Interrupted != ""},
		"all look-ups, polls and pushes of ephemeral services; "+liveRule(in.Bounds))}
}

// citeView cites a list's place in the history.
func citeView(v *view) string {
	if v.Pushed() {
		return fmt.Sprintf("the list of %s that %s held at %s", v.Service, v.Client, words.Seconds(v.Answered))
	}
	if len(v.Listed) > 0 && v.Op == 0 && v.Listed[0].Port == 0 { // a poll of providers is no operation
		return fmt.Sprintf("the list of %s at %s at %s", v.Service, v.Node, words.Seconds(v.Answered))
	}
	return fmt.Sprintf("operation %d of %s, a list of %s at %s, %s",
		v.Op, v.Client, v.Service, v.Node, facts.Between(v.Asked, v.Answered))
}

// citeLapses cites the longest of some lapses, and the rule by which its lists were wrong.
func citeLapses(lapses []facts.Lapse, bounds Bounds) string {
	l := slices.MaxFunc(lapses, func(a, b facts.Lapse) int { return cmp.Compare(a.Span.Length(), b.Span.Length()) })
	rule := liveRule(bounds)
	if l.Flaw == facts.FlawTwice {
		rule = "its address, port and cluster have several entries"
	} else if !l.Flaw.HidesLive() {
		rule = fmt.Sprintf("a list other than a linearizable read is mentioned once it is %s behind",
			words.Bound(bounds.Sync))
	}
	return fmt.Sprintf("the longest: %s at %s, %s, in %s beginning with %s; %s", l.ID.Key, l.Holder,
		facts.Between(l.Span.From, l.Span.To), words.Counted(len(l.Lists), "list"), citeView(l.Lists[0]), rule)
}

func liveRule(bounds Bounds) string {
	return fmt.Sprintf("an instance is live from its registration until its client deregisters it or dies, and a "+
		"delay of up to %s after the registration is not mentioned", words.Bound(bounds.Sync))
}
