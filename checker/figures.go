package checker

import (
	"muster/checker/internal/measure"
	"muster/internal/base/verdict"
)

// FiguresFormat is the version of figures.json and of baselines that this code writes.
const FiguresFormat = measure.FiguresFormat

// Figures are the measurements of one run, stored in figures.json. Times are in milliseconds.
//
// Fields, which go doc muster/checker/internal/measure.Figures explains:
//
//	Format           int
//	Operations       []OperationFigures
//	Failovers        []Failover
//	FailedFailovers  []string
//	Convergence      *float64
//	Expiries         []ExpiryFigures
//	Cuts             []CutFigures
//	Silent           []NodeUnavailability
//	Missing          []MissingFigures
//	Living           int
//	MissedRate       *MissedRate
//	FirstElection    *float64
//	Harm             *Harm
//	WrongLists       []WrongLists
//	LostOverrides    []LostOverride
//	Requests         *RequestFigures
//	Paths            *account.Table
//	Account          *account.Account
//	Impacts          []verdict.Impact
//	func Values() []Figure
type Figures = measure.Figures

// OperationFigures are the figures of one kind of operations.
//
// Fields, which go doc muster/checker/internal/measure.OperationFigures explains:
//
//	Kind              facts.Kind
//	OK                int
//	Failed            int
//	Unknown           int
//	Latency           *Latency
//	Unavailable       Unavailability
//	NodesUnavailable  []NodeUnavailability
type OperationFigures = measure.OperationFigures

// RequestFigures describe the requests to a team's own consumers.
//
// Fields, which go doc muster/checker/internal/measure.RequestFigures explains:
//
//	OK       int
//	Failed   int
//	Latency  *Latency
//	Failing  Unavailability
type RequestFigures = measure.RequestFigures

// Latency is the time from invocation to answer at the client. Percentiles are by nearest rank.
//
// Fields, which go doc muster/checker/internal/measure.Latency explains:
//
//	P50  float64
//	P95  float64
//	P99  float64
//	Max  float64
type Latency = measure.Latency

// Unavailability holds the windows in which operations were tried and none succeeded.
//
// Fields, which go doc muster/checker/internal/measure.Unavailability explains:
//
//	Total           float64
//	Longest         float64
//	NeverRecovered  bool
//	Windows         []Window
type Unavailability = measure.Unavailability

// Window is a period without a success. It opens with the first operation that fails or waits for a second, or with the
// fault that came within a second of that. It closes at the next success on the same path, or else at the last failure.
//
// Fields, which go doc muster/checker/internal/measure.Window explains:
//
//	From  float64
//	To    float64
type Window = measure.Window

// NodeUnavailability is the unavailability of one node to its clients.
//
// Fields, which go doc muster/checker/internal/measure.NodeUnavailability explains:
//
//	Node            string
//	Unavailability  (embedded)
type NodeUnavailability = measure.NodeUnavailability

// Failover is the time that recovery from a fault on the leader took.
//
// Fields, which go doc muster/checker/internal/measure.Failover explains:
//
//	At       float64
//	Text     string
//	Elected  float64
//	Write    *float64
type Failover = measure.Failover

// ExpiryFigures hold the time from the last answered heartbeat until a node was seen to list an instance as unhealthy,
// and to drop it. A time that was not observed is nil.
//
// Fields, which go doc muster/checker/internal/measure.ExpiryFigures explains:
//
//	Node       string
//	Service    string
//	Instance   string
//	Unhealthy  *float64
//	Removed    *float64
type ExpiryFigures = measure.ExpiryFigures

// Figure is one number of a run, for comparing it with others. An outage that never ended has the value 1e12 ms.
//
// Fields, which go doc muster/checker/internal/measure.Figure explains:
//
//	Name           string
//	Value          float64
//	Unit           string
//	LowerIsBetter  bool
type Figure = measure.Figure

// ImpactNames returns the names of all impacts, in the order in which reports show them.
func ImpactNames() (names []Property) { return measure.ImpactNames() }

// ImpactMeaning says in a noun phrase what an impact measures. It returns "" for an unknown name.
func ImpactMeaning(name Property) string { return measure.ImpactMeaning(name) }

