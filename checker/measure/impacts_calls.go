package measure

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/lapse"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// This file measures the impacts that the calls show, of the clients that may change their node.

// callsOf returns the calls of a kind that count for the impact.
func (i *measurement) callsOf(in history.Input, kind facts.Kind) []*model.Operation {
	p := history.PlacesOf(in)
	return facts.Selected(callsByKind(in)[kind], func(o *model.Operation) bool {
		return !lapse.StaysAtNode(o) && i.covers(p.ZoneOf(o.Invoked.Client), false)
	})
}

func noCalls(noun string) conclude.Doubt {
	advice := "set load.operations_per_second above 0, and load.read_share between 0 and 1"
	if noun == "heartbeat" {
		advice = "set load.ephemeral_clients"
	}
	return conclude.Doubtf(verdict.CauseNothingToJudge, "clients sent no %s that shows it; to decide it, %s", noun,
		advice)
}

// outageOf measures the longest outage of one side's clients in the rows of some kinds of calls.
func outageOf(noun string, kinds ...facts.Kind) measureFunc {
	return func(in history.Input, i *measurement) conclude.Doubt {
		design, p, why := in.Design(), history.PlacesOf(in), noCalls(noun)
		for _, row := range account.Rows {
			if !slices.ContainsFunc(kinds, func(kind facts.Kind) bool { return design.RowOfKind(kind) == row }) {
				continue
			}
			for _, l := range lapse.OfCalls(in) {
				if l.Row == row && l.Place == account.AtClients && i.covers(l.Zone, false) {
					i.raiseToOutage(l)
				}
			}
			for _, side := range lapse.Sides(in, lapse.ByRow(in)[row]) {
				if i.covers(p.ZoneOf(side[0].Invoked.Client), false) {
					why = conclude.Doubt{}
					i.raiseToUnseen(in, side)
				}
			}
		}
		if i.AtLeast || i.UpTo <= i.Value+milliseconds(lapse.Precision) {
			i.UpTo = 0
		}
		return why
	}
}

// raiseToUnseen raises an impact's upper end to the time from each fault to the next success of one side. An outage may
// have lasted that long although nobody called.
func (i *measurement) raiseToUnseen(in history.Input, side []*model.Operation) {
	faults, _ := facts.FaultsByEffect(in.Plan)
	for _, fault := range faults {
		from := max(fault.At, side[0].Invoked.T)
		later := facts.InvokedFrom(side, from)
		served := slices.IndexFunc(later, account.Succeeded)
		machine := history.PlacesOf(in).MachineOf(side[0].Invoked.Client)
		stopsSide := fault.Kind.Stops() && slices.Contains(fault.Machines, machine)
		switch {
		case stopsSide || !facts.HitsNode(in.Run, fault):
		case served >= 0:
			i.UpTo = max(i.UpTo, milliseconds(later[served].Invoked.T-from))
		default:
			i.AtLeast = true
		}
	}
}

// raiseToOutage raises an impact to an outage of one side. One that never ended is the worst case, even if another was
// longer. The outage may have lasted from the success before it to the one after it.
func (i *measurement) raiseToOutage(l *account.Lapse) {
	i.lapses = append(i.lapses, l)
	i.UpTo = max(i.UpTo, milliseconds(max(l.To, l.Calls.ServedAfter)-l.Calls.ServedBefore))
	mayBeLonger := l.Calls.ServedAfter == 0 && l.Length() >= facts.Noticeable
	i.AtLeast = i.AtLeast || mayBeLonger
	length := milliseconds(l.Length())
	isWorst := !i.NeverRecovered && (l.Calls.NeverRecovered || length > i.Value)
	i.Value = max(i.Value, length)
	if !isWorst {
		return
	}
	noun := nounOf(l.Row)
	if l.Calls.IsPartial {
		noun = l.Calls.Kinds[0].Noun()
	}
	text := fmt.Sprintf("no %s succeeded from %s to %s", strings.TrimSpace(noun+" "+l.Viewer), words.Tenths(l.From),
		words.Tenths(l.To))
	if nodes := words.SomeOf(l.Nodes); l.Calls.AreFew && nodes != "" {
		text += fmt.Sprintf(" (%s, to %s)", words.Counted(l.Calls.Failed+l.Calls.Slow, "call"), nodes)
	}
	i.NeverRecovered = l.Calls.NeverRecovered
	i.Worst = &verdict.Evidence{T: l.From, Text: text}
	i.Began, i.Ended = l.From, l.To
	i.Path = string(l.Path)
}

