package checker

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// difference is a period in which two nodes listed an instance differently.
type difference struct {
	id    instanceID
	nodes [2]string
	shows [2]string
	// span excludes the times at which a write of the instance was in flight.
	span span
	// owed is when the nodes first had to agree. Only lasting sets it.
	owed time.Duration
	// inHealth is true if only the health differs, and protected if one node also listed all instances of the service
	// as healthy.
	inHealth, protected bool
}

// oddOneLast orders each difference's nodes so that the second is the one that differs from more others.
func oddOneLast(all []difference) []difference {
	count := map[instanceAtNode]int{}
	for _, d := range all {
		for _, node := range d.nodes {
			count[instanceAtNode{d.id, node}]++
		}
	}
	for i, d := range all {
		if count[instanceAtNode{d.id, d.nodes[0]}] > count[instanceAtNode{d.id, d.nodes[1]}] {
			slices.Reverse(all[i].nodes[:])
			slices.Reverse(all[i].shows[:])
		}
	}
	return all
}

// evidence returns the difference as evidence against its second node.
func (d difference) evidence() Evidence {
	says := func(i int) string {
		if d.shows[i] == "" {
			return d.nodes[i] + " does not list it"
		}
		return d.nodes[i] + " lists " + d.shows[i]
	}
	return Evidence{
		T: d.span.From, Node: d.nodes[1], Service: &d.id.Service, Instance: d.id.Key.String(),
		Text: fmt.Sprintf("%s: %s, but %s, from %s to %s",
			d.id.Key, says(0), says(1), words.Seconds(d.span.From), words.Seconds(d.span.To)),
	}
}

