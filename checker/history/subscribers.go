package history

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
)

// A subscriber's view is sampled every sampleEvery, but at most maxSamples times between two pushes. The limit keeps a
// history with absurd times from filling the memory.
const (
	sampleEvery = 500 * time.Millisecond
	maxSamples  = 10_000
)

// Subscription is what one client received of one service.
type Subscription struct {
	Client    string
	Service   model.Service
	Ephemeral bool
	Filter    model.Filter
	// announced is true if the history says when it began. Otherwise it begins with its first push.
	announced bool
	// Polls is true if its announcement names no node, so that it is not known to use a connection.
	Polls bool
	// Span ends when the client unsubscribes or leaves, or else with the run. isAbandoned is set if it left.
	Span        facts.Span
	isAbandoned bool
	// pauses are the periods in which the client was paused, in order.
	pauses []facts.Span
	// Pushes are in the order of arrival. Each is the subscriber's list until the next.
	Pushes []*facts.View
}

// Until returns when the push with an index stopped being the subscriber's list.
func (s *Subscription) Until(push int) time.Duration {
	if push+1 < len(s.Pushes) {
		return s.Pushes[push+1].Answered
	}
	return s.Span.To
}

// Sampled reports whether the subscriber follows its service for as long as it is there, so that its lists are among
// the views of the record.
func (s *Subscription) Sampled() bool { return s.Ephemeral && !s.announced }

// subscriptionsOf returns the subscriptions of a history, in the order in which they began. The index must have the
// presences.
func subscriptionsOf(h model.History, x *index) []*Subscription {
	var all []*Subscription
	latest := map[facts.Place]*Subscription{}
	end := h.Header.End
	for i := range h.Records {
		r := &h.Records[i]
		end = max(end, r.T)
		endsPrevious := r.Call == model.Subscribed || r.Call == model.Unsubscribed
		concernsSubscription := r.Phase == model.Event && (endsPrevious || r.Call == model.Pushed)
		if !concernsSubscription || x.presences.of(r.Client).isGone(r.Service, r.T) {
			continue
		}
		at := facts.Place{Service: r.Service, Node: r.Client}
		s := latest[at]
		isOpen := s != nil && r.T <= s.Span.To
		if isOpen && endsPrevious {
			s.Span.To = r.T
			s.isAbandoned = false
			delete(latest, at)
		}
		isFirstPush := r.Call == model.Pushed && !isOpen
		if r.Call == model.Subscribed || isFirstPush {
			s = &Subscription{
				Client: r.Client, Service: r.Service, Ephemeral: r.Ephemeral, Filter: r.Filter,
				announced: r.Call == model.Subscribed, Polls: r.Call == model.Subscribed && r.Node == "",
			}
			s.begin(r.T, x.presences.of(r.Client))
			latest[at] = s
			all = append(all, s)
		}
		if r.Call == model.Pushed {
			s.addPush(r, x.traits.Watches)
		}
	}
	all = withRestarts(all, x, end)
	for _, s := range all {
		s.isAbandoned = s.isAbandoned && s.Span.To < end
		s.Span.To = min(s.Span.To, end)
	}
	return all
}

// begin makes the subscription last from a moment until its client leaves.
func (s *Subscription) begin(at time.Duration, p *presence) {
	s.Span = facts.Span{From: at, To: p.leavesAt(s.Service, at)}
	s.isAbandoned = s.Span.To < facts.Never
	s.pauses = p.pauses
}

// addPush adds a list. With watches, each list comes from one node, even if the announcement names none.
func (s *Subscription) addPush(r *model.Record, watches bool) {
	push := facts.View{
		Service: r.Service, Client: r.Client, Node: r.Client, Call: model.Observe, Asked: r.T, Answered: r.T,
		Listed: inClusters(r.Instances), Skipped: inClusters(r.Skipped), Filter: s.Filter,
	}
	if !s.Polls || watches {
		push.Sender = r.Node
	}
	s.Pushes = append(s.Pushes, new(push.Summarized()))
}

// withRestarts makes the load's subscribers subscribe again after each restart and its warm-up, which they do not
// announce. Otherwise one that never gets another list would not be judged.
func withRestarts(all []*Subscription, x *index, end time.Duration) []*Subscription {
	load, _ := x.scenario.registryLoad()
	seen := map[facts.Place]bool{}
	for _, first := range all {
		at := facts.Place{Service: first.Service, Node: first.Client}
		_, isScripted := x.scenario.script(first.Client)
		if first.announced || isScripted || seen[at] {
			continue
		}
		seen[at] = true
		p := x.presences.of(first.Client)
		for _, death := range p.deaths {
			process := facts.Span{From: death.To, To: min(p.leavesAt(first.Service, death.To), end)}
			if process.Length() <= load.WarmUp {
				continue
			}
			due := process.From + load.WarmUp
			n := slices.IndexFunc(all, func(s *Subscription) bool {
				return s.Client == first.Client && s.Service == first.Service && process.Holds(s.Span.From)
			})
			if n >= 0 {
				all[n].Span.From = min(all[n].Span.From, due)
				continue
			}
			s := &Subscription{Client: first.Client, Service: first.Service, Ephemeral: first.Ephemeral}
			s.begin(due, p)
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b *Subscription) int { return cmp.Compare(a.Span.From, b.Span.From) })
	return all
}

// Samples returns the list of each subscriber while it is there, periodically and just before each push. The subscriber
// takes the place of a node, so a lost push counts like a stale node. It skips the subscriptions that selects rejects.
func Samples(subscriptions []*Subscription, selects func(*Subscription) bool) []*facts.View {
	var views []*facts.View
	wasAbsent := map[facts.Place]bool{}
	for _, s := range subscriptions {
		if !selects(s) {
			continue
		}
		at := facts.Place{Service: s.Service, Node: s.Client}
		for i, push := range s.Pushes {
			if !s.Sampled() && s.Until(i) == push.Answered { // a watch may deliver several lists at one moment
				views = append(views, push)
			}
			for _, held := range (facts.Span{From: push.Answered, To: s.Until(i)}).Without(s.pauses) {
				first := len(views)
				views = appendSamples(views, push, held)
				views[first].Resumes = wasAbsent[at]
				wasAbsent[at] = s.isAbsentFrom(held.To)
				views[len(views)-1].PrecedesAbsence = wasAbsent[at]
			}
		}
	}
	return views
}

// isAbsentFrom reports whether the subscriber leaves or is paused at a moment.
func (s *Subscription) isAbsentFrom(moment time.Duration) bool {
	leaves := s.isAbandoned && moment == s.Span.To
	return leaves || slices.ContainsFunc(s.pauses, func(pause facts.Span) bool { return pause.From == moment })
}

// appendSamples appends at least one view of a push that was held for a period.
func appendSamples(views []*facts.View, push *facts.View, held facts.Span) []*facts.View {
	look := func(at time.Duration) {
		v := *push
		v.Asked = at
		v.Answered = at
		v.Sampled = at > push.Answered
		views = append(views, &v)
	}
	step := max(sampleEvery, held.Length()/maxSamples)
	for left := held.Length(); left > 0; left -= step {
		look(held.To - left)
	}
	if last := held.To - 1; last > held.From {
		look(last)
	}
	return views
}
