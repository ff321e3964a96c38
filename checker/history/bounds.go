package history

import (
	"cmp"
	"context"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/linearizability"
	"muster/model"
	"muster/model/run"
)

// DefaultBounds returns the limits for a registry with Nacos's timing. They derive from recordings of a three-node
// Nacos 2.5.1 cluster:
//
//	Converge 20 s          lists were identical 5.6 to 11.2 s after a heal, and complete 6.2 to 14.8 s after a restart
//	Detect 25 s            nodes marked a peer DOWN at most 12.6 s after it was killed, and 20.4 s after a cut
//	Elect 15 s             a killed or isolated leader was replaced after 5.4 to 10.8 s, and writes resumed by 13.8 s
//	Sync 5 s               a change was listed everywhere after at most 2.0 s: 1 s sync delay, 0.1 s ticks, 0.5 s view
//	                       delay. One sync that fails is tried again after 3 s
//	UnhealthyAfter 15 s    the server's own limit; seen 15.1 to 20.6 s after the last answered heartbeat, and
//	                       16.1 to 21.8 s at other nodes
//	RemovedAfter 30 s      likewise; seen 30.2 to 35.6 s, and 31.2 to 36.7 s at other nodes
//	ExpirySlack 8 s        5 s between two checks, 1.1 s sync, 0.6 s view: at most 6.8 s were seen
//	Orphaned 180 s         the server's own limit, nacos.naming.client.expired.time
//	Retained 60 s          the server's own limits, nacos.naming.clean.*.expired-time
//	RetainedCopies 60 s    a third of Orphaned, the server's own limit
//	EmptyService 135 s     Retained, 60 s between two checks, and 15 s to replicate the removal
//	UnusedOverride 75 s    Retained, 5 s between two checks, and 10 s to replicate the removal
//	ProbedDown 10 s        7 s between the first two checks, 5 s later, at most; 0.5 s for the check, 1 s for Raft,
//	                       0.5 s view
//	ProbedUp 18 s          three checks 5 s apart at most, and the same
//	Recover 180 s          gRPC waits up to 144 s before it reconnects, and TCP up to 120 s before it retransmits
//	MinOperations 100      fewer say nothing about a cluster
//	Linearize 60 s         typical services take milliseconds; a search that explodes is stopped by its number of
//	                       steps long before (a million), so that slow machines reach the same verdict
func DefaultBounds() Bounds {
	return Bounds{
		Converge:       20 * time.Second,
		Detect:         25 * time.Second,
		Elect:          15 * time.Second,
		Sync:           5 * time.Second,
		UnhealthyAfter: 15 * time.Second,
		RemovedAfter:   30 * time.Second,
		ExpirySlack:    8 * time.Second,
		Orphaned:       3 * time.Minute,
		Retained:       time.Minute,
		RetainedCopies: time.Minute,
		EmptyService:   135 * time.Second,
		UnusedOverride: 75 * time.Second,
		ProbedDown:     10 * time.Second,
		ProbedUp:       18 * time.Second,
		Recover:        3 * time.Minute,
		MinOperations:  100,
		Linearize:      time.Minute,
	}
}

// OrDefaults fills in the default wherever a bound is zero. A system that converges more slowly than the default also
// gets that much longer for Detect, Elect and Recover.
func (b Bounds) OrDefaults() Bounds {
	defaults := DefaultBounds()
	slower := max(b.Converge-defaults.Converge, 0)
	return Bounds{
		Converge:       cmp.Or(b.Converge, defaults.Converge),
		Detect:         cmp.Or(b.Detect, defaults.Detect+slower),
		Elect:          cmp.Or(b.Elect, defaults.Elect+slower),
		Start:          b.Start,
		Sync:           cmp.Or(b.Sync, defaults.Sync),
		Push:           b.Push,
		UnhealthyAfter: cmp.Or(b.UnhealthyAfter, defaults.UnhealthyAfter),
		RemovedAfter:   cmp.Or(b.RemovedAfter, defaults.RemovedAfter),
		ExpirySlack:    cmp.Or(b.ExpirySlack, defaults.ExpirySlack),
		MaxLease:       b.MaxLease,
		Orphaned:       cmp.Or(b.Orphaned, defaults.Orphaned),
		Retained:       cmp.Or(b.Retained, defaults.Retained),
		RetainedCopies: cmp.Or(b.RetainedCopies, defaults.RetainedCopies),
		EmptyService:   cmp.Or(b.EmptyService, defaults.EmptyService),
		UnusedOverride: cmp.Or(b.UnusedOverride, defaults.UnusedOverride),
		ExtraTrips:     b.ExtraTrips,
		ProbedDown:     cmp.Or(b.ProbedDown, defaults.ProbedDown),
		ProbedUp:       cmp.Or(b.ProbedUp, defaults.ProbedUp),
		Recover:        cmp.Or(b.Recover, defaults.Recover+slower),
		MinOperations:  cmp.Or(b.MinOperations, defaults.MinOperations),
		Linearize:      cmp.Or(b.Linearize, defaults.Linearize),
	}
}

