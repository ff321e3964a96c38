package clients

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client"
	"muster/nodes/rpc"
)

// joinAdministrators creates the clients that operate the cluster itself.
func (r *roster) joinAdministrators() {
	if r.Load.Variety.Maintenance > 0 {
		r.join("maintainer", 0, func(w *worker.Worker) (actor, error) {
			m := &maintainer{Worker: w}
			for _, address := range r.Cluster.Hosts() {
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
	if r.Load.Variety.Administration {
		r.join("administrator", 0, func(w *worker.Worker) (actor, error) {
			return &administrator{Worker: w}, nil
		})
	}
}

// maintainer sends commands to Raft, through any node. None of them may change what the other clients see.
type maintainer struct {
	*worker.Worker
	// peers holds the nodes' Raft addresses.
	peers []string
}

var raftCommands = map[model.Call]string{
	model.TransferLeader: "transferLeader", model.TakeSnapshot: "doSnapshot", model.ConfirmMembers: "changePeers",
}

func (m *maintainer) work(ctx context.Context) {
	m.Every(ctx, m.Load.Variety.Maintenance, func() {
		call := draw.OneOf(m.Random, model.TransferLeader, model.TransferLeader, model.TransferLeader,
			model.TakeSnapshot, model.TakeSnapshot, model.ConfirmMembers)
		from, to := 0, len(m.Nodes)
		if call != model.ConfirmMembers {
			from = m.AnyNode()
			to = from + 1
		}
		m.Preferred = m.AnyNode()
		m.Call(model.Record{Call: call, Names: m.Nodes[from:to]}, func(route client.Route) client.Answer {
			return m.HTTP.CommandRaft(ctx, route, raftCommands[call], strings.Join(m.peers[from:to], ","))
		})
	})
}

// administrator writes the replicated state that belongs to no service, and reads it at each node in turn.
type administrator struct {
	*worker.Worker
	// namespaces are those that it has created and not tried to delete.
	namespaces []string
}

const (
	// idleSwitch is a switch without an effect on clients. Its value must be at least idleSwitchMinimum.
	idleSwitch        = "serverStatusSynchronizationPeriodMillis"
	idleSwitchMinimum = 15_000
)

func (a *administrator) work(ctx context.Context) {
	a.Every(ctx, model.DefaultPace, func() {
		a.write(ctx)
		a.read(ctx)
	})
	for a.Until(ctx, time.Now().Add(model.DefaultPace)) {
		a.read(ctx)
	}
}

func (a *administrator) write(ctx context.Context) {
	namespace := func(call model.Call, id string, send func(context.Context, client.Route, string) client.Answer) bool {
		subject := model.Service{Namespace: id, Group: model.DefaultGroup, Name: id}
		return a.Call(model.Record{Call: call, Service: subject}, func(route client.Route) client.Answer {
			return send(ctx, route, id)
		}).Outcome == model.OK
	}
	switch draw := a.Random.IntN(3); {
	case draw == 0:
		value := strconv.FormatInt(idleSwitchMinimum+a.NextNumber(), 10)
		a.Call(model.Record{Call: model.SetSwitch, Settings: switchAt(value)}, func(route client.Route) client.Answer {
			return a.HTTP.SetSwitch(ctx, route, idleSwitch, value)
		})
	case draw == 1 && len(a.namespaces) > 1:
		namespace(model.DeleteNamespace, a.namespaces[0], a.HTTP.DeleteNamespace)
		a.namespaces = a.namespaces[1:]
	default:
		if id := fmt.Sprintf("team-%d", a.NextNumber()); namespace(model.CreateNamespace, id, a.HTTP.CreateNamespace) {
			a.namespaces = append(a.namespaces, id)
		}
	}
}

// read reads everything at the next node.
func (a *administrator) read(ctx context.Context) {
	a.Preferred = a.NodeFrom(a.Preferred + 1)
	complete := a.Invoke(a.Preferred, model.Record{Call: model.ListNamespaces})
	names, answer := a.HTTP.ListNamespaces(ctx, client.Only(a.Preferred))
	complete(model.Record{Names: names}, answer)
	if answer.Status == 0 {
		return
	}
	complete = a.Invoke(a.Preferred, model.Record{Call: model.ReadSwitch})
	value, answer := a.HTTP.Switch(ctx, client.Only(a.Preferred), idleSwitch)
	complete(model.Record{Settings: switchAt(value)}, answer)
}

func switchAt(value string) *model.ServiceSettings {
	return &model.ServiceSettings{Metadata: map[string]string{idleSwitch: value}}
}
