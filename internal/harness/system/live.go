package system

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"sync/atomic"

	"muster/internal/base/checkout"
	"muster/internal/harness/programs"
	"muster/internal/harness/target"
	"muster/internal/host/progress"
	"muster/internal/stage/ownership"
	"muster/model/run"
	"muster/registries"
	"muster/registries/fetch"
	"muster/registries/leftovers"
	"muster/registries/nacos"
	"muster/scenarios"
	"muster/scenarios/live"
	"muster/scenarios/simulated"
)

func openLive(ctx context.Context, spec Spec, upgrades bool, log io.Writer) (*System, error) {
	RemoveLeftovers(log)
	options := live.Options{Loopback: spec.Loopback, Node: spec.Node, Next: spec.Next, Tags: spec.tagList()}
	registry, version := spec.Driver()
	var err error
	if registry != nil && len(spec.Target) == 0 {
		release := &live.Release{Registry: registry, Version: version}
		if err := live.Refuses(ctx, release, spec.Loopback); err != nil { // before a fetch of minutes
			return nil, fmt.Errorf("%s: %w", release, err)
		}
		if options.Release, err = spec.release(ctx, log); err != nil {
			return nil, err
		}
	}
	if spec.next != nil {
		if options.NextRelease, err = spec.next.release(ctx, log); err != nil {
			return nil, fmt.Errorf("--node-next: %w", err)
		}
	}
	if options.Programs, err = buildLive(ctx, spec, upgrades, log); err != nil {
		return nil, err
	}
	if options.Applications, err = spec.buildApplications(ctx); err != nil {
		return nil, err
	}
	if spec.file != nil {
		options.Programs.Registry = options.Release.Fetched // so that runs record its hash
	}
	system := &System{Spec: spec, workload: options.Programs.Workload}
	switch workload := options.Programs.Workload; {
	case len(spec.Target) > 0 && registry != nil:
		system.NewStage = func(simulated.Options) scenarios.Stage {
			stage := live.NewRegistryTarget(workload, spec.Target, ownership.NewToken(), registry)
			return stage.Secure(spec.Access).WarnTo(log)
		}
	case len(spec.Target) > 0:
		system.NewStage = func(simulated.Options) scenarios.Stage {
			stage := live.NewTarget(workload, spec.Target, ownership.NewToken(), spec.Login)
			return stage.Secure(spec.Access).WarnTo(log)
		}
	default:
		system.NewStage = func(simulated.Options) scenarios.Stage { return live.New(options) }
		system.Made = func(_ context.Context, r run.Run, j scenarios.Job, _ simulated.Options) bool {
			mayHaveChanged := spec.Checkout() != "" || spec.next != nil && spec.next.Checkout() != ""
			hasCommands := j.Scenario.Applications.Provider+j.Scenario.Applications.Consumer != ""
			return !mayHaveChanged && !hasCommands && options.Programs.Made(r) &&
				(spec.file == nil || spec.ranAsWritten(r, j))
		}
	}
	return system, nil
}

// tryTarget checks that a running cluster lets the clients of a scenario in. If it denies only their persistent writes,
// tryTarget returns the denial as a reason to run without persistent clients.
func (s *System) tryTarget(ctx context.Context, scenario scenarios.Scenario, log io.Writer) (denied string, err error) {
	cluster := target.Cluster{Registry: s.Spec.Registry, URLs: s.Spec.Target, Access: s.Spec.Access}
	registry, _ := s.Spec.Driver()
	if registry == nil {
		registry = nacos.Registry{}
	}
	if remains := registry.Facts().Remains; remains != "" { // the trial writes too
		fmt.Fprintln(log, "after the run, the cluster may keep", remains)
	}
	err = cluster.TryClients(ctx, s.workload, scenario.Load.Protocol, log)
	if err == nil && s.Spec.Registry != "" && scenario.Load.PersistentClients > 0 {
		denied, err = cluster.DeniesPersistent(ctx, s.workload, log)
	}
	if err != nil {
		return "", fmt.Errorf("--target: %w", err)
	}
	return denied, nil
}

