package simulated

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker/history"
	"muster/internal/runner/assertions"
	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/model/serverlog"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/disk"
	"muster/sim/machine"
	"muster/sim/trace"
)

const (
	// nodePort is the default port of Nacos.
	nodePort = 8848
	// dataFolder is where a node keeps Raft's log and snapshots, on its machine's disk.
	dataFolder = "/data"
	// step is the simulated interval at which Advance looks for programs that have exited.
	step = 100 * time.Millisecond
)

// Options configure a Stage.
type Options struct {
	// Trace is how much of the trace is written to the run folder; the hash always covers all of it.
	Trace trace.Level
	// Last, if not zero, keeps only this much of the end of a full trace. It is meant for very long runs.
	Last time.Duration
	// Capture, if not nil, records what machines send. A fork inherits it, so at most one fork is allowed.
	Capture *trace.Capture
	// CallSites makes nodes and clients list the sites of their system calls; see Stage.Sites. The run stays the same.
	CallSites bool
	// Follow is the world's sim.Options.Follow.
	Follow *sim.Recorded
	// Printer, if not nil, receives the values that programs print; see Programs.WithPrints.
	Printer *sim.Printer
}

// Stage executes one run on simulated machines. Create one with New for each run, and use it from one goroutine.
type Stage struct {
	programs *Programs
	options  Options
	// applicationFiles is the result of applaunch.HashOfFiles.
	applicationFiles string

	world     *sim.World
	recorder  *execution.Recorder
	traceFile *os.File
	trace     *trace.Writer
	machines  []*sim.Machine
	memory
	meter meter
	// past is the snapshot that forks share; nil once the world has changed. shared is the CPU time spent before this
	// stage was forked.
	past   *sim.Snapshot
	shared time.Duration
}

// memory is the stage's state apart from its world. It is plain data that refers to machines by name, so it can be
// forked and saved with the world.
type memory struct {
	// reported holds, by machine, the boot number of the last exit reported to the recorder.
	reported map[string]int
	// changed lists the degraded links. degrading lists the numbers of the faults in force that degrade or clog links,
	// or affect DNS queries.
	changed   []execution.Link
	degrading []int
	// cuts holds the kinds of cut on each link, by keyOf.
	cuts map[string][]linkCut
	// distances lists the links between zones.
	distances []execution.Distance
	// nodes is the number of nodes, including spares. They are the first machines.
	nodes int
	// limit is the result of memoryLimit.
	limit uint64
	// members lists the addresses in the members file. It is empty if membership is fixed.
	members []string
	// misled holds, by node, the names in its wrong member list.
	misled map[string][]string
	// installed holds each node's data folder as it was before the first start, and backups its latest backup.
	installed, backups map[string]folderCopy
	// failpoints holds the text of each machine's failpoints file. enabled counts its run.EventFailpointEnabled
	// events.
	failpoints map[string]string
	enabled    map[string]int
	// defects is the environment that switches on the cluster's defects. Nodes keep it through upgrades.
	defects []string
	// asNacos is set if the nodes behave as Nacos, and so have its weaknesses.
	asNacos bool
	// armed holds, by machine, the numbers of the faults that may still delay its goroutines.
	armed map[string][]int
	// delayed holds the sites at which goroutines were delayed.
	delayed map[string]bool
	// startup says when the names on the nodes' disks are synced.
	startup startup
	// waiting lists the first starts that are not due yet, the earliest first.
	waiting []firstStart
	// reloads lists the nodes that have to reload once they listen, the earliest attempt first.
	reloads []pendingReload
	// upgrades holds what each node starts with after an upgrade to another server, and upgraded whether it has.
	upgrades map[string]launch
	upgraded map[string]bool
	// operators are the machines of the clients, if the plan has routine operations.
	operators []string
	// injected holds all injected faults by number.
	injected map[int]*injected
}

// New returns a stage for one run.
func New(programs *Programs, options Options) *Stage {
	return &Stage{
		programs: programs, options: options,
		memory: memory{
			reported: map[string]int{}, failpoints: map[string]string{}, enabled: map[string]int{},
			armed: map[string][]int{}, injected: map[int]*injected{}, misled: map[string][]string{},
			installed: map[string]folderCopy{}, backups: map[string]folderCopy{},
			upgrades: map[string]launch{}, upgraded: map[string]bool{}, delayed: map[string]bool{},
			cuts: map[string][]linkCut{},
		},
	}
}

