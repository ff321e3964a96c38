package story

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// maxRequest limits the length of a script's request in a sentence.
const maxRequest = 140

// requestKind is the kind of requestEvents.
const requestKind = "request"

// requestEvents describes the routine operations of scripts. Those of the plan are described as its steps.
func requestEvents(in Input) (all []event) {
	for n, r := range in.Routine {
		if r.Request == "" {
			continue
		}
		during := span{From: r.Invoked.T, To: facts.Never}
		if next := slices.IndexFunc(in.Routine[n+1:], sameSubject(r)); next >= 0 {
			during.To = in.Routine[n+1+next].Invoked.T
		}
		all = append(all, newEvent(requestKind, during, describeRoutine(in.Routine[:n+1])))
	}
	return all
}

// isTroubled reports whether a step is an operation that did not succeed at once.
func isTroubled(s run.Injection) bool {
	isLate := s.Began > 0 && s.At-s.Began >= facts.Noticeable
	return s.Kind.IsOperation() && (isLate || !s.HadEffect)
}

// describeAttempts describes an operation of the plan that succeeded late, or never.
func describeAttempts(in Input, s run.Injection) string {
	tried := fmt.Sprintf("muster tried to %s from %s", s.Text, words.Tenths(cmp.Or(s.Began, s.At)))
	switch {
	case !s.HadEffect && s.Evidence == "":
		return tried + "; that never succeeded."
	case !s.HadEffect:
		return words.OneLine(fmt.Sprintf("%s; that never succeeded (%s).", tried, words.Elided(s.Evidence, maxRequest)))
	}
	text := fmt.Sprintf("%s; that succeeded at %s", tried, words.Tenths(s.At))
	if listed := stayedListed(in, s); len(listed) > 0 {
		text += fmt.Sprintf(", and %s stayed listed meanwhile", words.ListOf(listed))
	}
	return text + "."
}

// stayedListed returns the clients of a take-offline whose instances were in every list that an observer got of their
// service while their operator tried. A client without such a list is not among them.
func stayedListed(in Input, s run.Injection) (clients []string) {
	if s.Kind != run.KindTakeOffline {
		return nil
	}
	records := in.History.Records
	first := sort.Search(len(records), func(i int) bool { return records[i].T >= s.Began })
	end := sort.Search(len(records), func(i int) bool { return records[i].T >= s.At })
	records = records[first:end]
	for word := range strings.FieldsSeq(strings.ReplaceAll(s.Text, ",", "")) {
		operator := model.OperatorOf(word)
		at := slices.IndexFunc(records, func(r model.Record) bool { return r.Client == operator && r.Instance != nil })
		if at < 0 {
			continue
		}
		request := records[at]
		isList := func(r model.Record) bool {
			return r.Call == model.Observe && r.Phase == model.OK && r.Service == request.Service
		}
		isInstance := func(i model.Instance) bool { return i.Key() == request.Instance.Key() }
		lacksIt := func(r model.Record) bool { return isList(r) && !slices.ContainsFunc(r.Instances, isInstance) }
		if slices.ContainsFunc(records, isList) && !slices.ContainsFunc(records, lacksIt) {
			clients = append(clients, word)
		}
	}
	return clients
}

// sameSubject returns a function that reports whether an operation is about the same instance or service as r.
func sameSubject(r facts.Routine) func(facts.Routine) bool {
	return func(other facts.Routine) bool {
		return other.Invoked.Service == r.Invoked.Service && instanceOf(other) == instanceOf(r)
	}
}

// instanceOf returns the key of an operation's instance, or "" if it is about a whole service.
func instanceOf(r facts.Routine) string {
	if r.Invoked.Instance == nil {
		return ""
	}
	return r.Invoked.Instance.Key().String()
}

// describeRoutine returns the sentence about the last of some operations.
func describeRoutine(operations []facts.Routine) string {
	r, wasOffline := operations[len(operations)-1], false
	for _, earlier := range operations[:len(operations)-1] {
		if sameSubject(r)(earlier) && earlier.Completed.Phase == model.OK && sets(earlier, model.KeepsEnabled) {
			wasOffline = !earlier.Invoked.Instance.Enabled
		}
	}
	var change string
	switch instance := r.Invoked.Instance; {
	case instance == nil:
		change = fmt.Sprintf("set the protection threshold of %s to %g", r.Invoked.Service.Name,
			r.Invoked.Settings.ProtectThreshold)
	case sets(r, model.KeepsEnabled) && !instance.Enabled && !wasOffline:
		change = "take " + instance.Address() + " offline"
	case sets(r, model.KeepsEnabled) && instance.Enabled && wasOffline:
		change = "bring " + instance.Address() + " back online"
	case sets(r, model.KeepsWeight):
		change = fmt.Sprintf("set the weight of %s to %g", instance.Address(), instance.Weight)
	default:
		change = "update " + instance.Address()
	}
	text := fmt.Sprintf("%s asked to %s at %s", r.Invoked.Client, change, words.Tenths(r.Invoked.T))
	if r.Request != "" {
		text += " (" + words.Elided(r.Request, maxRequest) + ")"
	}
	switch r.Completed.Phase {
	case model.Fail:
		text += ", which failed"
	case model.Unknown:
		text += ", which was not acknowledged"
	}
	return words.OneLine(text + ".")
}

// sets reports whether an operation sets a part of an instance, such as model.KeepsWeight.
func sets(r facts.Routine, part string) bool {
	return r.Invoked.Instance != nil && !slices.Contains(r.Invoked.Names, part)
}

// lastActions is like lastAction, but adds the last routine operation on the evidence's service, such as a threshold.
// That stays in force, and concerns all instances of the service.
func (p Precedents) lastActions(e verdict.Evidence, during span) (actions []verdict.Event, others int) {
	last, others := p.lastAction(e, during)
	e.Instance = ""
	ofService, found := lastRoutine(p.in.Routine, e)
	if isSame := found && last.T == ofService.T; last.Text != "" && !isSame {
		actions = append(actions, last)
	}
	if found {
		actions = append(actions, ofService)
	}
	return actions, others
}

// lastRoutine describes the last routine operation on the instance of some evidence, however long ago it was. For
// evidence without an instance, it describes the last one on the whole service.
func lastRoutine(operations []facts.Routine, e verdict.Evidence) (_ verdict.Event, found bool) {
	for n, r := range slices.Backward(operations) {
		concerns := e.Service != nil && r.Invoked.Service == *e.Service && instanceOf(r) == e.Instance
		if concerns && r.Invoked.T <= e.T && r.Completed.Phase != model.Fail {
			return verdict.Event{T: r.Invoked.T, Text: describeRoutine(operations[:n+1])}, true
		}
	}
	return verdict.Event{}, false
}
