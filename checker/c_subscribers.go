package checker

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"muster/internal/base/facts"
	"muster/model"
)

// subscriberComparison compares each subscriber's list with the one on which its nodes agree.
type subscriberComparison struct {
	// limit is for how long the two may differ. differences are the periods that exceed it.
	limit       time.Duration
	differences []subscriberDifference
	// judged holds the subscriptions that could be compared for longer than the limit.
	judged map[*subscription]bool
	// doubts holds the periods in which a subscription's health is not compared.
	doubts map[*subscription][]span

	groups *groups
	terms  map[*subscription][]term
	// differed holds the subscriptions that seem to exceed the limit, and confirmed those for which polls show that.
	differed, confirmed map[*subscription]bool
}

// subscriberDifference is a difference between the cluster and a subscriber, which is its second viewer.
type subscriberDifference struct {
	difference
	of *subscription
}

// polledInstance is what the observers saw of one instance. Its maps are by node.
type polledInstance struct {
	id instanceID
	// polls are all lists of its service, and changes those around a change.
	polls, changes map[string][]view
	// writing are the periods of its writes. unpolled extends each to a node's next list.
	writing  []span
	unpolled map[string][]span
}

// compareSubscribers compares all subscriptions of a run with their nodes.
func compareSubscribers(in runInput, limit time.Duration) *subscriberComparison {
	m := in.registry()
	c := &subscriberComparison{
		limit: limit, groups: m.groups, judged: map[*subscription]bool{}, doubts: map[*subscription][]span{},
		terms: map[*subscription][]term{}, differed: map[*subscription]bool{}, confirmed: map[*subscription]bool{},
	}
	for _, s := range in.subscriptions() {
		c.terms[s] = m.termsOf(s, func(*epoch, nodeSet) bool { return true })
		if periods := m.healthInDoubt(s); len(periods) > 0 && c.tooLong(s.span) {
			c.doubts[s] = periods
		}
	}
	for _, ephemeral := range []bool{true, false} {
		r := in.record(ephemeral)
		observed, services := byService(slices.DeleteFunc(r.Observed(), view.Pushed))
		writing := changingTimes(r.Actions, 0)
		for _, service := range services {
			subscriptions := slices.DeleteFunc(slices.Clone(in.subscriptions()), func(s *subscription) bool {
				return s.service != service || s.ephemeral != ephemeral || s.span.Length() <= limit
			})
			if len(subscriptions) > 0 {
				c.compareService(subscriptions, observed[service], writing)
			}
		}
	}
	return c
}

// tooLong reports whether a period exceeds the limit.
func (c *subscriberComparison) tooLong(s span) bool { return s.To > c.groups.latest(s.From, c.limit) }

// unconfirmed counts the subscriptions that exceeded the limit only between two polls.
func (c *subscriberComparison) unconfirmed() int { return len(c.differed) - len(c.confirmed) }

// compareService compares the subscriptions of one service with the observers' lists of it.
func (c *subscriberComparison) compareService(
	subscriptions []*subscription, observed []view, writing map[instanceID][]span,
) {
	changes, _ := changesByNode(observed)
	polls, _ := facts.ByNode(observed)
	views := slices.Clone(observed)
	for _, s := range subscriptions {
		views = append(views, s.pushes...)
	}
	for _, key := range listedKeys(views) {
		id := instanceID{Service: observed[0].Service, Key: key}
		i := polledInstance{id, polls, changes, writing[id], map[string][]span{}}
		if len(c.groups.nodes) > 1 {
			for _, node := range c.groups.nodes {
				i.unpolled[node] = joined(unseen(polls[node], i.writing))
			}
		}
		c.compareInstance(subscriptions, i, aspect{content, nil})
		c.compareInstance(subscriptions, i, aspect{look, c.doubts})
	}
}

// compareInstance compares one aspect of an instance, in each term of each subscription.
func (c *subscriberComparison) compareInstance(subscriptions []*subscription, i polledInstance, a aspect) {
	agreed := map[nodeSet][]facts.Stretch{}
	for _, s := range subscriptions {
		if !s.filter.Includes(i.id.Key.Cluster) {
			continue
		}
		for _, t := range c.terms[s] {
			if _, known := agreed[t.nodes]; !known {
				agreed[t.nodes] = agreement(c.groups.named(t.nodes), i.changes, i.id.Key, a.shows)
			}
			c.compareTerm(s, t, i, a, agreed[t.nodes])
		}
	}
}

// compareTerm compares a subscription with what the nodes of one term agreed on.
func (c *subscriberComparison) compareTerm(
	s *subscription, t term, i polledInstance, a aspect, agreed []facts.Stretch,
) {
	exceeds := func(d difference) bool { return c.tooLong(d.span) && d.shows[0] != d.shows[1] }
	outside := joined(slices.Concat(s.span.Among(i.writing), a.doubts[s], t.outside))
	if slices.ContainsFunc(s.compared(i.id.Key, a.shows, agreed, outside), exceeds) {
		c.differed[s] = true
	} else if c.judged[s] {
		return
	}
	nodes := c.groups.named(t.nodes)
	for _, node := range nodes {
		outside = append(outside, s.span.Among(i.unpolled[node])...)
	}
	for _, d := range s.compared(i.id.Key, a.shows, agreed, joined(outside)) {
		known := polledBy(i.polls, nodes, d.span.From)
		if d.shows[0] != d.shows[1] && s.pushedAt(d.span.From) {
			d.span.From = known
		}
		if known > d.span.To || !c.tooLong(d.span) {
			continue
		}
		c.judged[s] = true
		if exceeds(d) {
			d.id = i.id
			c.confirmed[s], c.differences = true, append(c.differences, subscriberDifference{d, s})
		}
	}
}

