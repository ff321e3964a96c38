package compare

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/model"
)

// SubscriberComparison compares each subscriber's list with the one on which its nodes agree.
type SubscriberComparison struct {
	// Limit is for how long the two may differ. Differences are the periods that exceed it.
	Limit       time.Duration
	Differences []subscriberDifference
	// Judged holds the subscriptions that could be compared for longer than the limit.
	Judged map[*history.Subscription]bool
	// Doubts holds the periods in which a subscription's health is not compared.
	Doubts map[*history.Subscription][]facts.Span

	groups *reach.Groups
	terms  map[*history.Subscription][]reach.Term
	// differed holds the subscriptions that seem to exceed the limit, and confirmed those for which polls show that.
	differed, confirmed map[*history.Subscription]bool
}

// subscriberDifference is a difference between the cluster and a subscriber, which is its second viewer.
type subscriberDifference struct {
	Difference
	Of *history.Subscription
	// Node is one of the nodes that agreed.
	Node string
}

// polledInstance is what the observers saw of one instance. Its maps are by node.
type polledInstance struct {
	id facts.InstanceID
	// polls are all lists of its service, and changes those around a change.
	polls, changes map[string][]*facts.View
	// writing are the periods of its writes. unpolled extends each to a node's next list.
	writing  []facts.Span
	unpolled map[string][]facts.Span
}

// Subscribers compares all subscriptions of a run with their nodes.
func Subscribers(in history.Input, limit time.Duration) *SubscriberComparison {
	m := allowed.Of(in)
	c := &SubscriberComparison{
		Limit: limit, groups: m.Groups, Judged: map[*history.Subscription]bool{},
		Doubts: map[*history.Subscription][]facts.Span{},
		terms:  map[*history.Subscription][]reach.Term{}, differed: map[*history.Subscription]bool{},
		confirmed: map[*history.Subscription]bool{},
	}
	for _, s := range in.Subscriptions() {
		c.terms[s] = m.TermsOf(s, func(*reach.Epoch, reach.NodeSet) bool { return true })
		if periods := healthInDoubt(m, s); len(periods) > 0 && c.TooLong(s.Span) {
			c.Doubts[s] = periods
		}
	}
	for _, ephemeral := range []bool{true, false} {
		observed := m.Observed(ephemeral).Where(func(v *facts.View) bool { return !v.Pushed() })
		writing := changingTimes(in.Record(ephemeral).Actions)
		for _, service := range observed.Services() {
			subscriptions := slices.DeleteFunc(slices.Clone(in.Subscriptions()), func(s *history.Subscription) bool {
				return s.Service != service || s.Ephemeral != ephemeral || s.Span.Length() <= limit
			})
			if len(subscriptions) > 0 {
				c.compareService(subscriptions, observed[service], writing)
			}
		}
	}
	return c
}

// TooLong reports whether a period exceeds the limit.
func (c *SubscriberComparison) TooLong(s facts.Span) bool {
	return s.To > c.groups.Latest(s.From, c.Limit)
}

// Unconfirmed counts the subscriptions that exceeded the limit only between two polls.
func (c *SubscriberComparison) Unconfirmed() int { return len(c.differed) - len(c.confirmed) }

// compareService compares the subscriptions of one service with the observers' lists of it.
func (c *SubscriberComparison) compareService(
	subscriptions []*history.Subscription, polls map[string][]*facts.View, writing map[facts.InstanceID][]facts.Span,
) {
	changes := changesByNode(polls)
	views := slices.Concat(slices.Collect(maps.Values(changes))...)
	for _, s := range subscriptions {
		views = append(views, s.Pushes...)
	}
	for _, key := range history.ListedKeys(views) {
		id := facts.InstanceID{Service: subscriptions[0].Service, Key: key}
		i := polledInstance{id, polls, changes, writing[id], map[string][]facts.Span{}}
		if len(c.groups.Nodes) > 1 {
			for _, node := range c.groups.Nodes {
				i.unpolled[node] = facts.Joined(unseen(polls[node], i.writing))
			}
		}
		c.compareInstance(subscriptions, i, aspect{content, nil})
		c.compareInstance(subscriptions, i, aspect{history.Look, c.Doubts})
	}
}

// compareInstance compares one aspect of an instance, in each term of each subscription.
func (c *SubscriberComparison) compareInstance(subscriptions []*history.Subscription, i polledInstance, a aspect) {
	agreed := map[reach.NodeSet][]facts.Stretch{}
	for _, s := range subscriptions {
		if !s.Filter.Includes(i.id.Key.Cluster) {
			continue
		}
		for _, t := range c.terms[s] {
			if _, known := agreed[t.Nodes]; !known {
				agreed[t.Nodes] = agreement(c.groups.NamesOf(t.Nodes), i.changes, i.id.Key, a.shows)
			}
			c.compareTerm(s, t, i, a, agreed[t.Nodes])
		}
	}
}