// Objectives are a user's limits on the impacts of a run; [ImpactMeaning] defines each by its key. A property asks
// whether the registry kept its promise. An objective asks whether that was good enough, so nothing excuses a miss. A
// nil field sets no limit.
//
// Fields, which go doc muster/checker/internal/measure.Objectives explains:
//
//	DeadListed        *time.Duration
//	DeadHealthy       *time.Duration
//	LiveMissing       *time.Duration
//	LiveUnhealthy     *time.Duration
//	ListedTwice       *time.Duration
//	EmptyLists        *int
//	ChangeDelay       *time.Duration
//	WriteOutage       *time.Duration
//	ReadOutage        *time.Duration
//	WriteLatency      *time.Duration
//	ReadLatency       *time.Duration
//	FailedCalls       *int
//	RequestOutage     *time.Duration
//	RequestLatency    *time.Duration
//	FailedHeartbeats  *int
//	ClientsAtNode     *int
//	Elections         *int
//	Leaderless        *time.Duration
//	func Limit(name verdict.Property) (limit float64, set bool)
//	func Only(name verdict.Property) (only Objectives)
type Objectives = measure.Objectives

// MissedRate says that the clients never came close to the load's operations_per_second.
//
// Fields, which go doc muster/checker/internal/measure.MissedRate explains:
//
//	Asked  float64
//	Peak   float64
//	func String() string
type MissedRate = measure.MissedRate

// CutFigures hold the availability on each side of a cut. One figure over all clients would hide a side that got
// nothing.
//
// Fields, which go doc muster/checker/internal/measure.CutFigures explains:
//
//	Text   string
//	From   float64
//	To     float64
//	Sides  []SideFigures
type CutFigures = measure.CutFigures

// SideFigures count the calls to one side's nodes. If the cut also separated clients, they count the calls from the
// clients in those nodes' zones instead.
//
// Fields, which go doc muster/checker/internal/measure.SideFigures explains:
//
//	Nodes  []string
//	Off    bool
//	Calls  []CallCount
type SideFigures = measure.SideFigures

// CallCount counts the calls of one kind, and how many of them succeeded.
//
// Fields, which go doc muster/checker/internal/measure.CallCount explains:
//
//	Kind         facts.Kind
//	OK           int
//	Total        int
//	Unavailable  float64
type CallCount = measure.CallCount

// MissingFigures count the live instances that a node did not list. An instance is live from Bounds.Sync after its
// registration was acknowledged until its client deregisters it or dies. A client that is paused or cut off is alive.
//
// Fields, which go doc muster/checker/internal/measure.MissingFigures explains:
//
//	Node       string
//	Instances  int
//	Longest    float64
//	From       float64
type MissingFigures = measure.MissingFigures

// Harm measures what clients suffered during a whole run. No fault or tolerance excuses any of it.
//
// Fields, which go doc muster/checker/internal/measure.Harm explains:
//
//	Missing    float64
//	Unhealthy  float64
//	Dead       float64
//	Stale      float64
//	PushDelay  *Latency
//	Probe      *OperationFigures
type Harm = measure.Harm

// WrongLists is a period in which the lists of one node or subscriber had one kind of flaw. Like Harm, it includes what
// a fault or a tolerance excuses.
//
// Fields, which go doc muster/checker/internal/measure.WrongLists explains:
//
//	Window      (embedded)
//	Since       float64
//	Holder      string
//	Subscriber  bool
//	Flaw        string
//	Instances   int
//	Service     model.Service
//	Instance    string
type WrongLists = measure.WrongLists

// LostOverride is a value that an operator has set, such as the offline state of an instance, and that lists
// contradicted although nobody had asked for another. It includes what a fault or a tolerance excuses.
//
// Fields, which go doc muster/checker/internal/measure.LostOverride explains:
//
//	Kind      string
//	Service   string
//	Instance  string
//	Set       float64
//	Lost      float64
//	Holders   []string
//	Text      string
type LostOverride = measure.LostOverride

// Impact is a figure of what clients experienced in a run, as an operator counts it. No bound or tolerance is
// subtracted, and no fault excuses any of it. [Objectives] set limits on impacts.
//
// Fields, which go doc muster/internal/base/verdict.Impact explains:
//
//	Name            Property
//	Value           float64
//	Unit            string
//	AtLeast         bool
//	NeverRecovered  bool
//	AtNodes         *float64
//	AtSubscribers   *float64
//	Worst           *Evidence
//	func String() string
type Impact = verdict.Impact

// FormatImpact formats a value or a limit in the unit of an Impact. Times below a second are in milliseconds.
func FormatImpact(value float64, unit string) string { return verdict.FormatImpact(value, unit) }

// Objective is the part of a Verdict that only objectives have.
//
// Fields, which go doc muster/internal/base/verdict.Objective explains:
//
//	Limit     float64
//	Unit      string
//	Measured  *Impact
type Objective = verdict.Objective

// Measure returns the figures of a run. What did not happen is left out, not zero.
func Measure(in Input) Figures {
	indexed := in.indexed()
	return figuresOf(indexed, onlyAvailable(indexed))
}
