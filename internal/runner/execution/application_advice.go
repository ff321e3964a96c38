package execution

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"muster/checker/applications"
	"muster/model/run"
	"muster/model/words"
)

// ErrNotStarted is wrapped by the error of a run whose applications never became ready. That is a mistake in their
// commands rather than a finding.
var ErrNotStarted = errors.New("the applications did not start")

// notStarted says which application or node is not ready, and what would be right.
func (w *applicationWatch) notStarted() error {
	within := words.Bound(w.Applications.StartsWithin)
	if len(w.State.Open) == 0 {
		return fmt.Errorf("%w: muster's observers got no answer from a node within %s", ErrNotStarted, within)
	}
	var problem, advice string
	first := w.State.Open[0]
	switch machine := first.Machine(); first.Kind {
	case applications.NoAnswer:
		return fmt.Errorf("%w: %s did not list the service within %s: %s", ErrNotStarted, machine, within,
			w.State.Nodes[machine].Error)
	case applications.Diverged:
		return fmt.Errorf("%w: %s did not list %s within %s, but another node did, so the registry is at fault",
			ErrNotStarted, machine, first.Provider, within)
	case applications.Unlisted:
		problem = fmt.Sprintf("%s was not listed within %s", w.withAddress(machine), within)
		advice = "It must connect to {servers}, and register {ip} under the name of --service."
	case applications.NoList:
		problem = fmt.Sprintf("%s showed no list within %s", machine, within)
		advice = w.listAdvice(machine)
	default:
		problem = fmt.Sprintf("the list of %s lacked %s for %s", machine, w.withAddress(first.Provider), within)
		advice = w.listAdvice(machine)
	}
	return fmt.Errorf("%w: %s. %s %s", ErrNotStarted, problem, w.circumstances(first.Machine()), advice)
}

// withAddress returns "provider1 (10.0.0.4)".
func (w *applicationWatch) withAddress(machine string) string {
	at := slices.IndexFunc(w.Machines, func(m run.Machine) bool { return m.Name == machine })
	return fmt.Sprintf("%s (%s)", machine, w.Machines[at].Address)
}

// listAdvice says how a consumer must show its list.
func (w *applicationWatch) listAdvice(consumer string) string {
	if w.Applications.ListURL("") == "" {
		return fmt.Sprintf("It must print the providers' IP addresses in one line after %q, at first and at each "+
			"change, and flush its output; --consumer-list sets another text, or a URL. With --request alone it "+
			"needs no list.", w.Applications.List)
	}
	return fmt.Sprintf("It must serve the providers' IP addresses at %s on {ip}. %s", w.Applications.List,
		w.ListErrors[consumer])
}

// circumstances quotes the last output of a machine, if it is an application, and says what the registry lists.
func (w *applicationWatch) circumstances(machine string) string {
	const maxQuoted = 5
	quote := func(texts []string) string {
		var quoted []string
		for _, text := range texts[:min(len(texts), maxQuoted)] {
			quoted = append(quoted, `"`+words.Elided(text, keptLength)+`"`)
		}
		if len(texts) > maxQuoted {
			quoted = append(quoted, fmt.Sprintf("%d more", len(texts)-maxQuoted))
		}
		return strings.Join(quoted, ", ")
	}
	output := ""
	switch {
	case w.roleOf(machine) == "":
	case len(w.Output[machine]) == 0:
		output = "It printed nothing. "
	default:
		output = fmt.Sprintf("Its last output, from %s: %s. ", path.Join(run.LogsFolder, machine+".jsonl"),
			quote(w.Output[machine]))
	}
	isOwn := func(name string) bool { return strings.Contains(name, witnessService) }
	if others := slices.DeleteFunc(slices.Clone(w.Others), isOwn); len(w.Entries) == 0 && len(others) > 0 {
		return fmt.Sprintf("%sThe registry lists nothing for %q, but has %s.", output, w.Applications.Service,
			quote(others))
	}
	return fmt.Sprintf("%sThe registry lists %s for %q.", output, cmp.Or(quote(w.Entries), "nothing"),
		w.Applications.Service)
}

// witnessService is part of the names of the services of muster's own ephemeral clients.
const witnessService = "ephemeral-"

// applicationExit returns the error for an application that has exited. Before all are ready, that is a mistake.
func (e *Execution) applicationExit(exited exit) error {
	watch := e.recorder.applications()
	circumstances := watch.circumstances(exited.machine)
	if e.progress.Phase < runsPlan {
		return fmt.Errorf("%w: %s exited at %s (%s). %s It must keep running until it is stopped", ErrNotStarted,
			exited.machine, words.Tenths(exited.t), exited.reason, circumstances)
	}
	if p := watch.Processes[exited.machine]; p.Exits > 0 {
		circumstances += fmt.Sprintf(" It has exited %s since %s.", words.Counted(p.Exits, "time"),
			words.Tenths(p.FirstExit))
	} else if !watch.Applications.RestartOnExit {
		circumstances += " If your deployment restarts it, add --restart-on-exit."
	}
	return fmt.Errorf("%w. %s", exitError{exited}, circumstances)
}
