package simulated

import (
	"net/netip"
	"slices"
	"strings"

	"muster/model/run"
	"muster/sim"
)

// membersFile is the path of the member list, in scenarios that change membership.
const membersFile = "/members"

// list writes the member list to every node's disk and signals their programs to reload it.
func (s *Stage) list(members []string) error {
	s.members = members
	for _, m := range s.machines[:s.nodes] {
		if err := s.writeMembers(m); err != nil {
			return err
		}
		if s.world.Now() == 0 {
			continue // it reads the file when it starts
		}
		if err := s.reload(m); err != nil {
			return err
		}
	}
	return nil
}

// writeMembers writes a node's member list, which may be a wrong one.
func (s *Stage) writeMembers(m *sim.Machine) error {
	members := s.members
	if names := s.misled[m.Name()]; len(names) > 0 {
		members = nil
		for _, name := range names {
			members = append(members, addressOf(s.world.Machine(name)))
		}
	}
	return writeFile(m, membersFile, strings.Join(members, "\n")+"\n")
}

// switchMembers gives a node a wrong member list, or the right one again.
func (s *Stage) switchMembers(now *injected, m *sim.Machine) error {
	now.hits++
	delete(s.misled, m.Name())
	if now.injection.Kind.Has(run.FalsifiesMembers) {
		s.misled[m.Name()] = now.injection.Machines
	}
	if err := s.writeMembers(m); err != nil {
		return err
	}
	if m.Status() != sim.Running || slices.Contains(now.injection.Down, m.Name()) {
		return nil
	}
	if err := m.Kill(); err != nil {
		return err
	}
	return m.Restart()
}

// hasProgram reports whether a machine's program has not ended. A paused one receives its signals when it resumes.
func hasProgram(m *sim.Machine) bool { return m.Status() == sim.Running || m.Status() == sim.Paused }

// changeMembers updates the member list, terminates the leaving nodes and starts the joining ones.
func (s *Stage) changeMembers(now *injected) error {
	comes, goes := now.injection.Change()
	members := now.injection.Members(s.members, func(name string) string { return addressOf(s.world.Machine(name)) })
	if err := s.list(members); err != nil {
		return err
	}
	now.hits = len(members)
	if now.injection.Kind.OnlyLists() {
		return nil
	}
	for _, name := range goes {
		if m := s.world.Machine(name); hasProgram(m) {
			if err := m.Terminate(); err != nil {
				return err
			}
		}
	}
	for _, name := range comes {
		if slices.Contains(now.injection.Down, name) { // it starts when its faults have ended
			continue
		}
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
	if err := m.RestartAt(moved, arguments...); err != nil || len(s.misled) == 0 {
		return err
	}
	return s.list(members) // wrong lists are written with the machines' addresses
}

func addressOf(m *sim.Machine) string { return nodeAddress(m.Address()) }

func nodeAddress(address netip.Addr) string { return netip.AddrPortFrom(address, nodePort).String() }
