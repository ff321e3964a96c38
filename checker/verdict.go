package checker

import (
	"context"
	"fmt"
	"regexp"
	"time"

	"muster/internal/base/verdict"
	"muster/model"
	"muster/model/run"
)

// Outcome is the result of checking one property in one run.
type Outcome string

// The three outcomes. A scenario may expect a violation: some guarantees are not given, and a run must show it.
const (
	Holds     Outcome = "holds"
	Violated  Outcome = "violated"
	Undecided Outcome = "undecided"
)

// Verdict is a checker's result for one property of one run.
type Verdict struct {
	Property Property `json:"property"`
	Outcome  Outcome  `json:"outcome"`
	// Expected is the scenario's expectation. If it is empty, the verdict is informational.
	Expected Outcome `json:"expected,omitempty"`
	// Guarantee is the property in one sentence, with its bounds.
	Guarantee string `json:"guarantee"`
	// Reason says in one sentence why the outcome is what it is: "312 operations on 5 services".
	Reason string `json:"reason"`
	// Cause says the same for programs. It is empty if the verdict holds. Older builds wrote none.
	Cause Cause `json:"cause,omitempty"`
	// Subject distinguishes violations with one cause: the assertion that failed, the function that leaks, or the rules
	// that a watch broke. Most causes need none.
	Subject string `json:"subject,omitempty"`
	// Evidence holds the first few places to look.
	Evidence []Evidence `json:"evidence,omitempty"`
	// Wording is Reason with counts and names replaced by ellipses. It identifies the kind of a violation that has no
	// Cause. The oldest builds wrote none.
	Wording string `json:"wording,omitempty"`
	// Excused counts what would have been a violation without the run's tolerances. Reason says so, too.
	Excused []Excuse `json:"excused,omitempty"`
	// Unchecked says why a verdict that holds could not check a part of its property. Reason says so, too.
	Unchecked string `json:"unchecked,omitempty"`
	// Coverage says how much was judged despite the faults. It is zero for the properties that do not count.
	Coverage Coverage `json:"coverage,omitzero"`
	// Objective is nil unless the verdict is about one of the scenario's Objectives. Property is then its key.
	Objective *Objective `json:"objective,omitempty"`
}

// SameKind reports whether two verdicts differ only in counts and names.
//
// Deprecated: It does not distinguish the exits of servers by their cause. Group runs with reports.Failures.
func (v Verdict) SameKind(other Verdict) bool {
	return v.Property == other.Property && v.Outcome == other.Outcome && v.Wording == other.Wording
}

// AsExpected reports whether the verdict is the one that the scenario expects.
func (v Verdict) AsExpected() bool { return v.Expected == "" || v.Outcome == v.Expected }

