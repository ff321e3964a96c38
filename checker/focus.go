package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model/run"
)

// incident says where and when something went wrong.
type incident struct {
	// nodes are those that were wrong. It is empty if the evidence names none.
	nodes []string
	// since is the time of the write that was mishandled, or 0. onset is when lists first showed it. at is the time of
	// the evidence.
	since, onset, at time.Duration
}

// focus selects the happenings that a story tells.
type focus struct {
	incidents []incident
	// suspects are the nodes that were wrong in any way.
	suspects []string
	// violated is set if the incidents are violations, and not just harms.
	violated bool
}

// A story tells all happenings of a run if there are at most mostHappenings, or mostWithViolation. Otherwise it tells
// the decisive ones, and adds others up to that number.
const mostHappenings, mostWithViolation = 16, 8

// suspected reports whether a happening involves a node that was wrong.
func (f focus) suspected(h happening) bool { return shareName(h.machines, f.suspects) }

func shareName(some, others []string) bool {
	return slices.ContainsFunc(some, func(name string) bool { return slices.Contains(others, name) })
}

// tell returns the sentences about the clients' machines, and those about the cluster. If only some nodes were wrong,
// the sentences about them come first.
func (f focus) tell(in Input) (clients, cluster []Sentence) {
	everyNode := !slices.ContainsFunc(nodes(in), func(node string) bool { return !slices.Contains(f.suspects, node) })
	all := happeningsOf(in, func(node string) bool { return f.violated || slices.Contains(f.suspects, node) })
	ofClients := func(h happening) bool {
		return len(h.machines) > 0 && !hitsNode(in.Run, run.Injection{Machines: h.machines})
	}
	told := f.choose(all, func(h happening) bool {
		return len(f.suspects) == 0 || everyNode || f.suspected(h) || ofClients(h)
	})
	var rest []Sentence
	var untold []happening
	for i, h := range all {
		switch {
		case !told[i]:
			untold = append(untold, h)
		case ofClients(h):
			h.About = AboutClients
			clients = append(clients, h.Sentence)
		case f.suspected(h) && !everyNode:
			h.About = someOf(f.suspects)
			cluster = append(cluster, h.Sentence)
		default:
			rest = append(rest, h.Sentence)
		}
	}
	if len(untold) > 0 {
		rest = append(rest, summaryOf(untold))
	}
	return clients, append(cluster, rest...)
}

// choose reports which happenings to tell. Beyond the decisive ones, it prefers the relevant ones that are closest to
// an incident.
func (f focus) choose(all []happening, relevant func(happening) bool) []bool {
	most, until := mostHappenings, never
	if f.violated {
		most, until = mostWithViolation, 0
		for _, one := range f.incidents {
			until = max(until, one.at)
		}
	}
	told := make([]bool, len(all))
	for _, one := range f.incidents {
		for _, i := range one.decisive(all) {
			told[i] = true
		}
	}
	room := most
	var others []int
	for i, h := range all {
		if told[i] {
			room--
		} else if len(all) <= most || h.during.from <= until && relevant(h) {
			others = append(others, i)
		}
	}
	slices.SortStableFunc(others, func(a, b int) int { return cmp.Compare(f.distance(all[a]), f.distance(all[b])) })
	for _, i := range others[:min(len(others), max(room, 0))] {
		told[i] = true
	}
	if first := slices.Index(told, false); first >= 0 && !slices.Contains(told[first+1:], false) {
		told[first] = true // a summary of one would be no shorter
	}
	return told
}

// distance returns how far a happening is from the onset of the nearest incident.
func (f focus) distance(h happening) time.Duration {
	nearest := never
	for _, one := range f.incidents {
		nearest = min(nearest, (one.onset - h.T).Abs())
	}
	return nearest
}

// decisive returns the indices of the happenings that may explain an incident. These are the faults that were in force
// at the write or at the onset. For each class of happenings on the wrong node, they are also the first after the
// write, and the last before the onset and before the evidence.
func (one incident) decisive(all []happening) (found []int) {
	first, beforeOnset, last := map[string]int{}, map[string]int{}, map[string]int{}
	for i, h := range all {
		if one.since > 0 && h.during.holds(one.since) || h.during.holds(one.onset) {
			found = append(found, i)
		}
		if !h.during.overlaps(span{one.since, one.at}) || len(one.nodes) > 0 && !shareName(h.machines, one.nodes) {
			continue
		}
		if _, again := first[h.class]; !again && one.since > 0 {
			first[h.class] = i
		}
		if last[h.class] = i; h.during.from <= one.onset {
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

// summaryOf counts happenings by class. They must be in order.
func summaryOf(untold []happening) Sentence {
	of, classes := grouped(untold, func(h happening) string { return h.class }, strings.Compare)
	var parts, texts []string
	for _, class := range classes {
		var machines []string
		for _, h := range of[class] {
			machines = append(machines, h.machines...)
		}
		part := counted(len(of[class]), class)
		if len(machines) > 0 {
			part += " (" + someOf(machines) + ")"
		}
		parts = append(parts, part)
	}
	for _, h := range untold {
		texts = append(texts, h.Text)
	}
	during := span{untold[0].T, untold[len(untold)-1].T}
	text := fmt.Sprintf("The timeline also has, %s: %s.", amid(during), strings.Join(parts, ", "))
	return sentence(during.from, "", Clause{text, strings.Join(texts, " ")})
}
