package probe

import (
	"context"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/nodes/imitation"
	"muster/nodes/internal/checks"
	"muster/nodes/registry"
)

// Auditor returns a function that asserts that instances are checked; see package node. changes counts the changes of
// responsibility. Call it before Run.
func (p *Prober) Auditor(changes func() int64) func() {
	a := &auditor{options: p.options, changes: changes, dials: map[string]dials{}, open: map[int64]string{}}
	p.options.Dial, p.options.Propose = a.dial, a.propose
	return a.audit
}

// auditor keeps its own record of the connections of checks.
type auditor struct {
	options                           Options
	changes                           func() int64
	unchecked, unclosed, contradicted checks.Backlog
	// origin is the first registration that was seen. Others count from it, because a wall clock may stand still.
	origin time.Time

	mu sync.Mutex
	// last numbers the dials. dials is by address, and open holds the addresses of open connections.
	last  int64
	dials map[string]dials
	open  map[int64]string
	// proposing counts the proposals in progress, which hold up checks.
	proposing int
	// rejected counts the proposals that have failed.
	rejected int64
}

// dials describes the dials to one address.
type dials struct {
	// last is the number of the last one. since is the first of the latest dials with the same outcome.
	last, since int64
	connected   bool
}

// duty is the task of checking an instance with a certain health.
type duty struct {
	checks.Task
	healthy bool
}

func (a *auditor) locked(change func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change()
}

func (a *auditor) propose(ctx context.Context, command registry.Command) error {
	a.locked(func() { a.proposing++ })
	defer a.locked(func() { a.proposing-- })
	err := a.options.Propose(ctx, command)
	if err != nil {
		a.locked(func() { a.rejected++ })
	}
	return err
}

func (a *auditor) dial(ctx context.Context, network, address string) (net.Conn, error) {
	var number int64
	connection, err := a.options.Dial(ctx, network, address)
	a.locked(func() {
		a.last++
		d := a.dials[address]
		if d.last == 0 || d.connected != (err == nil) {
			d = dials{since: a.last, connected: err == nil}
		}
		number, d.last = a.last, a.last
		a.dials[address] = d
	})
	if err != nil {
		return nil, err
	}
	a.locked(func() { a.open[number] = address })
	return auditedConn{connection, a, number}, nil
}

type auditedConn struct {
	net.Conn
	auditor *auditor
	number  int64
}

// Close implements net.Conn.
func (c auditedConn) Close() error {
	c.auditor.locked(func() { delete(c.auditor.open, c.number) })
	return c.Conn.Close()
}

// manyChecks is a number of checks that no run has time for.
const manyChecks = 1000

func (a *auditor) audit() {
	var unchecked, unclosed, contradicted []checks.Task
	duties, times := a.duties(), max(a.options.Registry.Switches().CheckTimes, 1)
	a.locked(func() {
		kept := make(map[string]dials, len(duties))
		for _, duty := range duties {
			d := a.dials[duty.Name]
			kept[duty.Name] = d
			unchecked = append(unchecked, checks.Task{Name: duty.Name, Step: duty.Step + d.last, Limit: duty.Limit})
			if d.last > 0 && d.connected != duty.healthy && times < manyChecks {
				contradicted = append(contradicted, checks.Task{
					Name: duty.Name, Step: duty.Step + d.since + a.rejected, Limit: time.Duration(times) * duty.Limit,
				})
			}
		}
		if a.dials = kept; a.proposing > 0 {
			unchecked, contradicted = nil, nil
		}
		for number, address := range a.open {
			unclosed = append(unclosed, checks.Task{Name: address, Step: number, Limit: checkTimeout})
		}
	})
	if late := a.unchecked.Overdue(unchecked); late != nil {
		assert.Unreachable("a persistent instance is not checked",
			checks.Harm(late, "its listed health stays wrong when it dies or recovers"))
	}
	state := a.options.Registry
	if state.Imitates(imitation.StopsAfterFailedAppend) || state.Imitates(imitation.KeepBrokenConnections) {
		contradicted = nil // the node may not learn that its change was committed
	}
	if late := a.contradicted.Overdue(contradicted); late != nil {
		harm := "a live instance is listed as unhealthy"
		if slices.ContainsFunc(duties, func(d duty) bool { return d.Name == late["task"] && d.healthy }) {
			harm = "a dead instance is listed as healthy"
		}
		assert.Unreachable("the health of a persistent instance contradicts its checks", checks.Harm(late, harm))
	}
	if late := a.unclosed.Overdue(unclosed); late != nil {
		assert.Unreachable("the connection of a health check stays open",
			checks.Harm(late, "sockets leak, until checks and requests fail"))
	}
}

// duties returns a task for each address that this node must check.
func (a *auditor) duties() (tasks []duty) {
	state := a.options.Registry
	if !state.Switches().HealthCheckEnabled {
		return nil
	}
	ids, changes, longest := state.ResponsiblePersistent(), a.changes(), state.LongestCheckInterval()
	for _, id := range ids {
		publications := state.Publications(id)
		turns := time.Duration(len(publications) * (1 + len(ids)/maxChecks))
		limit := firstInterval + longest + turns*checkTimeout
		for _, p := range publications {
			if address := checkedAddress(p, state.ServiceMetadata(p.Service)); address != "" {
				if a.origin.IsZero() {
					a.origin = p.Beat
				}
				task := checks.Task{Name: address, Step: changes + int64(p.Beat.Sub(a.origin)), Limit: limit}
				tasks = append(tasks, duty{task, p.Healthy})
			}
		}
	}
	return tasks
}

// checkedAddress returns the address that the check of an instance dials, or "" if that is not certain. The path of an
// HTTP check may be invalid, or name another host.
func checkedAddress(p registry.Publication, metadata *registry.ServiceMetadata) string {
	if metadata == nil || metadata.Clusters[p.Cluster].Checker.Type == "" {
		return hostPort(p.IP, p.Port)
	}
	switch cluster := metadata.Clusters[p.Cluster]; {
	case cluster.Checker.Type != "TCP":
		return ""
	case cluster.UseInstancePort:
		return hostPort(p.IP, p.Port)
	default:
		return hostPort(p.IP, cluster.CheckPort)
	}
}
