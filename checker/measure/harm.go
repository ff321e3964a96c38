package measure

import (
	"slices"
	"sort"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/verdict"
	"muster/model"
)

// Harm measures what clients suffered during a whole run. No fault or tolerance excuses any of it.
type Harm struct {
	// Missing, Unhealthy, Dead and Stale are the seconds for which an instance was wrong in a list, summed over
	// instances, nodes and subscribers. A live instance was absent, or was listed as unhealthy; an ephemeral one was
	// listed after its deregistration or expiry; a persistent one differed from its last acknowledged write.
	Missing   float64 `json:"missing_instance_seconds"`
	Unhealthy float64 `json:"unhealthy_instance_seconds"`
	Dead      float64 `json:"dead_instance_seconds"`
	Stale     float64 `json:"stale_instance_seconds"`
	// PushDelay is the time from an acknowledged write until a subscriber had it. It is nil without such writes.
	PushDelay *Latency `json:"push_delay,omitempty"`
	// Probe describes the writes of the failover probe. It is nil if the load has none.
	Probe *OperationFigures `json:"failover_probe,omitempty"`
}

// harmOf returns nil if nobody listed instances or probed.
func harmOf(in history.Input, outages []account.Outage) *Harm {
	if len(in.Record(true).Views)+len(in.Record(false).Views)+len(in.Subscriptions())+len(in.Probes()) == 0 {
		return nil
	}
	wrong := map[facts.Flaw]time.Duration{}
	for _, l := range Followed(in).Overdue {
		wrong[l.Flaw.Class()] += l.Span.Length()
	}
	seconds := func(f facts.Flaw) float64 { return rounded(wrong[f].Seconds()) }
	harm := &Harm{
		Missing: seconds(facts.FlawMissing), Unhealthy: seconds(facts.FlawUnhealthy),
		Dead: seconds(facts.FlawLingering), Stale: seconds(facts.FlawLost), PushDelay: latencyOf(pushDelays(in)),
	}
	if probes := finished(in, in.Probes()); len(probes) > 0 {
		harm.Probe = new(operationFigures(in, account.Probe, probes, outages))
		harm.Probe.Kind = facts.PersistentWrite
	}
	return harm
}

// pushDelays returns how long each subscriber waited for each acknowledged write that changed its list.
func pushDelays(in history.Input) (delays []time.Duration) {
	if len(in.Subscriptions()) == 0 {
		return nil
	}
	subscribers, _ := facts.Grouped(in.Subscriptions(), func(s *history.Subscription) model.Service {
		return s.Service
	},
		model.Service.Compare)
	for _, ephemeral := range []bool{true, false} {
		for i := range allowed.Of(in).Instances(ephemeral) {
			id := i.ID
			writes := slices.DeleteFunc(slices.Clone(i.Actions), func(a facts.Action) bool {
				return a.Call == model.Heartbeat
			})
			after := func(write *facts.Action) allowed.States {
				return allowed.Of(in).Intended(i, write.Returned+1, write.Returned)
			}
			for _, s := range subscribers[id.Service] {
				if s.Ephemeral == ephemeral && s.Filter.Includes(id.Key.Cluster) {
					delays = append(delays, delaysOf(s, writes, after)...)
				}
			}
		}
	}
	return delays
}

// delaysOf returns how long the subscriber waited for the writes of one instance. The wait for a write that never
// arrives ends with the next write, or when the subscriber leaves or is paused. Concurrent writes have no known result,
// and are left out.
func delaysOf(
	s *history.Subscription, writes []facts.Action, after func(*facts.Action) allowed.States,
) (delays []time.Duration) {
	for i := facts.Sent(writes, s.Span.From); i < len(writes) && writes[i].Invoked < s.Span.To; i++ {
		write := &writes[i]
		end := s.PresentUntil(write.Invoked)
		if i+1 < len(writes) {
			end = min(end, writes[i+1].Invoked)
		}
		concurrent := i > 0 && writes[i-1].Effective() > write.Invoked
		if concurrent || write.Effective() >= end {
			continue
		}
		states := after(write)
		shows := func(push int) bool { return states.Admit(s.Pushes[push].Entry(write.ID.Key)) }
		next := sort.Search(len(s.Pushes), func(i int) bool { return s.Pushes[i].Answered > write.Invoked })
		if next > 0 && shows(next-1) {
			continue
		}
		for ; next < len(s.Pushes) && s.Pushes[next].Answered < end; next++ {
			if shows(next) {
				end = s.Pushes[next].Answered
			}
		}
		delays = append(delays, max(0, end-write.Returned))
	}
	return delays
}

// harmValues returns the part of Values that needs Harm.
func (f Figures) harmValues() (values []Figure) {
	h := f.Harm
	if h == nil {
		return nil
	}
	add := func(name string, value float64, unit string) {
		values = append(values, Figure{name, value, unit, true})
	}
	addNodes := func(name string, nodes []NodeUnavailability) {
		total := 0.0 // a sum, because the seed decides which node a fault hits
		for _, node := range nodes {
			total += verdict.OrNever(node.Total, node.NeverRecovered)
		}
		add(name, min(rounded(total), verdict.Never), "ms")
	}
	add("missing_instance_seconds", h.Missing, "instance-seconds")
	add("unhealthy_instance_seconds", h.Unhealthy, "instance-seconds")
	add("dead_instance_seconds", h.Dead, "instance-seconds")
	add("stale_instance_seconds", h.Stale, "instance-seconds")
	if h.PushDelay != nil {
		add("push_delay_p50_ms", h.PushDelay.P50, "ms")
		add("push_delay_max_ms", h.PushDelay.Max, "ms")
	}
	if h.Probe != nil {
		outage := h.Probe.Unavailable
		add("probe_outage_longest_ms", verdict.OrNever(outage.Longest, outage.NeverRecovered), "ms")
		addNodes("probe_outage_nodes_ms", h.Probe.NodesUnavailable)
	}
	addNodes("silent_nodes_ms", f.Silent)
	for _, o := range f.Operations {
		addNodes(string(o.Kind)+"_unavailable_nodes_ms", o.NodesUnavailable)
	}
	return values
}
