package checker

import (
	"muster/checker/history"
	"muster/checker/internal/exercise"
	"muster/checker/internal/reach"
	"muster/checker/measure"
	"muster/model"
	"muster/model/run"
)

// Conditions returns all conditions, sorted.
func Conditions() []history.Condition { return exercise.Conditions() }

// Input is everything that a checker may look at.
type Input struct {
	Run     run.Run
	Plan    run.Plan
	History model.History
	Events  []run.NodeEvent
	Delays  []run.Delay
	Bounds  history.Bounds
	// Assertions are the assertions that programs made, in the order of time.
	Assertions []run.Assertion
	// Logs holds the output of the applications, which incidents quote. It has that of the nodes too if the run's known
	// failures need it.
	Logs map[string][]run.LogLine
	// DataLoss is what Running judges besides the end of the run.
	DataLoss history.DataLoss
	// Sometimes are the conditions that Exercised asks for.
	Sometimes []history.Condition
	// Objectives and ZoneObjectives are judged besides the expected properties.
	Objectives     measure.Objectives
	ZoneObjectives []measure.ZoneObjectives
	// Folder is where the input was read. No checker uses it.
	Folder run.Folder
}

// allObjectives returns the objectives of the whole cluster, which have no zone, and then those of the zones.
func (in Input) allObjectives() []measure.ZoneObjectives {
	return append([]measure.ZoneObjectives{{Limits: in.Objectives}}, in.ZoneObjectives...)
}

// indexed returns the input as the checkers read it.
func (in Input) indexed() history.Input {
	indexed := history.Input{
		Run: in.Run, Plan: in.Plan, History: in.History, Events: in.Events, Delays: in.Delays, Bounds: in.Bounds,
		Assertions: in.Assertions, DataLoss: in.DataLoss, Sometimes: in.Sometimes, Logs: in.Logs,
	}.Indexed()
	indexed.Plan = exercise.Verified(indexed)
	reach.Of(indexed) // marks the gaps in the views before a checker copies them
	return indexed
}