// Name returns "simulated".
func (s *Stage) Name() string { return scenarios.StageSimulated }

// Boot makes the world and boots all machines. Nothing runs before Advance.
func (s *Stage) Boot(
	ctx context.Context, deployment execution.Deployment, recorder *execution.Recorder,
) ([]run.Machine, error) {
	s.recorder = recorder
	s.meter.start()
	if deployment.Needs(run.NeedsNextBuild) && s.programs.takes(run.KindUpgrade) == nil {
		if _, _, err := s.programs.next.get(ctx); err != nil {
			return nil, err
		}
	}
	mode, err := disk.ParseMode(string(cmp.Or(deployment.Cluster.Disk, scenarios.Ext4Disk)))
	if err != nil {
		return nil, err
	}
	if err := s.createTrace(deployment); err != nil {
		return nil, err
	}
	s.world, err = sim.New(sim.Options{
		Seed: deployment.Seed, Disk: mode, Output: s.printed, Trace: s.trace, Follow: s.options.Follow,
		Resegment: deployment.Cluster.Resegment,
	})
	if err != nil {
		return nil, err
	}
	recorder.Hide(s.programs.Secrets())
	s.hideSecrets()
	s.startup = startupOf(deployment)
	s.world.SetAsserted(s.asserted)
	s.world.SetCapture(s.options.Capture)
	s.world.SetDelayed(s.recordDelay)
	s.world.SetPrinter(s.options.Printer)
	machines, err := s.bootNodes(deployment)
	if err != nil {
		return nil, err
	}
	applications, err := s.bootApplications(deployment, machines)
	if err != nil {
		return nil, err
	}
	var workloads []run.Machine
	for _, clients := range deployment.Workloads() {
		booted, err := s.bootWorkload(deployment, machines, applications, clients)
		if err != nil {
			return nil, err
		}
		clients.Address = booted.Address().String()
		workloads = append(workloads, clients)
	}
	machines = slices.Concat(machines, applications, workloads)
	s.distances = deployment.Distances(machines)
	for _, distance := range s.distances {
		s.separate(distance)
	}
	return machines, nil
}

// nodeMachines returns the names and addresses of the first nodes.
func (s *Stage) nodeMachines(count int) (machines []run.Machine) {
	for number := 1; number <= count; number++ {
		address := fmt.Sprintf("10.0.0.%d:%d", number, s.programs.nodes().Port)
		machines = append(machines, run.Machine{Name: scenarios.NodeName(number), Address: address, Role: "node"})
	}
	return machines
}

func (s *Stage) bootNodes(deployment execution.Deployment) ([]run.Machine, error) {
	program := s.programs.registry
	s.limit = memoryLimit(deployment)
	program.MemoryLimit = s.limit
	s.defects, s.asNacos = deployment.Cluster.FailpointEnvironment(), deployment.Cluster.AsNacos
	program.Env = slices.Concat(program.Env, s.defects)
	machines := s.nodeMachines(deployment.Cluster.Nodes + deployment.Cluster.Spares)
	var members []string
	for _, member := range machines[:deployment.Cluster.Nodes] {
		members = append(members, member.Address)
	}
	for number, machine := range machines {
		l, err := s.start(deployment, machine, machines, members)
		if err != nil {
			return nil, err
		}
		booted, err := s.world.Boot(machine.Name, l.program(program), l.arguments...)
		if err != nil {
			return nil, err
		}
		at := net.JoinHostPort(booted.Address().String(), strconv.Itoa(s.programs.nodes().Port))
		if at != machine.Address {
			return nil, fmt.Errorf("%s has the address %s, but its peers expect %s",
				machine.Name, at, machine.Address)
		}
		if err := l.install(booted); err != nil {
			return nil, err
		}
		if s.options.CallSites {
			booted.Calls().List()
		}
		s.installed[machine.Name] = maps.Clone(l.files)
		maps.DeleteFunc(s.installed[machine.Name], func(path, _ string) bool {
			return !strings.HasPrefix(path, dataFolder+"/")
		})
		s.machines = append(s.machines, booted)
		if number >= deployment.Cluster.Nodes {
			if err := booted.Kill(); err != nil { // a spare: it has an address, and does not run yet
				return nil, err
			}
		}
	}
	s.nodes = len(s.machines)
	if err := s.holdBack(deployment); err != nil {
		return nil, err
	}
	if deployment.Needs(run.NeedsMembersFile) {
		return machines, s.list(members)
	}
	return machines, nil
}

