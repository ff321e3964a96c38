package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"muster/checker/history"
	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/internal/runner/target"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/leftovers"
	"muster/registries/nacos"
	"muster/scenarios"
)

// targetClients is the name of the machine that the clients of a target run on.
const targetClients = "clients"

// TargetOptions configure a Target. The password and the secrets of Access are never written to the run folder.
type TargetOptions struct {
	// Workload is the path of the program that runs the clients.
	Workload string
	// URLs are the base URLs of the nodes.
	URLs []string
	// Token names the run's namespace. It must be new to the cluster, and consist of lowercase letters and digits.
	Token string
	// Registry is the cluster's driver. It is nil for a cluster that is judged as Nacos.
	Registry registries.Registry
	// Login and Access let the clients in. Both may be zero.
	Login  scenarios.Login
	Access access.Access
	// Flags select the registry in the command that repeats a run.
	Flags []string
	// Log is told where the clients write, and what the clean-up could not remove. An error would not do, because a
	// run that ends early reports only the first cause.
	Log io.Writer
	// Journaled makes the stage note in the user's state folder where its clients write, until it has removed that
	// data. muster live --undo can then remove it if the program is killed.
	Journaled bool
}

// Target is the stage for a running cluster. It starts only the workload and injects no faults. The clients write to
// namespaces of their own, which are emptied at the end. Boot refuses a load that could change anything else.
type Target struct {
	options TargetOptions
	// data says where the clients write. entry is its note in the journal, or nil.
	data     target.Data
	entry    *target.JournalEntry
	recorder *execution.Recorder
	stopwatch
	clients *process
	news    news
	load    meter
	// system describes the registry that the cluster runs.
	system system.Description
	// heard is the function given to Listen, or nil.
	heard  func(run.LogLine)
	writes target.Writes
	// version is what the nodes have reported before the load.
	version string
	// uncleaned is the error of the clean-up.
	uncleaned error
}

// ParseTargets parses a list such as "a:8848,b:8848", as access.ParseAddresses does, and returns base URLs.
func ParseTargets(text string) ([]string, error) {
	nodes, err := access.ParseAddresses(text)
	return nodes.URLs(cmp.Or(nodes.Scheme, "http")), err
}

// NewTarget returns the stage for one run on a running cluster.
func NewTarget(options TargetOptions) *Target {
	t := &Target{
		options: options, data: target.Data{URLs: options.URLs, Token: options.Token},
		system: system.Registry(cmp.Or[registries.Registry](options.Registry, nacos.Registry{}), ""),
	}
	t.system.Traits.LogsTerms = false // roles come from polls
	if t.data.Registry = t.system.DriverName(); t.data.Registry != "" {
		t.data.System = options.Registry.Facts().Options[run.OptionSystem]
	}
	return t
}

// Name returns "live".
func (t *Target) Name() string { return scenarios.StageLive }

// Boot starts the workload.
func (t *Target) Boot(
	ctx context.Context, deployment execution.Deployment, recorder *execution.Recorder,
) ([]run.Machine, error) {
	if deployment.Cluster.Nodes != len(t.data.URLs) {
		return nil, fmt.Errorf("live stage: the scenario has %d nodes, but the target has %d",
			deployment.Cluster.Nodes, len(t.data.URLs))
	}
	confined, err := t.scope().Confine(deployment.Load)
	if err != nil {
		return nil, fmt.Errorf("live stage: %w", err)
	}
	if t.system.Can.SpeakNacos && t.options.Access.API == "" {
		t.options.Access.API, err = target.NacosAPI{URLs: t.data.URLs, Access: t.options.Access}.Detect(ctx)
		if err != nil && !errors.Is(err, access.ErrDenied) { // the clients log in by themselves
			return nil, fmt.Errorf("live stage: %w", err)
		}
	}
	if modes := confined.ReadModes; t.system.Can.SpeakNacos { // fitting has removed the reads that the nodes lack
		t.system.Traits.OnlyLocalReads = len(modes) > 0 && !slices.Contains(modes, model.ReadLinearizable)
	}
	t.askVersion(ctx)
	t.announce(deployment.Load)
	deployment.Load = confined
	var machines []run.Machine
	for i, address := range t.data.URLs {
		_, host, _ := strings.Cut(address, "://")
		machines = append(machines, run.Machine{Name: scenarios.NodeName(i + 1), Address: host, Role: "node"})
	}
	t.recorder, t.began = recorder, time.Now()
	arguments, err := deployment.WorkloadArguments(run.Machine{}, t.data.Nodes())
	if err != nil {
		return nil, fmt.Errorf("live stage: %w", err)
	}
	if !t.system.Can.SpeakNacos {
		arguments = append(arguments, "--withdraw")
	}
	t.noteData(confined, deployment.Folder)
	t.clients = t.newProcess(slices.Concat([]string{t.options.Workload}, arguments, t.data.WorkloadFlags()))
	if err := t.clients.start(); err != nil {
		return nil, err
	}
	t.load.start(&t.stopwatch, deployment.Load.WarmUp, []*process{t.clients})
	return append(machines, run.Machine{Name: targetClients, Address: "", Role: "workload"}), nil
}

// versionOfTarget is the key in run.Run.Versions for what the nodes report.
const versionOfTarget = "target"

