package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// pushes judges whether subscribers hold the right list. The right list is the one on which the nodes that serve a
// subscriber agree (see groups.publishers), reduced to its clusters. Whether the nodes are right is for other checkers
// to say.
//
//	n1, n2, n3   a a a a b b b b b b b b b b
//	subscriber   a a a a a a b b b b b b b b
//	                     |<-->| at most Bounds.Push
//
// It cannot see a push that is missed if the next one follows in time, nor a wrong list that begins and ends between
// two polls of its nodes.
func pushes(_ context.Context, in Input) Verdict {
	limit := cmp.Or(in.Bounds.Push, in.Bounds.Sync/2)
	verdict := Verdict{Property: Pushed, Guarantee: fmt.Sprintf(
		"A subscriber's list differs for at most %s from the list on which its nodes agree, once it has reached them "+
			"for %s.",
		words.Bound(limit), words.Bound(in.Bounds.Converge))}
	m := in.registry()
	all := in.subscriptions()
	terms := map[*subscription][]term{}
	for _, s := range all {
		terms[s] = m.termsOf(s, func(*epoch, nodeSet) bool { return true })
	}
	judged, wrong := map[*subscription]bool{}, map[*subscription]bool{}
	// A subscription that differed for too long is wrong only if polls have confirmed that.
	differed, confirmed := map[*subscription]bool{}, map[*subscription]bool{}
	long := func(s span) bool { return s.To > m.latest(s.From, limit) }
	doubts := map[*subscription][]span{}
	for _, s := range all {
		if periods := m.healthInDoubt(s); len(periods) > 0 && long(s.span) {
			doubts[s] = periods
		}
	}
	tooLong := func(d difference) bool { return long(d.span) && d.shows[0] != d.shows[1] }
	excused := newExcuses(in, "wrong list", m.lateSubscribers(long)...)
	for _, ephemeral := range []bool{true, false} {
		r := in.record(ephemeral)
		observed, services := byService(slices.DeleteFunc(r.Observed(), view.Pushed))
		changing := changingTimes(r.Actions, 0)
		for _, service := range services {
			ofNode, _ := changesByNode(observed[service])
			allOfNode, _ := facts.ByNode(observed[service])
			subscriptions := slices.DeleteFunc(slices.Clone(all), func(s *subscription) bool {
				return s.service != service || s.ephemeral != ephemeral || s.span.Length() <= limit
			})
			views := slices.Clone(observed[service])
			for _, s := range subscriptions {
				views = append(views, s.pushes...)
			}
			for _, key := range listedKeys(views) {
				id := instanceID{Service: service, Key: key}
				unpolled := map[string][]span{}
				if len(m.nodes) > 1 && len(subscriptions) > 0 {
					for _, node := range m.nodes {
						unpolled[node] = joined(unseen(allOfNode[node], changing[id]))
					}
				}
				for _, aspect := range []aspect{{content, nil}, {look, doubts}} {
					agreed := map[nodeSet][]facts.Stretch{}
					for _, s := range subscriptions {
						if !s.filter.Includes(key.Cluster) {
							continue
						}
						excluded := slices.Concat(s.span.Among(changing[id]), aspect.doubts[s])
						for _, t := range terms[s] {
							if _, cached := agreed[t.nodes]; !cached {
								agreed[t.nodes] = agreement(m.named(t.nodes), ofNode, key, aspect.shows)
							}
							outside := joined(slices.Concat(excluded, t.outside))
							if slices.ContainsFunc(s.compared(key, aspect.shows, agreed[t.nodes], outside), tooLong) {
								differed[s] = true
							} else if judged[s] {
								continue
							}
							for _, node := range m.named(t.nodes) {
								outside = append(outside, s.span.Among(unpolled[node])...)
							}
							outside = joined(outside)
							for _, c := range s.compared(key, aspect.shows, agreed[t.nodes], outside) {
								known := polledBy(allOfNode, m.named(t.nodes), c.span.From)
								if c.shows[0] != c.shows[1] && s.pushedAt(c.span.From) {
									c.span.From = known
								}
								if known > c.span.To || !long(c.span) {
									continue
								}
								judged[s], c.id = true, id
								if !tooLong(c) {
									continue
								}
								confirmed[s] = true
								if !wrong[s] && !excusePush(excused, s, c) {
									wrong[s] = true
									verdict.Evidence = append(verdict.Evidence, c.evidence())
								}
							}
						}
					}
				}
			}
		}
	}
	switch {
	case len(wrong) > 0:
		verdict = verdict.violated(CauseStale, "%s of %d held a wrong list for longer than %s",
			words.Counted(len(wrong), "subscription"), len(all), words.Bound(limit))
	case len(judged) == 0 && unsettled(in, m.times.settled).exists():
		verdict = verdict.undecidedBy(unsettled(in, m.times.settled))
	case len(judged) == 0:
		verdict = verdict.undecided(CauseNothingToJudge,
			"none of %s lasted for %s while its nodes served it and agreed",
			words.Counted(len(all), "subscription"), words.Bound(limit))
	default:
		verdict = verdict.holds("%s of %d lasted long enough to check, and matched the nodes' list",
			words.Counted(len(judged), "subscription"), len(all))
	}
	if n := len(differed) - len(confirmed); n > 0 {
		verdict.Reason += "; not judged: " + words.Counted(n, "subscription") + " differed only between polls"
	}
	if len(doubts) > 0 {
		verdict.Reason += "; not judged: health in " + words.Counted(len(doubts), "subscription") +
			" while the protect threshold could explain a difference"
	}
	coverage := Coverage{Unit: "subscription"}
	for _, s := range all {
		if long(s.span) {
			coverage.count(judged[s])
		}
	}
	return coverage.addTo(excused.addTo(verdict))
}

// excusePush reports whether a subscriber's difference exceeds the limit only because of a tolerance, and then counts
// it.
func excusePush(excused *excuses[difference], s *subscription, d difference) bool {
	of := excusedCase{excused.find(d), d.id, s.client, int64(d.span.From)}
	if of.tolerance != "" && !excused.seen[of] { // in another aspect
		excused.count(of, d.evidence())
	}
	return of.tolerance != ""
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
