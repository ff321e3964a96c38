package compare

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// Difference is a period in which two nodes listed an instance differently.
type Difference struct {
	ID    facts.InstanceID
	Nodes [2]string
	Shows [2]string
	// Span excludes the times at which a write of the instance was in flight.
	Span facts.Span
	// Owed is when the nodes first had to agree. Differences leaves it 0.
	Owed time.Duration
	// InHealth is true if only the health differs, and Protected if one node also listed all instances of the service
	// as healthy.
	InHealth, Protected bool
}

// OddOneLast orders each difference's nodes so that the second is the one that differs from more others.
func OddOneLast(all []Difference) []Difference {
	count := map[conclude.InstanceAtNode]int{}
	for _, d := range all {
		for _, node := range d.Nodes {
			count[conclude.InstanceAtNode{ID: d.ID, Node: node}]++
		}
	}
	for i, d := range all {
		differing := func(n int) int { return count[conclude.InstanceAtNode{ID: d.ID, Node: d.Nodes[n]}] }
		if differing(0) > differing(1) {
			slices.Reverse(all[i].Nodes[:])
			slices.Reverse(all[i].Shows[:])
		}
	}
	return all
}

// Evidence returns the difference as evidence against its second node.
func (d Difference) Evidence() verdict.Evidence {
	says := func(i int) string {
		if d.Shows[i] == "" {
			return d.Nodes[i] + " does not list it"
		}
		return d.Nodes[i] + " lists " + d.Shows[i]
	}
	return verdict.Evidence{
		T: d.Span.From, Node: d.Nodes[1], Service: &d.ID.Service, Instance: d.ID.Key.String(),
		Text: fmt.Sprintf("%s: %s, but %s, from %s to %s",
			d.ID.Key, says(0), says(1), words.Seconds(d.Span.From), words.Seconds(d.Span.To)),
	}
}

// Differences returns the periods in which two nodes certainly disagreed on what shown returns for an instance. It
// excludes the spans of writes to the instance. It may leave out periods that are no longer than brief.
func Differences(
	observed facts.Observations, actions []facts.Action, brief time.Duration,
	shown func(facts.View, model.InstanceKey) string,
) []Difference {
	changing := changingTimes(actions)
	var found []Difference
	for _, service := range observed.Services() {
		ofNode, seenNodes := changesByNode(observed[service]), observed.Viewers(service)
		for _, key := range listedKeys(ofNode) {
			id := facts.InstanceID{Service: service, Key: key}
			stretches := map[string][]facts.Stretch{}
			for _, node := range seenNodes {
				stretches[node] = facts.StretchesOf(ofNode[node], describing(key, shown))
			}
			contesting := contesting(seenNodes, stretches, brief)
			for i, a := range contesting {
				for _, b := range contesting[i+1:] {
					found = append(found, pairDifferences(id, [2]string{a, b}, stretches, changing[id])...)
				}
			}
		}
	}
	slices.SortStableFunc(found, func(a, b Difference) int { return cmp.Compare(a.Span.From, b.Span.From) })
	return found
}

// contesting returns the viewers that may have differed from another for longer than brief. A service may have hundreds
// of subscribers, which are too many to compare in pairs.
func contesting(viewers []string, stretches map[string][]facts.Stretch, brief time.Duration) []string {
	const few = 8
	if len(viewers) <= few {
		return viewers
	}
	shown := map[string][]facts.Span{}
	for _, viewer := range viewers {
		for _, s := range stretches[viewer] {
			if s.Span.Length() > brief {
				shown[s.Shows] = append(shown[s.Shows], s.Span)
			}
		}
	}
	for text, spans := range shown {
		shown[text] = facts.Joined(spans)
	}
	long := func(s facts.Span) bool { return s.Length() > brief }
	return slices.DeleteFunc(slices.Clone(viewers), func(viewer string) bool {
		return !slices.ContainsFunc(stretches[viewer], func(s facts.Stretch) bool {
			for text, spans := range shown {
				if text != s.Shows && slices.ContainsFunc(s.Span.Within(spans), long) {
					return true
				}
			}
			return false
		})
	})
}

