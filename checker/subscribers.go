package checker

import (
	"time"

	"muster/model"
)

// A subscriber's view is sampled every sampleEvery, but at most maxSamples times between two pushes. The limit keeps a
// history with absurd times from filling the memory.
const (
	sampleEvery = 500 * time.Millisecond
	maxSamples  = 10_000
)

// subscription is what one client received of one service.
type subscription struct {
	client    string
	service   model.Service
	ephemeral bool
	filter    model.Filter
	// announced is true if the history says when it began and ended. Otherwise it begins with its first push.
	announced bool
	// polls is true if its announcement names no node, so that it is not known to use a connection.
	polls bool
	span  span
	// pushes are in the order of arrival. Each is the subscriber's list until the next.
	pushes []view
}

// until returns when the push with an index stopped being the subscriber's list.
func (s *subscription) until(push int) time.Duration {
	if push+1 < len(s.pushes) {
		return s.pushes[push+1].Answered
	}
	return s.span.To
}

// sampled reports whether the subscriber stays for the whole run, so that its lists are among the views of the record.
func (s *subscription) sampled() bool { return s.ephemeral && !s.announced }

// subscriptionsOf returns the subscriptions of a history, in the order in which they began.
func subscriptionsOf(h model.History) []*subscription {
	var all []*subscription
	open := map[place]*subscription{}
	end := h.Header.End
	for i := range h.Records {
		r := &h.Records[i]
		end = max(end, r.T)
		if r.Phase != model.Event {
			continue
		}
		at := place{r.Service, r.Client}
		endsPrevious := r.Call == model.Subscribed || r.Call == model.Unsubscribed
		if s := open[at]; s != nil && endsPrevious {
			s.span.To = r.T
			delete(open, at)
		}
		firstPush := r.Call == model.Pushed && open[at] == nil
		if r.Call == model.Subscribed || firstPush {
			open[at] = &subscription{
				client: r.Client, service: r.Service, ephemeral: r.Ephemeral, filter: r.Filter,
				announced: r.Call == model.Subscribed, polls: r.Call == model.Subscribed && r.Node == "",
				span: span{From: r.T},
			}
			all = append(all, open[at])
		}
		if s := open[at]; r.Call == model.Pushed {
			s.pushes = append(s.pushes, view{
				Service: r.Service, Client: r.Client, Node: r.Client, Call: model.Observe, Asked: r.T, Answered: r.T,
				Listed: inClusters(r.Instances), Filter: s.filter,
			}.Summarized())
			if !s.polls {
				s.pushes[len(s.pushes)-1].Sender = r.Node
			}
		}
	}
	for _, s := range open {
		s.span.To = end
	}
	return all
}

// subscriberViews samples the list of each subscriber that stays for the whole run, periodically and just before each
// push. The subscriber takes the place of a node, so a lost push counts like a stale node.
func subscriberViews(subscriptions []*subscription) []view {
	var views []view
	for _, s := range subscriptions {
		if !s.sampled() {
			continue
		}
		for i, push := range s.pushes {
			from, to := push.Answered, s.until(i)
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
