package measure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/lapse"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// This file finds the times in which nobody could see what a node listed.
//
//	the clients are cut off        |=============|
//	polls               o o o o o o x x x x x x x o o o
//	unobserved                     [=============]
//
// A node that is down or starting has no list. Nor has one that refuses a poll which reaches it. Those are outages.

// unobservedIn returns Account.Unobserved.
func unobservedIn(in history.Input) []account.Unobserved {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) (all []account.Unobserved) {
		g := reach.Of(in)
		if g.Load.ObserveInterval == 0 { // lists are then rare by the user's choice
			return nil
		}
		longGap := max(in.Bounds.Sync, 2*g.Load.ObserveInterval)
		lists := facts.Selected(lapse.Counted(in), func(o *model.Operation) bool {
			return o.Invoked.Call == model.Observe || o.Invoked.Call == model.Query
		})
		byNode, nodes := facts.Grouped(lists, history.NodeOf, strings.Compare)
		for _, name := range nodes {
			isObservation := func(o *model.Operation) bool { return o.Invoked.Call == model.Observe }
			if !slices.ContainsFunc(byNode[name], isObservation) {
				continue
			}
			for _, gap := range gapsBetweenLooks(in, name, byNode[name], longGap) {
				for _, blind := range gap.Within(runningPeriods(in, name)) {
					if blind.Length() > longGap {
						all = withUnobserved(all, name, alignedWithEpochs(g, blind, longGap/2), longGap)
					}
				}
			}
		}
		slices.SortStableFunc(all, func(a, b account.Unobserved) int { return cmp.Compare(a.From, b.From) })
		return all
	})
}

// gapsBetweenLooks returns the long times between the lists that reached a node, and after the last.
func gapsBetweenLooks(
	in history.Input, name string, lists []*model.Operation, longGap time.Duration,
) (gaps []facts.Span) {
	g := reach.Of(in)
	end := in.End()
	ofNetwork := slices.DeleteFunc(slices.Clone(history.Steps(in)), func(s history.Step) bool {
		return s.Kind.Family() != run.NetworkFamily && !s.Kind.Cuts()
	})
	node, known := g.Numbers[name]
	seen := lists[0].Invoked.T
	for _, o := range lists {
		reaches := func(e *reach.Epoch) bool {
			reached := e.ReachedNodes[g.Homes[o.Invoked.Client]]
			if !known { // behind a load balancer
				return !reached.Empty()
			}
			return reached.Has(node)
		}
		isAnswered := o.Completed.Phase == model.OK || o.Completed.Status != 0
		took := facts.Took(o)
		meetsCall := func(s history.Step) bool { return s.During.Overlaps(took) }
		if !isAnswered && !g.Always(took, reaches) && slices.ContainsFunc(ofNetwork, meetsCall) {
			continue
		}
		looked := o.Invoked.T
		if isAnswered { // it may have waited for a heal
			looked = o.Completed.T
		}
		if looked-seen > longGap {
			gaps = append(gaps, facts.Span{From: seen, To: looked})
		}
		seen = max(seen, o.Completed.T)
	}
	if end-seen > longGap {
		gaps = append(gaps, facts.Span{From: seen, To: end})
	}
	return gaps
}

// runningPeriods returns when a node was a running member that had finished its start. For an unknown node it returns
// when any was.
func runningPeriods(in history.Input, name string) (all []facts.Span) {
	g := reach.Of(in)
	node, known := g.Numbers[name]
	if !known {
		for _, each := range g.Nodes {
			all = append(all, runningPeriods(in, each)...)
		}
		return facts.Joined(all)
	}
	down := g.Periods(func(e *reach.Epoch) bool { return !e.RunningNodes.Has(node) })
	boots := func(s run.Injection) bool { return s.Kind.Has(run.Boots) && slices.Contains(s.Machines, name) }
	for _, s := range in.Plan.Injections {
		if s.Began > 0 && slices.ContainsFunc(s.WithDeferred(), boots) {
			down = append(down, facts.Span{From: s.Began, To: s.At})
		}
	}
	return facts.Span{To: in.End()}.Without(facts.Joined(down))
}

// adviceOnUnobserved names all steps that kept the observers from a node, and says how to change them.
func adviceOnUnobserved(in history.Input) string {
	hitsClients := func(machines ...string) bool {
		return slices.ContainsFunc(machines, func(machine string) bool {
			_, isNode := reach.Of(in).Numbers[machine]
			return !isNode
		})
	}
	var named []string
	for _, s := range history.Steps(in) {
		blinds := func(u account.Unobserved) bool {
			hinders := s.Kind.Stops() && hitsClients(s.Machines...)
			for from, receivers := range s.Links {
				for _, to := range receivers {
					isAtNode := len(u.Nodes) == 0 || slices.Contains(u.Nodes, from) || slices.Contains(u.Nodes, to)
					if isAtNode && hitsClients(from, to) {
						hinders = true
					}
				}
			}
			return hinders && s.During.From < u.To && u.From <= s.During.To
		}
		if slices.ContainsFunc(unobservedIn(in), blinds) {
			named = append(named, fmt.Sprintf("%q at %s", s.Text, words.Tenths(s.At)))
		}
	}
	if len(named) == 0 {
		return "to decide it, let some clients keep running and reaching each node"
	}
	return words.ListOf(named) + " kept the observers away; to decide it, remove that from plan, or let it spare " +
		"the clients and their links"
}

// alignedWithEpochs moves the ends of a period inwards to the changes of the cluster that are at most some time away.
// The period then has the times of its fault, and not those of two polls.
func alignedWithEpochs(g *reach.Groups, period facts.Span, maximum time.Duration) facts.Span {
	epochs := g.During(period)[1:]
	if len(epochs) > 0 && epochs[0].From-period.From < maximum {
		period.From = epochs[0].From
	}
	if last := len(epochs) - 1; last >= 0 && period.To-epochs[last].From < maximum {
		period.To = epochs[last].From
	}
	return period
}

// withUnobserved adds a node to an element with nearly the same times, or else adds an element.
func withUnobserved(all []account.Unobserved, node string, period facts.Span, near time.Duration) []account.Unobserved {
	at := slices.IndexFunc(all, func(u account.Unobserved) bool {
		return (u.From-period.From).Abs() < near && (u.To-period.To).Abs() < near
	})
	if at < 0 {
		at = len(all)
		all = append(all, account.Unobserved{From: period.From, To: period.To})
	}
	if node != "" {
		all[at].Nodes = words.SortedNames(append(all[at].Nodes, node))
	}
	return all
}
