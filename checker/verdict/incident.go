package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model/run"
	"muster/model/words"
)

// IncidentKind says whether a delay explains an incident, and whether it ended.
type IncidentKind string

// The kinds of incident, from the worst.
const (
	// Wrong: no delay explains it, as with a value that nobody wrote, a write that was undone or an early expiry.
	Wrong IncidentKind = "wrong"
	// Stuck: a viewer was still out of date when it was last seen.
	Stuck IncidentKind = "stuck"
	// Late: a viewer was out of date beyond a bound, and then right.
	Late IncidentKind = "late"
)

// Incident is a series of mismatches that belong together: they have one kind, the same viewers and overlapping times.
type Incident struct {
	Kind IncidentKind `json:"kind"`
	// Properties are those that it violates.
	Properties []Property `json:"properties"`
	// Viewers are the nodes or subscribers that showed it, as far as they are known.
	Viewers []string `json:"viewers,omitempty"`
	// From is the time of its first mismatch. To is when the viewers were right again, or else were last seen.
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
	// What follows the viewers in a sentence: "served old persistent instances". It is empty if Evidence says all.
	What string `json:"what,omitempty"`
	// Symptoms are those of all its mismatches.
	Symptoms []Symptom `json:"symptoms,omitempty"`
	// Duration is how long the worst case took if the incident is late, and how long muster waited if it is stuck. It
	// counts from the event that After names, such as "the heal".
	Duration time.Duration `json:"duration_ns,omitempty"`
	After    string        `json:"after,omitempty"`
	// Longest is set if another of its cases, which has a higher bound, took longer than Duration.
	Longest time.Duration `json:"longest_ns,omitempty"`
	// Bound is the limit that a late incident exceeds. It is nil for the other kinds.
	Bound *Bound `json:"bound,omitempty"`
	// Evidence is the first mismatch of the worst case.
	Evidence Evidence `json:"evidence"`
	// Subject names the assertion, the cause of an exit, the blocked code, the rule of watches or the party at fault.
	// Most have none.
	Subject string `json:"subject,omitempty"`
	// AtFault is set for an incident of a team's own applications. Because is a clause that says why.
	AtFault Party  `json:"at_fault,omitempty"`
	Because string `json:"because,omitempty"`
	// Doubt is a clause that says why the blame is uncertain, if it is.
	Doubt string `json:"doubt,omitempty"`
	// Output holds the most relevant lines that the application at fault printed, each with its machine and time.
	Output []string `json:"output,omitempty"`
	// Blocked is a sentence about the goroutines that were blocked for good in a stuck application, if there were any.
	Blocked string `json:"blocked,omitempty"`
	// Before holds what preceded it.
	Before Before `json:"before,omitzero"`
	// Since describes the fault that preceded an unexpected incident, as narrowly as a known failure can.
	Since run.EarlierFault `json:"since,omitzero"`
	// Known is the name of the known failure that accepts it, if any.
	Known string `json:"known,omitempty"`
	// Unlike is a sentence that says why a user's known failure of the same property and subject does not accept it.
	Unlike string `json:"unlike,omitempty"`
}

// Before holds the faults and operators' actions that preceded a failure. They are related to it only by time.
type Before struct {
	// Faults are the kinds that were in force shortly before it, the most disruptive first.
	Faults []run.Kind `json:"faults,omitempty"`
	// Events describe a few faults and actions, the most relevant first. Others counts the remaining ones.
	Events []Event `json:"events,omitempty"`
	Others int     `json:"others,omitempty"`
	// Calm is set if no node or link had a fault until then.
	Calm bool `json:"calm,omitempty"`
	// Instance names the instance that the failure is about, if any. Troubles describe the last calls about it that
	// failed or got no answer, and the last absence of its client, in the order of time.
	Instance string  `json:"instance,omitempty"`
	Troubles []Event `json:"troubles,omitempty"`
}

// Event is a sentence about something that began at T.
type Event struct {
	T    time.Duration `json:"t"`
	Text string        `json:"text"`
}

// Lasted returns the longest delay of an incident that has one, and otherwise the time from its start to its end.
func (i Incident) Lasted() time.Duration { return cmp.Or(i.Longest, i.Duration, i.To-i.From) }

// String describes the incident in a few sentences, without its kind and its properties.
func (i Incident) String() string {
	if i.Bound != nil && i.What != "" {
		return strings.TrimSpace(i.Harm() + " " + i.Bound.String() + " " + i.Blame())
	}
	return strings.TrimSpace(i.Harm() + " " + i.Blame())
}

// Blame says in a sentence who is at fault. It returns "" if that is not known.
func (i Incident) Blame() string {
	if i.AtFault == "" {
		return ""
	}
	party := i.AtFault.String()
	if slices.Contains(i.Symptoms, FailedRequests) { // the mistake is as often in the program's own code
		party = "the " + string(i.AtFault)
	}
	blame := fmt.Sprintf("At fault: %s, because %s.", party, i.Because)
	if i.Doubt != "" {
		blame += " This blame is uncertain: " + i.Doubt + "."
	}
	return strings.TrimSpace(blame + " " + i.Blocked)
}

// Harm is like String, without the bound and the blame.
func (i Incident) Harm() string {
	who := cmp.Or(words.ListOf(i.Viewers), "A node")
	switch {
	case i.What == "":
		return fmt.Sprintf("At %s: %s.", words.Tenths(i.Evidence.T), strings.TrimRight(i.Evidence.Text, ". "))
	case i.Kind == Stuck:
		return fmt.Sprintf("%s still %s when last seen at %s, %s after %s.",
			who, i.What, words.Tenths(i.To), words.Tenths(i.Duration), i.After)
	case i.Bound != nil:
		return fmt.Sprintf("%s %s until %s after %s, and had recovered by %s.",
			who, i.What, words.Tenths(i.Duration), i.After, words.Tenths(i.To))
	}
	return fmt.Sprintf("%s %s, first at %s.", who, i.What, words.Tenths(i.From))
}

// Bound is the limit that a late incident exceeds: its Name in a scenario file, its Limit and its Origin.
type Bound struct {
	// Name is its key under bounds in a scenario file. It is empty for the rule that a node which restarts must be up
	// to date from its first answer.
	Name   string        `json:"name"`
	Limit  time.Duration `json:"limit_ns"`
	Origin Origin        `json:"origin"`
}

// Origin says who has set a bound.
type Origin string

// The origins: the scenario's file, a promise of the system under test, or muster's default.
const (
	OriginFile    Origin = "file"
	OriginSystem  Origin = "system"
	OriginDefault Origin = "default"
)

// String states the bound in a sentence.
func (b Bound) String() string {
	source := "muster's default for bounds." + b.Name + ", not a promise of the system"
	switch {
	case b.Name == "":
		return "muster requires a node that restarts to be up to date from its first answer."
	case b.Origin == OriginFile:
		source = "bounds." + b.Name + " in the scenario file"
	case b.Origin == OriginSystem:
		source = "the promise for bounds." + b.Name + " in the system's driver or file"
	}
	return fmt.Sprintf("The limit is %s: %s.", words.Bound(b.Limit), source)
}
