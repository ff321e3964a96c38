package simulated

import (
	"cmp"
	"slices"
	"time"

	"muster/internal/runner/execution"
	"muster/sim"
)

// startup is the period after which all names on the nodes' disks are made durable. Many servers never sync the
// folders that they create at first. Real file systems keep these all the same, and their loss would hide other bugs.
//
// Some folders come only with the clients' first writes. So the period lasts for twice the load's warm-up, or until
// the first fault after the warm-up.
type startup struct {
	pending          bool
	earliest, latest time.Duration
}

// shortestStartup is the period for a load with little or no warm-up.
const shortestStartup = 5 * time.Second

func startupOf(d execution.Deployment) startup {
	return startup{
		pending:  d.Cluster.Disk.Reorders() && !d.Cluster.UnsyncedStart,
		earliest: d.Load.WarmUp, latest: max(2*d.Load.WarmUp, shortestStartup),
	}
}

// runFor runs the world for at most d. It stops at the end of the startup, so that this moment does not depend on the
// steps in which a caller advances.
func (s *Stage) runFor(d time.Duration) error {
	s.endStartup(s.startup.latest)
	if s.startup.pending {
		d = min(d, s.startup.latest-s.world.Now())
	}
	d, err := s.retryReloads(d)
	if err != nil {
		return err
	}
	for len(s.waiting) > 0 {
		next := s.waiting[0]
		if left := next.at - s.world.Now(); left > 0 {
			return s.world.Run(min(d, left))
		}
		s.waiting = s.waiting[1:]
		if m := s.machines[next.node]; m.Status() == sim.Paused { // a fault may have stopped it
			if err := m.Resume(); err != nil {
				return err
			}
		}
	}
	return s.world.Run(d)
}

// firstStart is when the node with an index begins to run.
type firstStart struct {
	node int
	at   time.Duration
}

// holdBack pauses the members that start late, before they have run. runFor resumes them. Some servers need their
// nodes to start one after the other.
func (s *Stage) holdBack(d execution.Deployment) error {
	for node, delay := range d.StartDelays() {
		at := time.Duration(node)*s.programs.nodes().system.Timers.StartInterval + delay
		if at == 0 {
			continue
		}
		if err := s.machines[node].Pause(); err != nil {
			return err
		}
		s.waiting = append(s.waiting, firstStart{node, at})
	}
	slices.SortStableFunc(s.waiting, func(a, b firstStart) int { return cmp.Compare(a.at, b.at) })
	return nil
}

// endStartup syncs the names, unless that has been done or the time due has not come.
func (s *Stage) endStartup(due time.Duration) {
	if !s.startup.pending || s.world.Now() < due {
		return
	}
	s.startup.pending = false
	for _, m := range s.machines[:s.nodes] {
		m.Disk().SyncAllNames()
	}
}