// accountsFile is where nodes find the accounts, if they have any.
const accountsFile = "/accounts"

// start returns what a node starts with. It also notes what the node gets in an upgrade to another server.
func (s *Stage) start(
	d execution.Deployment, node run.Machine, all []run.Machine, members []string,
) (_ launch, err error) {
	if server := s.programs.nodes(); !server.system.Server.Is(system.AnyNode) {
		self := slices.Index(all, node)
		if self >= d.Cluster.Nodes {
			return launch{}, nil // a spare cannot join
		}
		if next := s.programs.next.server; next != nil {
			if s.upgrades[node.Name], err = next.launch(self, all[:d.Cluster.Nodes], d); err != nil {
				return launch{}, err
			}
			maps.DeleteFunc(s.upgrades[node.Name].files, func(path, _ string) bool {
				return strings.HasPrefix(path, dataFolder+"/")
			})
		}
		return server.launch(self, all[:d.Cluster.Nodes], d)
	}
	own := stage.Node{
		Name: node.Name, Address: node.Address, Members: members, Data: dataFolder,
		MembersFile: membersFile, FailpointsFile: failpointsFile, AccountsFile: accountsFile,
	}
	files := map[string]string{}
	if accounts := d.Cluster.Accounts; accounts != nil {
		files[accountsFile] = accounts.File
	}
	return launch{arguments: own.Arguments(d), files: files}, nil
}

// writeFile writes a file to a machine's disk.
func writeFile(m *sim.Machine, path, text string) error {
	if err := m.Disk().WriteFile(path, []byte(text), m.Clock().Wall().UnixNano()); err != disk.OK {
		return fmt.Errorf("writing %s on the disk of %s: error %d", path, m.Name(), err)
	}
	return nil
}

// urls returns the nodes as NAME=URL.
func (s *Stage) urls(deployment execution.Deployment, nodes []run.Machine) (urls []string) {
	for _, node := range nodes {
		address := node.Address
		if deployment.Needs(run.NeedsNames) {
			address = fmt.Sprintf("%s:%d", node.Name, s.programs.nodes().Port)
		}
		urls = append(urls, node.Name+"="+s.programs.nodes().Scheme+"://"+address)
	}
	return urls
}

// workloadProgram returns the program of muster's clients, with its environment.
func (s *Stage) workloadProgram(deployment execution.Deployment) sim.Program {
	program := s.programs.workload
	program.MemoryLimit = s.limit
	program.Env = slices.Concat(program.Env, deployment.Cluster.Login().Environment(),
		deployment.Cluster.FailpointEnvironment(), deployment.ObserverEnvironment())
	return program
}

// bootWorkload boots a machine that clients run on.
func (s *Stage) bootWorkload(
	deployment execution.Deployment, nodes, applications []run.Machine, clients run.Machine,
) (*sim.Machine, error) {
	arguments, err := deployment.WorkloadArguments(clients, s.urls(deployment, nodes))
	if err != nil {
		return nil, err
	}
	arguments = slices.Concat(arguments, s.programs.nodes().clientArguments, deployment.ObserverArguments(applications))
	if deployment.Needs(run.NeedsOperator) {
		arguments, s.operators = append(arguments, "--operations", operationsFile), append(s.operators, clients.Name)
	}
	booted, err := s.world.Boot(clients.Name, s.workloadProgram(deployment), arguments...)
	if err != nil {
		return nil, err
	}
	if s.options.CallSites {
		booted.Calls().List()
	}
	s.machines = append(s.machines, booted)
	return booted, nil
}

// printed records a line of a program's output.
func (s *Stage) printed(line sim.Line) {
	s.listen(line)
	s.recorder.Printed(line.Machine, run.LogLine{T: line.At, Boot: line.Boot, Stream: line.Stream, Text: line.Text})
	s.recordState(line)
}

// asserted records an assertion of a program.
func (s *Stage) asserted(a sim.Assertion) { s.recorder.Asserted(assertions.Record(a)) }

// Now returns the virtual time.
func (s *Stage) Now() time.Duration {
	if s.world == nil {
		return 0
	}
	return s.world.Now()
}