// buildLive builds the clients, and also the nodes unless a third-party registry or a target provides them.
func buildLive(ctx context.Context, spec Spec, upgrades bool, log io.Writer) (built live.Programs, err error) {
	root, into, err := programs.SourceTree()
	if err != nil {
		return built, err
	}
	defer progress.IfSlow(log, "building the programs …")()
	switch {
	case spec.file != nil && spec.file.Adapter != "":
		built.Workload, err = buildAdapter(ctx, spec)
		return built, spec.inAdapter(err)
	case spec.Registry != "":
		return live.BuildWorkload(ctx, root, into)
	}
	// The user's packages come first: they are more likely to fail.
	node, err := buildNative(ctx, "--node", spec.Node, spec.Tags)
	if err != nil {
		return built, err
	}
	next, err := buildNative(ctx, "--node-next", spec.Next, spec.Tags)
	if err != nil {
		return built, err
	}
	if spec.ThirdParty() {
		built, err = live.BuildWorkload(ctx, root, into)
		built.Registry, built.Next = node, next
		return built, err
	}
	if built, err = live.BuildPrograms(ctx, root, into); err == nil && upgrades && next == "" {
		return built.BuildNext(ctx, root, into)
	}
	built.Next = next
	return built, err
}

// buildNative builds the package that a flag names for this host, and returns the executable. It returns "" for none.
func buildNative(ctx context.Context, flag, pack string, tags []string) (string, error) {
	if pack == "" {
		return "", nil
	}
	name := filepath.Join(Spec{Node: pack, Tags: tags}.Slug(), filepath.Base(pack))
	executable, err := programs.Native(ctx, pack, name, tags...)
	if err != nil {
		return "", fmt.Errorf("%s: %w", flag, err)
	}
	return executable, nil
}

// buildAdapter builds the clients of a system file for this host, and returns the executable.
func buildAdapter(ctx context.Context, spec Spec) (string, error) {
	generated, err := spec.generateClients(ctx)
	if err != nil {
		return "", err
	}
	executable, err := programs.Native(ctx, generated.Folder, filepath.Join(spec.Slug(), "workload"), spec.file.Tags...)
	return executable, generated.Explain(err)
}

// release fetches or builds the server of a resolved registry for this host.
func (s Spec) release(ctx context.Context, log io.Writer) (_ *live.Release, err error) {
	registry, version := s.Driver()
	if s.file == nil {
		return Fetch(ctx, registry, version, log)
	}
	release := &live.Release{Registry: registry, Version: version}
	if s.file.Builds() {
		defer progress.IfSlow(log, "building the server …")()
		release.Fetched, err = buildNative(ctx, s.System+": server", s.file.Server, s.file.Tags)
	}
	return release, err
}

// ranAsWritten reports whether a live run of a job had the system file as it is now. A command may have changed
// unnoticed.
func (s Spec) ranAsWritten(r run.Run, j scenarios.Job) bool {
	before, err := scenarios.Parse(r.Details)
	return err == nil && s.file.Builds() && r.Options[run.OptionSystemHash] == s.file.StartHash() &&
		before.Text() == j.Scenario.Drawn(j.Seed).Text()
}

// Fetch downloads or builds a registry's server for this host, unless it is cached.
func Fetch(ctx context.Context, registry registries.Registry, version string, log io.Writer) (*live.Release, error) {
	release := &live.Release{Registry: registry, Version: version}
	verb := "fetching"
	if checkout.Is(version) {
		verb = "building"
	}
	var step atomic.Value
	step.Store("")
	defer progress.IfSlow(log,
		fmt.Sprintf("%s %s; the first time takes %s …", verb, release, registry.Facts().Fetching),
		func() string { return step.Load().(string) })()
	var err error
	release.Fetched, err = fetch.Registry(ctx, registry, version, func(now string) { step.Store(now) })
	return release, err
}

// RemoveLeftovers removes the processes and networks of any killed muster on this host, and lists them on log.
func RemoveLeftovers(log io.Writer) {
	removed, err := leftovers.Remove()
	for _, what := range removed {
		fmt.Fprintln(log, "muster: cleaned up after a killed muster:", what)
	}
	if err != nil {
		fmt.Fprintln(log, "muster:", err)
	}
}
