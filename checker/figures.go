package checker

import (
	"muster/checker/internal/measure"
	"muster/internal/base/verdict"
)

// FiguresFormat is the version of figures.json that this code writes. Older versions stay readable.
const FiguresFormat = measure.FiguresFormat

// Figures are the measurements of one run, stored in figures.json. Times are in milliseconds.
type Figures = measure.Figures

// OperationFigures are the figures of one kind of operations.
type OperationFigures = measure.OperationFigures

// RequestFigures describe the requests to a team's own consumers.
type RequestFigures = measure.RequestFigures

// Latency is the time from invocation to answer at the client. Percentiles are by nearest rank.
type Latency = measure.Latency

// Unavailability holds the windows in which operations were tried and none succeeded.
type Unavailability = measure.Unavailability

// Window is a period without a success. It opens with the first operation that fails or waits for a second, or with the
// fault that came within a second of that. It closes at the next success on the same path, or else at the last failure.
type Window = measure.Window

// NodeUnavailability is the unavailability of one node to its clients.
type NodeUnavailability = measure.NodeUnavailability

// Failover is the time that recovery from a fault on the leader took.
type Failover = measure.Failover

// ExpiryFigures hold the time from the last answered heartbeat until a node was seen to list an instance as unhealthy,
// and to drop it. A time that was not observed is nil.
type ExpiryFigures = measure.ExpiryFigures

// Figure is one number of a run, for comparing it with others. An outage that never ended has the value 1e12 ms.
type Figure = measure.Figure

// ImpactNames returns the names of all impacts, in the order in which reports show them.
func ImpactNames() (names []Property) { return measure.ImpactNames() }

// ImpactMeaning says in a noun phrase what an impact measures. It returns "" for an unknown name.
func ImpactMeaning(name Property) string { return measure.ImpactMeaning(name) }

// Objectives are a user's limits on the impacts of a run; [ImpactMeaning] defines each by its key. A property asks
// whether the registry kept its promise. An objective asks whether that was good enough, so nothing excuses a miss. A
// nil field sets no limit.
type Objectives = measure.Objectives

// MissedRate says that the clients never came close to the load's operations_per_second.
type MissedRate = measure.MissedRate

// CutFigures hold the availability on each side of a cut. One figure over all clients would hide a side that got
// nothing.
type CutFigures = measure.CutFigures

// SideFigures count the calls to one side's nodes. If the cut also separated clients, they count the calls from the
// clients in those nodes' zones instead.
type SideFigures = measure.SideFigures

// CallCount counts the calls of one kind, and how many of them succeeded.
type CallCount = measure.CallCount

// MissingFigures count the live instances that a node did not list. An instance is live from Bounds.Sync after its
// registration was acknowledged until its client deregisters it or dies. A client that is paused or cut off is alive.
type MissingFigures = measure.MissingFigures

// Harm measures what clients suffered during a whole run. No fault or tolerance excuses any of it.
type Harm = measure.Harm

// WrongLists is a period in which the lists of one node or subscriber had one kind of flaw. Like Harm, it includes what
// a fault or a tolerance excuses.
type WrongLists = measure.WrongLists

// LostOverride is a value that an operator has set, such as the offline state of an instance, and that lists
// contradicted although nobody had asked for another. It includes what a fault or a tolerance excuses.
type LostOverride = measure.LostOverride

// Impact is a figure of what clients experienced in a run, as an operator counts it. No bound or tolerance is
// subtracted, and no fault excuses any of it. [Objectives] set limits on impacts.
type Impact = verdict.Impact

// FormatImpact formats a value or a limit in the unit of an Impact. Times below a second are in milliseconds.
func FormatImpact(value float64, unit string) string { return verdict.FormatImpact(value, unit) }

// Objective is the part of a Verdict that only objectives have.
type Objective = verdict.Objective

// Measure returns the figures of a run. What did not happen is left out, not zero.
func Measure(in Input) Figures {
	indexed := in.indexed()
	return figuresOf(indexed, onlyAvailable(indexed))
}