// unseen returns the periods from each write to the next view of one node. A second write may undo the first before
// that view, and the other nodes do not show when this one applied either.
func unseen(views []view, writes []span) (periods []span) {
	for _, write := range writes {
		period := span{From: write.From, To: never}
		if next := sort.Search(len(views), func(i int) bool { return views[i].Asked > write.To }); next < len(views) {
			period.To = views[next].Answered
		}
		periods = append(periods, period)
	}
	return periods
}

// polledBy returns when observers had next listed each of the nodes, or never. Between two lists that agree, a state
// can come and go without any write, as when a heartbeat is late. So a push is known to differ only from then on.
func polledBy(views map[string][]view, nodes []string, from time.Duration) time.Duration {
	by := from
	for _, node := range nodes {
		of := views[node]
		next := sort.Search(len(of), func(i int) bool { return of[i].Answered >= from })
		if next == len(of) {
			return never
		}
		by = max(by, of[next].Asked)
	}
	return by
}

// pushedAt reports whether a push arrived at a moment.
func (s *subscription) pushedAt(moment time.Duration) bool {
	_, found := slices.BinarySearchFunc(s.pushes, moment, func(v view, t time.Duration) int {
		return cmp.Compare(v.Answered, t)
	})
	return found
}

// aspect is the part of an instance that is compared. doubts holds the periods in which it may legitimately
// differ for a subscription.
type aspect struct {
	shows  func(view, model.InstanceKey) string
	doubts map[*subscription][]span
}

// content is like look, without health.
func content(v view, key model.InstanceKey) string {
	var texts string
	for at := v.Next(key, 0); at < len(v.Listed); at = v.Next(key, at+1) {
		instance := v.Listed[at]
		instance.Healthy = true
		if texts != "" {
			texts += " and "
		}
		texts += look(view{Listed: []model.Instance{instance}}, key)
	}
	return texts
}

// healthInDoubt returns the periods in which the protect threshold can make the health in a subscriber's list differ
// from that in the nodes' full lists. The threshold applies after the filter, and Nacos does not push when it changes.
func (m *registryModel) healthInDoubt(s *subscription) (doubts []span) {
	var writes []action
	if service := m.services[s.service]; service != nil {
		writes = service.settings.writes
	}
	mayProtect := m.nacos1 || len(writes) > 0
	if s.filter.Clusters != "" && mayProtect {
		return []span{s.span}
	}
	for i, push := range s.pushes {
		held := span{From: push.Answered, To: s.until(i)}
		senders := m.epochs[m.at(held.From)].running // a subscriber that polls does not record the sender
		if node, known := m.numbers[push.Sender]; known {
			senders = setOf(node)
		}
		read := reading{span{From: m.replicated(held.From), To: held.To}, func(write action) bool {
			return !slices.ContainsFunc(m.named(senders), func(node string) bool {
				return !m.shows(view{Node: node, Asked: held.From, Answered: held.From}, write, false)
			})
		}}
		if len(writes) > 0 && len(m.services[s.service].settingsAt(read)) > 1 {
			doubts = append(doubts, held)
		}
	}
	return doubts
}

// agreement returns the periods in which all nodes showed the same state of an instance.
func agreement(
	nodes []string, views map[string][]view, key model.InstanceKey, shows func(view, model.InstanceKey) string,
) (agreed []facts.Stretch) {
	for i, node := range nodes {
		own := facts.StretchesOf(views[node], describing(key, shows))
		if i == 0 {
			agreed = own
			continue
		}
		var both []facts.Stretch
		for a, b := range overlapping(agreed, own) {
			if a.Shows == b.Shows {
				both = append(both, a)
			}
		}
		agreed = both
	}
	return agreed
}

// noList is what a subscriber shows before its first push.
const noList = "nothing, because it has received no list"

// compared returns what the nodes and the subscriber showed of an instance, in each period in which neither changed.
// The periods leave out the excluded spans, which must come from joined.
func (s *subscription) compared(
	key model.InstanceKey, shows func(view, model.InstanceKey) string, agreed []facts.Stretch, excluded []span,
) (all []difference) {
	held := []facts.Stretch{{Shows: noList, Span: span{From: s.span.From, To: s.until(-1)}}}
	describe := describing(key, shows)
	for i := range s.pushes {
		push := &s.pushes[i]
		if last, text := &held[len(held)-1], describe(push); last.Shows == text {
			last.Span.To = s.until(i)
		} else {
			held = append(held, facts.Stretch{Shows: text, Span: span{From: push.Answered, To: s.until(i)}})
		}
	}
	first := sort.Search(len(agreed), func(i int) bool { return agreed[i].Span.To >= s.span.From })
	for theirs, ours := range overlapping(agreed[first:], held) {
		for _, piece := range ours.Span.Without(excluded) {
			all = append(all, difference{
				nodes: [2]string{"the cluster", s.client}, shows: [2]string{theirs.Shows, ours.Shows}, span: piece,
			})
		}
	}
	return all
}
