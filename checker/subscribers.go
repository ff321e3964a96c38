package checker

import (
	"time"

	"muster/model"
)

// A subscriber's view is sampled every sampleEvery, but at most mostSamples times between two pushes. The limit keeps a
// history with absurd times from filling the memory.
const (
	sampleEvery = 500 * time.Millisecond
	mostSamples = 10_000
)

// pushed reports whether a view is a subscriber's.
func (v view) pushed() bool { return v.node == v.client }

// subscriberViews samples each subscriber's view periodically and just before each push. The subscriber takes the
// place of a node, so a lost push counts like a stale node.
func subscriberViews(h model.History) []view {
	type subscription struct {
		client  string
		service model.Service
	}
	var views []view
	held := map[subscription]model.Record{}
	var order []subscription
	end := h.Header.End
	until := func(s subscription, to time.Duration) {
		push := held[s]
		listed := inClusters(push.Instances)
		look := func(at time.Duration) {
			views = append(views, view{
				service: s.service, client: s.client, node: s.client, call: model.Observe, asked: at,
				answered: at, listed: listed,
			})
		}
		step := max(sampleEvery, (to-push.T)/mostSamples)
		for left := to - push.T; left > 0; left -= step {
			look(to - left)
		}
		if last := to - 1; last > push.T {
			look(last)
		}
	}
	for _, r := range h.Records {
		end = max(end, r.T)
		if r.Phase != model.Event || r.Call != model.Pushed {
			continue
		}
		s := subscription{r.Client, r.Service}
		if _, again := held[s]; again {
			until(s, r.T)
		} else {
			order = append(order, s)
		}
		held[s] = r
	}
	for _, s := range order {
		until(s, end)
	}
	return views
}
