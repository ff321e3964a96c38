package simulated

import (
	"slices"
	"time"

	"muster/sim"
	"muster/sim/machine"
)

// reloadPoll is the interval at which a node that has to reload is checked for listening.
const reloadPoll = 10 * time.Millisecond

// pendingReload is a reload of one boot of a node, which is attempted again at a time.
type pendingReload struct {
	node string
	boot int
	at   time.Duration
}

// reload sends SIGHUP to a node, which makes it read its files again. The signal would kill a program that has not
// installed its handler, so it waits until the node listens. It cannot be dropped, because a node that is starting may
// have read the old files already. A node that is down reads them when it starts.
func (s *Stage) reload(m *sim.Machine) error {
	s.reloads = slices.DeleteFunc(s.reloads, func(r pendingReload) bool { return r.node == m.Name() })
	switch {
	case !hasProgram(m):
		return nil
	case m.Listens(s.programs.nodes().Port):
		return m.Signal(machine.Hangup)
	}
	s.reloads = append(s.reloads, pendingReload{m.Name(), m.BootNumber(), s.world.Now() + reloadPoll})
	return nil
}

// retryReloads attempts the reloads that are due. It returns how much of d may pass before the next attempt, so that
// the time of a signal does not depend on the steps in which a caller advances.
func (s *Stage) retryReloads(d time.Duration) (time.Duration, error) {
	for len(s.reloads) > 0 {
		next := s.reloads[0]
		if left := next.at - s.world.Now(); left > 0 {
			return min(d, left), nil
		}
		s.reloads = s.reloads[1:]
		if m := s.world.Machine(next.node); m.BootNumber() == next.boot {
			if err := s.reload(m); err != nil {
				return 0, err
			}
		}
	}
	return d, nil
}
