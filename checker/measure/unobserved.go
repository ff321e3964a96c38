package measure

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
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
// A node that is down has no list. Nor has one that refuses a poll which reaches it. Those are outages.

// unobservedIn returns Account.Unobserved.
func unobservedIn(whole history.Input) []account.Unobserved {
	type key struct{}
	return history.Cached(whole, key{}, func(in history.Input) (all []account.Unobserved) {
		g := reach.Of(in)
		if g.Load.ObserveInterval == 0 { // lists are then rare by the user's choice
			return nil
		}
		longGap := max(in.Bounds.Sync, 2*g.Load.ObserveInterval)
		lookUps := selected(countedIn(in).all, func(o *model.Operation) bool {
			return isPoll(o) || o.Invoked.Call == model.Query
		})
		byNode, nodes := facts.Grouped(lookUps, history.NodeOf, strings.Compare)
		for _, name := range nodes {
			if !slices.ContainsFunc(byNode[name], isPoll) {
				continue
			}
			for _, gap := range gapsBetweenLooks(in, name, byNode[name], longGap) {
				for _, blind := range gap.Within(runningPeriods(g, name, in.End())) {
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

// gapsBetweenLooks returns the long times between the look-ups that reached a node, and after the last.
func gapsBetweenLooks(
	in history.Input, name string, lookUps []*model.Operation, longGap time.Duration,
) (gaps []facts.Span) {
	g := reach.Of(in)
	end := in.End()
	ofNetwork := slices.DeleteFunc(slices.Clone(stepsOf(in)), func(s step) bool {
		return s.Kind.Family() != run.NetworkFamily && !s.Kind.Cuts()
	})
	node, known := g.Numbers[name]
	seen := lookUps[0].Invoked.T
	for _, o := range lookUps {
		reaches := func(e *reach.Epoch) bool {
			reached := e.ReachedNodes[g.Homes[o.Invoked.Client]]
			if !known { // behind a load balancer
				return !reached.Empty()
			}
			return reached.Has(node)
		}
		isAnswered := o.Completed.Phase == model.OK || o.Completed.Status != 0
		took := facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}
		meetsCall := func(s step) bool { return s.during.Overlaps(took) }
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

// runningPeriods returns when a node was a running member. For an unknown node it returns when any was.
func runningPeriods(g *reach.Groups, name string, end time.Duration) (all []facts.Span) {
	node, known := g.Numbers[name]
	for i, e := range g.Epochs {
		runs := !e.RunningNodes.Empty()
		if known {
			runs = e.RunningNodes.Has(node)
		}
		period := facts.Span{From: e.From, To: max(e.From, end)}
		if i+1 < len(g.Epochs) {
			period.To = g.Epochs[i+1].From
		}
		if last := len(all) - 1; runs && last >= 0 && all[last].To == period.From {
			all[last].To = period.To
		} else if runs {
			all = append(all, period)
		}
	}
	return all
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
