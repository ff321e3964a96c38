package membership

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/nodes/imitation"
	"muster/nodes/internal/checks"
	"muster/nodes/rpc"
)

// Changes returns a number that grows with each change of Living or Disputed. With an Auditor, it also grows with each
// change of the list, and when a member is suspected.
func (m *Membership) Changes() int64 { return m.changes.Load() }

// Auditor returns a function that asserts the invariants of the view; see package node. Call it before Run.
func (m *Membership) Auditor() func() {
	a := &auditor{Caller: m.config.Peers, m: m, reports: map[string]reports{}}
	m.config.Peers = a
	m.OnChange(a.forget)
	return a.audit
}

// auditor keeps its own record of the reports to peers.
type auditor struct {
	Caller
	m                 *Membership
	silent, misjudged checks.Backlog

	mu      sync.Mutex
	reports map[string]reports
	// lists counts the changes of the list, each of which may make a peer miss its turn.
	lists int64
}

// reports describes the completed reports to one peer.
type reports struct {
	count int64
	// failures counts those that have failed while the member's Refreshed was since.
	failures int
	since    time.Time
	// answered is the time of the last answer, or zero if a report has failed since. starting is what it said.
	answered time.Time
	starting bool
}

// Call implements Caller.
func (a *auditor) Call(ctx context.Context, to string, request any, response rpc.Response) error {
	err := a.Caller.Call(ctx, to, request, response)
	a.m.mu.RLock()
	defer a.m.mu.RUnlock()
	at := a.m.find(to)
	if at < 0 {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	r := a.reports[to]
	if refreshed := a.m.members[at].Refreshed; refreshed.After(r.since) {
		r.failures, r.since = 0, refreshed
	}
	if r.count++; err != nil {
		r.failures, r.answered = r.failures+1, time.Time{}
		if a.m.members[at].State != Down {
			a.m.changes.Add(1)
		}
	} else {
		r.answered, r.starting = time.Now(), response.(*MemberReportResponse).Node.State == starting
	}
	a.reports[to] = r
	return err
}

// forget drops the records of former members, which start afresh if they return.
func (a *auditor) forget(listed []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.lists++
	a.m.changes.Add(1)
	maps.DeleteFunc(a.reports, func(peer string, _ reports) bool { return !slices.Contains(listed, peer) })
}

func (a *auditor) audit() {
	m := a.m
	m.mu.RLock()
	members, servers := slices.Clone(m.members), m.servers
	m.mu.RUnlock()
	if wrong := m.config.wrongMember(members, servers); wrong != "" {
		assert.Unreachable("a member's place, state or share contradicts its record",
			checks.Harm(map[string]any{"member": wrong},
				"instances have no responsible node or two, and expire wrongly"))
	}
	round := time.Duration(len(members)-1) * (m.config.ReportEvery + m.config.ReportTimeout)
	var silent, misjudged []checks.Task
	a.mu.Lock()
	for _, member := range members {
		if member.Address == m.config.Self {
			continue
		}
		r := a.reports[member.Address]
		next := checks.Task{Name: member.Address, Step: r.count + a.lists, Limit: m.config.FirstReport + round}
		if member.State != Up {
			next.Limit = m.config.ReportUnhealthyEvery + m.config.ReportTimeout
		}
		if silent = append(silent, next); r.contradicts(member) {
			misjudged = append(misjudged, checks.Task{Name: member.Address})
		} else if !r.answered.IsZero() && r.starting != member.starting { // the peer's own report may be later
			misjudged = append(misjudged, checks.Task{Name: member.Address, Step: a.lists, Limit: round})
		}
	}
	a.mu.Unlock()
	if m.config.Imitate.Has(imitation.IgnoresTimeouts) { // it skips reports, and ignores their outcome
		return
	}
	if late := a.silent.Overdue(silent); late != nil {
		assert.Unreachable("a peer gets no reports",
			checks.Harm(late, "its failure or return goes unnoticed, so its dead instances stay listed"))
	}
	if late := a.misjudged.Overdue(misjudged); late != nil {
		assert.Unreachable("a member's record ignores the outcome of a report",
			checks.Harm(late, "requests go to a dead node, or a live one gets no changes"))
	}
}

func (r reports) contradicts(member Member) bool {
	return member.Refreshed.Before(r.answered) || !member.Refreshed.After(r.since) && member.Failures < r.failures
}

// wrongMember returns a member that is out of order, whose state does not follow from its failures, or whose share of
// the clients does not follow from its state. It returns "" if there is none.
func (c Config) wrongMember(members []Member, servers []string) string {
	rest := servers
	for i, m := range members {
		serves := m.State != Down && !m.starting
		hasShare := len(rest) > 0 && rest[0] == m.Address
		if hasShare {
			rest = rest[1:]
		}
		switch {
		case i > 0 && members[i-1].Address >= m.Address,
			(m.State == Up) != (m.Failures == 0),
			m.State != Down && m.Failures > c.FailuresAllowed,
			m.State == Down && m.Failures <= c.FailuresAllowed && !c.DownWhenRefused,
			serves && !hasShare,
			hasShare && !serves && (m.Address != c.Self || len(servers) > 1):
			return m.Address
		}
	}
	if len(rest) > 0 {
		return rest[0]
	}
	return ""
}
