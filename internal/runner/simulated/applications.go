package simulated

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"

	"muster/internal/runner/execution"
	"muster/model/applaunch"
	"muster/model/run"
	"muster/sim"
	"muster/sim/guest"
)

// application is a team's own program.
type application struct {
	// pack is its package, as the scenarios name it.
	pack    string
	program sim.Program
	guest   run.Guest
}

// UseApplication adds a program for the scenarios whose provider or consumer is a package. pack is absolute if it is a
// folder.
func (p *Programs) UseApplication(ctx context.Context, pack string, built guest.Program) error {
	program, named, err := compile(ctx, built, sim.Load)
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(slices.Clone(p.applications), func(a application) bool { return a.pack == pack })
	p.applications = append(others, application{pack, program, named})
	return nil
}

// Applications returns the programs of UseApplication.
func (p *Programs) Applications() (all []sim.Program) {
	for _, a := range p.applications {
		all = append(all, a.program)
	}
	return all
}

// applicationGuests returns the name, hash and size of each application.
func (p *Programs) applicationGuests() (guests []run.Guest) {
	for _, a := range p.applications {
		guests = append(guests, a.guest)
	}
	return guests
}

// bootApplications gives each provider and consumer a machine with its program and files, which does not run yet.
func (s *Stage) bootApplications(d execution.Deployment, nodes []run.Machine) ([]run.Machine, error) {
	s.applicationFiles = applaunch.HashOfFiles(d.Applications)
	machines, members := d.ApplicationMachines(), nodes[:d.Cluster.Nodes]
	for i := range machines {
		m := &machines[i]
		m.Address = fmt.Sprintf("10.0.0.%d", len(s.machines)+1)
		program, l, err := s.applicationOn(d, *m, applaunch.PlaceOf(*m, i, d.Applications.Service, members), nodes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", m.Role, err)
		}
		booted, err := s.world.Boot(m.Name, l.program(program), l.arguments...)
		if err != nil {
			return nil, err
		}
		if at := booted.Address().String(); at != m.Address {
			return nil, fmt.Errorf("%s has the address %s, but its command has %s", m.Name, at, m.Address)
		}
		s.machines = append(s.machines, booted)
		if err := booted.Kill(); err != nil {
			return nil, err
		}
		if err := l.install(booted); err != nil {
			return nil, err
		}
	}
	return machines, nil
}

// applicationOn returns the program of an application's machine, and what it starts with.
func (s *Stage) applicationOn(
	d execution.Deployment, m run.Machine, place applaunch.Place, nodes []run.Machine,
) (program sim.Program, l launch, err error) {
	if d.CommandOf(m) == "" {
		l.arguments, err = d.StandInArguments(m, s.urls(d, nodes))
		l.arguments = append(l.arguments, s.programs.nodes().clientArguments...)
		return s.workloadProgram(d), l, err
	}
	command, err := applaunch.Parse(d.CommandOf(m))
	if err != nil {
		return program, l, err
	}
	pack := command.Package(d.Applications.Folder)
	at := slices.IndexFunc(s.programs.applications, func(a application) bool { return a.pack == pack })
	if at < 0 {
		return program, l, fmt.Errorf("%s was not built for this run", pack)
	}
	files, err := command.Files(d.Applications.Folder)
	if err != nil {
		return program, l, err
	}
	place.Data = dataFolder
	command = command.At(place)
	l = launch{arguments: command.Arguments, environment: command.Environment, files: map[string]string{}}
	l.files[path.Join(dataFolder, ".keep")] = "" // so that the folder exists
	origins := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		onMachine := path.Join("/", name) // programs run in the root folder, where ../a.yaml is a.yaml
		if other, taken := origins[onMachine]; taken {
			return program, l, fmt.Errorf("%s and %s would be one file on a simulated machine; rename one", other, name)
		}
		origins[onMachine] = name
		l.files[onMachine] = place.FillFile(name, files[name])
	}
	return s.programs.applications[at].program, l, nil
}

// BlockageOf is like Blockage for the named machines.
func (s *Stage) BlockageOf(ctx context.Context, names []string) (*run.Blockage, error) {
	s.resume(ctx)
	var machines []*sim.Machine
	for _, name := range names {
		machines = append(machines, s.world.Machine(name))
	}
	return blockageOf(machines, s.world.Blocked)
}

// optionApplicationFiles is the key in run.json's options for applaunch.HashOfFiles.
const optionApplicationFiles = "application_files"
