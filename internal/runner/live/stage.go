package live

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/checker/history"
	"muster/internal/runner/execution"
	"muster/internal/runner/fakeclock"
	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/run"
	"muster/model/secret"
	"muster/registries/access"
	"muster/registries/leftovers"
	"muster/scenarios"
)

// orderlyEnd is how long a program may take to end after SIGTERM before it is killed.
const orderlyEnd = 10 * time.Second

// Options configure a Stage.
type Options struct {
	// Programs are the executables that it starts.
	Programs Programs
	// Release, if not nil, runs instead of Programs.Registry.
	Release *Release
	// NextRelease, if not nil, is what the nodes of Release are upgraded to. Next names it.
	NextRelease *Release
	// Node and Next name the packages that Programs.Registry and Programs.Next were built from, if they are not
	// muster's node. They are recorded in run.json and in the command that repeats the run. Such a program need not log
	// events: it is ready once it accepts connections.
	Node, Next string
	// Tags are their comma-separated build tags, which are recorded too.
	Tags string
	// Applications holds the executable of each provider or consumer that is a Go package, by that package.
	Applications map[string]string
	// Loopback keeps all processes on the loopback interface even where network namespaces could be made.
	Loopback bool
}

// Stage runs a scenario on processes of this host. Make one with New for each run.
type Stage struct {
	options Options
	system  system.Description
	host    hostNetwork
	// mark tags the stage's processes and networks for clean-up. Its folder holds the nodes' data.
	mark     *leftovers.Mark
	folder   run.Folder
	recorder *execution.Recorder
	stopwatch
	processes map[string]*process
	// workloads are the machines that muster's clients run on, and applications those of the providers and consumers.
	workloads, applications []string
	// news delays calls of the recorder until the driver knows all machines.
	news news
	// waited is the total time spent waiting for nodes to recover from faults.
	waited time.Duration
	// asNacos is set if the nodes behave as Nacos, and so have its weaknesses.
	asNacos bool
	// inForce lists the faults that have not been undone. injected holds all injected faults by number.
	inForce  []execution.Injection
	injected map[int]*injected
	// operations lists the routine operations so far. They are no faults, so they are not among those.
	operations []execution.Injection
	// distances lists the links between zones.
	distances []execution.Distance
	// members lists the addresses of the current members. disks holds the mounted disks by machine.
	members []string
	disks   map[string]disk
	// misled holds, by node, the addresses in its wrong member list.
	misled map[string][]string
	// clocks holds the nodes' own clocks, if the plan has clock faults.
	clocks map[string]*fakeclock.Clock
	// api is what a release of Nacos offers. It is empty for other systems.
	api access.API
	// watches poll the nodes that do not log their own state.
	watches Polls
	load    meter
	closed  bool
}

// New returns a stage for one run. d describes what the options start.
func New(d system.Description, options Options) *Stage {
	return &Stage{
		options:   options,
		system:    d,
		processes: map[string]*process{},
		injected:  map[int]*injected{},
		clocks:    map[string]*fakeclock.Clock{},
		misled:    map[string][]string{},
	}
}

// Name returns "live".
func (s *Stage) Name() string { return scenarios.StageLive }

