package checker

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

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
	// protected is true if only the health differs, and one node listed all instances of the service as healthy.
	protected bool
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
		T: d.span.from, Node: d.nodes[1], Service: &d.id.service, Instance: d.id.key.String(),
		Text: fmt.Sprintf("%s: %s, but %s, from %s to %s",
			d.id.key, says(0), says(1), seconds(d.span.from), seconds(d.span.to)),
	}
}

// stretch is a period in which a node was observed to list an instance unchanged.
type stretch struct {
	shows string
	span  span
	// first is its first view. allHealthy is true if none of its views lists an unhealthy instance.
	first      *view
	allHealthy bool
}

// differences returns the periods in which two nodes certainly disagreed on what shown returns for an instance. It
// excludes the spans of writes to the instance, each extended by after.
func differences(
	observed []view, actions []action, after time.Duration, shown func(view, model.InstanceKey) string,
) []difference {
	changing := changingTimes(actions, after)
	ofService, services := byService(observed)
	var found []difference
	for _, service := range services {
		ofNode, seenNodes := changesByNode(ofService[service])
		for _, key := range listedKeys(ofService[service]) {
			id := instanceID{service, key}
			stretches := map[string][]stretch{}
			for _, node := range seenNodes {
				stretches[node] = stretchesOf(ofNode[node], describing(key, shown))
			}
			for i, a := range seenNodes {
				for _, b := range seenNodes[i+1:] {
					found = append(found, pairDifferences(id, [2]string{a, b}, stretches, changing[id])...)
				}
			}
		}
	}
	slices.SortStableFunc(found, func(a, b difference) int { return cmp.Compare(a.span.from, b.span.from) })
	return found
}

// describing binds shown to one instance and caches the result while consecutive views agree on it.
func describing(key model.InstanceKey, shown func(view, model.InstanceKey) string) func(*view) string {
	var before *view
	text := ""
	return func(v *view) string {
		if before == nil || !listedIdentically(before, v, key) {
			text = shown(*v, key)
		}
		before = v
		return text
	}
}

// listedIdentically reports whether two views list an instance identically.
func listedIdentically(a, b *view, key model.InstanceKey) bool {
	for i, j := 0, 0; ; i, j = i+1, j+1 {
		i, j = a.next(key, i), b.next(key, j)
		if i == len(a.listed) || j == len(b.listed) {
			return i == len(a.listed) && j == len(b.listed)
		}
		if !sameInstance(a.listed[i], b.listed[j]) {
			return false
		}
	}
}

// pairDifferences compares the stretches of two nodes for one instance.
func pairDifferences(id instanceID, names [2]string, stretches map[string][]stretch, changing []span) []difference {
	var found []difference
	for a, b := range overlapping(stretches[names[0]], stretches[names[1]]) {
		if a.shows == b.shows {
			continue
		}
		one, inOne := a.first.find(id.key)
		other, inOther := b.first.find(id.key)
		one.Healthy = !one.Healthy
		protected := (a.allHealthy || b.allHealthy) && inOne && inOther && sameInstance(one, other)
		for _, piece := range a.span.without(changing) {
			found = append(found, difference{
				id: id, nodes: names, shows: [2]string{a.shows, b.shows}, span: piece, protected: protected,
			})
		}
	}
	return found
}

// overlapping yields the pairs of stretches that overlap, both cut down to the overlap. a and b must be in order.
func overlapping(a, b []stretch) iter.Seq2[stretch, stretch] {
	return func(yield func(stretch, stretch) bool) {
		for i, j := 0, 0; i < len(a) && j < len(b); {
			overlap := span{max(a[i].span.from, b[j].span.from), min(a[i].span.to, b[j].span.to)}
			one, other := a[i], b[j]
			if one.span, other.span = overlap, overlap; overlap.length() > 0 && !yield(one, other) {
				return
			}
			if a[i].span.to < b[j].span.to {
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
	ofNode, names := byNode(views)
	for node, all := range ofNode {
		sortByRequest(all)
		kept, repeats := all[:1], false
		for _, v := range all[1:] {
			same := !v.resumes && slices.EqualFunc(v.listed, kept[len(kept)-1].listed, sameInstance)
			if same && repeats {
				kept = kept[:len(kept)-1]
			}
			kept, repeats = append(kept, v), same
		}
		ofNode[node] = kept
	}
	return ofNode, names
}

func sortByRequest(views []view) {
	slices.SortStableFunc(views, func(a, b view) int { return cmp.Compare(a.asked, b.asked) })
}

func sameInstance(a, b model.Instance) bool {
	return a.Key() == b.Key() && a.Weight == b.Weight && a.Healthy == b.Healthy && a.Enabled == b.Enabled &&
		a.Ephemeral == b.Ephemeral && sameMetadata(a.Metadata, b.Metadata)
}

// stretchesOf merges consecutive views of a node that show the same. They must be in the order of their requests. A
// stretch runs from the first view's answer to the last view's request.
func stretchesOf(views []view, shown func(*view) string) []stretch {
	var all []stretch
	for i := range views {
		v := &views[i]
		shows := shown(v)
		allHealthy := !slices.ContainsFunc(v.listed, func(i model.Instance) bool { return !i.Healthy })
		if n := len(all); n > 0 && all[n-1].shows == shows && !v.resumes {
			all[n-1].span.to, all[n-1].allHealthy = max(all[n-1].span.to, v.asked), all[n-1].allHealthy && allHealthy
			continue
		}
		all = append(all, stretch{shows, span{v.answered, v.asked}, v, allHealthy})
	}
	return all
}

// markGaps sets view.resumes for each observer's view that follows the last one by more than twice the
// median interval and a second, unless the cluster was calm meanwhile.
func (g *groups) markGaps(views []view) {
	type observer struct {
		place
		client string
	}
	gaps, last := map[observer][]time.Duration{}, map[observer]time.Duration{}
	lengths := make([]time.Duration, len(views))
	for i, v := range views {
		if o := (observer{place{v.service, v.node}, v.client}); v.call == model.Observe {
			if before, seen := last[o]; seen {
				lengths[i], gaps[o] = v.asked-before, append(gaps[o], v.asked-before)
			}
			last[o] = v.asked
		}
	}
	for _, all := range gaps {
		slices.Sort(all)
	}
	for i, v := range views {
		views[i].resumes = lengths[i] > 0 && !g.calm(span{v.asked - lengths[i], v.asked}) &&
			lengths[i] > 2*percentile(gaps[observer{place{v.service, v.node}, v.client}], 50)+time.Second
	}
}

// listedKeys returns all instances that any of the views lists, in a fixed order.
func listedKeys(views []view) []model.InstanceKey {
	seen := map[model.InstanceKey]bool{}
	for _, v := range views {
		for _, instance := range v.listed {
			seen[instance.Key()] = true
		}
	}
	return sortedKeys(seen, model.InstanceKey.Compare)
}

// look describes an instance's weight, metadata, health and enabled flag in a view. It returns "" if the instance is
// not listed.
func look(v view, key model.InstanceKey) string {
	instance, listed := v.find(key)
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
	text, first := look(v, key), v.next(key, 0)
	if first < len(v.listed) && !v.listed[first].Ephemeral {
		text += " persistent"
	}
	if v.next(key, first+1) < len(v.listed) {
		text += " twice"
	}
	return text
}
