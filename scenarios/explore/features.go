package explore

import (
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/internal/engine/search"
	"muster/internal/engine/signature"
	"muster/model/run"
	"muster/scenarios"
)

// Feature is a unit of coverage that a run reached, in the form "sort: description". It names no node and no time.
type Feature = search.Feature

// Sorts lists the categories of features, which Feature.Sort returns.
var Sorts = []string{search.LogLine, search.EventOrder, search.FaultInState, search.ClientAnswer, search.Assertion}

// elected is the label of the event that a node logs when it becomes the leader.
const elected = run.EventRaftState + " leader"

// Moment is a time at which a node logged something, or one of its goroutines was delayed.
type Moment struct {
	At time.Duration `json:"at_ns"`
	// Node is the node's number, from 1.
	Node int `json:"node"`
	// Label is the kind of log line, or the site of the delay.
	Label string `json:"label"`
	// For is the length of the delay.
	For time.Duration `json:"for_ns,omitempty"`
}

// observe returns a run's features, and for each label the first moment at which a fault could be injected.
func observe(
	ended *scenarios.Execution, in checker.Input, from, until time.Duration,
) (features []Feature, moments []Moment, err error) {
	var events []search.Event
	nodes := in.Run.Nodes()
	for _, node := range nodes {
		lines, err := ended.Logs(node)
		if err != nil {
			return nil, nil, err
		}
		for _, line := range lines {
			label := signature.Label(line)
			events = append(events, search.Event{At: line.T, Machine: node, Label: label, Notable: notable(label)})
		}
	}
	for _, e := range search.FirstEvents(events, func(e search.Event) bool {
		return e.At >= from && e.At+search.JustAfter < until && !leaving(in.Plan, e.Machine, e.At)
	}) {
		moments = append(moments, Moment{At: e.At, Node: slices.Index(nodes, e.Machine) + 1, Label: e.Label})
	}
	return search.Features(in, events), moments, nil
}

// leaving reports whether a node has been asked to shut down.
func leaving(plan run.Plan, node string, at time.Duration) bool {
	return slices.ContainsFunc(plan.Strikes, func(s run.Injection) bool {
		ends := s.Kind == run.KindRemoveNode || s.Kind == run.KindReplaceNode ||
			s.Kind == run.KindTerminate && at < s.Until
		return ends && s.Skipped == "" && s.At <= at && s.Machines[0] == node
	})
}

// notable reports whether a label is that of a named event, such as raft.state, and not a sentence.
func notable(label string) bool {
	name, _, _ := strings.Cut(label, " ")
	return strings.Contains(name, ".")
}
