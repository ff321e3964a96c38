package checker

import (
	"muster/checker/internal/history"
	"muster/internal/base/verdict"
	"muster/model/run"
)

// Tolerance names a known weakness of some registries. If the system under test has it, a checker counts
// the wrong lists that it explains in [Verdict.Excused], and does not report them as violations.
type Tolerance = verdict.Tolerance

// The tolerances. docs/reference/tolerances.md describes each.
const (
	UnreplicatedWrite      = verdict.UnreplicatedWrite
	MemoryOnly             = verdict.MemoryOnly
	LateHeartbeat          = verdict.LateHeartbeat
	RetransmittedHeartbeat = verdict.RetransmittedHeartbeat
	LateDeregistration     = verdict.LateDeregistration
	LateUpdate             = verdict.LateUpdate
	RenewingUpdate         = verdict.RenewingUpdate
	LostUpdate             = verdict.LostUpdate
	StaleConnection        = verdict.StaleConnection
	FormerMember           = verdict.FormerMember
	PinnedClient           = verdict.PinnedClient
	ClientTimeout          = verdict.ClientTimeout
	ProbeTimeout           = verdict.ProbeTimeout
	PeerTimeout            = verdict.PeerTimeout
	EmptyNode              = verdict.EmptyNode
	AccountsNeedLeader     = verdict.AccountsNeedLeader
	TokenClock             = verdict.TokenClock
	DriftedTimer           = verdict.DriftedTimer
	StartNeedsDisk         = verdict.StartNeedsDisk
	EarlyDiskFault         = verdict.EarlyDiskFault
	UnseenChange           = verdict.UnseenChange
	ForcedDelete           = verdict.ForcedDelete
	ForwardedHeartbeat     = verdict.ForwardedHeartbeat
	WallClock              = verdict.WallClock
	ProtectThreshold       = verdict.ProtectThreshold
	NeedsMajority          = verdict.NeedsMajority
	SlowFailover           = verdict.SlowFailover
	PausedLeader           = verdict.PausedLeader
	StaleRoute             = verdict.StaleRoute
	GoroutineLeak          = verdict.GoroutineLeak
	EndedGoroutines        = verdict.EndedGoroutines
	FailedDiskCall         = verdict.FailedDiskCall
	StalledWork            = verdict.StalledWork
	ExitAfterDataLoss      = verdict.ExitAfterDataLoss
	ExitAfterRepair        = verdict.ExitAfterRepair
	ExitOnDiskFault        = verdict.ExitOnDiskFault
	NoExpiry               = verdict.NoExpiry
	SuspendedExpiry        = verdict.SuspendedExpiry
	KeptServices           = verdict.KeptServices
	ColdStart              = verdict.ColdStart
	LatePush               = verdict.LatePush
)

// Tolerances returns all tolerances, in the order in which runs record them.
func Tolerances() []Tolerance { return verdict.Tolerances() }

// Granted holds the tolerances that follow from the settings of a system. They add to a run's other tolerances.
//
// Fields, which go doc muster/internal/base/verdict.Granted explains:
//
//	Tolerances  []Tolerance
//	Except      []Property
type Granted = verdict.Granted

// Excuse counts the cases that would have violated a property without a tolerance.
//
// Fields, which go doc muster/internal/base/verdict.Excuse explains:
//
//	Tolerance  Tolerance
//	Count      int
//	Lists      int
//	First      Evidence
//	Length     time.Duration
type Excuse = verdict.Excuse

// SystemTolerances returns the tolerances of a run's system, for a run that has recorded none. Unknown systems get
// none. It leaves out those of every system, which a run records only if it can need them.
func SystemTolerances(r run.Run) []Tolerance { return history.SystemTolerances(r) }

// RecordTolerances stores in r the tolerances by which it is to be judged.
func RecordTolerances(r *run.Run, tolerances []Tolerance) { history.RecordTolerances(r, tolerances) }

// TolerancesOf returns the tolerances by which a run is judged. A run of an older build, or one whose muster was
// killed, has recorded none. It gets the tolerances of its system, of its settings, and of every system.
func TolerancesOf(r run.Run) []Tolerance { return history.TolerancesOf(r) }
