package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync"
	"time"

	"muster/internal/runner/operated"
	"muster/internal/runner/runbook"
	"muster/internal/runner/system/open"
	"muster/internal/runner/target"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/known"
	"muster/scenarios"
)

const (
	// pollEvery is the pause between two polls of a node, and pollTimeout the minimum time that a node gets to answer.
	pollEvery   = 250 * time.Millisecond
	pollTimeout = time.Second
	// firstTimeout limits the request that shows whether a node reports its status.
	firstTimeout = 5 * time.Second
)

// probe polls one node.
type probe struct {
	// name is muster's name for the node. monitor is a second address that may be asked, or "".
	name, address, monitor string
	// ownName is the node's name in the commands file, or "".
	ownName string
	// registry can ask the node for its status, unless noStatus says why not. roles, if not nil, asks in its place.
	registry registries.Registry
	roles    *target.RoleReader
	noStatus error
	access   access.Access
	// timeout limits a poll.
	timeout time.Duration
}

// newProbes returns a probe for each node of a target. file may be nil. The caller must close the probes.
func newProbes(ctx context.Context, on *open.System, file *runbook.File) (_ []probe, err error) {
	spec := on.Resolved
	var candidates []registries.Registry
	if !spec.Can.SpeakNacos {
		candidates = append(candidates, spec.Server.Driver)
	} else { // servers that speak Nacos's API differ in how they report their status
		for _, registry := range known.All() {
			if !registry.Facts().Own {
				candidates = append(candidates, registry)
			}
		}
	}
	probes := make([]probe, len(spec.Target))
	var asking sync.WaitGroup
	for i, address := range operated.Hosts(spec.Target) {
		probes[i] = probe{name: scenarios.NodeName(i + 1), address: address, access: spec.Access}
		if file != nil {
			probes[i].monitor, probes[i].ownName = file.Nodes[i].Monitor, file.Nodes[i].Name
		}
		if spec.Clients.Adapter != "" {
			if probes[i].roles, err = on.Cluster().NewRoleReader(on.Workload, i); err != nil {
				break
			}
		}
		asking.Go(func() { probes[i].choose(ctx, candidates) })
	}
	asking.Wait()
	return probes, err
}

func closeProbes(probes []probe) {
	for _, p := range probes {
		if p.roles != nil {
			p.roles.Close()
		}
	}
}

// choose selects the first candidate that can read the node's status. A distant node gets a longer timeout, so that its
// usual latency does not count as an outage.
func (p *probe) choose(ctx context.Context, candidates []registries.Registry) {
	var first error
	p.timeout = firstTimeout
	for _, p.registry = range candidates {
		began := time.Now()
		_, err := p.poll(ctx)
		if err == nil {
			p.timeout = min(max(4*time.Since(began).Round(100*time.Millisecond), pollTimeout), firstTimeout)
			return
		}
		first = cmp.Or(first, err)
	}
	p.noStatus, p.timeout = first, pollTimeout
}

// poll returns the node's state. A node without a status serves if it accepts a connection.
func (p probe) poll(ctx context.Context) (state registries.State, err error) {
	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()
	switch {
	case p.noStatus == nil && p.roles != nil:
		if state, err = p.roles.Read(p.timeout); errors.Is(err, target.ErrAdapterFailed) {
			return state, err
		}
		if err != nil && ctx.Err() != nil {
			err = ctx.Err()
		}
	case p.noStatus == nil:
		state, err = p.registry.Ask(ctx, p.dial, p.member())
	default:
		var conn net.Conn
		address := p.address
		if p.access.API == access.GRPCOnly {
			address = target.GRPCAddress(address)
		}
		if conn, err = new(net.Dialer).DialContext(ctx, "tcp", address); err == nil {
			state.Serves, _ = true, conn.Close() // nothing was sent
		}
	}
	if failed, timed := errors.AsType[net.Error](err); timed && failed.Timeout() {
		err = fmt.Errorf("no answer within %v", p.timeout)
	} else if err != nil {
		err = errors.New(p.access.Redactor()(err.Error()))
	}
	return state, err
}

// member describes the node to its driver. Ports other than the clients' are unknown.
func (p probe) member() registries.Member {
	host, text, _ := net.SplitHostPort(p.address) // it was parsed before
	m := registries.Member{Name: cmp.Or(p.ownName, p.name), Host: host,
		Ports: make([]int, len(p.registry.Facts().Ports))}
	m.Ports[0], _ = strconv.Atoi(text)
	m.Access = p.access
	return m
}

// dial connects only to addresses that the user has given. A driver that asks another port gets the node's monitor.
func (p probe) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if address != p.address {
		if address = p.monitor; address == "" {
			return nil, errors.New("it is on another port, which a commands file can give as the node's monitor")
		}
	}
	return new(net.Dialer).DialContext(ctx, network, address)
}
