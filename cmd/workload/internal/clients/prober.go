package clients

import (
	"context"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/model/run"
)

// listedPorts holds the ports that the nodes have listed for the run's own providers. It is safe for concurrent use.
type listedPorts struct {
	providers []run.Machine
	mutex     sync.Mutex
	targets   []*probeTarget
}

// probeTarget is one port of a provider.
type probeTarget struct {
	entry model.Entry
	// address has the host of the provider's machine, whatever else the registry's entry says.
	address string
	// busy is locked during an attempt. It guards the outcome of the last one, which is known once tried is set.
	busy        sync.Mutex
	tried, open bool
}

// maxProbeTargets limits the load that a provider with ever new ports causes.
const maxProbeTargets = 256

// note adds the ports in a node's list.
func (l *listedPorts) note(texts []string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, m := range l.providers {
		for _, text := range texts {
			for _, port := range m.PortsIn(text, true) {
				address := net.JoinHostPort(m.Address, strconv.Itoa(port))
				isKnown := slices.ContainsFunc(l.targets, func(t *probeTarget) bool { return t.address == address })
				if !isKnown && len(l.targets) < maxProbeTargets {
					one := model.Entry{Provider: m.Name, Ports: []int{port}}
					l.targets = append(l.targets, &probeTarget{entry: one, address: address})
				}
			}
		}
	}
}

func (l *listedPorts) all() []*probeTarget {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return slices.Clone(l.targets)
}

// prober finds out whether the listed ports accept connections. It sends nothing, so it suits any protocol over TCP.
type prober struct {
	*worker.Worker
	process Process
	ports   *listedPorts
}

// joinProber adds a prober if there are Providers, and returns the ports that it tries.
func (r *roster) joinProber() *listedPorts {
	ports := &listedPorts{providers: r.Providers}
	if len(r.Providers) > 0 {
		r.join("prober", 0, func(w *worker.Worker) (actor, error) { return prober{w, r.Process, ports}, nil })
	}
	return ports
}

func (p prober) work(ctx context.Context) {
	var open sync.WaitGroup
	defer open.Wait()
	p.Repeat(ctx, p.process.Load.WarmUp, model.ProbeInterval, func(ctx context.Context) {
		for _, target := range p.ports.all() {
			if target.busy.TryLock() {
				open.Go(func() {
					defer target.busy.Unlock()
					p.probe(ctx, target)
				})
			}
		}
	})
}

// probeTimeout allows for one lost packet.
const probeTimeout = 2 * time.Second

// probe connects to a target once, and records the outcome if it is new.
func (p prober) probe(ctx context.Context, target *probeTarget) {
	limited, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	record := model.Record{
		Call: model.ProviderProbed, Service: p.process.Applications.Scoped(), Entries: []model.Entry{target.entry},
	}
	connection, err := p.process.Cluster.Dialer()(limited, "tcp", target.address)
	if err != nil {
		record.Error = err.Error()
	} else {
		connection.Close()
	}
	isNew := !target.tried || target.open != (err == nil)
	if isNew && ctx.Err() == nil {
		p.Event(record)
	}
	target.tried = true
	target.open = err == nil
}