// Boot starts the nodes, waits until each accepts connections, and starts the workload.
func (s *Stage) Boot(
	ctx context.Context, deployment execution.Deployment, recorder *execution.Recorder,
) ([]run.Machine, error) {
	names := make([]string, deployment.Cluster.Nodes+deployment.Cluster.Spares)
	for i := range names {
		names[i] = scenarios.NodeName(i + 1)
	}
	var err error
	if s.mark, err = leftovers.New(); err != nil {
		return nil, fmt.Errorf("live stage: %w", err)
	}
	s.folder = deployment.Folder
	s.asNacos = deployment.Cluster.AsNacos
	workloads := deployment.Workloads()
	clients := namesOf(slices.Concat(workloads, deployment.ApplicationMachines()))
	s.host, err = newHost(ctx, s.mark.Name, names, clients, s.options.Release, s.options.Loopback)
	if err != nil {
		return nil, fmt.Errorf("live stage: %w", err)
	}
	probes := deployment.Load.Servers > 0 || deployment.Load.SteadyCalls.Servers || s.system.Can.ProbeInstances
	if l, shared := s.host.(*loopback); shared && probes {
		// Health checks would probe the clients' made-up addresses on the host's real network.
		return nil, fmt.Errorf("live stage: %w", probing(l.reason))
	}
	if _, shared := s.host.(*loopback); shared && slices.ContainsFunc(deployment.Load.Scripted, model.Scripted.Sends) {
		return nil, fmt.Errorf("live stage: %w: a script's send can make a node contact any address, so it needs "+
			"network namespaces", execution.ErrUnsupported)
	}
	s.recorder, s.began = recorder, time.Now()
	recorder.Hide(s.secrets(deployment))

	var machines []run.Machine
	var urls []string
	for i, name := range names {
		address := s.host.address(name)
		if i < deployment.Cluster.Nodes {
			s.members = append(s.members, address)
		}
		urls = append(urls, name+"=http://"+address)
		machines = append(machines, run.Machine{Name: name, Address: address, Role: "node"})
	}
	if s.distances = deployment.Distances(slices.Concat(machines, workloads)); len(s.distances) > 0 {
		if l, shared := s.host.(*loopback); shared {
			return nil, fmt.Errorf("live stage: the delays between cluster.zones need network namespaces, but the "+
				"nodes are on the loopback interface (%s); use muster simulate instead", l.reason)
		}
		if err := s.reshape(ctx); err != nil {
			return nil, fmt.Errorf("live stage: the delays between cluster.zones: %w", err)
		}
	}
	if err := s.startNodes(ctx, deployment, names); err != nil {
		return nil, err
	}
	if err := s.detectAPI(ctx, names[0]); err != nil {
		return nil, err
	}
	if s.system.Can.AwaitNodes {
		if err := s.settle(ctx, deployment); err != nil {
			return nil, err
		}
		s.began = time.Now() // some registries take longer to start than a scenario lasts
	}
	applications, err := s.prepareApplications(deployment, machines[:deployment.Cluster.Nodes], urls)
	if err != nil {
		return nil, err
	}
	machines = append(machines, applications...)
	for _, clients := range workloads {
		if err := s.startWorkload(deployment, clients, urls, applications); err != nil {
			return nil, err
		}
		clients.Address = s.host.address(clients.Name)
		machines = append(machines, clients)
	}
	s.load.start(&s.stopwatch, deployment.Load.WarmUp, slices.Collect(maps.Values(s.processes)))
	return machines, nil
}

// startNodes prepares all nodes, starts all but the spares, and waits until they are ready.
func (s *Stage) startNodes(ctx context.Context, deployment execution.Deployment, names []string) error {
	for _, name := range names {
		if err := s.writeMembers(name); err != nil {
			return err
		}
	}
	if run.AnyHas(deployment.Faults, run.FillsDisk) {
		s.disks = mountDisks(s.mark.Folder, names)
	}
	if accounts := deployment.Cluster.Accounts; accounts != nil {
		if err := os.WriteFile(s.accountsFile(), []byte(accounts.File), 0o600); err != nil {
			return fmt.Errorf("live stage: accounts: %w", err)
		}
	}
	running := names[:deployment.Cluster.Nodes]
	if s.options.Release == nil {
		for _, name := range names {
			s.processes[name] = s.newProcess(name, s.nodeArguments(name, deployment),
				deployment.Cluster.FailpointEnvironment()...)
			if s.options.Node != "" || s.options.Next != "" {
				s.processes[name].untilAccepts = s.untilAccepts(name)
			}
		}
	} else if err := s.prepareNodes(deployment, running, names[len(running):]); err != nil {
		return fmt.Errorf("live stage: %w", err)
	}
	if err := s.keepInstalled(running, deployment.Faults); err != nil {
		return fmt.Errorf("live stage: %w", err)
	}
	if err := s.fakeClocks(names, deployment.Faults); err != nil {
		return fmt.Errorf("live stage: %w", err)
	}
	for i, name := range running {
		if interval := s.system.Timers.StartInterval; interval > 0 && i > 0 {
			if err := wait(ctx, interval); err != nil {
				return err
			}
		}
		if err := s.processes[name].start(); err != nil {
			return err
		}
	}
	for _, name := range running {
		if err := s.processes[name].awaitReady(ctx); err != nil {
			return s.failedToStart(ctx, deployment.Cluster, s.processes[name], err)
		}
	}
	return nil
}

