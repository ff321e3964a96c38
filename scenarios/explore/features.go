package explore

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/internal/engine/assertions"
	"muster/internal/engine/signature"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// Feature is a unit of coverage that a run reached, in the form "sort: description". It names no node and no time.
type Feature string

// The sorts of features.
const (
	logLine      = "log line"
	eventOrder   = "order of events"
	faultInState = "fault in a state"
	clientAnswer = "answer to a client"
	assertion    = "assertion"
)

// Sorts lists the categories of features.
var Sorts = []string{logLine, eventOrder, faultInState, clientAnswer, assertion}

// Sort returns the feature's category, which is one of Sorts.
func (f Feature) Sort() string {
	sort, _, _ := strings.Cut(string(f), ": ")
	return sort
}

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

// justAfter is how long after an event a fault still counts as coinciding with it.
const justAfter = 100 * time.Millisecond

// reached collects the features of a run.
type reached map[Feature]bool

func (r reached) add(sort, format string, arguments ...any) {
	r[Feature(sort+": "+fmt.Sprintf(format, arguments...))] = true
}

// observe returns a run's features, and for each label the first moment at which a fault could be injected.
func observe(in checker.Input, from, until time.Duration) ([]Feature, []Moment, error) {
	features, first := reached{}, map[string]Moment{}
	for i, node := range in.Run.Nodes() {
		lines, err := in.Folder.ReadLogs(node)
		if err != nil {
			return nil, nil, err
		}
		var events []Moment
		for _, line := range lines {
			m := Moment{At: line.T, Node: i + 1, Label: signature.Label(line)}
			features.add(logLine, "%s", m.Label)
			if known, there := first[m.Label]; m.At >= from && m.At+justAfter < until &&
				(!there || m.At < known.At) && !leaving(in.Plan, node, m.At) {
				first[m.Label] = m
			}
			if notable(m.Label) {
				events = append(events, m)
			}
		}
		features.atNode(node, events, in.Plan)
	}
	features.ofClients(in)
	features.ofAssertions(in.Assertions)
	moments := slices.SortedFunc(maps.Values(first), func(a, b Moment) int { return cmp.Compare(a.Label, b.Label) })
	return slices.Sorted(maps.Keys(features)), moments, nil
}

// leaving reports whether a node has been asked to shut down.
func leaving(plan run.Plan, node string, at time.Duration) bool {
	return slices.ContainsFunc(plan.Strikes, func(s run.Injection) bool {
		ends := s.Kind == run.KindRemoveNode || s.Kind == run.KindReplaceNode ||
			s.Kind == run.KindTerminate && at < s.Until
		return ends && s.Skipped == "" && s.At <= at && s.Machines[0] == node
	})
}

// atNode adds the order of a node's events, and the states that it was in when faults were injected.
func (r reached) atNode(node string, events []Moment, plan run.Plan) {
	for i := 1; i < len(events); i++ {
		r.add(eventOrder, "%s, then %s", events[i-1].Label, events[i].Label)
	}
	for _, injection := range plan.Strikes {
		if !injection.Bit || injection.Ends() || !slices.Contains(injection.Machines, node) {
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
			if injection.At-event.At <= justAfter {
				r.add(faultInState, "%s just after %s", classOf(injection.Kind), event.Label)
			}
		}
		r.add(faultInState, "%s at a %s", injection.Kind, state)
		for _, other := range classesAt(plan, injection.At) {
			r.add(faultInState, "%s at a %s during a %s", classOf(injection.Kind), state, other)
		}
	}
}

// ofClients adds how operations failed under each class of faults.
func (r reached) ofClients(in checker.Input) {
	for _, record := range in.History.Records {
		if record.Phase == model.Fail || record.Phase == model.Unknown {
			for _, class := range classesAt(in.Plan, record.T) {
				r.add(clientAnswer, "%s %s with status %d during a %s", record.Call, record.Phase, record.Status, class)
			}
		}
	}
}

// ofAssertions adds the outcomes of the programs' assertions.
func (r reached) ofAssertions(all []run.Assertion) {
	for _, a := range all {
		r.add(assertion, "%s", assertions.Feature(a))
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
	for _, injection := range plan.Strikes {
		if injection.At < at && at <= injection.Until {
			names = append(names, classOf(injection.Kind))
		}
	}
	return names
}

// notable reports whether a label is that of a named event, such as raft.state, and not a sentence.
func notable(label string) bool {
	name, _, _ := strings.Cut(label, " ")
	return strings.Contains(name, ".")
}
