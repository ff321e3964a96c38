package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/internal/base/words"
	"muster/model/spelling"
)

// Tolerance names a known weakness of some registries. If the system under test has it, a checker counts
// the wrong lists that it explains in [Verdict.Excused], and does not report them as violations.
type Tolerance string

// The tolerances. [TolerancesOf] says which of them apply to a run, and a verdict's guarantee which apply to its
// property.
const (
	// UnreplicatedWrite: a node acknowledges an ephemeral write before it replicates it, so the write can die with the
	// node.
	UnreplicatedWrite Tolerance = "unreplicated-write"
	// MemoryOnly: ephemeral instances are not stored on disk, so they are gone once all nodes have died.
	MemoryOnly Tolerance = "memory-only"
	// LateHeartbeat: a heartbeat that waited in a stalled node undoes a later deregistration.
	LateHeartbeat Tolerance = "late-heartbeat"
	// RetransmittedHeartbeat: TCP delivers a heartbeat long after its client has given up on it, and it renews the
	// instance. It affects Expiry, NoGhost and AsWritten.
	RetransmittedHeartbeat Tolerance = "retransmitted-heartbeat"
	// LateDeregistration: a node that has missed a deregistration acknowledges heartbeats for its old copy, and removes
	// that copy when it learns of the deregistration. It affects NoLoss, Expiry, AsWritten and Services.
	LateDeregistration Tolerance = "late-deregistration"
	// LateUpdate: an update registers, so one that arrives late undoes a deregistration.
	LateUpdate Tolerance = "late-update"
	// RenewingUpdate: an update restarts an instance's timers like a heartbeat. It affects Expiry and NoGhost.
	RenewingUpdate Tolerance = "renewing-update"
	// LostUpdate: the copy of an instance that had the latest heartbeat wins, so a fault can undo a repeated
	// registration and leave the earlier values, or undo one of an address that is in other services too.
	LostUpdate Tolerance = "lost-update"
	// StaleConnection: an instance belongs to a connection, and cannot be deregistered over another. It affects
	// NoGhost, Expiry, Spread, Converged and AsWritten.
	StaleConnection Tolerance = "stale-connection"
	// FormerMember: only the nodes that a subscriber has polled push to it over UDP, and a node that leaves the cluster
	// does not hand its subscribers over. It affects Pushed, Converged, and subscribers' lists in the properties of
	// lists.
	FormerMember Tolerance = "former-member"
	// PinnedClient: a scripted client that does not fail over learns nothing while its node is down, unreachable or no
	// member, and one that only observes gives up early. It affects Pushed, Converged, Available, and subscribers'
	// lists in the properties of lists.
	PinnedClient Tolerance = "pinned-client"
	// ClientTimeout: a subscriber gets no pushes while its connection or its poll waits for a node that is down, or
	// times out on a slow link, or while its polls back off. A client that was silent when its connection broke
	// notices that only by timeouts, and a login may wait for a node that is down. It affects Pushed, Converged,
	// Available, and subscribers' lists in the properties of lists.
	ClientTimeout Tolerance = "client-timeout"
	// ProbeTimeout: a health check fails after half a second, so a server behind a slow link counts as down. It affects
	// Probed.
	ProbeTimeout Tolerance = "probe-timeout"
	// PeerTimeout: nodes wait only a few seconds for each other. With a round trip of 400 ms, elections may fail, as
	// they may on slow disks. With one of 1 s, a node that starts serves before it has loaded. With one of 2 s, nodes
	// neither forward nor commit. Large messages time out on a lossy link, and handshakes and forwarded persistent
	// writes on a slow one. It affects Available, Durable, Converged, Services and the properties of lists.
	PeerTimeout Tolerance = "peer-timeout"
	// EmptyNode: a node that has never known a leader takes part in Raft only after it has heard from all members. A
	// fault during the cluster's first start delays its first answer. It affects Available.
	EmptyNode Tolerance = "empty-node"
	// AccountsNeedLeader: with accounts, a node that has served no request since its start may refuse all, unless it is
	// in a majority. It affects Available.
	AccountsNeedLeader Tolerance = "accounts-need-leader"
	// TokenClock: tokens are issued and checked by the wall clocks of different nodes, so a wrong clock makes them
	// expire early. It affects Available, Pushed, Converged and the properties of lists.
	TokenClock Tolerance = "token-clock"
	// DriftedTimer: each node measures a client's silence by its own clock, and refuses an expiry that is early by that
	// measure. It affects Converged.
	DriftedTimer Tolerance = "drifted-timer"
	// StartNeedsDisk: a node writes to its disk before it serves, and waits while that fails. It affects Available.
	StartNeedsDisk Tolerance = "start-needs-disk"
	// EarlyDiskFault: a node whose disk fails in the first moment of its start may be stuck there until the repair. It
	// then counts as impaired, which affects all properties that allow for faults.
	EarlyDiskFault Tolerance = "early-disk-fault"
	// UnseenChange: a node's state changes where no poll shows it. Health follows late heartbeats and the protect
	// threshold, a write restores a list between two polls, and a node that starts loads from any peer that has loaded.
	// It affects Converged and the properties of lists.
	UnseenChange Tolerance = "unseen-change"
	// ForcedDelete: a service that still has instances can be deleted, and they go with it. Subscribers get no
	// push for that. It affects Durable, Services, Pushed, Converged and the properties of lists.
	ForcedDelete Tolerance = "forced-delete"
	// ForwardedHeartbeat: a heartbeat is forwarded to one responsible node. Its group may never learn of it, if two
	// nodes think that they are responsible, if that node is then lost, or if only the port for replication is cut.
	ForwardedHeartbeat Tolerance = "forwarded-heartbeat"
	// WallClock: expiry is timed by the wall clock, so setting that clock expires live instances. It affects the
	// properties of lists, except Expiry and Spread.
	WallClock Tolerance = "wall-clock"
	// ProtectThreshold: a service with too few healthy instances lists all of them as healthy.
	ProtectThreshold Tolerance = "protect-threshold"
	// NeedsMajority: every request and every expiry goes through a leader, so nodes without a majority refuse requests
	// and keep their old lists. It affects Available and the properties of lists.
	NeedsMajority Tolerance = "needs-majority"
	// SlowFailover: any list may be wrong until a group has noticed its last change, and a restarted node answers
	// before it has caught up. It affects the properties of lists, except Kept and Spread.
	SlowFailover Tolerance = "slow-failover"
	// PausedLeader: a leader that resumes from a pause revokes the leases that have run out by its own records,
	// although its successor has renewed them.
	PausedLeader Tolerance = "paused-leader"
	// StaleRoute: a read goes to any replica, even to one that has fallen silent, until its connection times out. It
	// affects Available.
	StaleRoute Tolerance = "stale-route"
	// GoroutineLeak: goroutines are left waiting for a channel, a WaitGroup or a Cond that nothing refers to any more.
	// It affects Unblocked.
	GoroutineLeak Tolerance = "goroutine-leak"
	// EndedGoroutines: Go's runtime never frees the descriptor of a goroutine, so a node's heap stays larger after it
	// has had many clients. It affects Released.
	EndedGoroutines Tolerance = "ended-goroutines"
	// FailedDiskCall: nats-server asserts that no read, write or sync fails, even on a faulty disk. It affects
	// Asserted.
	FailedDiskCall Tolerance = "failed-disk-call"
	// StalledWork: a program asserts that its work finishes in time, although a fault may hold up the goroutine that
	// does it. It affects Asserted.
	StalledWork Tolerance = "stalled-work"
	// ExitAfterDataLoss: a node whose disk was wiped or restored, or lost synced data, exits instead of serving with
	// data that it cannot trust. A crash is not excused, except the panic by which etcd refuses such a log. It affects
	// Running.
	ExitAfterDataLoss Tolerance = "exit-after-data-loss"
	// ExitAfterRepair: a node that has met an error of its disk exits up to Bounds.Sync after the disk's repair, and
	// may miss its restart. A crash is not excused. It affects Running and Available.
	ExitAfterRepair Tolerance = "exit-after-repair"
)