// compareTerm compares a subscription with what the nodes of one term agreed on.
func (c *SubscriberComparison) compareTerm(
	s *history.Subscription, t reach.Term, i polledInstance, a aspect, agreed []facts.Stretch,
) {
	exceeds := func(d Difference) bool { return c.TooLong(d.Span) && d.Shows[0] != d.Shows[1] }
	outside := facts.Joined(slices.Concat(s.Span.Among(i.writing), a.doubts[s], t.OtherPeriods))
	if slices.ContainsFunc(compared(s, i.id.Key, a.shows, agreed, outside), exceeds) {
		c.differed[s] = true
	} else if c.Judged[s] {
		return
	}
	nodes := c.groups.NamesOf(t.Nodes)
	for _, node := range nodes {
		outside = append(outside, s.Span.Among(i.unpolled[node])...)
	}
	for _, d := range compared(s, i.id.Key, a.shows, agreed, facts.Joined(outside)) {
		known := polledBy(i.polls, nodes, d.Span.From)
		if d.Shows[0] != d.Shows[1] && pushedAt(s, d.Span.From) {
			d.Span.From = known
		}
		if known > d.Span.To || !c.TooLong(d.Span) {
			continue
		}
		c.Judged[s] = true
		if exceeds(d) {
			d.ID = i.id
			c.confirmed[s], c.Differences = true, append(c.Differences, subscriberDifference{d, s, nodes[0]})
		}
	}
}

// unseen returns the periods from each write to the next view of one node. A second write may undo the first before
// that view, and the other nodes do not show when this one applied either.
func unseen(views []*facts.View, writes []facts.Span) (periods []facts.Span) {
	for _, write := range writes {
		period := facts.Span{From: write.From, To: facts.Never}
		if next := sort.Search(len(views), func(i int) bool { return views[i].Asked > write.To }); next < len(views) {
			period.To = views[next].Answered
		}
		periods = append(periods, period)
	}
	return periods
}

// polledBy returns when observers had next listed each of the nodes, or never. Between two lists that agree, a state
// can come and go without any write, as when a heartbeat is late. So a push is known to differ only from then on.
func polledBy(views map[string][]*facts.View, nodes []string, from time.Duration) time.Duration {
	by := from
	for _, node := range nodes {
		of := views[node]
		next := sort.Search(len(of), func(i int) bool { return of[i].Answered >= from })
		if next == len(of) {
			return facts.Never
		}
		by = max(by, of[next].Asked)
	}
	return by
}

// pushedAt reports whether a push arrived at a moment.
func pushedAt(s *history.Subscription, moment time.Duration) bool {
	_, found := slices.BinarySearchFunc(s.Pushes, moment, func(v *facts.View, t time.Duration) int {
		return cmp.Compare(v.Answered, t)
	})
	return found
}

// aspect is the part of an instance that is compared. doubts holds the periods in which it may legitimately
// differ for a subscription.
type aspect struct {
	shows  func(facts.View, model.InstanceKey) string
	doubts map[*history.Subscription][]facts.Span
}

// content is like Look, without health.
func content(v facts.View, key model.InstanceKey) string {
	var texts string
	for at := v.Next(key, 0); at < len(v.Listed); at = v.Next(key, at+1) {
		instance := v.Listed[at]
		instance.Healthy = true
		if texts != "" {
			texts += " and "
		}
		texts += history.Look(facts.View{Listed: []model.Instance{instance}}, key)
	}
	return texts
}

// healthInDoubt returns the periods in which the protect threshold can make the health in a subscriber's list differ
// from that in the nodes' full lists. The threshold applies after the filter, and Nacos does not push when it changes.
func healthInDoubt(m *allowed.Model, s *history.Subscription) (doubts []facts.Span) {
	var writes []facts.Action
	if service := m.Services[s.Service]; service != nil {
		writes = service.Settings.Writes
	}
	mayProtect := m.Traits.AlwaysProtects || len(writes) > 0
	if s.Filter.Clusters != "" && mayProtect {
		return []facts.Span{s.Span}
	}
	for i, push := range s.Pushes {
		held := facts.Span{From: push.Answered, To: s.Until(i)}
		senders := m.Epochs[m.At(held.From)].RunningNodes // a subscriber that polls does not record the sender
		if node, known := m.Numbers[push.Sender]; known {
			senders = reach.SetOf(node)
		}
		read := allowed.Reading{Span: facts.Span{From: m.ReplicatedBefore(held.From), To: held.To},
			Shows: func(write *facts.Action) bool {
				return !slices.ContainsFunc(m.NamesOf(senders), func(node string) bool {
					return !m.MustShow(facts.View{Node: node, Asked: held.From, Answered: held.From}, *write, false)
				})
			}}
		if len(writes) > 0 && len(m.Services[s.Service].SettingsAt(read)) > 1 {
			doubts = append(doubts, held)
		}
	}
	return doubts
}

// agreement returns the periods in which all nodes showed the same state of an instance.
func agreement(
	nodes []string, views map[string][]*facts.View, key model.InstanceKey,
	shows func(facts.View, model.InstanceKey) string,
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
// The periods leave out the excluded spans, which must come from facts.Joined.
func compared(s *history.Subscription,
	key model.InstanceKey, shows func(facts.View, model.InstanceKey) string, agreed []facts.Stretch,
	excluded []facts.Span,
) (all []Difference) {
	held := []facts.Stretch{{Shows: noList, Span: facts.Span{From: s.Span.From, To: s.Until(-1)}}}
	describe := describing(key, shows)
	for i, push := range s.Pushes {
		if last, text := &held[len(held)-1], describe(push); last.Shows == text {
			last.Span.To = s.Until(i)
		} else {
			held = append(held, facts.Stretch{Shows: text, Span: facts.Span{From: push.Answered, To: s.Until(i)}})
		}
	}
	first := sort.Search(len(agreed), func(i int) bool { return agreed[i].Span.To >= s.Span.From })
	for theirs, ours := range overlapping(agreed[first:], held) {
		for _, piece := range ours.Span.Without(excluded) {
			all = append(all, Difference{
				Nodes: [2]string{"the cluster", s.Client}, Shows: [2]string{theirs.Shows, ours.Shows}, Span: piece,
			})
		}
	}
	return all
}
