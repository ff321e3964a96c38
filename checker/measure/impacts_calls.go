package measure

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// This file measures the impacts that the clients' calls show.

// callsByKind returns the clients' calls of some kinds that count for an impact, by kind.
func callsByKind(in history.Input, i *verdict.Impact, kinds []facts.Kind) map[facts.Kind][]*model.Operation {
	type key struct{}
	all := history.Cached(in, key{}, func(in history.Input) map[facts.Kind][]*model.Operation {
		all, design := map[facts.Kind][]*model.Operation{}, in.Design()
		for _, o := range finished(in, in.Operations()) {
			if kind, ok := design.KindOf(&o.Invoked); ok {
				all[kind] = append(all[kind], o)
			}
		}
		return all
	})
	of, p := map[facts.Kind][]*model.Operation{}, placesOf(in)
	for _, kind := range kinds {
		calls := selected(all[kind], func(o *model.Operation) bool { return p.counts(o.Invoked.Client, i) })
		if len(calls) > 0 {
			of[kind] = calls
		}
	}
	return of
}

func noCalls(noun string) conclude.Doubt {
	advice := "set load.operations_per_second above 0, and load.read_share between 0 and 1"
	if noun == "heartbeat" {
		advice = "set load.ephemeral_clients"
	}
	return conclude.Doubtf(verdict.CauseNothingToJudge, "clients sent no %s that shows it; to decide it, %s", noun,
		advice)
}

// outageOf measures the longest outage in the rows of some kinds of calls, for the clients on each side.
func outageOf(noun string, kinds ...facts.Kind) measureFunc {
	return func(in history.Input, i *verdict.Impact) conclude.Doubt {
		design, p := in.Design(), placesOf(in)
		isMeant := func(row account.Row) bool {
			return slices.ContainsFunc(kinds, func(kind facts.Kind) bool { return design.RowOfKind(kind) == row })
		}
		finder, why := newOutageFinder(in), noCalls(noun)
		for _, row := range account.Rows {
			if !isMeant(row) {
				continue
			}
			calls := selected(countedIn(in).byRow[row], func(o *model.Operation) bool { return !isPoll(o) })
			for _, side := range p.bySide(calls, i) {
				why = conclude.Doubt{}
				for _, o := range finder.inCluster(row, side) {
					raiseToOutage(i, o, side, p)
				}
				raiseToUnseen(in, i, side)
			}
		}
		if i.AtLeast || i.UpTo <= i.Value+milliseconds(precision) {
			i.UpTo = 0
		}
		return why
	}
}

// precision is the width of a range within which an outage counts as known: the usual interval of steady calls, and the
// time for an answer.
const precision = 1100 * time.Millisecond

// raiseToUnseen raises an impact's upper end to the time from each fault to the next success of one side. An outage may
// have lasted that long although nobody called.
func raiseToUnseen(in history.Input, i *verdict.Impact, side []*model.Operation) {
	faults, _ := facts.FaultsByEffect(in.Plan)
	for _, fault := range faults {
		from := max(fault.At, side[0].Invoked.T)
		later := facts.InvokedFrom(side, from)
		served := slices.IndexFunc(later, account.Succeeded)
		machine := placesOf(in).machines[side[0].Invoked.Client].Name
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
// longer. The outage may have begun with the side's success before it, and ended with its last failure.
func raiseToOutage(i *verdict.Impact, o account.Outage, side []*model.Operation, p *places) {
	earliest := o.From
	if before := facts.InvokedDuring(side, facts.Span{To: o.From - 1}); len(before) > 0 {
		earliest = min(earliest, before[len(before)-1].Completed.T)
	}
	i.UpTo = max(i.UpTo, milliseconds(o.To-earliest))
	if tried := lastEnd(o.Troubled); o.To-tried > precision {
		o.To = tried
	}
	hasNoEnd := o.IsOngoing || o.EndsUnseen
	mayBeLonger := hasNoEnd && o.Length() >= facts.Noticeable
	i.AtLeast = i.AtLeast || mayBeLonger
	length := milliseconds(o.Length())
	isWorst := !i.NeverRecovered && (o.NeverRecovered || length > i.Value)
	i.Value = max(i.Value, length)
	if !isWorst {
		return
	}
	noun := nounOf(o.Row)
	if o.IsPartial {
		noun += " of the load"
	}
	noun = strings.TrimSpace(noun + " " + p.clientsOf(o.Troubled[0].Invoked.Client))
	text := fmt.Sprintf("no %s succeeded from %s to %s", noun, words.Tenths(o.From), words.Tenths(o.To))
	if nodes := words.SomeOf(o.TriedAt); o.IsNarrow() && nodes != "" {
		text += fmt.Sprintf(" (%s, to %s)", words.Counted(o.Calls, "call"), nodes)
	}
	i.NeverRecovered = o.NeverRecovered
	i.Worst = &verdict.Evidence{T: o.From, Text: text}
	i.Began = o.From
	i.Path = string(o.Row.Path)
}

// nounOf names one call of a row as the table does: "Raft write".
func nounOf(row account.Row) string { return strings.TrimSuffix(row.Title(), "s") }

func fromMilliseconds(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }

// slowestOf measures the highest 99th percentile of some kinds of calls.
func slowestOf(noun string, kinds ...facts.Kind) measureFunc {
	return func(in history.Input, i *verdict.Impact) conclude.Doubt {
		series, why := callsByKind(in, i, kinds), noCalls(noun)
		p := placesOf(in)
		took := func(o *model.Operation) time.Duration { return o.Completed.T - o.Invoked.T }
		for _, kind := range kinds {
			succeeded := selected(series[kind], func(o *model.Operation) bool { return o.Completed.Phase == model.OK })
			for _, calls := range p.bySide(succeeded, i) {
				slices.SortStableFunc(calls, func(a, b *model.Operation) int { return cmp.Compare(took(a), took(b)) })
				o := facts.Percentile(calls, 99)
				isWorst := raise(i, took(o), func() verdict.Evidence {
					return callEvidence(o, "that is the latency of the %s of %s at %s, among %d",
						kind.Noun(), o.Invoked.Client, words.Tenths(o.Invoked.T), len(calls))
				})
				if isWorst {
					i.Began = o.Completed.T
					i.Path = string(in.Design().RowOfKind(kind).Path)
				}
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
	return func(in history.Input, i *verdict.Impact) conclude.Doubt {
		series, why := callsByKind(in, i, kinds), noCalls(noun)
		for _, kind := range kinds {
			for _, o := range series[kind] {
				why = (conclude.Doubt{})
				if o.Completed.Phase == model.OK {
					continue
				}
				i.Value++
				if i.Worst == nil || o.Invoked.T < i.Worst.T {
					i.Worst = new(callEvidence(o, "the first was the %s of %s at %s",
						kind.Noun(), o.Invoked.Client, words.Tenths(o.Invoked.T)))
					i.Began = o.Completed.T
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

func clientsAtNode(in history.Input, i *verdict.Impact) conclude.Doubt {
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