// Tolerances returns all tolerances, in the order in which verdicts list them.
func Tolerances() []Tolerance {
	return []Tolerance{
		UnreplicatedWrite, MemoryOnly, LateHeartbeat, LateUpdate, LostUpdate, StaleConnection, FormerMember,
		ForwardedHeartbeat, WallClock, ProtectThreshold, NeedsMajority, SlowFailover, StaleRoute, GoroutineLeak,
		FailedDiskCall, ExitAfterDataLoss, RenewingUpdate, PausedLeader, ClientTimeout, ProbeTimeout, ExitAfterRepair,
		PinnedClient, PeerTimeout, EmptyNode, AccountsNeedLeader, ForcedDelete, UnseenChange, RetransmittedHeartbeat,
		LateDeregistration, TokenClock, DriftedTimer, StartNeedsDisk, EndedGoroutines, StalledWork, EarlyDiskFault,
	}
}

// Validate returns an error if the tolerance is unknown.
func (t Tolerance) Validate() error {
	if !slices.Contains(Tolerances(), t) {
		return fmt.Errorf("unknown tolerance %q: %s", t, spelling.Hint(t, Tolerances()))
	}
	return nil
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
}

// excuse is the rule by which one tolerance explains one kind of wrong list, of type W.
type excuse[W any] struct {
	tolerance Tolerance
	// when completes the sentence "… is excused if".
	when    string
	applies func(W) bool
}

