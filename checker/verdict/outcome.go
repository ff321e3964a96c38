package verdict

import (
	"fmt"
	"slices"

	"muster/model/run"
)

// Coverage says how much of a run a verdict has judged.
type Coverage struct {
	// Total counts the checks that concern the property. Judged is the part in which the nodes owed something.
	Judged int `json:"judged"`
	Total  int `json:"total"`
	// Unconstrained is the rest of Total.
	Unconstrained int `json:"unconstrained,omitempty"`
	// Excused and Wrong are parts of Judged, whose other checks are right. Only the properties that compare lists with
	// the allowed states count them: NoLoss, NoGhost, Kept, Spread, Expiry, AsWritten and MonotonicReads.
	Excused int `json:"excused,omitempty"`
	Wrong   int `json:"wrong,omitempty"`
	// AnyHealth is the part of Judged in which an instance had to be listed but could be unhealthy, although its client
	// had just sent a heartbeat. Only NoLoss, Kept, Expiry and AsWritten judge health.
	AnyHealth int `json:"any_health,omitempty"`
	// Unit names what is counted, in the singular: "list".
	Unit string `json:"unit"`
}

// Outcome is the result of checking one property in one run.
type Outcome string

// The three outcomes. A scenario may expect a violation: some guarantees are not given, and a run must show it.
const (
	Holds     Outcome = "holds"
	Violated  Outcome = "violated"
	Undecided Outcome = "undecided"
)

// Verdict is a checker's result for one Property of one run: its Outcome, the Expected one, the Guarantee, and why it
// is so, in Reason and Cause. A violation has Evidence and Incidents. Excused, Exempt, Unchecked and Coverage say what
// was excused or not judged.
type Verdict struct {
	Property Property `json:"property"`
	Outcome  Outcome  `json:"outcome"`
	// Expected is the scenario's expectation. If it is empty, the verdict is informational.
	Expected Outcome `json:"expected,omitempty"`
	// Guarantee is the property in one sentence, with its bounds.
	Guarantee string `json:"guarantee"`
	// Reason says in one sentence why the outcome is what it is: "312 operations on 5 services".
	Reason string `json:"reason"`
	// Cause says the same for programs. It is empty if the verdict holds.
	Cause Cause `json:"cause,omitempty"`
	// Subject distinguishes violations with one cause: the assertion that failed, the function that leaks, or the rules
	// that a watch broke. Most causes need none.
	Subject string `json:"subject,omitempty"`
	// Incidents group the mismatches of a violated property, the worst kind first and the known ones last.
	Incidents []Incident `json:"incidents,omitempty"`
	// Known is set if known failures accept all its incidents, or if it is undecided because a known exit ended the
	// run, or a known outage withheld its last lists.
	Known bool `json:"known,omitempty"`
	// Before holds what preceded the worst case of a missed objective. An incident has its own.
	Before Before `json:"before,omitzero"`
	// Evidence holds the first few places to look.
	Evidence []Evidence `json:"evidence,omitempty"`
	// Wording is Reason with counts and names replaced by ellipses. It identifies the kind of a violation that has no
	// Cause. The oldest builds wrote none.
	Wording string `json:"wording,omitempty"`
	// Excused counts what would have been a violation without the run's tolerances. Reason says so, too.
	Excused []Excuse `json:"excused,omitempty"`
	// Unchecked says why an expected verdict that holds could not check a part of its property. Reason says so, too.
	Unchecked string `json:"unchecked,omitempty"`
	// Cases are what the checker has rejected or excused. They are removed once the run's lapses have their standings.
	Cases []Case `json:"-"`
	// Unjudged says which calls failed under a fault for which the system promises nothing. Reason
	// says so, too.
	Unjudged string `json:"unjudged,omitempty"`
	// Coverage says how much was judged despite the faults. It is zero for the properties that do not count.
	Coverage Coverage `json:"coverage,omitzero"`
	// Exempt counts what was not judged for another reason than a change or a fault. Reason says so, too.
	Exempt []Exemption `json:"exempt,omitempty"`
	// Objective is nil unless the verdict is about one of the scenario's Objectives. Property is then its key.
	Objective *Objective `json:"objective,omitempty"`
}

// AsExpected reports whether the verdict is the one that the scenario expects, is Known, or says that the scenario is
// not applicable.
func (v Verdict) AsExpected() bool {
	return v.Expected == "" || v.Outcome == v.Expected || v.Known || v.Cause == CauseNotApplicable
}

// NotApplicable is the result of a run that has a verdict with CauseNotApplicable.
const NotApplicable = "not applicable"

// WhyNotApplicable returns why the scenario of a run with these verdicts does not apply to its system, or "".
func WhyNotApplicable(verdicts []Verdict) string {
	for _, v := range verdicts {
		if v.Cause == CauseNotApplicable {
			return v.Reason
		}
	}
	return ""
}

// Word returns the outcome for people: an objective is "met" or "missed".
func (v Verdict) Word() string {
	switch {
	case v.Objective != nil && v.Outcome == Holds:
		return "met"
	case v.Objective != nil && v.Outcome == Violated:
		return "missed"
	case v.Cause == CauseNotApplicable:
		return NotApplicable
	}
	return string(v.Outcome)
}

// WordAndExpected returns Word, followed by what the scenario expects of a property: "violated, expected holds".
func (v Verdict) WordAndExpected() string {
	if v.Objective != nil || v.Expected == "" {
		return v.Word()
	}
	return fmt.Sprintf("%s, expected %s", v.Outcome, v.Expected)
}

// String returns a verdict in a line: "durable: holds (312 writes acknowledged…)".
func (v Verdict) String() string { return fmt.Sprintf("%s: %s (%s)", v.Property, v.Word(), v.Reason) }

// Exemption counts the checks that a property leaves out for one reason.
type Exemption struct {
	// Name identifies the reason, such as "short-timeout". docs/reference/obligations.md lists the names.
	Name  string `json:"name"`
	Count int    `json:"count"`
	// OutsidePlan counts those among them that belong to the start of the applications or to muster's closing steps.
	OutsidePlan int `json:"outside_plan,omitempty"`
}

// EndedByKnown reports whether a run has ended early because a server exited, and that exit is a known failure.
func EndedByKnown(r run.Run, verdicts []Verdict) bool {
	end := r.Ending()
	endsRun := func(i Incident) bool { return slices.Contains(i.Viewers, end.Machine) && i.To >= r.Lasted }
	return end.Kind == run.Exited && slices.ContainsFunc(verdicts, func(v Verdict) bool {
		return v.Property == Running && v.Known && slices.ContainsFunc(v.Incidents, endsRun)
	})
}
