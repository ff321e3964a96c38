package simulated

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/registries"
	"muster/sim"
)

// RegistryServer returns the Server of --registry NAME@VERSION, without its Program. It is ServerOf, for a workload
// with that registry's client.
func RegistryServer(registry registries.Registry, version string) Server {
	facts := registry.Facts()
	server, name := ServerOf(registry, version), facts.Name+"@"+version
	server.Options, server.Flags = map[string]string{run.OptionRegistry: name}, []string{"--registry", name}
	maps.Copy(server.Options, facts.Options)
	if len(facts.Flags) > 0 {
		server.Flags = facts.Flags
	}
	server.system = system.Registry(registry, version)
	server.Weaknesses = facts.Weaknesses
	server.system.Weaknesses = nil // the caller may change those of the server
	if facts.Own {
		server.clientArguments = []string{"--registry", facts.Name}
	}
	return server
}

// ServerOf returns how a version of a registry starts on simulated machines, without its Program. An empty version
// means any. The registry's Facts.Guest must not be nil.
func ServerOf(registry registries.Registry, version string) Server {
	facts := registry.Facts()
	launcher := func(self int, nodes []run.Machine, tuning registries.Tuning) (launch, error) {
		var members []registries.Member
		for _, node := range nodes {
			host := netip.MustParseAddrPort(node.Address).Addr().String()
			members = append(members, registries.Member{Name: node.Name, Host: host, Ports: facts.Ports})
		}
		arguments := facts.Guest.Arguments
		if more := facts.Guest.NodeArguments; more != nil {
			arguments = slices.Concat(arguments, more(version, self))
		}
		tuning.Arguments, tuning.Version = slices.Concat(arguments, tuning.Arguments), version
		command, err := registries.TunedCommand(registry, tuning, "", members, self, dataFolder)
		if err != nil {
			return launch{}, fmt.Errorf("command of %s: %w", nodes[self].Name, err)
		}
		effect, _ := registries.Assess(registry, tuning) // fitting a scenario reports the error
		return launch{command.Arguments[1:], command.Environment, command.Files, effect.Changes}, nil
	}
	server := Server{
		Env: slices.Clone(facts.Guest.Environment), Port: facts.Ports[0], Scheme: "http",
		launcher: launcher, parseLog: facts.Guest.Hear, Checksummed: facts.Guest.Checksummed, secrets: facts.Secrets,
	}
	server.system.Timers = system.Registry(registry, version).Timers
	return server
}

// recordState translates a log line of a third-party node into the event that muster's node would log, and records it.
func (s *Stage) recordState(line sim.Line) {
	server := s.programs.nodes()
	if s.upgraded[line.Machine] {
		server = cmp.Or(s.programs.next.server, &ownNode)
	}
	if server.parseLog == nil ||
		!slices.ContainsFunc(s.machines[:s.nodes], func(m *sim.Machine) bool { return m.Name() == line.Machine }) {
		return
	}
	state, ok := server.parseLog(line.Text)
	if !ok {
		return
	}
	address := fmt.Sprintf("%s:%d", s.world.Machine(line.Machine).Address(), server.Port)
	text := stage.Role(address, state)
	switch {
	case state.Serves:
		text = stage.Ready(address)
	case state.Voters != "":
		var members []registries.Member
		for _, m := range s.machines[:s.nodes] {
			members = append(members, registries.Member{Name: m.Name(), Host: m.Address().String()})
		}
		text, ok = stage.Voters(address, state, members)
	}
	if ok {
		s.recorder.Printed(line.Machine, run.LogLine{T: line.At, Boot: line.Boot, Stream: line.Stream, Text: text})
	}
}
