package main

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/rpc"
)

// joinAdministrators creates the clients that operate the cluster itself.
func (p process) joinAdministrators(join joiner) {
	if p.load.Variety.Maintenance > 0 {
		join("maintainer", 0, p.load.Timeout, func(w *worker) (actor, error) {
			m := &maintainer{worker: w, load: p.load}
			for _, address := range p.hosts() {
				host, text, _ := net.SplitHostPort(address) // Atoi fails then
				port, err := strconv.Atoi(text)
				if err != nil {
					return m, fmt.Errorf("node %s: maintenance needs an address with a port", address)
				}
				m.peers = append(m.peers, net.JoinHostPort(host, strconv.Itoa(port+rpc.RaftOffset)))
			}
			return m, nil
		})
	}
	if p.load.Variety.Administration {
		join("administrator", 0, p.load.Timeout, func(w *worker) (actor, error) {
			return &administrator{worker: w, load: p.load}, nil
		})
	}
}

// maintainer sends commands to Raft, through any node. None of them may change what the other clients see.
type maintainer struct {
	*worker
	load model.Load
	// peers holds the nodes' Raft addresses.
	peers []string
}

var raftCommands = map[model.Call]string{
	model.TransferLeader: "transferLeader", model.TakeSnapshot: "doSnapshot", model.ConfirmMembers: "changePeers",
}

func (m *maintainer) work(ctx context.Context) {
	m.every(ctx, m.load, m.load.Variety.Maintenance, func() {
		call := oneOf(m.random, model.TransferLeader, model.TransferLeader, model.TransferLeader,
			model.TakeSnapshot, model.TakeSnapshot, model.ConfirmMembers)
		from, to := 0, len(m.nodes)
		if call != model.ConfirmMembers {
			from = m.anyNode()
			to = from + 1
		}
		m.preferred = m.anyNode()
		m.call(model.Record{Call: call, Names: m.nodes[from:to]}, func(route client.Route) client.Answer {
			return m.registry.CommandRaft(ctx, route, raftCommands[call], strings.Join(m.peers[from:to], ","))
		})
	})
}

// administrator writes the replicated state that belongs to no service, and reads it at each node in turn.
type administrator struct {
	*worker
	load model.Load
	// namespaces are those that it has created and not tried to delete.
	namespaces []string
}

const (
	// idleSwitch is a switch without an effect on clients. Its value must be at least idleSwitchMinimum.
	idleSwitch        = "serverStatusSynchronizationPeriodMillis"
	idleSwitchMinimum = 15_000
)

func (a *administrator) work(ctx context.Context) {
	a.every(ctx, a.load, model.DefaultPace, func() {
		a.write(ctx)
		a.read(ctx)
	})
	for a.until(ctx, time.Now().Add(model.DefaultPace)) {
		a.read(ctx)
	}
}

func (a *administrator) write(ctx context.Context) {
	namespace := func(call model.Call, id string, send func(context.Context, client.Route, string) client.Answer) bool {
		subject := model.Service{Namespace: id, Group: model.DefaultGroup, Name: id}
		return a.call(model.Record{Call: call, Service: subject}, func(route client.Route) client.Answer {
			return send(ctx, route, id)
		}).Outcome == model.OK
	}
	switch draw := a.random.IntN(3); {
	case draw == 0:
		value := strconv.FormatInt(idleSwitchMinimum+a.number(), 10)
		a.call(model.Record{Call: model.SetSwitch, Settings: switchAt(value)}, func(route client.Route) client.Answer {
			return a.registry.SetSwitch(ctx, route, idleSwitch, value)
		})
	case draw == 1 && len(a.namespaces) > 1:
		namespace(model.DeleteNamespace, a.namespaces[0], a.registry.DeleteNamespace)
		a.namespaces = a.namespaces[1:]
	default:
		if id := fmt.Sprintf("team-%d", a.number()); namespace(model.CreateNamespace, id, a.registry.CreateNamespace) {
			a.namespaces = append(a.namespaces, id)
		}
	}
}

// read reads everything at the next node.
func (a *administrator) read(ctx context.Context) {
	a.preferred = a.nodeFrom(a.preferred + 1)
	complete := a.invoke(a.preferred, model.Record{Call: model.ListNamespaces})
	names, answer := a.registry.ListNamespaces(ctx, client.Only(a.preferred))
	complete(model.Record{Names: names}, answer)
	if answer.Status == 0 {
		return
	}
	complete = a.invoke(a.preferred, model.Record{Call: model.ReadSwitch})
	value, answer := a.registry.Switch(ctx, client.Only(a.preferred), idleSwitch)
	complete(model.Record{Settings: switchAt(value)}, answer)
}

func switchAt(value string) *model.ServiceSettings {
	return &model.ServiceSettings{Metadata: map[string]string{idleSwitch: value}}
}