// differences returns the periods in which two nodes certainly disagreed on what shown returns for an instance. It
// excludes the spans of writes to the instance, each extended by after. It may leave out periods that are no longer
// than brief.
func differences(
	observed []view, actions []action, after, brief time.Duration, shown func(view, model.InstanceKey) string,
) []difference {
	changing := changingTimes(actions, after)
	ofService, services := byService(observed)
	var found []difference
	for _, service := range services {
		ofNode, seenNodes := changesByNode(ofService[service])
		for _, key := range listedKeys(ofService[service]) {
			id := instanceID{Service: service, Key: key}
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
	slices.SortStableFunc(found, func(a, b difference) int { return cmp.Compare(a.span.From, b.span.From) })
	return found
}

// contesting returns the viewers that may have differed from another for longer than brief. A service may have hundreds
// of subscribers, which are too many to compare in pairs.
func contesting(viewers []string, stretches map[string][]facts.Stretch, brief time.Duration) []string {
	const few = 8
	if len(viewers) <= few {
		return viewers
	}
	shown := map[string][]span{}
	for _, viewer := range viewers {
		for _, s := range stretches[viewer] {
			if s.Span.Length() > brief {
				shown[s.Shows] = append(shown[s.Shows], s.Span)
			}
		}
	}
	for text, spans := range shown {
		shown[text] = joined(spans)
	}
	long := func(s span) bool { return s.Length() > brief }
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
func describing(key model.InstanceKey, shown func(view, model.InstanceKey) string) func(*view) string {
	var before, now []*model.Instance
	text, known := "", false
	same := func(a, b *model.Instance) bool { return sameInstance(*a, *b) }
	return func(v *view) string {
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
	id instanceID, names [2]string, stretches map[string][]facts.Stretch, changing []span,
) []difference {
	var found []difference
	for a, b := range overlapping(stretches[names[0]], stretches[names[1]]) {
		if a.Shows == b.Shows {
			continue
		}
		one, inOne := a.First.Find(id.Key)
		other, inOther := b.First.Find(id.Key)
		one.Healthy = !one.Healthy
		inHealth := inOne && inOther && sameInstance(one, other)
		for _, piece := range a.Span.Without(changing) {
			allHealthy := a.AllHealthy || b.AllHealthy
			found = append(found, difference{
				id: id, nodes: names, shows: [2]string{a.Shows, b.Shows}, span: piece,
				inHealth: inHealth, protected: inHealth && allHealthy,
			})
		}
	}
	return found
}

// overlapping yields the pairs of stretches that overlap, both cut down to the overlap. a and b must be in order.
func overlapping(a, b []facts.Stretch) iter.Seq2[facts.Stretch, facts.Stretch] {
	return func(yield func(facts.Stretch, facts.Stretch) bool) {
		for i, j := 0, 0; i < len(a) && j < len(b); {
			overlap := span{From: max(a[i].Span.From, b[j].Span.From), To: min(a[i].Span.To, b[j].Span.To)}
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

// changesByNode groups views by node, in the order of their requests, and returns the sorted nodes. Of a series of
// identical lists it keeps the first and the last, which is all that stretchesOf needs.
func changesByNode(views []view) (map[string][]view, []string) {
	ofNode, names := facts.ByNode(views)
	for node, all := range ofNode {
		facts.SortByRequest(all)
		kept, repeats := all[:1], false
		for _, v := range all[1:] {
			last := kept[len(kept)-1].Listed
			equal := sharedList(v.Listed, last) || slices.EqualFunc(v.Listed, last, sameInstance)
			same := !v.Resumes && equal
			if same && repeats {
				kept = kept[:len(kept)-1]
			}
			kept, repeats = append(kept, v), same
		}
		ofNode[node] = kept
	}
	return ofNode, names
}

// sharedList reports whether two lists are one and the same, as are the samples of a push.
func sharedList(a, b []model.Instance) bool {
	if len(a) != len(b) {
		return false
	}
	return len(a) == 0 || &a[0] == &b[0]
}

func sameInstance(a, b model.Instance) bool {
	return a.Key() == b.Key() && a.Weight == b.Weight && a.Healthy == b.Healthy && a.Enabled == b.Enabled &&
		a.Ephemeral == b.Ephemeral && sameMetadata(a.Metadata, b.Metadata)
}

// markGaps sets view.Resumes for each observer's view that follows the last one by more than two usual intervals, so
// that it has missed a round, unless the cluster was calm meanwhile.
func (g *groups) markGaps(views []view) {
	type observer struct {
		place
		client string
	}
	series := map[observer][]*view{}
	for i := range views {
		if v := &views[i]; v.Call == model.Observe && !v.Pushed() {
			o := observer{place{v.Service, v.Node}, v.Client}
			series[o] = append(series[o], v)
		}
	}
	for _, all := range series {
		gaps := make([]time.Duration, len(all)-1)
		for i := range gaps {
			gaps[i] = all[i+1].Asked - all[i].Asked
		}
		slices.Sort(gaps)
		for i, v := range all[1:] {
			gap := span{From: all[i].Asked, To: v.Asked}
			v.Resumes = gap.Length() > 2*percentile(gaps, 50) && !g.calm(gap)
		}
	}
}

// listedKeys returns all instances that any of the views lists, in a fixed order.
func listedKeys(views []view) []model.InstanceKey {
	seen := map[model.InstanceKey]bool{}
	var before []model.Instance
	for _, v := range views {
		for at := 0; at < len(v.Listed) && !sharedList(v.Listed, before); at++ {
			if key := v.Listed[at].Key(); at >= len(before) || before[at].Key() != key {
				seen[key] = true
			}
		}
		before = v.Listed
	}
	return sortedKeys(seen, model.InstanceKey.Compare)
}

// look describes an instance's weight, metadata, health and enabled flag in a view. It returns "" if the instance is
// not listed.
func look(v view, key model.InstanceKey) string {
	instance, listed := v.Find(key)
	if !listed {
		return ""
	}
	texts := []string{model.NewListing([]model.Instance{instance}).Shows(key)}
	if !instance.Healthy {
		texts = append(texts, "unhealthy")
	}
	if !instance.Enabled {
		texts = append(texts, "disabled")
	}
	return strings.Join(texts, " ")
}

// lookAll is like look, for a list of ephemeral instances. It also marks an instance that is persistent or listed
// twice.
func lookAll(v view, key model.InstanceKey) string {
	text, first := look(v, key), v.Next(key, 0)
	if first < len(v.Listed) && !v.Listed[first].Ephemeral {
		text += " persistent"
	}
	if v.Next(key, first+1) < len(v.Listed) {
		text += " twice"
	}
	return text
}

// viewers returns the viewers of a difference, in sorted order.
func (d difference) viewers() pair {
	slices.Sort(d.nodes[:])
	return pair{viewers: d.nodes, service: d.id.Service}
}
