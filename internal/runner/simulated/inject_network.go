package simulated

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/network"
)

// cut implements all kinds that stop packets.
var cut = translation{
	whole: func(s *Stage, now *injected) error {
		s.cut(now.injection)
		s.cutting = append(s.cutting, now.injection.Number)
		return nil
	},
	evidence: func(s *Stage, now *injected) scenarios.Evidence {
		if now.injection.Rejects {
			return onLinks("%d packets answered with a reset", func(c network.Counters) uint64 {
				return c.Rejected
			})(s, now)
		}
		return onLinks("%d packets dropped", func(c network.Counters) uint64 { return c.Cut })(s, now)
	},
}

// networkFaults implements the other network faults, and heal.
var networkFaults = map[run.Kind]translation{
	run.KindReset: {
		link:     func(s *Stage, now *injected, link scenarios.Link) { now.hits += s.world.Reset(s.ends(link)) },
		evidence: hits("%d sockets reset"),
	},
	run.KindCloggedLink: {
		link:     func(s *Stage, _ *injected, link scenarios.Link) { s.world.Clog(s.ends(link)) },
		evidence: onLinks("%d packets held back", func(c network.Counters) uint64 { return c.Clogged }),
	},
	run.KindSlowLink: {
		link: changeLink(func(l *network.Link, s scenarios.Injection) {
			l.Latency.Min += s.Delay
			l.Latency.Mean += s.Delay
		}),
		evidence: delaying("%d packets sent over slow links", func(c network.Counters) uint64 { return c.Sent }),
	},
	run.KindLongTail: {
		link: changeLink(func(l *network.Link, s scenarios.Injection) {
			l.Latency.TailShare, l.Latency.Tail = s.Share, s.Delay
		}),
		evidence: delaying("%d packets delayed", func(c network.Counters) uint64 { return c.Delayed }),
	},
	run.KindNarrowLink: {
		link:     changeLink(func(l *network.Link, s scenarios.Injection) { l.Bandwidth = s.Rate }),
		evidence: delaying("%d packets queued", func(c network.Counters) uint64 { return c.Queued }),
	},
	run.KindLossyLink: {
		link:     changeLink(func(l *network.Link, s scenarios.Injection) { l.Loss = s.Share }),
		evidence: onLinks("%d packets lost", func(c network.Counters) uint64 { return c.Lost }),
	},
	run.KindDuplicatingLink: {
		link:     changeLink(func(l *network.Link, s scenarios.Injection) { l.Duplicate = s.Share }),
		evidence: onLinks("%d datagrams delivered twice", func(c network.Counters) uint64 { return c.Duplicated }),
	},
	run.KindReorderingLink: {
		link: changeLink(func(l *network.Link, s scenarios.Injection) { l.Reorder = s.Share }),
		evidence: onLinks("%d datagrams reordered", func(c network.Counters) uint64 {
			return c.Reordered
		}),
	},
	run.KindSilentResolver:  {each: resolver(network.ResolverSilent), evidence: unresolved},
	run.KindFailingResolver: {each: resolver(network.ResolverFails), evidence: unresolved},
	run.KindStaleResolver: {each: resolver(network.ResolverStale),
		evidence: onResolvers("%d DNS queries got a stale answer",
			func(c network.ResolverCounters) uint64 { return c.Stale })},
	run.KindHeal: {whole: func(s *Stage, _ *injected) error {
		s.world.Heal()
		for _, m := range s.machines {
			if m.Resolver() != network.ResolverAnswers {
				m.SetResolver(network.ResolverAnswers)
			}
		}
		for _, link := range s.changed {
			s.world.UnsetLink(s.ends(link))
		}
		for _, distance := range s.distances {
			if slices.Contains(s.changed, distance.Link) {
				s.separate(distance)
			}
		}
		s.cutting, s.changed = nil, nil
		return nil
	}},
}

// separate gives a link without faults the delay between its zones.
func (s *Stage) separate(distance scenarios.Distance) {
	from, to := s.ends(distance.Link)
	link := s.world.Link(from, to)
	link.Latency.Min += distance.Delay
	link.Latency.Mean += distance.Delay
	s.world.SetLink(from, to, link)
}