// Word returns the outcome for people: an objective is "met" or "missed".
func (v Verdict) Word() string {
	switch {
	case v.Objective != nil && v.Outcome == Holds:
		return "met"
	case v.Objective != nil && v.Outcome == Violated:
		return "missed"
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

// Evidence points at an operation or event that supports a verdict. T and Text say when and what. Client, Op, Node,
// Service and Instance say where, as far as they apply. Orders, Stack and File show more of some violations.
type Evidence = verdict.Evidence

// Bounds are the limits that a scenario sets, in true time. Zero values mean the defaults of DefaultBounds.
type Bounds struct {
	// Converge: how long nodes may take to agree after a heal, or after one of them has started.
	Converge time.Duration `json:"converge_ns,omitempty"`
	// Detect: how long nodes may take to notice that they have lost a peer, and to take over its clients.
	Detect time.Duration `json:"detect_ns,omitempty"`
	// Elect: how long a majority that has lost its leader may take to serve again.
	Elect time.Duration `json:"elect_ns,omitempty"`
	// Start: how long a new cluster may take to serve. By default it must do so when the clients start.
	Start time.Duration `json:"start_ns,omitempty"`
	// Sync: how long a change may take to be listed by every node that reaches the one that acknowledged it.
	Sync time.Duration `json:"sync_ns,omitempty"`
	// Push: how long a subscriber may lag behind the nodes that serve it. Zero means half of Sync.
	Push time.Duration `json:"push_ns,omitempty"`
	// UnhealthyAfter and RemovedAfter are the earliest times at which a silent instance may turn unhealthy and be
	// removed. Each must happen within ExpirySlack after that. Nacos: 15 s and 30 s, checked every 5 s.
	UnhealthyAfter time.Duration `json:"unhealthy_after_ns,omitempty"`
	RemovedAfter   time.Duration `json:"removed_after_ns,omitempty"`
	ExpirySlack    time.Duration `json:"expiry_slack_ns,omitempty"`
	// Orphaned: how long nodes may keep the instances of the connections at a node that they have lost.
	Orphaned time.Duration `json:"orphaned_ns,omitempty"`
	// Retained: how long nodes keep an empty service, and the overrides of an instance that has left, at least.
	Retained time.Duration `json:"retained_ns,omitempty"`
	// EmptyService and UnusedOverride: how long nodes keep such a service and such overrides at most.
	EmptyService   time.Duration `json:"empty_service_ns,omitempty"`
	UnusedOverride time.Duration `json:"unused_override_ns,omitempty"`
	// ExtraTrips is how many more round trips than usual a change may take, as with small messages between nodes.
	ExtraTrips int `json:"extra_trips,omitempty"`
	// ProbedDown and ProbedUp limit the time to detect that a server stopped or resumed listening. Nacos checks every 1
	// to 7 s, and needs one refused connection or three successful ones.
	ProbedDown time.Duration `json:"probed_down_ns,omitempty"`
	ProbedUp   time.Duration `json:"probed_up_ns,omitempty"`
	// MinOperations is how many operations must succeed for Exercised. Each kind in the load needs a tenth of it.
	MinOperations int `json:"min_operations,omitempty"`
	// Linearize limits the wall time of the search for one service. After it the verdict is Undecided.
	Linearize time.Duration `json:"linearize_ns,omitempty"`
}

// Condition is something that must occur at least once for a run to be meaningful, like Antithesis's Sometimes
// assertions.
type Condition string

// The conditions that a scenario may ask for.
const (
	// LeaderChanged: two different nodes were leader.
	LeaderChanged Condition = "leader-changed"
	// WriteRefused: a persistent write failed or stayed unknown.
	WriteRefused Condition = "write-refused"
	// MemberDown: a node saw a peer DOWN.
	MemberDown Condition = "member-down"
	// InstanceExpired: a node removed an instance or connection that had fallen silent.
	InstanceExpired Condition = "instance-expired"
	// ViewsDiffered: two nodes listed different ephemeral instances of one service at the same time for over a second.
	ViewsDiffered Condition = "views-differed"
	// SnapshotLoaded: a node loaded a Distro snapshot from a peer.
	SnapshotLoaded Condition = "snapshot-loaded"
)

// Input is everything that a checker may look at.
type Input struct {
	Run     run.Run
	Plan    run.Plan
	History model.History
	Events  []run.NodeEvent
	Delays  []run.Delay
	Bounds  Bounds
	// Assertions are the assertions that programs made, in the order of time.
	Assertions []run.Assertion
	// DataLoss is what Running judges besides the end of the run.
	DataLoss DataLoss
	// Sometimes are the conditions that Exercised asks for.
	Sometimes []Condition
	// Objectives are judged besides the expected properties.
	Objectives Objectives
	// Folder receives pictures of violations. If it is empty, none are drawn.
	Folder run.Folder
}

// Checker judges one property.
type Checker interface {
	Property() Property
	Check(ctx context.Context, in Input) Verdict
}

// maximumEvidence is how many pieces of evidence a verdict carries at most.
const maximumEvidence = 10

func (v Verdict) holds(reason string, arguments ...any) Verdict {
	return v.concluded(Holds, "", reason, arguments...)
}

func (v Verdict) violated(cause Cause, reason string, arguments ...any) Verdict {
	return v.concluded(Violated, cause, reason, arguments...)
}

func (v Verdict) undecided(cause Cause, reason string, arguments ...any) Verdict {
	return v.concluded(Undecided, cause, reason, arguments...)
}

// verbs matches fmt verbs.
var verbs = regexp.MustCompile(`%[-+# 0-9.]*[a-zA-Z]`)

func (v Verdict) concluded(outcome Outcome, cause Cause, reason string, arguments ...any) Verdict {
	v.Outcome, v.Reason, v.Wording = outcome, fmt.Sprintf(reason, arguments...), verbs.ReplaceAllString(reason, "…")
	v.Cause = cause
	if len(v.Evidence) > maximumEvidence {
		v.Evidence = v.Evidence[:maximumEvidence]
	}
	return v
}

// indexed returns the input as the checkers read it.
func (in Input) indexed() runInput {
	indexed := runInput{
		Run: in.Run, Plan: in.Plan, History: in.History, Events: in.Events, Delays: in.Delays, Bounds: in.Bounds,
		Assertions: in.Assertions, DataLoss: in.DataLoss, Sometimes: in.Sometimes, Folder: in.Folder,
	}.indexed()
	groupsOf(indexed) // marks the gaps in the views before a checker copies them
	return indexed
}

// Measure returns the figures of a run. What did not happen is left out, not zero.
func Measure(in Input) Figures { return measure(in.indexed()) }
