package simulated

import (
	"net/netip"
	"slices"
	"strings"

	"muster/model/run"
	"muster/sim"
	"muster/sim/machine"
)

// membersFile is the path of the member list, in scenarios that change membership.
const membersFile = "/members"

// list writes the member list to every node's disk and makes running nodes reload it.
func (s *Stage) list(members []string) error {
	s.members = members
	for _, m := range s.machines[:s.nodes] {
		if err := writeFile(m, membersFile, strings.Join(members, "\n")+"\n"); err != nil {
			return err
		}
		if !s.started(m) || s.world.Now() == 0 {
			continue // it reads the file when it starts
		}
		if err := m.Signal(machine.Hangup); err != nil {
			return err
		}
	}
	return nil
}

// startWakes is more than the number of times that delays can interrupt a program before it handles signals.
const startWakes = 20

// started reports whether a node's program runs and can have installed its signal handlers. Preemption can delay it
// before its first statement, which no program can prevent. Its first line of output shows that it is past that point.
func (s *Stage) started(m *sim.Machine) bool {
	delayable := false
	for _, now := range s.injected {
		delayable = delayable || now.strike.Kind.Family() == run.SchedulingFamily
	}
	return m.Status() == sim.Running && (!delayable || len(m.LastWords()) > 0 || m.Wakes() > startWakes)
}

// changing adds, removes and replaces nodes.
var changing = translation{whole: changeMembers, evidence: hits("%d nodes in the new member list")}

// changeMembers updates the member list, terminates the leaving nodes and starts the joining ones.
func changeMembers(s *Stage, now *injected) error {
	comes, goes := now.strike.Change()
	members := slices.Clone(s.members)
	for _, name := range goes {
		members = slices.DeleteFunc(members, func(member string) bool {
			return member == addressOf(s.world.Machine(name))
		})
	}
	for _, name := range comes {
		members = append(members, addressOf(s.world.Machine(name)))
	}
	if err := s.list(members); err != nil {
		return err
	}
	now.hits = len(members)
	for _, name := range goes {
		if m := s.world.Machine(name); m.Status() == sim.Running {
			if err := m.Terminate(); err != nil {
				return err
			}
		}
	}
	for _, name := range comes {
		if err := s.world.Machine(name).Restart(); err != nil {
			return err
		}
	}
	return nil
}

// move restarts a machine at a new address and updates the member list.
func (s *Stage) move(m *sim.Machine) error {
	before := addressOf(m)
	// No machine boots in 10.0.200.0/24, but any machine that moved earlier keeps its address there.
	moved := netip.AddrFrom4([4]byte{10, 0, 200, byte(len(s.members) + m.BootNumber())})
	for slices.ContainsFunc(s.machines, func(other *sim.Machine) bool { return other.Address() == moved }) {
		moved = moved.Next()
	}
	arguments := m.Arguments()
	for i, argument := range arguments {
		if argument == before {
			arguments[i] = nodeAddress(moved)
		}
	}
	members := slices.Clone(s.members)
	for i, member := range members {
		if member == before {
			members[i] = nodeAddress(moved)
		}
	}
	if err := s.list(members); err != nil {
		return err
	}
	return m.RestartAt(moved, arguments...)
}

func addressOf(m *sim.Machine) string { return nodeAddress(m.Address()) }

func nodeAddress(address netip.Addr) string { return netip.AddrPortFrom(address, nodePort).String() }