// changeLink returns a translation.link that modifies a link. Changes accumulate until a heal.
func changeLink(change func(*network.Link, scenarios.Injection)) func(*Stage, *injected, scenarios.Link) {
	return func(s *Stage, now *injected, link scenarios.Link) {
		from, to := s.ends(link)
		settings := s.world.Link(from, to)
		change(&settings, now.injection)
		s.world.SetLink(from, to, settings)
		if !slices.Contains(s.changed, link) {
			s.changed = append(s.changed, link)
		}
	}
}

// resolver returns a translation.each that sets how a machine's DNS queries are answered.
func resolver(mode network.ResolverMode) func(context.Context, *Stage, *injected, *sim.Machine) error {
	return func(_ context.Context, s *Stage, _ *injected, m *sim.Machine) error {
		if !slices.Contains(s.machines, m) { // it was booted after On, and the heal must find it
			s.machines = append(s.machines, m)
		}
		m.SetResolver(mode)
		return nil
	}
}

// cut stops packets on the links of a fault.
func (s *Stage) cut(injection scenarios.Injection) {
	for _, link := range injection.Links {
		switch from, to := s.ends(link); {
		case injection.HalfOpen:
			s.world.CutDialed(from, to, uint16(injection.Port), injection.Rejects)
		case injection.UDP:
			s.world.CutDatagrams(from, to, uint16(injection.Port), injection.Rejects)
		case injection.Port != 0:
			s.world.CutPort(from, to, uint16(injection.Port), injection.Rejects)
		case injection.Rejects:
			s.world.Reject(from, to)
		default:
			s.world.Cut(from, to)
		}
	}
}

// Toggle lifts or restores a flapping cut. Links that another cut covers stay cut.
func (s *Stage) Toggle(ctx context.Context, number int, active bool) error {
	s.resume(ctx)
	now := s.injected[number]
	if now == nil || !slices.Contains(s.cutting, number) {
		return fmt.Errorf("cannot toggle fault %d: it is not an active cut", number)
	}
	now.lifted = !active
	if active {
		s.cut(now.injection)
		return nil
	}
	s.uncut(now.injection)
	return nil
}

// uncut lets packets pass on the links of a cut that is lifted or over, except where another cut covers them.
func (s *Stage) uncut(injection scenarios.Injection) {
	for _, link := range injection.Links {
		s.world.Uncut(s.ends(link))
	}
	for _, other := range s.cutting {
		if !s.injected[other].lifted {
			s.cut(s.injected[other].injection)
		}
	}
}

// delaying is like onLinks, for a fault that lasts until the packets that it has delayed arrive.
func delaying(text string, what func(network.Counters) uint64) func(*Stage, *injected) scenarios.Evidence {
	return func(s *Stage, now *injected) scenarios.Evidence {
		var until time.Duration
		for _, link := range now.injection.Links {
			until = max(until, s.world.DelayedUntil(s.ends(link)))
		}
		return s.outlasting(onLinks(text, what)(s, now), until)
	}
}

// onLinks returns an evidence function that sums the growth of one counter over the affected links.
func onLinks(text string, what func(network.Counters) uint64) func(*Stage, *injected) scenarios.Evidence {
	return func(s *Stage, now *injected) scenarios.Evidence {
		var sum uint64
		for i, link := range now.injection.Links {
			sum += what(s.world.Counters(s.ends(link))) - what(now.before[i])
		}
		return scenarios.Evidence{HadEffect: sum > 0, Text: fmt.Sprintf(text, sum)}
	}
}

// unresolved reports how many DNS queries failed or went unanswered since the injection.
var unresolved = onResolvers("%d DNS queries failed or went unanswered",
	func(c network.ResolverCounters) uint64 { return c.Unanswered + c.Failed })

// onResolvers returns an evidence function that sums the growth of one counter over the targets' resolvers.
func onResolvers(text string, what func(network.ResolverCounters) uint64) func(*Stage, *injected) scenarios.Evidence {
	return func(s *Stage, now *injected) scenarios.Evidence {
		var sum uint64
		for i, name := range now.injection.Machines {
			sum += what(s.world.Machine(name).ResolverCounters()) - what(now.questions[i])
		}
		return scenarios.Evidence{HadEffect: sum > 0, Text: fmt.Sprintf(text, sum)}
	}
}
