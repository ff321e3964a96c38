package execution

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"muster/checker/applications"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// applicationWatch turns what applications and their observers print into records of the history. It is plain data,
// and part of a Recorder.
type applicationWatch struct {
	// Applications have their defaults.
	Applications model.Applications
	Machines     []run.Machine
	State        applications.State
	// Entries are the service's entries in the last answer of a node. Others are the services or keys that a node had
	// instead.
	Entries, Others []string
	// Output holds the last lines of each application that are not indented. ListErrors says why the last poll of a
	// consumer's URL failed.
	Output     map[string][]string
	ListErrors map[string]string
	// Processes has the applications that have been started, and Responses the consumers among them.
	Processes map[string]process
	Responses map[string]responses
	// Latest is the time of the last record.
	Latest time.Duration
}

// keptLines is how many lines of an application's output an error quotes, and keptLength how much of each.
const keptLines, keptLength = 3, 200

func (w applicationWatch) clone() applicationWatch {
	w.State, w.Output, w.ListErrors = w.State.Clone(), maps.Clone(w.Output), maps.Clone(w.ListErrors)
	w.Processes = maps.Clone(w.Processes)
	w.Responses = maps.Clone(w.Responses)
	return w
}

// follow takes note of the next record of the history.
func (w *applicationWatch) follow(r model.Record) {
	w.State.Apply(r)
	w.Latest = r.T
	if w.roleOf(r.Client) != "" {
		w.followProcess(r)
		w.followRequests(r)
	}
}

// roleOf returns the run.Machine.Role of an application, or "" for any other machine.
func (w *applicationWatch) roleOf(machine string) string {
	if at := slices.IndexFunc(w.Machines, func(m run.Machine) bool { return m.Name == machine }); at >= 0 {
		return w.Machines[at].Role
	}
	return ""
}

// event returns an event of an application or a node.
func (w *applicationWatch) event(at time.Duration, machine string, call model.Call) model.Record {
	return model.Record{T: at, Client: machine, Phase: model.Event, Call: call, Service: w.Applications.Scoped()}
}

// stopped returns the event of an application that stops for a cause.
func (w *applicationWatch) stopped(at time.Duration, machine, cause string) model.Record {
	event := w.event(at, machine, model.ProgramStopped)
	event.Names = []string{cause}
	return event
}

// providersIn returns the providers that some texts mention.
func (w *applicationWatch) providersIn(texts ...string) []string {
	return applications.Named(strings.Join(texts, "\n"), w.Applications.Service, w.Machines)
}

// printed notes a line of an application, whose text without secrets is shown. It returns a record if the line holds a
// consumer's list.
func (w *applicationWatch) printed(machine string, line run.LogLine, shown string) (_ model.Record, found bool) {
	earlier := w.Output[machine]
	isStackFrame := len(earlier) > 0 && strings.TrimLeft(line.Text, " \t") != line.Text
	if strings.TrimSpace(line.Text) != "" && !isStackFrame {
		w.Output[machine] = append(slices.Clone(earlier[max(0, len(earlier)-keptLines+1):]),
			words.Elided(strings.ToValidUTF8(shown, "\uFFFD"), keptLength))
	}
	if !w.Applications.ShowsList() {
		return model.Record{}, false
	}
	_, list, found := strings.Cut(line.Text, w.Applications.List)
	record := w.event(line.T, machine, model.ConsumerListed)
	record.Names = w.providersIn(list)
	record.Entries = applications.EntriesIn(list, w.Applications.Service, w.Machines)
	return record, found && w.roleOf(machine) == run.RoleConsumer && w.Applications.ListURL("") == ""
}

// observed rewrites a record of the workload for the history, and reports whether it belongs there. Observers print
// texts in place of providers, and do not know which nodes run.
func (w *applicationWatch) observed(r model.Record, runs func(node string) bool) (_ model.Record, belongs bool) {
	switch r.Call {
	case model.NodeListed:
		if !runs(r.Node) {
			_, polled := w.State.Nodes[r.Node]
			return w.event(r.T, r.Node, model.ProgramStopped), polled
		}
		if r.Error == "" {
			w.Entries = r.Names
		}
		r.Entries = applications.EntriesOfNode(r.Names, w.Applications.Service, w.Machines)
		r.Names = w.providersIn(r.Names...)
	case model.ConsumerListed:
		w.ListErrors[r.Client] = r.Error
		r.Entries = applications.EntriesIn(strings.Join(r.Names, "\n"), w.Applications.Service, w.Machines)
		r.Names = w.providersIn(r.Names...)
		held, started := w.State.Consumers[r.Client]
		isNew := !held.HasList || !reflect.DeepEqual(held.Entries, r.Entries)
		return r, r.Error == "" && started && !held.Stopped && isNew
	case model.Requested:
		consumer := w.Processes[r.Client]
		shouldRun := consumer.State == processRunning || consumer.State == processBackingOff
		return r, shouldRun && r.T-r.Took >= consumer.Deployed
	}
	return r, true
}

// logged notes what a workload has found in place of the service.
func (w *applicationWatch) logged(event run.NodeEvent) {
	if event.Name != run.EventOtherEntries {
		return
	}
	names, _ := event.Attributes["names"].([]any)
	w.Others = nil
	for _, name := range names {
		if text, isText := name.(string); isText {
			w.Others = append(w.Others, text)
		}
	}
}

// eventsOf returns the events that a step causes at the applications among its targets.
func (w *applicationWatch) eventsOf(injection Injection, at time.Duration) (events []model.Record) {
	for _, machine := range injection.Machines {
		switch role := w.roleOf(machine); {
		case role == "", injection.Kind.Has(run.Resumes) && w.Processes[machine].State == processStopped:
		case injection.Kind.Has(run.Boots) && role == run.RoleProvider:
			events = append(events, w.event(at, machine, model.ProviderStarted))
		case injection.Kind.Has(run.Boots):
			events = append(events, w.event(at, machine, model.ConsumerStarted))
		case injection.Kind.Has(run.Pauses):
			events = append(events, w.event(at, machine, model.ProgramPaused))
		case injection.Kind.Has(run.Resumes):
			events = append(events, w.event(at, machine, model.ProgramResumed))
		case injection.Kind.Stops():
			events = append(events, w.stopped(at, machine, string(injection.Kind)))
		}
	}
	return events
}
