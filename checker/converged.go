package checker

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"muster/model"
)

// convergence judges whether all nodes list the same ephemeral instances once Bounds.Converge has passed since the last
// fault. Views may still differ for Bounds.Sync after an operation on an instance, or after a change such as an expiry.
func convergence(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: Converged, Guarantee: fmt.Sprintf(
		"From %s after the last fault, all nodes list the same ephemeral instances, and a change reaches all of them "+
			"within %s.",
		bound(in.Bounds.Converge), bound(in.Bounds.Sync))}
	times := timesOf(in)
	ephemeral := in.record(true)
	observed := slices.DeleteFunc(ephemeral.observed(), func(v view) bool { return v.asked < times.healed })
	if why := unobserved(in, observed, times.settled); why.exists() {
		return verdict.undecidedBy(why)
	}
	instances, listed := compared(in, observed, ephemeral.actions, times.settled)
	lasting := slices.DeleteFunc(differences(observed, ephemeral.actions, 0, lookAll), func(d difference) bool {
		return d.span.to <= times.settled || d.span.length() <= in.Bounds.Sync
	})
	for _, d := range oddOneLast(lasting) {
		evidence := d.evidence()
		evidence.T = max(evidence.T, times.settled) // until then a correct registry may differ, too
		verdict.Evidence = append(verdict.Evidence, evidence)
	}
	switch {
	case len(verdict.Evidence) > 0:
		return verdict.violated(CauseDiverged, "nodes disagree for longer than %s although no fault is active, in %s",
			in.Bounds.Sync, counted(len(verdict.Evidence), "case"))
	case instances == 0 && unsettled(in).exists():
		return verdict.undecidedBy(unsettled(in))
	case listed == 0:
		return verdict.undecided(CauseNothingToJudge,
			"no node listed any ephemeral instance after %s", seconds(times.healed))
	case instances == 0:
		return verdict.undecided(CauseNothingToJudge,
			"nothing can be compared: of %s listed, none went unchanged for more than %s while all nodes were "+
				"observed after %s",
			counted(listed, "instance"), in.Bounds.Sync, seconds(times.settled))
	case times.healed == 0:
		return verdict.holds("%s listed identically by "+
			"%s", counted(instances, "instance"), counted(len(survivors(in)), "node"))
	}
	if len(times.dead) > 0 {
		return verdict.holds("%s listed identically by the survivors, %s", counted(instances, "instance"),
			listOf(survivors(in)))
	}
	return verdict.holds("%s listed identically by %s, starting %s after the last fault",
		counted(instances, "instance"), counted(len(survivors(in)), "node"),
		seconds(in.convergedAt(observed, times)-times.healed))
}

// convergedAt returns when the views converged after the last fault, ignoring changes younger than Bounds.Sync.
// observed must start at the end of that fault.
func (in Input) convergedAt(observed []view, t times) time.Duration {
	if in = in.indexed(); in.index.converged == 0 {
		in.index.converged = t.healed
		for _, d := range differences(observed, in.record(true).actions, in.Bounds.Sync, look) {
			if d.span.from <= t.settled || d.span.length() > in.Bounds.Sync {
				in.index.converged = max(in.index.converged, d.span.to)
			}
		}
	}
	return in.index.converged
}

// compared counts the listed instances, and those among them that can be compared after from. That requires observing
// all nodes for longer than Bounds.Sync with no operation on the instance in flight. An instance that is written more
// often could differ everywhere unnoticed.
func compared(in Input, observed []view, actions []action, from time.Duration) (instances, listed int) {
	changing := changingTimes(actions, 0)
	ofService, services := byService(observed)
	for _, service := range services {
		common := span{from, never}
		ofNode, _ := byNode(ofService[service])
		for _, node := range survivors(in) {
			first, last := never, time.Duration(0)
			for _, v := range ofNode[node] {
				first, last = min(first, v.answered), max(last, v.asked)
			}
			common = span{max(common.from, first), min(common.to, last)}
		}
		for _, key := range listedKeys(ofService[service]) {
			listed++
			if slices.ContainsFunc(common.without(changing[instanceID{service, key}]), func(s span) bool {
				return s.length() > in.Bounds.Sync
			}) {
				instances++
			}
		}
	}
	return instances, listed
}

// changingTimes returns, for each instance, the merged spans of its writes, each extended by after.
func changingTimes(actions []action, after time.Duration) map[instanceID][]span {
	changing := map[instanceID][]span{}
	for _, a := range actions {
		if a.call != model.Beat {
			changing[a.id] = append(changing[a.id], span{a.invoked, a.returned + after})
		}
	}
	for id, spans := range changing {
		changing[id] = joined(spans)
	}
	return changing
}

// unobserved explains which node was observed too little since from. There is no doubt if every node listed every
// observed service at least twice. A single list cannot show lasting agreement.
func unobserved(in Input, observed []view, from time.Duration) doubt {
	looks := map[place]int{}
	services := map[model.Service]bool{}
	for _, v := range observed {
		if v.asked >= from {
			looks[place{v.service, v.node}]++
			services[v.service] = true
		}
	}
	if len(nodes(in)) == 0 {
		return doubtf(CauseUnobserved, "the run names no nodes")
	}
	if len(services) == 0 {
		return cmp.Or(unsettled(in),
			doubtf(CauseUnobserved, "no observer listed a relevant service after %s", seconds(from)))
	}
	for _, service := range sortedKeys(services, model.Service.Compare) {
		for _, node := range survivors(in) {
			if n := looks[place{service, node}]; n < 2 {
				return cmp.Or(unsettled(in), doubtf(CauseUnobserved,
					"%s listed %s to its observer %s after %s; at least 2 lists are needed",
					node, service, counted(n, "time"), seconds(from)))
			}
		}
	}
	return doubt{}
}

// difference is a period in which two nodes listed an instance differently.
type difference struct {
	id    instanceID
	nodes [2]string
	shows [2]string
	// span excludes the times at which a write of the instance was in flight.
	span span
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
		for _, piece := range a.span.without(changing) {
			found = append(found, difference{id: id, nodes: names, shows: [2]string{a.shows, b.shows}, span: piece})
		}
	}
	return found
}

// overlapping yields the pairs of stretches that overlap, both cut down to the overlap. a and b must be in order.
func overlapping(a, b []stretch) iter.Seq2[stretch, stretch] {
	return func(yield func(stretch, stretch) bool) {
		for i, j := 0, 0; i < len(a) && j < len(b); {
			overlap := span{max(a[i].span.from, b[j].span.from), min(a[i].span.to, b[j].span.to)}
			if overlap.length() > 0 && !yield(stretch{a[i].shows, overlap}, stretch{b[j].shows, overlap}) {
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
			same := slices.EqualFunc(v.listed, kept[len(kept)-1].listed, sameInstance)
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
		if n := len(all); n > 0 && all[n-1].shows == shows {
			all[n-1].span.to = max(all[n-1].span.to, v.asked)
			continue
		}
		all = append(all, stretch{shows, span{v.answered, v.asked}})
	}
	return all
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
