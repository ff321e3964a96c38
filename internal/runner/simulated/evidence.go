package simulated

import (
	"fmt"
	"strings"
	"time"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/sim"
	"muster/sim/disk"
	"muster/sim/network"
)

// Evidence returns the effect of a fault so far.
func (s *Stage) Evidence(number int) execution.Evidence {
	now, known := s.injected[number]
	if !known {
		return execution.Evidence{Text: "not injected"}
	}
	fault := now.injection
	evidence := execution.Evidence{
		HadEffect: now.ran > 0, Text: fmt.Sprintf("%d of %d programs were running", now.ran, len(fault.Machines)),
	}
	switch count, what := s.count(now); {
	case fault.Kind.Has(run.AffectsMessages):
		evidence = s.messageEvidence(fault)
	case fault.Kind.Has(run.AtCall):
		evidence = s.callEvidence(fault)
	case fault.Kind.Has(run.Preempts | run.DelaysGoroutine):
		evidence = delayEvidence(now)
	case fault.Kind.Has(run.EnablesDefect):
		evidence = s.defectEvidence(now)
	case fault.Kind.Has(run.SlowsCPU): // it lasts until the slowed computations are over
		for _, name := range fault.Machines {
			m := s.world.Machine(name)
			evidence.Until = max(evidence.Until, m.BusyUntil())
			if !evidence.HadEffect && m.Status() == sim.Running {
				evidence.HadEffect = true
				evidence.Text = name + " ran again during the fault"
			}
		}
	case what != "":
		count -= now.countBefore
		evidence = execution.Evidence{HadEffect: count > 0, Text: fmt.Sprintf("%d %s", count, what)}
		if until := s.backlogUntil(fault); count > 0 && until > s.world.Now()+shortBacklog {
			evidence.Until = until
		}
	case fault.Kind.Family() == run.ClockFamily:
		evidence = s.skewEvidence(fault)
	}
	evidence.Losses = now.losses
	evidence.AllLosses = now.allLosses
	return evidence
}

// count adds up the counter that a fault raises, over its links and targets. what is "" if there is no such counter.
func (s *Stage) count(now *injected) (sum uint64, what string) {
	sum, what = counters{hits: uint64(now.hits)}.raisedBy(now.injection)
	add := func(c counters) {
		count, _ := c.raisedBy(now.injection)
		sum += count
	}
	for _, link := range now.injection.Links {
		add(counters{link: s.world.Counters(s.ends(link))})
	}
	for _, name := range now.injection.Machines {
		m := s.world.Machine(name)
		add(counters{resolver: m.ResolverCounters(), disk: m.Disk().Counters()})
	}
	return sum, what
}

// counters holds what one link, one machine or the stage itself has counted.
type counters struct {
	link     network.Counters
	resolver network.ResolverCounters
	disk     disk.Counters
	hits     uint64
}

// raisedBy returns the counter that shows a fault's effect, and what it counts.
func (c counters) raisedBy(fault execution.Injection) (count uint64, what string) {
	if fault.Rejects {
		return c.link.Rejected, "packets answered with a reset"
	}
	effects := fault.Kind.Effects()
	unresolved := c.resolver.Unanswered + c.resolver.Failed
	for _, row := range []struct {
		effects run.Effects
		count   uint64
		what    string
	}{
		{run.BlocksPackets, c.link.Cut, "packets dropped"},
		{run.HoldsPackets, c.link.Clogged, "packets held back"},
		{run.LosesPackets, c.link.Lost, "packets lost"},
		{run.DelaysPackets, c.link.Sent, "packets sent over slow links"},
		{run.DelaysSomePackets, c.link.Delayed, "packets delayed"},
		{run.LimitsBandwidth, c.link.Queued, "packets queued"},
		{run.DuplicatesDatagrams, c.link.Duplicated, "datagrams delivered twice"},
		{run.ReordersDatagrams, c.link.Reordered, "datagrams reordered"},
		{run.ResetsConnections, c.hits, "sockets reset"},
		{run.IgnoresQueries | run.FailsQueries, unresolved, "DNS queries failed or went unanswered"},
		{run.FreezesRecords, c.resolver.Stale, "DNS queries got a stale answer"},
		{run.StrobesClock, c.hits, "clocks jumped back and forth"},
		{run.DuringWrite, c.hits, "bytes were being written"},
		{run.IgnoresSyncs, c.disk.Lied, "syncs did nothing"},
		{run.SlowsSyncs, c.disk.Slowed, "syncs were slow"},
		{run.FailsWrites, c.disk.Failed, "calls failed"},
		{run.FillsDisk, c.disk.Full, "writes failed for lack of space"},
		{run.FlipsBits, c.hits, "bits flipped"},
		{run.CopiesData, c.hits, "files copied"},
		{run.ErasesData, c.hits, "files deleted"},
		{run.RestoresData, c.hits, "files changed"},
		{run.ChangesMembers, c.hits, "nodes in the new member list"},
		{run.FalsifiesMembers | run.CorrectsMembers, c.hits, "nodes got the list"},
	} {
		if effects&row.effects != 0 {
			return row.count, row.what
		}
	}
	return 0, ""
}

// shortBacklog is how long the delays of a fault may go on after the step that undoes it, and still count as part of
// the recovery. It is half of the default time to converge.
const shortBacklog = 10 * time.Second

// backlogUntil returns until when the delays of packets or syncs that a fault has begun can last.
func (s *Stage) backlogUntil(fault execution.Injection) (until time.Duration) {
	switch {
	case fault.Kind.Has(run.SlowsSyncs):
		return s.world.Now() + fault.Delay // a sync may just have begun
	case fault.Kind.Has(run.SlowsLinks):
		for _, link := range fault.Links {
			until = max(until, s.world.DelayedUntil(s.ends(link)))
		}
	}
	return until
}

// skewEvidence reports the skew of each target's clock.
func (s *Stage) skewEvidence(fault execution.Injection) (evidence execution.Evidence) {
	var texts []string
	for _, name := range fault.Machines {
		skew := s.world.Machine(name).Clock().Skew()
		evidence.HadEffect = evidence.HadEffect || skew != 0
		texts = append(texts, fmt.Sprintf("the clock of %s was off by %v", name, skew))
	}
	evidence.Text = strings.Join(texts, ", ")
	return evidence
}
