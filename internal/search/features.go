package search

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/internal/runner/assertions"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// Feature is a unit of coverage that a run reached, in the form "sort: description". It names no machine and no time.
type Feature string

// The sorts of features.
const (
	LogLine      = "log line"
	EventOrder   = "order of events"
	FaultInState = "fault in a state"
	ClientAnswer = "answer to a client"
	Assertion    = "assertion"
	// CodeUnderFaults is a line that the search first reached after a fault.
	CodeUnderFaults = "code under faults"
)

// Sort returns the feature's category, such as "log line".
func (f Feature) Sort() string {
	sort, _, _ := strings.Cut(string(f), ": ")
	return sort
}

// Event is something that a machine reported, such as a line of its log.
type Event struct {
	At time.Duration
	// Label is shared by the events of one kind.
	Machine, Label string
	// Notable is true if the event's order and its closeness to faults are features too.
	Notable bool
}

// Feature returns the feature of each run that has an event with the label.
func (e Event) Feature() Feature { return Feature(LogLine + ": " + e.Label) }

// JustAfter is how long after an event a fault still counts as coinciding with it.
const JustAfter = 100 * time.Millisecond

// reached collects the features of a run.
type reached map[Feature]bool

func (r reached) add(sort, format string, arguments ...any) {
	r[Feature(sort+": "+fmt.Sprintf(format, arguments...))] = true
}

// Features returns the features of a run, in order. The events of each machine must be in order of time.
func Features(in checker.Input, events []Event) []Feature {
	features, notable := reached{}, map[string][]Event{}
	for _, e := range events {
		features[e.Feature()] = true
		if e.Notable {
			notable[e.Machine] = append(notable[e.Machine], e)
		}
	}
	for _, events := range notable {
		for i := 1; i < len(events); i++ {
			features.add(EventOrder, "%s, then %s", events[i-1].Label, events[i].Label)
		}
	}
	for _, node := range in.Run.Nodes() {
		features.ofFaults(node, notable[node], in.Plan)
	}
	features.ofClients(in)
	for _, a := range in.Assertions {
		features.add(Assertion, "%s", assertions.Feature(a))
	}
	return slices.Sorted(maps.Keys(features))
}

// FirstEvents returns, for each label, the first event at which a fault could be injected. They are sorted by label.
func FirstEvents(events []Event, injectable func(Event) bool) []Event {
	first := map[string]Event{}
	for _, e := range events {
		if known, seen := first[e.Label]; (!seen || e.At < known.At) && injectable(e) {
			first[e.Label] = e
		}
	}
	return slices.SortedFunc(maps.Values(first), func(a, b Event) int { return cmp.Compare(a.Label, b.Label) })
}

// ofFaults adds the states that a node was in when faults were injected.
func (r reached) ofFaults(node string, events []Event, plan run.Plan) {
	for _, injection := range plan.Injections {
		if !injection.HadEffect || injection.Ends() || !slices.Contains(injection.Machines, node) {
			continue
		}
		state := "node"
		for _, event := range events {
			if event.At > injection.At {
				break
			}
			if now, changed := strings.CutPrefix(event.Label, run.EventRaftState+" "); changed {
				state = now
			}
			if injection.At-event.At <= JustAfter {
				r.add(FaultInState, "%s just after %s", classOf(injection.Kind), event.Label)
			}
		}
		r.add(FaultInState, "%s at a %s", injection.Kind, state)
		for _, other := range classesAt(plan, injection.At) {
			r.add(FaultInState, "%s at a %s during a %s", classOf(injection.Kind), state, other)
		}
	}
}

// ofClients adds how operations failed under each class of faults.
func (r reached) ofClients(in checker.Input) {
	for _, record := range in.History.Records {
		if record.Phase == model.Fail || record.Phase == model.Unknown {
			for _, class := range classesAt(in.Plan, record.T) {
				r.add(ClientAnswer, "%s %s with status %d during a %s", record.Call, record.Phase, record.Status, class)
			}
		}
	}
}

// classOf is like scenarios.ClassOf, and also has a name for preemption.
func classOf(kind run.Kind) string {
	if kind == run.KindPreempt {
		return "preemption"
	}
	return scenarios.ClassOf(kind)
}

// classesAt returns the classes of the faults that were in force just before a time.
func classesAt(plan run.Plan, at time.Duration) []string {
	var names []string
	for _, injection := range plan.Injections {
		if injection.At < at && at <= injection.Until {
			names = append(names, classOf(injection.Kind))
		}
	}
	return names
}