// excuses applies the rules of a checker whose tolerances the run has, and counts what they excuse.
type excuses[W any] struct {
	// noun names what is counted, and subject what is excused.
	noun, subject string
	rules         []excuse[W]
	counts        map[Tolerance]*Excuse
	// nouns replaces noun for some tolerances.
	nouns map[Tolerance]string
	seen  map[excusedCase]bool
}

// excusedCase identifies what Excuse.Count counts. client and op identify a deregistration, or a subscriber
// and the time of its wrong list.
type excusedCase struct {
	tolerance Tolerance
	id        instanceID
	client    string
	op        int64
}

func newExcuses[W any](in Input, noun string, rules ...excuse[W]) *excuses[W] {
	granted := TolerancesOf(in.Run)
	return &excuses[W]{
		noun: noun, subject: "A wrong list", counts: map[Tolerance]*Excuse{}, seen: map[excusedCase]bool{},
		nouns: map[Tolerance]string{},
		rules: slices.DeleteFunc(rules, func(r excuse[W]) bool { return !slices.Contains(granted, r.tolerance) }),
	}
}

// find returns the first tolerance that explains a wrong list, or "".
func (e *excuses[W]) find(wrong W) Tolerance {
	for _, rule := range e.rules {
		if rule.applies(wrong) {
			return rule.tolerance
		}
	}
	return ""
}

// count records a list that a tolerance has excused.
func (e *excuses[W]) count(of excusedCase, list Evidence) {
	total := e.counts[of.tolerance]
	if total == nil {
		total = &Excuse{Tolerance: of.tolerance, First: list}
		e.counts[of.tolerance] = total
	}
	total.Lists++
	if list.T < total.First.T {
		total.First = list
	}
	if !e.seen[of] {
		e.seen[of] = true
		total.Count++
	}
}

// addTo adds the rules to a concluded verdict's guarantee, and the counts to its reason. Wording stays as it is, so
// that excuses do not make one kind of violation look like two.
func (e *excuses[W]) addTo(v Verdict) Verdict {
	var conditions []string
	for i, rule := range e.rules {
		conditions = append(conditions, fmt.Sprintf("%s (%s)", rule.when, rule.tolerance))
		first := slices.IndexFunc(e.rules, func(r excuse[W]) bool { return r.tolerance == rule.tolerance })
		if total := e.counts[rule.tolerance]; total != nil && i == first {
			noun := cmp.Or(e.nouns[rule.tolerance], e.noun)
			v.Excused = append(v.Excused, *total)
			v.Reason += fmt.Sprintf("; %s excused: %s", words.Counted(total.Count, noun), rule.tolerance)
		}
	}
	if len(conditions) > 0 {
		v.Guarantee += " " + e.subject + " is excused if " + strings.Join(conditions, ", or if ") + "."
	}
	return v
}
