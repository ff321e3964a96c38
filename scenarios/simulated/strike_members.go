package simulated

import (
	"net/netip"
	"slices"
	"strings"

	"muster/sim"
	"muster/sim/machine"
)

// membersFile is where nodes whose members change find them listed.
const membersFile = "/members"

// list writes who is a member on every node's disk. Running nodes then read it again.
func (s *Stage) list(members []string) error {
	s.members = members
	for _, m := range s.machines[:s.nodes] {
		if err := giveFile(m, membersFile, strings.Join(members, "\n")+"\n"); err != nil {
			return err
		}
		if m.Status() != sim.Running || s.world.Now() == 0 {
			continue // it reads the file when it starts
		}
		if err := m.Signal(machine.Hangup); err != nil {
			return err
		}
	}
	return nil
}

// changing adds, removes and replaces nodes.
var changing = translation{whole: changeMembers, evidence: hits("%d members were listed then")}

// changeMembers lists who is a member from now on, ends those that go and starts those that come.
func changeMembers(s *Stage, now *struck) error {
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

// move boots a machine with another address, and gives that to all nodes.
func (s *Stage) move(m *sim.Machine) error {
	before := addressOf(m)
	// Addresses that no machine has been given at boot. One that moved and is no member any more keeps its own all the
	// same.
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
