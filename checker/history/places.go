package history

import (
	"cmp"
	"fmt"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// Places says where the clients of a run are, and when cuts separate machines.
type Places struct {
	// machines maps each machine to itself, and each client to its machine. It lacks the clients if they share one.
	machines map[string]run.Machine
	// Beside maps each node to a machine of the clients that contact it first.
	Beside map[string]string
	// cuts holds the sorted periods in which a cut of all ports separates two machines, in either direction.
	cuts map[[2]string][]facts.Span
	// sides maps each machine of clients to a key. Machines share one if they are in one zone, and are cut off from the
	// same nodes at the same times.
	sides map[string]string
}

// PlacesOf returns the places of a run.
func PlacesOf(in Input) *Places {
	type key struct{}
	return Cached(in, key{}, func(in Input) *Places {
		p := &Places{
			machines: map[string]run.Machine{}, Beside: map[string]string{}, cuts: cutsBetweenMachines(in),
			sides: map[string]string{},
		}
		for _, m := range in.Run.Machines {
			p.machines[m.Name] = m
			if m.Beside == "" {
				continue
			}
			for _, client := range in.Run.Clients[m.Name] {
				p.machines[client] = m
			}
			p.Beside[m.Beside] = m.Name
			p.sides[m.Name] = m.Zone
			for _, node := range in.Run.Nodes() {
				p.sides[m.Name] += fmt.Sprint(p.cuts[[2]string{m.Name, node}])
			}
		}
		return p
	})
}

func cutsBetweenMachines(in Input) map[[2]string][]facts.Span {
	cuts := map[[2]string][]facts.Span{}
	for _, s := range in.Plan.Injections {
		if !s.Kind.Cuts() || s.Partial() || s.Skipped != "" || !s.HadEffect {
			continue
		}
		whole := facts.Span{From: s.At, To: cmp.Or(s.Until, in.End())}
		periods := []facts.Span{whole}
		if s.Period > 0 {
			periods = nil
			for from := whole.From; from < whole.To; from += s.Period {
				periods = append(periods, facts.Span{From: from, To: min(from+s.Period/2, whole.To)})
			}
		}
		for from, all := range s.Links {
			for _, to := range all {
				cuts[[2]string{from, to}] = append(cuts[[2]string{from, to}], periods...)
				cuts[[2]string{to, from}] = append(cuts[[2]string{to, from}], periods...)
			}
		}
	}
	for link, periods := range cuts {
		cuts[link] = facts.Joined(periods)
	}
	return cuts
}

// ZoneOf returns the zone of a machine or a client, or "".
func (p *Places) ZoneOf(name string) string { return p.machines[name].Zone }

// MachineOf returns the name of a machine, or of a client's machine. It returns "" if all clients share one.
func (p *Places) MachineOf(name string) string { return p.machines[name].Name }

// SideOf returns a key that the clients and the machines of one side share.
func (p *Places) SideOf(name string) string { return p.sides[p.MachineOf(name)] }

// Cuts returns the periods in which a client was cut off from a subscriber, or from the clients beside a node.
func (p *Places) Cuts(viewer, client string) []facts.Span {
	return p.cuts[[2]string{cmp.Or(p.Beside[viewer], p.MachineOf(viewer)), p.MachineOf(client)}]
}

// ClientsOf names the clients on the side of a machine or a client: "in west", "beside n2". It is empty if all clients
// are on one side.
func (p *Places) ClientsOf(name string) string {
	own := p.machines[name]
	var nodes []string
	isWhole := true
	for node, machine := range p.Beside {
		if p.sides[machine] == p.sides[own.Name] {
			nodes = append(nodes, node)
		} else if p.ZoneOf(node) == own.Zone {
			isWhole = false
		}
	}
	switch {
	case !isWhole:
		return "beside " + words.ListOf(words.SortedNames(nodes))
	case own.Zone != "":
		return "in " + own.Zone
	}
	return ""
}

// NodeFor returns the node for whose side a call counts. That is its own node, unless the call had trouble while a cut
// separated its client from that node. It then counts for the node beside the client.
func (p *Places) NodeFor(o *model.Operation) string {
	node, client := NodeOf(o), p.machines[o.Invoked.Client]
	took := facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}
	if client.Beside != "" && account.IsTroubled(o) && len(took.Among(p.cuts[[2]string{client.Name, node}])) > 0 {
		return client.Beside
	}
	return node
}
