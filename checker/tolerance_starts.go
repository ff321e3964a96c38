package checker

import (
	"slices"
	"time"

	"muster/model"
)

// starts says when the nodes have shown that their start is complete.
type starts struct {
	*groups
	// served holds when each run of a node first served a request.
	served map[nodeRun]time.Duration
}

// nodeRun identifies a run of a node by the epoch of its start.
type nodeRun struct{ node, epoch int }

func startsOf(in Input) starts {
	s := starts{groupsOf(in), map[nodeRun]time.Duration{}}
	for _, o := range in.operations() {
		if node, known := s.numbers[nodeOf(o)]; known && o.Completed.Phase == model.OK {
			of := s.runOf(node, o.Invoked.T)
			if first, found := s.served[of]; !found || o.Completed.T < first {
				s.served[of] = o.Completed.T
			}
		}
	}
	return s
}

func (s starts) runOf(node int, at time.Duration) nodeRun {
	i := s.at(at)
	for i > 0 && !s.epochs[i].started.has(node) {
		i--
	}
	return nodeRun{node, i}
}

// unserved returns the nodes that a request may need, and that have served none since their start.
func (s starts) unserved(o *model.Operation) (waiting nodeSet) {
	node, known := s.numbers[nodeOf(o)]
	if !known {
		return waiting
	}
	involved := setOf(node)
	if o.Invoked.Instance != nil { // a write may be forwarded
		involved = involved.union(s.epochs[s.at(o.Invoked.T)].forwardedFrom(involved))
	}
	for node := range involved.all() {
		first, found := s.served[s.runOf(node, o.Invoked.T)]
		waiting.set(node, !found || o.Invoked.T < first)
	}
	return waiting
}

// startsOnFaultyDisks returns the rule of StartNeedsDisk, or none if no disk is ever faulty.
func startsOnFaultyDisks(in Input) []excuse[*model.Operation] {
	if !slices.ContainsFunc(groupsOf(in).epochs, func(e epoch) bool { return !e.faulty.empty() }) {
		return nil
	}
	s := startsOf(in)
	when := "its node has served no request since its start, and its disk is faulty or was lately"
	return []excuse[*model.Operation]{{StartNeedsDisk, when, func(o *model.Operation) bool {
		node, known := s.numbers[nodeOf(o)]
		return known && s.epochs[s.at(o.Invoked.T)].faulty.has(node) && s.unserved(o).has(node)
	}}}
}
