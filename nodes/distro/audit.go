package distro

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/nodes/imitation"
	"muster/nodes/internal/checks"
	"muster/nodes/rpc"
)

// Auditor returns a function that asserts that every peer is kept up to date; see package node. Call it before Run.
//
// A verification repairs a lost sync within seconds, and a sync hides that verifications have stopped. So clients
// rarely notice if only one of the two is broken.
func (d *Distro) Auditor() func() {
	a := &auditor{Caller: d.config.Peers, d: d, peers: map[*target]*traffic{}}
	d.config.Peers = a
	d.config.Registry.OnClientChange(a.changed)
	return a.audit
}

// auditor keeps its own record of the messages to peers.
type auditor struct {
	Caller
	d                          *Distro
	untargeted, unsent, silent checks.Backlog

	// mu is locked after that of a target.
	mu    sync.Mutex
	peers map[*target]*traffic
}

// traffic describes the syncs and verifications to one peer.
type traffic struct {
	// calls counts those in progress. The peer's other work is not overdue meanwhile.
	calls                int
	syncs, verifications int64
	// unsent holds the clients that were queued, and have not been delivered since.
	unsent map[string]bool
	// lost is such a client that was no longer queued at a verification, although no sync was in progress.
	lost string
}

// with calls a function with a target's record, while both are locked.
func (a *auditor) with(t *target, use func(*traffic)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.peers[t] == nil {
		a.peers[t] = &traffic{}
	}
	use(a.peers[t])
}

func (t *target) queued(clientID string) bool {
	_, waits := t.queue.due[clientID]
	return waits || slices.Contains(t.batched, clientID)
}

func (a *auditor) changed(clientID string, _ bool) {
	for _, t := range a.d.targets() {
		a.with(t, func(r *traffic) {
			if r.unsent == nil {
				r.unsent = map[string]bool{}
			}
			if t.queued(clientID) {
				r.unsent[clientID] = true
			}
		})
	}
}

// Call implements Caller.
func (a *auditor) Call(ctx context.Context, to string, message any, response rpc.Response) error {
	request, isData := message.(DistroDataRequest)
	replicates := isData && request.DataOperation != Snapshot
	targets := a.d.targets()
	at := slices.IndexFunc(targets, func(t *target) bool { return t.peer == to })
	if at < 0 || !replicates || ctx.Err() != nil {
		return a.Caller.Call(ctx, to, message, response)
	}
	t := targets[at]
	a.with(t, func(r *traffic) { r.begin(t, request.DataOperation) })
	err := a.Caller.Call(ctx, to, message, response)
	a.with(t, func(r *traffic) {
		if r.calls--; err == nil && !request.MoreParts && response.(*DistroDataResponse).Ticket == 0 {
			r.delivered(request)
		}
	})
	return err
}

func (r *traffic) begin(t *target, operation Operation) {
	if r.calls++; operation != Verify {
		r.syncs++
		return
	}
	r.verifications++
	for id := range r.unsent {
		if r.calls == 1 && !t.queued(id) {
			r.lost = max(r.lost, id)
		}
	}
}

func (r *traffic) delivered(request DistroDataRequest) {
	for _, data := range request.Changed {
		delete(r.unsent, data.ID)
	}
	for _, gone := range request.Removed {
		delete(r.unsent, gone.ClientID)
	}
	if len(r.unsent) == 0 {
		r.unsent = nil // a map never shrinks
	}
}

func (a *auditor) audit() {
	config, targets := a.d.config, a.d.targets()
	var untargeted, unsent, silent []checks.Task
	changes, peers := config.Membership.Changes(), config.Membership.Peers()
	if !slices.EqualFunc(targets, peers, func(t *target, peer string) bool { return t.peer == peer }) {
		untargeted = []checks.Task{{Name: "the targets", Step: changes}}
	}
	for _, t := range targets {
		up, verifies := t.up(), a.d.mayVerify(t.peer)
		a.with(t, func(r *traffic) {
			if r.lost != "" {
				assert.Unreachable("a change is neither delivered to a peer nor queued",
					checks.Harm(map[string]any{"peer": t.peer, "client": r.lost},
						"other nodes list old ephemeral instances until the next verification"))
			}
			if !up || r.calls > 0 {
				return
			}
			// A stopped wall clock holds the syncs that fall due by it.
			if len(r.unsent) > 0 && !config.Registry.Imitates(imitation.TasksByWallClock) {
				limit := max(config.SyncDelay, config.RetryDelay) + listBatchDelay + time.Second
				unsent = append(unsent, checks.Task{Name: t.peer, Step: changes + r.syncs, Limit: limit})
			}
			if verifies {
				silent = append(silent,
					checks.Task{Name: t.peer, Step: changes + r.verifications, Limit: config.VerifyEvery})
			}
		})
	}
	if late := a.untargeted.Overdue(untargeted); late != nil {
		assert.Unreachable("the targets of syncs are not the peers",
			checks.Harm(late, "a member misses the changes of ephemeral instances"))
	}
	if late := a.unsent.Overdue(unsent); late != nil {
		assert.Unreachable("a peer that is UP gets no syncs",
			checks.Harm(late, "that peer lists old ephemeral instances"))
	}
	if late := a.silent.Overdue(silent); late != nil {
		assert.Unreachable("a peer that is UP gets no verifications",
			checks.Harm(late, "a list that is wrong at that peer stays wrong, and its copies can expire"))
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for t := range a.peers {
		if !slices.Contains(targets, t) {
			delete(a.peers, t)
		}
	}
}