// askVersion shows and notes the nodes' version. Later it adds another one, such as that of an upgrade.
func (t *Target) askVersion(ctx context.Context) {
	version, line := target.Version(ctx, t.system.Server.Driver.Facts(), t.data.URLs, t.options.Access)
	isNew := func(one string) bool {
		return one != target.UnknownVersion && !slices.Contains(strings.Split(t.version, ", "), one)
	}
	switch {
	case t.version == "":
		t.version = version
	case slices.ContainsFunc(strings.Split(version, ", "), isNew):
		t.version += ", then " + version
	default:
		return
	}
	fmt.Fprintln(t.options.Log, line)
}

func (t *Target) scope() target.Scope { return target.ScopeOf(t.data.Token) }

// environment returns the variables of the clients.
func (t *Target) environment() []string {
	return append(environment(t.options.Login), t.options.Access.Environment()...)
}

func (t *Target) newProcess(arguments []string) *process {
	return &process{
		name:        targetClients,
		arguments:   arguments,
		environment: append(t.environment(), leftovers.Owned),
		since:       t.began,
		printed: func(line run.LogLine) {
			if line.Stream == 1 {
				t.writes.Add(line.Text)
			}
			if t.heard != nil {
				t.heard(line)
			}
			t.news.post(func() { t.recorder.Printed(targetClients, line) })
		},
		exited: func(at time.Duration, reason string, orderly bool) {
			t.news.post(func() { t.recorder.Exited(history.ExitOf(targetClients, at, reason), orderly) })
		},
	}
}

// Listen makes the stage pass each line that the clients print to heard, from other goroutines. Call it before Boot.
func (t *Target) Listen(heard func(run.LogLine)) { t.heard = heard }

// StopLoad makes the clients stop as they do at Load.Stop, each within one heartbeat interval.
func (t *Target) StopLoad() error { return t.clients.notify(syscall.SIGUSR1, "stop their operations") }

// Namespace returns the namespace that the clients write to.
func (t *Target) Namespace() string { return t.data.Namespace() }

// Advance sleeps until the given true time.
func (t *Target) Advance(ctx context.Context, until time.Duration) error {
	t.news.release()
	return wait(ctx, until-t.Now())
}

// Inject returns execution.ErrUnsupported: a target must not be harmed.
func (t *Target) Inject(context.Context, execution.Injection) (time.Duration, error) {
	return 0, fmt.Errorf("%w: faults are never injected into an existing cluster", execution.ErrUnsupported)
}

// Toggle does nothing, since no fault is injected.
func (t *Target) Toggle(context.Context, int, bool) error { return nil }

// Evidence reports that nothing was injected.
func (t *Target) Evidence(int) execution.Evidence { return execution.Evidence{Text: "not injected"} }

// Clocks returns nil: the clocks of a target cannot be read.
func (t *Target) Clocks() []run.ClockSample { return nil }

// EndClients ends the workload, and with it the run's time. Finish does so too.
func (t *Target) EndClients() error {
	t.load.end()
	err := t.clients.end(orderlyEnd)
	t.ended.Store(int64(t.Now()))
	return err
}

// Finish ends the workload and empties the run's namespace. Close reports if that has failed, so that the run is still
// judged in full.
func (t *Target) Finish(ctx context.Context) (execution.Ending, error) {
	t.news.release()
	if t.clients == nil {
		return execution.Ending{}, nil
	}
	ended := t.EndClients()
	host, spent := t.load.end(), t.clients.spent()
	t.uncleaned = t.clean(ctx)
	t.askVersion(ctx)
	versions := stage.Versions()
	versions[versionOfTarget] = t.version
	guests, err := Programs{Workload: t.options.Workload}.identify()
	options := map[string]string{
		"target": strings.Join(t.data.URLs, ","), "target-registry": t.system.Server.Name, "namespace": t.Namespace(),
	}
	maps.Copy(options, t.system.Server.Driver.Facts().Options)
	if t.options.Access.API != "" {
		options[optionAPI] = string(t.options.Access.API)
	}
	if t.uncleaned != nil {
		options[optionUncleaned] = t.uncleaned.Error()
	}
	return execution.Ending{
		Guests:     guests,
		Versions:   versions,
		Options:    options,
		Flags:      t.flags(),
		CPU:        spent,
		Host:       host,
		Weaknesses: t.system.Weaknesses,
		Traits:     t.system.Traits,
	}, errors.Join(ended, err)
}

// environment returns a workload's environment. It has the given login instead of any login in the user's environment.
func environment(login scenarios.Login) []string {
	return append(access.Without(os.Environ()), run.EnvUsername+"="+login.Name, run.EnvPassword+"="+login.Password)
}

// flags returns the flags of muster live that select this target.
func (t *Target) flags() []string {
	flags := []string{"--target", strings.Join(t.data.URLs, ",")}
	if t.options.Login.Name != "" {
		flags = append(flags, "--username", t.options.Login.Name)
	}
	return append(flags, t.options.Flags...)
}

// Close kills the workload if it still runs. It fails if the clean-up has.
func (t *Target) Close() error {
	t.load.end()
	if t.clients == nil {
		return nil
	}
	return errors.Join(t.clients.kill(), t.uncleaned)
}
