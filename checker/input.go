package checker

import (
	"muster/checker/internal/effect"
	"muster/checker/internal/exercise"
	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/run"
)

// DefaultBounds returns the limits for a registry with Nacos's timing.
func DefaultBounds() Bounds { return history.DefaultBounds() }

// DataLoss is the part of plan.json about exits that only a tolerance can excuse. Older builds wrote none.
//
// Fields, which go doc muster/checker/internal/history.DataLoss explains:
//
//	Exits        []Exit
//	AfterRepair  []Exit
//	DuringFault  []Exit
//	func All() []Exit
type DataLoss = history.DataLoss

// Exit is the end of a node's program, with a reason like that of run.End.
//
// Fields, which go doc muster/checker/internal/history.Exit explains:
//
//	run.Exit  (embedded)
//	Reason    string
//	func Complies() bool
//	func Crashed() bool
//	func RuntimeError() bool
type Exit = history.Exit

// Conditions returns all conditions, sorted.
func Conditions() []Condition { return exercise.Conditions() }

// Bounds are the limits that a scenario sets, in true time. Zero values mean the defaults of DefaultBounds.
// docs/reference/fields.md describes its fields, such as Converge and Sync.
//
// Fields, which go doc muster/checker/internal/history.Bounds explains:
//
//	Converge        time.Duration
//	Detect          time.Duration
//	Elect           time.Duration
//	Start           time.Duration
//	Sync            time.Duration
//	Push            time.Duration
//	UnhealthyAfter  time.Duration
//	RemovedAfter    time.Duration
//	ExpirySlack     time.Duration
//	MaxLease        time.Duration
//	Orphaned        time.Duration
//	Retained        time.Duration
//	EmptyService    time.Duration
//	UnusedOverride  time.Duration
//	ExtraTrips      int
//	ProbedDown      time.Duration
//	ProbedUp        time.Duration
//	Recover         time.Duration
//	MinOperations   int
//	Linearize       time.Duration
//	func OfConnections() Bounds
//	func OrDefaults() Bounds
//	func ToNoticeOutage(probe model.Probe) time.Duration
type Bounds = history.Bounds

// Condition is something that must occur at least once for a run to be meaningful, like Antithesis's Sometimes
// assertions.
type Condition = history.Condition

// The conditions that a scenario may ask for.
const (
	// LeaderChanged: two different nodes were leader.
	LeaderChanged = history.LeaderChanged
	// WriteRefused: a persistent write failed or stayed unknown.
	WriteRefused = history.WriteRefused
	// MemberDown: a node saw a peer DOWN.
	MemberDown = history.MemberDown
	// InstanceExpired: a node removed an instance or connection that had fallen silent.
	InstanceExpired = history.InstanceExpired
	// ViewsDiffered: two nodes listed different ephemeral instances of one service at the same time for over a second.
	ViewsDiffered = history.ViewsDiffered
	// SnapshotLoaded: a node loaded a Distro snapshot from a peer.
	SnapshotLoaded = history.SnapshotLoaded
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
	// Logs holds the output of the applications, which incidents quote. It has that of the nodes too if the run's known
	// failures need it.
	Logs map[string][]run.LogLine
	// DataLoss is what Running judges besides the end of the run.
	DataLoss DataLoss
	// Sometimes are the conditions that Exercised asks for.
	Sometimes []Condition
	// Objectives are judged besides the expected properties.
	Objectives Objectives
	// Folder receives pictures of violations. If it is empty, none are drawn.
	Folder run.Folder
}

// indexed returns the input as the checkers read it.
func (in Input) indexed() history.Input {
	indexed := history.Input{
		Run: in.Run, Plan: in.Plan, History: in.History, Events: in.Events, Delays: in.Delays, Bounds: in.Bounds,
		Assertions: in.Assertions, DataLoss: in.DataLoss, Sometimes: in.Sometimes, Folder: in.Folder, Logs: in.Logs,
	}.Indexed()
	indexed.Plan = effect.Verified(indexed)
	reach.Of(indexed) // marks the gaps in the views before a checker copies them
	return indexed
}
