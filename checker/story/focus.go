package story

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/model/run"
	"muster/model/words"
)

// incident says where and when something went wrong.
type incident struct {
	// nodes are the nodes or applications that were wrong. It is empty if the evidence names none.
	nodes []string
	// since is the time of the write that was mishandled, or 0. onset is when lists first showed it. at is the time of
	// the evidence.
	since, onset, at time.Duration
	// violation is false for a mere harm. blamed is set if it is known who is at fault.
	violation, blamed bool
}

// focus selects the events that a story describes.
type focus struct {
	incidents []incident
	// suspects are the nodes that were wrong in any way.
	suspects []string
	// violated is set if the incidents are violations, and not just harms.
	violated bool
}

// A story describes all events of a run if there are at most maxEvents, or maxWithViolation. Otherwise it describes
// the decisive events, and adds other events up to that number.
const maxEvents, maxWithViolation = 16, 8

// suspected reports whether an event involves a node that was wrong.
func (f focus) suspected(h event) bool { return shareName(h.machines, f.suspects) }

func shareName(some, others []string) bool {
	return slices.ContainsFunc(some, func(name string) bool { return slices.Contains(others, name) })
}

// describe returns the sentences about a run's events. If only some nodes were wrong, those about them come first.
func (f focus) describe(in Input, all []event) (cluster []Sentence) {
	everyNode := !slices.ContainsFunc(in.Members, func(node string) bool { return !slices.Contains(f.suspects, node) })
	ofClients := func(h event) bool {
		return len(h.machines) > 0 && !facts.HitsNode(in.Run, run.Injection{Machines: h.machines})
	}
	chosen := f.choose(all, func(h event) bool {
		return len(f.suspects) == 0 || everyNode || f.suspected(h) || ofClients(h)
	})
	var rest []Sentence
	var omitted []event
	for i, h := range all {
		switch {
		case !chosen[i]:
			omitted = append(omitted, h)
		case f.suspected(h) && !everyNode:
			h.About = words.SomeOf(f.suspects)
			cluster = append(cluster, h.Sentence)
		default:
			rest = append(rest, h.Sentence)
		}
	}
	if len(omitted) > 0 {
		rest = append(rest, countEvents(omitted))
	}
	return append(cluster, rest...)
}

// choose reports which events to describe. Beyond the decisive events, it prefers the relevant events that are closest
// to an incident.
func (f focus) choose(all []event, relevant func(event) bool) []bool {
	maximum, until := maxEvents, facts.Never
	if f.violated {
		maximum, until = maxWithViolation, 0
		for _, one := range f.incidents {
			until = max(until, one.at)
		}
	}
	chosen := make([]bool, len(all))
	for _, one := range f.incidents {
		for _, i := range one.decisive(all) {
			chosen[i] = true
		}
	}
	room := maximum
	var others []int
	for i, h := range all {
		if chosen[i] {
			room--
		} else if len(all) <= maximum || h.during.From <= until && relevant(h) {
			others = append(others, i)
		}
	}
	slices.SortStableFunc(others, func(a, b int) int { return cmp.Compare(f.distance(all[a]), f.distance(all[b])) })
	for _, i := range others[:min(len(others), max(room, 0))] {
		chosen[i] = true
	}
	if first := slices.Index(chosen, false); first >= 0 && !slices.Contains(chosen[first+1:], false) {
		chosen[first] = true // a summary of one would be no shorter
	}
	return chosen
}

// distance returns how far an event is from the onset of the nearest incident.
func (f focus) distance(h event) time.Duration {
	nearest := facts.Never
	for _, one := range f.incidents {
		nearest = min(nearest, (one.onset - h.T).Abs())
	}
	return nearest
}

// decisive returns the indices of the events that may explain an incident. These are the faults that were in force
// at the write or at the onset. For each class of events on the wrong node, they are also the first after the
// write, and the last before the onset and before the evidence.
func (one incident) decisive(all []event) (found []int) {
	first, beforeOnset, last := map[string]int{}, map[string]int{}, map[string]int{}
	for i, h := range all {
		if one.since > 0 && h.during.Holds(one.since) || h.during.Holds(one.onset) {
			found = append(found, i)
		}
		if !h.during.Overlaps(span{From: one.since, To: one.at}) ||
			len(one.nodes) > 0 && !shareName(h.machines, one.nodes) {
			continue
		}
		if _, again := first[h.class]; !again && one.since > 0 {
			first[h.class] = i
		}
		last[h.class] = i
		if h.during.From <= one.onset {
			beforeOnset[h.class] = i
		}
	}
	for _, byClass := range []map[string]int{first, beforeOnset, last} {
		for _, i := range byClass {
			found = append(found, i)
		}
	}
	return found
}

// countEvents counts events by class. They must be in order.
func countEvents(omitted []event) Sentence {
	of, classes := facts.Grouped(omitted, func(h event) string { return h.class }, strings.Compare)
	counts := claim.Omitted{During: span{From: omitted[0].T, To: omitted[len(omitted)-1].T}}
	for _, class := range classes {
		var machines []string
		for _, h := range of[class] {
			machines = append(machines, h.machines...)
		}
		count := claim.EventCount{Class: class, Count: len(of[class]), Machines: machines}
		counts.Classes = append(counts.Classes, count)
	}
	var texts []string
	for _, h := range omitted {
		texts = append(texts, h.Text)
	}
	return sentence(counts.During.From, "", stating(counts, strings.Join(texts, " ")))
}