// Advance runs the world until the given virtual time.
func (s *Stage) Advance(ctx context.Context, until time.Duration) error {
	s.resume(ctx)
	for s.world.Now() < until {
		if err := s.runFor(min(step, until-s.world.Now())); err != nil {
			return err
		}
		s.reportExits()
	}
	return nil
}

// reportExits reports to the recorder the programs that have exited without being killed.
func (s *Stage) reportExits() {
	for _, m := range s.machines {
		if s.recorder == nil || m.Status() != sim.Exited || s.reported[m.Name()] == m.BootNumber() {
			continue
		}
		s.reported[m.Name()] = m.BootNumber()
		exit := m.Exit()
		s.recorder.Exited(ExitOf(m), exit.Code == 0 && exit.Reason == "")
	}
}

// ExitOf returns the exit of a machine's program, as the checkers judge it.
func ExitOf(m *sim.Machine) history.Exit {
	exit := history.ExitOf(m.Name(), m.Exit().At, ExitReason(m))
	exit.WatchedCalls = true
	exit.FailedCallAt = m.Exit().FailedCallAt
	return exit
}

// ExitReason describes how a machine's program exited.
func ExitReason(m *sim.Machine) string {
	exit := m.Exit()
	reason := fmt.Sprintf("exit status %d", exit.Code)
	if exit.Reason != "" {
		reason += ", " + exit.Reason
	}
	words := m.LastWords()
	if site := serverlog.PanicSite(words); exit.Code != 0 && site != "" {
		reason += ", in " + site
	} else if exit.Code != 0 && len(words) > 0 {
		reason += ": " + cmp.Or(serverlog.BeforeUsage(m.Arguments(), words), serverlog.CauseOfExit(words))
	}
	return reason
}

// Clocks returns the skew of each machine's wall clock.
func (s *Stage) Clocks() []run.ClockSample {
	var samples []run.ClockSample
	for _, m := range s.machines {
		samples = append(samples, run.ClockSample{T: s.world.Now(), Machine: m.Name(), Offset: m.Clock().Skew()})
	}
	return samples
}

// guests returns the programs that have run.
func (s *Stage) guests() []run.Guest {
	for _, now := range s.injected {
		if now.injection.Kind.Has(run.ChangesBuild) {
			return append(s.programs.Guests(), s.programs.next.guest)
		}
	}
	return s.programs.Guests()
}

// Finish closes the world and its trace, and returns the run's hash and cost.
func (s *Stage) Finish(ctx context.Context) (execution.Ending, error) {
	ending := s.programs.given(s.options)
	ending.Guests = s.guests()
	ending.Versions = withEngine(stage.Versions())
	if s.applicationFiles != "" {
		ending.Options[optionApplicationFiles] = s.applicationFiles
	}
	server := s.programs.nodes()
	tested := server.system
	if next := s.programs.next.name; next != "" {
		tested.Server.Next = &system.Server{Program: system.Program{Package: next}}
	}
	weaknesses, traits := tested.Recorded(s.asNacos)
	ending.Weaknesses = cmp.Or(server.Weaknesses, weaknesses)
	ending.Traits = cmp.Or(traits, &run.Traits{})
	if s.world == nil {
		return ending, nil
	}
	ending.TraceHash, ending.TraceRecords = trace.FormatHash(s.world.TraceHash()), s.world.TraceRecords()
	s.resume(ctx)
	err := s.world.Close()
	ending.CPU, ending.Shared = s.shared+s.meter.stop(), s.shared
	return ending, errors.Join(err, s.writeRerun(ctx))
}

// Close releases the world, whatever its state.
func (s *Stage) Close() error {
	var err error
	s.forget()
	if s.world != nil {
		err = s.world.Close()
	}
	if s.traceFile != nil {
		err = errors.Join(err, s.traceFile.Close())
		s.traceFile = nil
	}
	s.meter.stop()
	return err
}

// withEngine adds the version of wazero, unless guests run on muster's own engine.
func withEngine(found map[string]string) map[string]string {
	if machine.Translates() == nil {
		return found
	}
	found[versionWazero] = "unknown" // tests have no list of their modules
	if build, ok := debug.ReadBuildInfo(); ok {
		for _, module := range build.Deps {
			if module.Path == "github.com/tetratelabs/wazero" {
				found[versionWazero] = module.Version
			}
		}
	}
	return found
}
