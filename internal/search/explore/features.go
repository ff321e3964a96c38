package explore

import (
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/signature"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/search"
	"muster/model/run"
)

// Feature is a unit of coverage that a run reached, in the form "sort: description". It names no node and no time.
type Feature = search.Feature

// Sorts lists the categories of features, which Feature.Sort returns.
var Sorts = []string{
	search.LogLine, search.EventOrder, search.FaultInState, search.ClientAnswer, search.Assertion,
	search.CodeUnderFaults,
}

// elected is the label of the event that a node logs when it becomes the leader.
const elected = run.EventRaftState + " leader"

// Moment is a time at which a node logged something, or had a goroutine delayed.
type Moment struct {
	At time.Duration `json:"at_ns"`
	// Node is the node's number, from 1.
	Node int `json:"node"`
	// Label is the kind of log line, or the site of the delay.
	Label string `json:"label"`
	// For is the length of the delay.
	For time.Duration `json:"for_ns,omitempty"`
}

// unvaried are the kinds of cases whose load depends on their plan.
var unvaried = []string{runbookCase, modeledCase, applicationCase, tourCase}

// observe sets the features of the entry's run, and the moments at which a fault could be aimed.
func (e *Entry) observe(ended *execution.Execution, in checker.Input) error {
	var events []search.Event
	nodes := in.Run.Nodes()
	for _, node := range nodes {
		lines, err := ended.Logs(node)
		if err != nil {
			return err
		}
		for _, line := range lines {
			label := signature.Label(line)
			events = append(events, search.Event{At: line.T, Machine: node, Label: label, Notable: notable(label)})
		}
	}
	varies := !slices.Contains(unvaried, e.Special)
	injectable := func(event search.Event) bool {
		return varies && event.At >= e.from() && event.At+search.JustAfter < e.Until &&
			!leaving(in.Plan, event.Machine, event.At)
	}
	for _, event := range search.FirstEvents(events, injectable) {
		node := slices.Index(nodes, event.Machine) + 1
		e.Moments = append(e.Moments, Moment{At: event.At, Node: node, Label: event.Label})
	}
	stage := ended.Stage().(*simulated.Stage)
	e.Features = append(search.Features(in, events), newCode(stage, e.Coverage)...)
	slices.Sort(e.Features)
	e.Features, e.Delays = slices.Compact(e.Features), sampleDelays(in, e.from(), e.Until)
	return nil
}

// leaving reports whether a node has been asked to shut down.
func leaving(plan run.Plan, node string, at time.Duration) bool {
	return slices.ContainsFunc(plan.Injections, func(s run.Injection) bool {
		isTerminated := s.Kind.Has(run.Terminates) && at < s.Until
		ends := isTerminated || s.Kind.Has(run.RetiresNodes)
		return ends && s.Skipped == "" && s.At <= at && s.Machines[0] == node
	})
}

// notable reports whether a label is that of a named event, such as raft.state, and not a sentence.
func notable(label string) bool {
	name, _, _ := strings.Cut(label, " ")
	return strings.Contains(name, ".")
}
