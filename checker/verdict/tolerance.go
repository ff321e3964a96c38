package verdict

import (
	"fmt"
	"slices"
	"time"

	"muster/model/spelling"
)

// Tolerance names a known weakness of some registries. If the system under test has it, a checker counts
// the wrong lists that it explains in [Verdict.Excused], and does not report them as violations.
type Tolerance string

// The tolerances. docs/reference/tolerances.md describes each.
const (
	UnreplicatedWrite      Tolerance = "unreplicated-write"
	MemoryOnly             Tolerance = "memory-only"
	LateHeartbeat          Tolerance = "late-heartbeat"
	RetransmittedHeartbeat Tolerance = "retransmitted-heartbeat"
	LateDeregistration     Tolerance = "late-deregistration"
	LateUpdate             Tolerance = "late-update"
	RenewingUpdate         Tolerance = "renewing-update"
	LostUpdate             Tolerance = "lost-update"
	StaleConnection        Tolerance = "stale-connection"
	FormerMember           Tolerance = "former-member"
	PinnedClient           Tolerance = "pinned-client"
	ClientTimeout          Tolerance = "client-timeout"
	ProbeTimeout           Tolerance = "probe-timeout"
	PeerTimeout            Tolerance = "peer-timeout"
	EmptyNode              Tolerance = "empty-node"
	AccountsNeedLeader     Tolerance = "accounts-need-leader"
	TokenClock             Tolerance = "token-clock"
	DriftedTimer           Tolerance = "drifted-timer"
	StartNeedsDisk         Tolerance = "start-needs-disk"
	EarlyDiskFault         Tolerance = "early-disk-fault"
	UnseenChange           Tolerance = "unseen-change"
	ForcedDelete           Tolerance = "forced-delete"
	ForwardedHeartbeat     Tolerance = "forwarded-heartbeat"
	WallClock              Tolerance = "wall-clock"
	ProtectThreshold       Tolerance = "protect-threshold"
	NeedsMajority          Tolerance = "needs-majority"
	SlowFailover           Tolerance = "slow-failover"
	PausedLeader           Tolerance = "paused-leader"
	StaleRoute             Tolerance = "stale-route"
	GoroutineLeak          Tolerance = "goroutine-leak"
	EndedGoroutines        Tolerance = "ended-goroutines"
	FailedDiskCall         Tolerance = "failed-disk-call"
	StalledWork            Tolerance = "stalled-work"
	ExitAfterDataLoss      Tolerance = "exit-after-data-loss"
	ExitAfterRepair        Tolerance = "exit-after-repair"
	ExitOnDiskFault        Tolerance = "exit-on-disk-fault"
	NoExpiry               Tolerance = "no-expiry"
	SuspendedExpiry        Tolerance = "suspended-expiry"
	KeptServices           Tolerance = "kept-services"
	ColdStart              Tolerance = "cold-start"
	LatePush               Tolerance = "late-push"
)

// Tolerances returns all tolerances, in the order in which runs record them.
func Tolerances() []Tolerance {
	return []Tolerance{
		UnreplicatedWrite, MemoryOnly, LateHeartbeat, LateUpdate, LostUpdate, StaleConnection, FormerMember,
		ForwardedHeartbeat, WallClock, ProtectThreshold, NeedsMajority, SlowFailover, StaleRoute, GoroutineLeak,
		FailedDiskCall, ExitAfterDataLoss, RenewingUpdate, PausedLeader, ClientTimeout, ProbeTimeout, ExitAfterRepair,
		PinnedClient, PeerTimeout, EmptyNode, AccountsNeedLeader, ForcedDelete, UnseenChange, RetransmittedHeartbeat,
		LateDeregistration, TokenClock, DriftedTimer, StartNeedsDisk, EndedGoroutines, StalledWork, EarlyDiskFault,
		ExitOnDiskFault, NoExpiry, SuspendedExpiry, KeptServices, ColdStart, LatePush,
	}
}

// Validate returns an error if the tolerance is unknown.
func (t Tolerance) Validate() error {
	if !slices.Contains(Tolerances(), t) {
		return fmt.Errorf("unknown tolerance %q: %s", t, spelling.Hint(t, Tolerances()))
	}
	return nil
}

// Granted holds the tolerances that follow from the settings of a system. They add to a run's other tolerances.
type Granted struct {
	Tolerances []Tolerance `json:"tolerances,omitempty"`
	// Except names the properties that are judged without them.
	Except []Property `json:"except,omitempty"`
}

// Excuse counts the cases that would have violated a property without a tolerance.
type Excuse struct {
	Tolerance Tolerance `json:"tolerance"`
	// Count is the number of deregistrations that NoGhost or Spread found undone, of goroutines, for Unblocked, or else
	// of instances.
	// Lists is the number of wrong lists that showed them. For Asserted, both count failed assertions,
	// for Running exits, and for Pushed wrong lists. For Released, Count is the number of resources.
	Count int `json:"count"`
	Lists int `json:"lists"`
	// First is the earliest excused list, or the first excused goroutine.
	First Evidence `json:"first"`
	// Length is that of the longest lapse that it excuses. It is 0 for what has no length, such as an exit.
	Length time.Duration `json:"length_ns,omitempty"`
}

// Case is one list or call that a checker has rejected, or that a tolerance has excused.
type Case struct {
	// Evidence identifies it. It was wrong from From to To, as far as the checker knows.
	Evidence
	From, To time.Duration
	// Tolerance is empty for a violation.
	Tolerance Tolerance
}
