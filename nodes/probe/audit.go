package probe

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/nodes/internal/checks"
	"muster/nodes/registry"
)

// Auditor returns a function that asserts that instances are checked; see package node. changes counts the changes of
// responsibility. Call it before Run.
func (p *Prober) Auditor(changes func() int64) func() {
	a := &auditor{options: p.options, changes: changes, dials: map[string]int64{}, open: map[int64]string{}}
	p.options.Dial, p.options.Propose = a.dial, a.propose
	return a.audit
}

// auditor keeps its own record of the connections of checks.
type auditor struct {
	options             Options
	changes             func() int64
	unchecked, unclosed checks.Backlog

	mu sync.Mutex
	// last numbers the dials. dials holds the last one to each address, and open the addresses of open connections.
	last  int64
	dials map[string]int64
	open  map[int64]string
	// proposing counts the proposals in progress, which hold up checks.
	proposing int
}

func (a *auditor) locked(change func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change()
}

func (a *auditor) propose(ctx context.Context, command registry.Command) error {
	a.locked(func() { a.proposing++ })
	defer a.locked(func() { a.proposing-- })
	return a.options.Propose(ctx, command)
}

func (a *auditor) dial(ctx context.Context, network, address string) (net.Conn, error) {
	var number int64
	a.locked(func() { a.last++; number, a.dials[address] = a.last, a.last })
	connection, err := a.options.Dial(ctx, network, address)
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

func (a *auditor) audit() {
	unchecked, unclosed := a.duties(), []checks.Task(nil)
	a.locked(func() {
		dials := make(map[string]int64, len(unchecked))
		for i, task := range unchecked {
			unchecked[i].Step += a.dials[task.Name]
			dials[task.Name] = a.dials[task.Name]
		}
		if a.dials = dials; a.proposing > 0 {
			unchecked = nil
		}
		for number, address := range a.open {
			unclosed = append(unclosed, checks.Task{Name: address, Step: number, Limit: checkTimeout})
		}
	})
	if late := a.unchecked.Overdue(unchecked); late != nil {
		assert.Unreachable("a persistent instance is not checked", late)
	}
	if late := a.unclosed.Overdue(unclosed); late != nil {
		assert.Unreachable("the connection of a health check stays open", late)
	}
}

// duties returns a task for each address that this node must check.
func (a *auditor) duties() (tasks []checks.Task) {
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
				tasks = append(tasks, checks.Task{Name: address, Step: changes + p.Beat.UnixNano(), Limit: limit})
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