// startWorkload starts the clients of one machine. urls lists the nodes as NAME=URL.
func (s *Stage) startWorkload(
	deployment execution.Deployment, clients run.Machine, urls []string, applications []run.Machine,
) error {
	arguments, err := deployment.WorkloadArguments(clients, urls)
	if err != nil {
		return fmt.Errorf("live stage: %w", err)
	}
	if deployment.Needs(run.NeedsOperator) {
		arguments = append(arguments, "--operations", s.operationsFile())
	}
	p := s.newWorkload(deployment, clients.Name, append(arguments, deployment.ObserverArguments(applications)...))
	s.processes[clients.Name] = p
	s.workloads = append(s.workloads, clients.Name)
	return p.start()
}

// newWorkload returns a process of muster's clients, not yet started.
func (s *Stage) newWorkload(deployment execution.Deployment, machine string, arguments []string) *process {
	if !s.system.Can.SpeakNacos {
		arguments = append(arguments, "--registry", s.system.Server.Name)
	}
	if s.api != "" {
		arguments = append(arguments, "--api", string(s.api))
	}
	p := s.newProcess(machine, append([]string{s.options.Programs.Workload}, arguments...))
	p.environment = slices.Concat(environment(deployment.Cluster.Login()),
		deployment.Cluster.FailpointEnvironment(), deployment.ObserverEnvironment(), []string{s.mark.Environment()})
	return p
}

func namesOf(machines []run.Machine) []string {
	var names []string
	for _, m := range machines {
		names = append(names, m.Name)
	}
	return names
}

// nodeArguments returns a node's command line, including the flags that the planned faults need.
func (s *Stage) nodeArguments(name string, deployment execution.Deployment) []string {
	node := stage.Node{
		Name: name, Address: s.host.address(name), Members: s.members, Data: s.dataFolder(name),
		MembersFile: s.membersFile(name), FailpointsFile: s.failpointsFile(name), AccountsFile: s.accountsFile(),
	}
	var more []string
	if _, shared := s.host.(*loopback); shared {
		more = []string{healthChecksFlag + "=false"}
	}
	return append([]string{s.options.Programs.Registry}, node.Arguments(deployment, more...)...)
}

func (s *Stage) dataFolder(name string) string  { return filepath.Join(s.mark.Folder, name) }
func (s *Stage) membersFile(name string) string { return s.dataFolder(name) + ".members" }
func (s *Stage) accountsFile() string           { return filepath.Join(s.mark.Folder, "accounts") }
func (s *Stage) failpointsFile(name string) string {
	return filepath.Join(s.mark.Folder, name+".failpoints")
}

// inherited returns the variables that a node gets from muster's environment. Only the scenario decides what a node
// imitates, because the run is judged by that.
func inherited() []string {
	imitates := func(variable string) bool { return strings.HasPrefix(variable, "MUSTER_IMITATE=") }
	return slices.DeleteFunc(access.Without(os.Environ()), imitates)
}

// secrets returns what the user's own programs may repeat, besides the secrets of applications: those of a system file,
// and the environment that they inherit.
func (s *Stage) secrets(d execution.Deployment) (secrets []secret.Secret) {
	hasUsersPrograms := d.Applications.Provider+d.Applications.Consumer+s.options.Node+s.options.Next != ""
	for _, given := range []*Release{s.options.Release, s.options.NextRelease} {
		if given != nil {
			secrets = append(secrets, given.Facts().Secrets...)
			hasUsersPrograms = hasUsersPrograms || given.Facts().Options[run.OptionSystem] != ""
		}
	}
	if hasUsersPrograms {
		public := append(s.nodeArguments(scenarios.NodeName(1), d), s.options.Node, d.Applications.Service)
		secrets = append(secrets, secret.Except(secret.OfEnvironment(inherited()), strings.Join(public, " "))...)
	}
	return secrets
}

// newProcess returns a process, not yet started, on one of the host's machines.
func (s *Stage) newProcess(name string, arguments []string, environment ...string) *process {
	since := s.began
	// The run may begin after the process. Earlier events get time zero.
	trueTime := func(t time.Duration) time.Duration { return max(0, t-s.began.Sub(since)) }
	return &process{
		name:        name,
		arguments:   s.host.command(name, arguments),
		environment: slices.Concat(inherited(), []string{s.mark.Environment()}, environment),
		since:       since,
		printed: func(line run.LogLine) {
			s.news.post(func() {
				line.T = trueTime(line.T)
				s.recorder.Printed(name, line)
			})
		},
		exited: func(t time.Duration, reason string, orderly bool) {
			s.news.post(func() { s.recorder.Exited(history.ExitOf(name, trueTime(t), reason), orderly) })
		},
	}
}

