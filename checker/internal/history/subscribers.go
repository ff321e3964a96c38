package history

import (
	"time"

	"muster/internal/base/facts"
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
	// announced is true if the history says when it began and ended. Otherwise it begins with its first push.
	announced bool
	// Polls is true if its announcement names no node, so that it is not known to use a connection.
	Polls bool
	Span  facts.Span
	// Pushes are in the order of arrival. Each is the subscriber's list until the next.
	Pushes []facts.View
}

// Until returns when the push with an index stopped being the subscriber's list.
func (s *Subscription) Until(push int) time.Duration {
	if push+1 < len(s.Pushes) {
		return s.Pushes[push+1].Answered
	}
	return s.Span.To
}

// Sampled reports whether the subscriber stays for the whole run, so that its lists are among the views of the record.
func (s *Subscription) Sampled() bool { return s.Ephemeral && !s.announced }

// subscriptionsOf returns the subscriptions of a history, in the order in which they began. With watches, each list
// comes from one node, even if the announcement names none.
func subscriptionsOf(h model.History, watches bool) []*Subscription {
	var all []*Subscription
	open := map[facts.Place]*Subscription{}
	end := h.Header.End
	for i := range h.Records {
		r := &h.Records[i]
		end = max(end, r.T)
		if r.Phase != model.Event {
			continue
		}
		at := facts.Place{Service: r.Service, Node: r.Client}
		endsPrevious := r.Call == model.Subscribed || r.Call == model.Unsubscribed
		if s := open[at]; s != nil && endsPrevious {
			s.Span.To = r.T
			delete(open, at)
		}
		firstPush := r.Call == model.Pushed && open[at] == nil
		if r.Call == model.Subscribed || firstPush {
			open[at] = &Subscription{
				Client: r.Client, Service: r.Service, Ephemeral: r.Ephemeral, Filter: r.Filter,
				announced: r.Call == model.Subscribed, Polls: r.Call == model.Subscribed && r.Node == "",
				Span: facts.Span{From: r.T},
			}
			all = append(all, open[at])
		}
		if r.Call == model.Pushed {
			s := open[at]
			s.Pushes = append(s.Pushes, facts.View{
				Service: r.Service, Client: r.Client, Node: r.Client, Call: model.Observe, Asked: r.T, Answered: r.T,
				Listed: inClusters(r.Instances), Skipped: inClusters(r.Skipped), Filter: s.Filter,
			}.Summarized())
			if !s.Polls || watches {
				s.Pushes[len(s.Pushes)-1].Sender = r.Node
			}
		}
	}
	for _, s := range open {
		s.Span.To = end
	}
	return all
}

// subscriberViews samples the list of each subscriber that stays for the whole run, periodically and just before each
// push. The subscriber takes the place of a node, so a lost push counts like a stale node.
func subscriberViews(subscriptions []*Subscription) []facts.View {
	var views []facts.View
	for _, s := range subscriptions {
		if !s.Sampled() {
			continue
		}
		for i, push := range s.Pushes {
			from, to := push.Answered, s.Until(i)
			look := func(at time.Duration) {
				push.Asked, push.Answered, push.Sampled = at, at, at > from
				views = append(views, push)
			}
			step := max(sampleEvery, (to-from)/maxSamples)
			for left := to - from; left > 0; left -= step {
				look(to - left)
			}
			if last := to - 1; last > from {
				look(last)
			}
		}
	}
	return views
}
