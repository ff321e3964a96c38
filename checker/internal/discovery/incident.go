package discovery

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/incident"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// words returns the machine that shows the episode, and what it did.
func (e *episode) words() (subject, what string) {
	return e.Machine(), map[applications.Kind]string{
		applications.NoAnswer: "failed to list the service",
		applications.Unlisted: "ran without being listed",
		applications.Diverged: "lacked a running provider",
		applications.Lingers:  "listed a dead provider",
		applications.NoList:   "showed no list",
		applications.Lacks:    "had an old list",
		applications.Keeps:    "had an old list",
	}[e.Kind]
}

// incident returns the incident of an overdue episode.
func (e *episode) incident(in history.Input) verdict.Incident {
	subject, what := e.words()
	evidence := verdict.Evidence{
		T: e.Since, Node: subject, Instance: e.Provider, Service: &courseOf(in).service, Text: e.example(),
		Subject: string(e.atFault),
	}
	if load := in.Scenario().Load; load != nil && load.CompactInterval > 0 && e.atFault == verdict.ConsumerLibrary {
		evidence.Text += fmt.Sprintf(" (etcd's history was compacted every %s)", words.Bound(load.CompactInterval))
	}
	i := incident.After(in, e.trigger(in), e.calmSince, facts.BoundRecover).Missed(what, evidence, e.until, !e.open)
	i.AtFault, i.Because = e.atFault, e.because
	if e.atFault != verdict.Registry {
		i.Output = quoteOutput(in, subject, facts.Span{From: e.Since, To: e.until})
	}
	if blocked := blockedIn(in, subject); e.open && len(blocked) > 0 {
		i.Blocked = describeBlocked(blocked)
	}
	return i
}

// trigger names the event from which an episode's time counts.
func (e *episode) trigger(in history.Input) string {
	switch {
	case in.IsGoTest() && e.Since == courseOf(in).firstPoll:
		return "the call of Recovers"
	case e.calmSince > e.Since:
		return "the last fault"
	case e.Kind == applications.NoList && e.seen.Consumers[e.Viewer].Error == "":
		return "its start"
	case e.Kind == applications.Lacks:
		return "the registry had listed " + e.Provider
	case e.Kind == applications.Lingers:
		return "another node had dropped " + e.Provider
	case e.Kind == applications.Keeps:
		return "the registry had dropped " + e.Provider
	}
	return "that began"
}

// example says what the lists were when the episode became overdue.
func (e *episode) example() string {
	list := func(names []string) string { return cmp.Or(words.ListOf(names), "no provider") }
	registry := "no node answered"
	for _, name := range slices.Sorted(maps.Keys(e.seen.Nodes)) {
		node := e.seen.Nodes[name]
		viewer, isAtNode := e.seen.Nodes[e.Viewer]
		agrees := isAtNode && slices.Contains(node.List, e.Provider) == slices.Contains(viewer.List, e.Provider)
		if node.Error == "" && !agrees {
			registry = name + " listed " + list(node.List)
			break
		}
	}
	switch e.Kind {
	case applications.NoAnswer:
		return fmt.Sprintf("%s failed: %s", e.Viewer, e.seen.Nodes[e.Viewer].Error)
	case applications.Unlisted:
		return fmt.Sprintf("%s was running, but %s", e.Provider, registry)
	case applications.Diverged, applications.Lingers:
		return fmt.Sprintf("%s listed %s, but %s", e.Viewer, list(e.seen.Nodes[e.Viewer].List), registry)
	case applications.NoList:
		if failure := e.seen.Consumers[e.Viewer].Error; failure != "" {
			return fmt.Sprintf("%s failed: %s", e.Viewer, failure)
		}
		return fmt.Sprintf("%s had shown no list since its start, but %s", e.Viewer, registry)
	}
	return fmt.Sprintf("%s had %s, but %s", e.Viewer, list(e.seen.Consumers[e.Viewer].List), registry)
}

// blockedIn returns the goroutines of an application that were blocked for good in the end. It omits a main function
// that waits for ever, which is usual.
func blockedIn(in history.Input, machine string) []run.Blocked {
	if in.Run.ApplicationBlockage == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(in.Run.ApplicationBlockage.Blocked), func(b run.Blocked) bool {
		return !slices.Contains(b.Machines, machine) || b.Caller.Function == "main.main"
	})
}

// describeBlocked describes the first two groups of goroutines.
func describeBlocked(groups []run.Blocked) string {
	text := "Blocked for good:"
	for n, b := range groups[:min(len(groups), 2)] {
		if n > 0 {
			text += ";"
		}
		text += fmt.Sprintf(" %s in %s at %s:%d", words.Counted(b.Goroutines, "goroutine"), b.Reason, b.Caller.File,
			b.Caller.Line)
	}
	if len(groups) > 2 {
		text += fmt.Sprintf("; the report has %d more", len(groups)-2)
	}
	return text + "."
}

// blockedEvidence returns the stacks of the blocked goroutines in the applications that are stuck.
func blockedEvidence(in history.Input, overdue []*episode) (all []verdict.Evidence) {
	for _, e := range overdue {
		machine := e.Machine()
		for _, b := range blockedIn(in, machine) {
			known := func(other verdict.Evidence) bool { return other.Node == machine && other.Stack == b.Traceback() }
			if e.open && !slices.ContainsFunc(all, known) {
				all = append(all, verdict.Evidence{
					T: in.End(), Node: machine, Text: b.String(), Stack: b.Traceback(), Subject: string(e.atFault),
				})
			}
		}
	}
	return all
}