// Advance sleeps until the given true time, and keeps skewed clocks up to date.
func (s *Stage) Advance(ctx context.Context, until time.Duration) error {
	s.news.release()
	for len(s.clocks) > 0 && until-s.Now() > fakeclock.RefreshEvery {
		if err := errors.Join(wait(ctx, fakeclock.RefreshEvery), s.refreshClocks()); err != nil {
			return err
		}
	}
	return wait(ctx, until-s.Now())
}

// Delay returns by how much the nodes' recovery exceeded the time that the fitted scenario allows for it.
func (s *Stage) Delay() time.Duration {
	if !s.system.Can.AwaitNodes {
		return 0
	}
	return max(0, s.waited-allowance(s.system.Timers))
}

// Finish shuts down all programs. The clients go first, so that their pending operations are recorded.
func (s *Stage) Finish(ctx context.Context) (execution.Ending, error) {
	s.news.release()
	host := s.load.end()
	for _, injection := range s.inForce {
		s.injected[injection.Number].final = new(s.Evidence(injection.Number))
	}
	ctx, cancel := context.WithTimeout(ctx, 2*orderlyEnd)
	defer cancel()
	var failed []error
	for _, name := range s.workloads {
		failed = append(failed, s.processes[name].end(orderlyEnd))
	}
	s.ended.Store(int64(s.Now()))
	for _, name := range s.applications { // before the nodes, whose end would change their lists
		failed = append(failed, s.processes[name].kill())
	}
	s.watches.End()
	var ending sync.WaitGroup
	errs := make([]error, len(s.processes))
	for i, name := range sortedNames(s.processes) {
		ending.Go(func() {
			if s.system.Server.Is(system.AnyRegistry) {
				errs[i] = s.processes[name].kill() // some are slow to shut down, and their data is discarded
				return
			}
			errs[i] = s.processes[name].end(orderlyEnd)
		})
	}
	ending.Wait()
	guests, err := s.options.Programs.identify()
	failed = append(failed, append(errs, err)...)
	var spent time.Duration
	for _, name := range sortedNames(s.processes) {
		spent += s.processes[name].spent()
		failed = append(failed, s.keepServerLogs(s.processes[name]))
	}
	said := execution.Ending{
		Guests:   guests,
		Versions: stage.Versions(),
		Options:  map[string]string{"network": s.host.describe()},
		CPU:      spent,
		Host:     host,
	}
	said.Weaknesses, said.Traits = s.system.Recorded(s.asNacos)
	if load := loadAverage(); load != "" {
		said.Options[OptionLoad] = load
	}
	if release := s.options.Release; release != nil {
		said.Flags = slices.Clone(release.flags())
		said.Versions[release.Facts().Name] = release.Version
		maps.Copy(said.Options, release.Facts().Options)
	}
	if s.api != "" {
		said.Options[optionAPI] = string(s.api)
	}
	stage.Packages{Node: s.options.Node, Next: s.options.Next, Tags: s.options.Tags}.Record(&said)
	if id := s.system.Server.ID; id != "" {
		said.Options[run.OptionNode] = id
	}
	if s.options.Loopback {
		said.Flags = append(said.Flags, "--loopback")
	}
	return said, errors.Join(append(failed, ctx.Err())...)
}

// Close kills what still runs and removes the machines and their data.
func (s *Stage) Close() error {
	if s.closed {
		return nil
	}
	s.closed = true
	s.load.end()
	s.watches.End()
	var failed []error
	for _, name := range sortedNames(s.processes) {
		failed = append(failed, s.processes[name].kill())
	}
	if s.host != nil {
		failed = append(failed, s.host.close())
	}
	for _, name := range sortedNames(s.disks) {
		failed = append(failed, s.disks[name].close())
	}
	for _, name := range sortedNames(s.clocks) {
		failed = append(failed, s.clocks[name].Close())
	}
	clear(s.clocks)
	if s.mark != nil {
		failed = append(failed, s.mark.Close())
	}
	return errors.Join(failed...)
}

// news runs callbacks one at a time and in order. It queues them until release is called.
type news struct {
	mutex    sync.Mutex
	released bool
	held     []func()
}

func (n *news) post(item func()) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if !n.released {
		n.held = append(n.held, item)
		return
	}
	item()
}

func (n *news) release() {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.released = true
	for _, item := range n.held {
		item()
	}
	n.held = nil
}

// sortedNames returns a map's keys in order.
func sortedNames[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