// OfConnections returns the bounds for instances tied to a connection. A connection silent for 20 s is noticed within
// 3 s and has 5 s to answer. Its instances are then removed without turning unhealthy. Peers and views follow within
// 1.7 s, or 4.7 s if a message was lost.
func (b Bounds) OfConnections() Bounds {
	b.UnhealthyAfter, b.RemovedAfter, b.ExpirySlack = 20*time.Second, 20*time.Second, 13*time.Second
	return b
}

// boundsOf returns the bounds of a run, with the defaults for its protocol and size. A short Converge also shortens
// the default time to notice a node that is dead for good, so that such a run need not last longer than its scenario
// allows for. A system that promises a faster election is held to that, unless its settings slow it down.
func boundsOf(in Input) Bounds {
	b := in.Bounds.OrDefaults()
	of := b.OfConnections()
	if in.Run.Protocol == string(model.GRPC) {
		b.UnhealthyAfter = cmp.Or(in.Bounds.UnhealthyAfter, of.UnhealthyAfter)
		b.RemovedAfter = cmp.Or(in.Bounds.RemovedAfter, of.RemovedAfter)
		b.ExpirySlack = cmp.Or(in.Bounds.ExpirySlack, of.ExpirySlack)
	}
	dies := len(in.Plan.Exits) > 0 || slices.ContainsFunc(in.Plan.Injections, func(s run.Injection) bool {
		return s.Skipped == "" && s.Kind.Stops() && s.Until == 0
	})
	if dies {
		b.Detect = cmp.Or(in.Bounds.Detect, min(b.Detect, 2*b.Converge))
		b.Elect = cmp.Or(in.Bounds.Elect, min(b.Elect, 2*b.Converge))
	}
	hasUsualTimers := in.Bounds.Elect == 0 && in.Bounds.Start == 0 && b.Converge <= DefaultBounds().Converge
	if promised := in.Traits().Promised[facts.BoundElect]; promised > 0 && hasUsualTimers {
		b.Elect = min(b.Elect, promised)
	}
	if peers := time.Duration(len(in.FirstMembers()) - 1); in.Bounds.Detect == 0 && peers > defaultPeers {
		b.Detect = b.Detect * peers / defaultPeers
	}
	return b
}

// defaultPeers is the number of peers that the default Detect allows for. Nacos asks its peers in turn.
const defaultPeers = 4

// ToNoticeOutage returns the time in which health checks of a kind must notice an outage. A busy server must fail two
// more checks than a dead one, each after a pause of up to 5 s and with a timeout for each of its two services.
func (b Bounds) ToNoticeOutage(probe model.Probe) time.Duration {
	if probe.Busy() {
		return b.ProbedDown + 2*(5*time.Second+2*ProbeLimit)
	}
	return b.ProbedDown
}

// ProbeLimit is how long a health check of Nacos may take, and ProbeTrips how many round trips it needs at most.
const ProbeLimit, ProbeTrips = 500 * time.Millisecond, 2

// SearchBudget returns the budget of one search that starts now.
func SearchBudget(ctx context.Context, bounds Bounds) *linearizability.Budget {
	return linearizability.NewBudget(ctx, linearizability.MaxSteps, time.Now().Add(bounds.Linearize))
}

// Bounds are the limits that a scenario sets, in true time. Zero values mean the defaults of DefaultBounds.
// docs/reference/fields.md describes its fields, such as Converge and Sync.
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
	// MaxLease limits UnhealthyAfter, RemovedAfter and the timeouts that an instance asks for. It does not apply to
	// connections. Zero means no limit.
	MaxLease time.Duration `json:"max_lease_ns,omitempty"`
	// Orphaned: how long nodes may keep the instances of the connections at a node that they have lost.
	Orphaned time.Duration `json:"orphaned_ns,omitempty"`
	// Retained: how long nodes keep an empty service, and the overrides of an instance that has left, at least.
	Retained time.Duration `json:"retained_ns,omitempty"`
	// EmptyService and UnusedOverride: how long nodes keep such a service and such overrides at most.
	EmptyService   time.Duration `json:"empty_service_ns,omitempty"`
	UnusedOverride time.Duration `json:"unused_override_ns,omitempty"`
	// RetainedCopies: how long nodes keep the connections of a node from which they are cut off, at least.
	RetainedCopies time.Duration `json:"retained_copies_ns,omitempty"`
	// ExtraTrips is how many more round trips than usual a change may take, as with small messages between nodes.
	ExtraTrips int `json:"extra_trips,omitempty"`
	// ProbedDown and ProbedUp limit the time to detect that a server stopped or resumed listening. Nacos checks every 1
	// to 7 s, and needs one refused connection or three successful ones.
	ProbedDown time.Duration `json:"probed_down_ns,omitempty"`
	ProbedUp   time.Duration `json:"probed_up_ns,omitempty"`
	// Recover: how long a team's own provider may stay unlisted, or its consumer out of date, without a fault.
	Recover time.Duration `json:"recover_ns,omitempty"`
	// MinOperations is how many operations must succeed for Exercised. Each kind in the load needs a tenth of it.
	MinOperations int `json:"min_operations,omitempty"`
	// Linearize limits the wall time of the search for one service. After it the verdict is Undecided.
	Linearize time.Duration `json:"linearize_ns,omitempty"`
}
