package simulated

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"

	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
	"muster/scenarios/foreign"
	"muster/sim"
	"muster/sim/guest"
	"muster/sim/guest/release"
)

// RegistryOf returns NAME@VERSION for a run of RegistryPrograms, and "" for any other.
func RegistryOf(r run.Run) string { return r.Options[run.OptionRegistry] }

// RegistryPrograms builds a version of a third-party registry, and the workload at root with that registry's client.
// cache is a guest.Options.Cache. Adapt scenarios for them with foreign.Fit.
func RegistryPrograms(
	ctx context.Context, registry registries.Registry, version, root, cache string, notes io.Writer,
) (*Programs, error) {
	facts := registry.Facts()
	switch {
	case facts.Guest == nil:
		return nil, fmt.Errorf("%s does not run on simulated machines", facts.Name)
	case scenarios.Packed(root):
		return nil, errors.New("clients for other registries need muster's sources, which this installation lacks; " +
			"run muster in a checkout or as a tool of a Go module")
	}
	server, err := release.Build(ctx,
		release.Release{Name: facts.Name, Module: facts.Guest.Module, Version: "v" + version}, cache, notes)
	if err != nil {
		return nil, err
	}
	clients, err := guest.Build(ctx, guest.Options{
		Package: "./cmd/workload", Dir: root, Cache: cache, Notes: notes,
		Tags: append([]string{"drivers"}, Tags...),
	})
	if err != nil {
		return nil, err
	}
	launcher := RegistryServer(registry, version)
	launcher.Program = server
	return ServerPrograms(ctx, launcher, clients)
}

// RegistryServer returns the Server of --registry NAME@VERSION, without its Program. It is ServerOf, for the workload
// of RegistryPrograms.
func RegistryServer(registry registries.Registry, version string) Server {
	facts := registry.Facts()
	server, name := ServerOf(registry, version), facts.Name+"@"+version
	server.Options, server.Flags = map[string]string{run.OptionRegistry: name}, []string{"--registry", name}
	if facts.Own {
		server.clientArguments = []string{"--registry", facts.Name}
	}
	return server
}

// ServerOf returns how a version of a registry starts on simulated machines, without its Program. An empty version
// means any. The registry's Facts.Guest must not be nil.
func ServerOf(registry registries.Registry, version string) Server {
	facts := registry.Facts()
	launch := func(self int, nodes []run.Machine) ([]string, map[string]string, error) {
		var members []registries.Member
		for _, node := range nodes {
			host := netip.MustParseAddrPort(node.Address).Addr().String()
			members = append(members, registries.Member{Name: node.Name, Host: host, Ports: facts.Ports})
		}
		command, err := registry.Command("", members, self, dataFolder)
		if err != nil {
			return nil, nil, fmt.Errorf("command of %s: %w", nodes[self].Name, err)
		}
		arguments := slices.Concat(command.Arguments[1:], facts.Guest.Arguments)
		if more := facts.Guest.NodeArguments; more != nil {
			arguments = append(arguments, more(version, self)...)
		}
		return arguments, command.Files, nil
	}
	return Server{
		Env: slices.Concat(facts.Guest.Environment, settings), Port: facts.Ports[0], Scheme: "http",
		launch: launch, parseLog: facts.Guest.Hear,
	}
}

// recordState translates a log line of a third-party node into the event that muster's node would log, and records it.
func (s *Stage) recordState(line sim.Line) {
	server := s.programs.server
	if server == nil || server.parseLog == nil {
		return
	}
	state, ok := server.parseLog(line.Text)
	if !ok {
		return
	}
	address := fmt.Sprintf("%s:%d", s.world.Machine(line.Machine).Address(), server.Port)
	text := foreign.Role(address, state)
	if state.Serves {
		text = foreign.Ready(address)
	}
	s.recorder.Printed(line.Machine, run.LogLine{T: line.At, Boot: line.Boot, Stream: line.Stream, Text: text})
}