// nounOf names one call of a row as the table does: "Raft write".
func nounOf(row account.Row) string { return strings.TrimSuffix(row.Title(), "s") }

// slowestOf measures the highest 99th percentile of some kinds of calls.
func slowestOf(noun string, kinds ...facts.Kind) measureFunc {
	return func(in history.Input, i *measurement) conclude.Doubt {
		why := noCalls(noun)
		for _, kind := range kinds {
			for _, calls := range lapse.Sides(in, facts.Selected(i.callsOf(in, kind), account.Succeeded)) {
				slices.SortStableFunc(calls, func(a, b *model.Operation) int {
					return cmp.Compare(facts.Took(a).Length(), facts.Took(b).Length())
				})
				o := facts.Percentile(calls, 99)
				isWorst := i.raise(facts.Took(o), func() verdict.Evidence {
					return callEvidence(o, "that is the latency of the %s of %s at %s, among %d",
						kind.Noun(), o.Invoked.Client, words.Tenths(o.Invoked.T), len(calls))
				})
				if isWorst {
					i.Began = o.Completed.T
					i.Path = string(in.Design().RowOfKind(kind).Path)
				}
				i.calls = append(i.calls, calls...)
				why = conclude.Doubt{}
			}
		}
		return why
	}
}

func callEvidence(o *model.Operation, format string, arguments ...any) verdict.Evidence {
	return verdict.Evidence{
		T: o.Invoked.T, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: history.NodeOf(o),
		Text: fmt.Sprintf(format, arguments...),
	}
}

// failuresOf counts the calls of some kinds that did not succeed.
func failuresOf(noun string, kinds ...facts.Kind) measureFunc {
	return func(in history.Input, i *measurement) conclude.Doubt {
		why := noCalls(noun)
		for _, kind := range kinds {
			for _, o := range i.callsOf(in, kind) {
				why = conclude.Doubt{}
				if account.Succeeded(o) {
					continue
				}
				i.Value++
				i.calls = append(i.calls, o)
				if i.Worst == nil || o.Invoked.T < i.Worst.T {
					i.Worst = new(callEvidence(o, "the first was the %s of %s at %s",
						kind.Noun(), o.Invoked.Client, words.Tenths(o.Invoked.T)))
					i.Began, i.Ended = o.Completed.T, o.Completed.T
				}
			}
		}
		return why
	}
}

// clientsByNode counts each client at the node that acknowledged its last heartbeat, unless it is dead or has
// deregistered all the instances for which it sent any. It returns nil if no heartbeat was acknowledged.
func clientsByNode(in history.Input) map[string]int {
	type instance struct {
		service model.Service
		key     model.InstanceKey
	}
	at, kept := map[string]string{}, map[string]map[instance]bool{}
	for j := range in.History.Records {
		r := &in.History.Records[j]
		var own instance
		if r.Instance != nil {
			own = instance{r.Service, history.InCluster(*r.Instance).Key()}
		}
		switch {
		case model.IsSteady(r.Client):
		case r.Call == model.Heartbeat && r.Phase == model.Invoke:
			if kept[r.Client] == nil {
				kept[r.Client] = map[instance]bool{}
			}
			kept[r.Client][own] = true
		case r.Call == model.Heartbeat && r.Phase == model.OK && r.Node != "":
			at[r.Client] = r.Node
		case r.Call == model.Deregister && r.Phase == model.Invoke:
			delete(kept[r.Client], own)
		}
	}
	if len(at) == 0 {
		return nil
	}
	counts := map[string]int{}
	for _, node := range in.LastMembers() {
		counts[node] = 0
	}
	end := in.End()
	for client, node := range at {
		if len(kept[client]) > 0 && allowed.Of(in).IsAlive(client, facts.Span{From: end, To: end}) {
			counts[node]++
		}
	}
	return counts
}

func clientsAtNode(in history.Input, i *measurement) conclude.Doubt {
	counts := clientsByNode(in)
	if counts == nil {
		return noCalls("heartbeat")
	}
	var shares []string
	for _, node := range words.SortedNames(slices.Collect(maps.Keys(counts))) {
		i.Value, shares = max(i.Value, float64(counts[node])), append(shares, fmt.Sprint(counts[node], " at ", node))
	}
	i.Worst = &verdict.Evidence{T: in.End(), Text: "the run ended with " + words.ListOf(shares)}
	return conclude.Doubt{}
}
