package measure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// places says where the clients of a run are, and when cuts separate machines.
type places struct {
	// machines maps each machine to itself, and each client to its machine. It lacks the clients if they share one.
	machines map[string]run.Machine
	// beside maps each node to a machine of the clients that contact it first.
	beside map[string]string
	// cuts holds the sorted periods in which a cut of all ports separates two machines, in either direction.
	cuts map[[2]string][]facts.Span
	// sides maps each machine of clients to a key. Machines share one if they are in one zone, and are cut off from the
	// same nodes at the same times.
	sides map[string]string
}

func placesOf(in history.Input) *places {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) *places {
		p := &places{
			machines: map[string]run.Machine{}, beside: map[string]string{}, cuts: cutsBetweenMachines(in),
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
			p.beside[m.Beside] = m.Name
			p.sides[m.Name] = m.Zone
			for _, node := range in.Run.Nodes() {
				p.sides[m.Name] += fmt.Sprint(p.cuts[[2]string{m.Name, node}])
			}
		}
		return p
	})
}

func cutsBetweenMachines(in history.Input) map[[2]string][]facts.Span {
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

// zoneOf returns the zone of a machine or a client, or "".
func (p *places) zoneOf(name string) string { return p.machines[name].Zone }

// counts reports whether a machine or a client counts for an impact, which may be that of one zone.
func (p *places) counts(name string, i *verdict.Impact) bool {
	_, zone := i.Name.Split()
	return zone == "" || p.zoneOf(name) == zone
}

// bySide divides the calls that count for an impact by the sides of their clients.
func (p *places) bySide(calls []*model.Operation, i *verdict.Impact) (all [][]*model.Operation) {
	calls = selected(calls, func(o *model.Operation) bool { return p.counts(o.Invoked.Client, i) })
	with, sides := facts.Grouped(calls, func(o *model.Operation) string {
		return p.sides[p.machines[o.Invoked.Client].Name]
	}, strings.Compare)
	for _, side := range sides {
		all = append(all, with[side])
	}
	return all
}

// clientsOf names the clients on the side of a machine or a client: "in west", "beside n2". It is empty if all clients
// are on one side.
func (p *places) clientsOf(name string) string {
	own := p.machines[name]
	var nodes []string
	isWhole := true
	for node, machine := range p.beside {
		if p.sides[machine] == p.sides[own.Name] {
			nodes = append(nodes, node)
		} else if p.zoneOf(node) == own.Zone {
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

// sideOf returns the node for whose side a call counts. That is its own node, unless the call had trouble while a cut
// separated its client from that node. It then counts for the node beside the client.
func (p *places) sideOf(o *model.Operation) string {
	node, client := history.NodeOf(o), p.machines[o.Invoked.Client]
	took := facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}
	if client.Beside != "" && troubled(o) && len(took.Among(p.cuts[[2]string{client.Name, node}])) > 0 {
		return client.Beside
	}
	return node
}

// onTheirSides returns the calls of each row with their nodes replaced by sideOf.
func (p *places) onTheirSides(byRow map[account.Row][]*model.Operation) map[account.Row][]*model.Operation {
	if len(p.beside) == 0 {
		return byRow
	}
	moved := map[account.Row][]*model.Operation{}
	for row, calls := range byRow {
		moved[row] = slices.Clone(calls)
		for i, o := range calls {
			if side := p.sideOf(o); side != history.NodeOf(o) {
				moved[row][i] = new(*o)
				moved[row][i].Completed.Node = side
			}
		}
	}
	return moved
}