// describing binds shown to one instance and caches the result while consecutive views agree on it.
func describing(key model.InstanceKey, shown func(facts.View, model.InstanceKey) string) func(*facts.View) string {
	var before, now []*model.Instance
	text, known := "", false
	same := func(a, b *model.Instance) bool { return history.SameInstance(*a, *b) }
	return func(v *facts.View) string {
		now = now[:0]
		for at := v.Next(key, 0); at < len(v.Listed); at = v.Next(key, at+1) {
			now = append(now, &v.Listed[at])
		}
		if !known || !slices.EqualFunc(before, now, same) {
			text, known = shown(*v, key), true
		}
		before, now = now, before
		return text
	}
}

// pairDifferences compares the stretches of two nodes for one instance.
func pairDifferences(
	id facts.InstanceID, names [2]string, stretches map[string][]facts.Stretch, changing []facts.Span,
) []Difference {
	var found []Difference
	for a, b := range overlapping(stretches[names[0]], stretches[names[1]]) {
		if a.Shows == b.Shows {
			continue
		}
		one, inOne := a.First.Find(id.Key)
		other, inOther := b.First.Find(id.Key)
		one.Healthy = !one.Healthy
		inHealth := inOne && inOther && history.SameInstance(one, other)
		for _, piece := range a.Span.Without(changing) {
			allHealthy := a.AllHealthy || b.AllHealthy
			found = append(found, Difference{
				ID: id, Nodes: names, Shows: [2]string{a.Shows, b.Shows}, Span: piece,
				InHealth: inHealth, Protected: inHealth && allHealthy,
			})
		}
	}
	return found
}

// overlapping yields the pairs of stretches that overlap, both cut down to the overlap. a and b must be in order.
func overlapping(a, b []facts.Stretch) iter.Seq2[facts.Stretch, facts.Stretch] {
	return func(yield func(facts.Stretch, facts.Stretch) bool) {
		for i, j := 0, 0; i < len(a) && j < len(b); {
			overlap := facts.Span{From: max(a[i].Span.From, b[j].Span.From), To: min(a[i].Span.To, b[j].Span.To)}
			one, other := a[i], b[j]
			one.Span, other.Span = overlap, overlap
			if overlap.Length() > 0 && !yield(one, other) {
				return
			}
			if a[i].Span.To < b[j].Span.To {
				i++
			} else {
				j++
			}
		}
	}
}

// listedKeys returns all instances that any of the viewers lists, in a fixed order.
func listedKeys(ofViewer map[string][]*facts.View) []model.InstanceKey {
	return history.ListedKeys(slices.Concat(slices.Collect(maps.Values(ofViewer))...))
}

// changesByNode returns the views of each node in the order of their requests. Of a series of identical lists it keeps
// the first and the last, which is all that facts.StretchesOf needs.
func changesByNode(views map[string][]*facts.View) map[string][]*facts.View {
	ofNode := map[string][]*facts.View{}
	for node, all := range views {
		all = slices.Clone(all)
		facts.SortByRequest(all)
		kept, repeats := all[:1], false
		for _, v := range all[1:] {
			last := kept[len(kept)-1].Listed
			equal := history.SharedList(v.Listed, last) || slices.EqualFunc(v.Listed, last, history.SameInstance)
			same := !v.Resumes && equal
			if same && repeats {
				kept = kept[:len(kept)-1]
			}
			kept, repeats = append(kept, v), same
		}
		ofNode[node] = kept
	}
	return ofNode
}

// Viewers returns the viewers of a difference, in sorted order.
func (d Difference) Viewers() allowed.Pair {
	slices.Sort(d.Nodes[:])
	return allowed.Pair{Viewers: d.Nodes, Service: d.ID.Service}
}
