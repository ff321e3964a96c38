package open

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"sync/atomic"

	"muster/internal/runner/execution"
	"muster/internal/runner/fakeclock"
	"muster/internal/runner/live"
	"muster/internal/runner/programs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/internal/runner/system/source/systemfile"
	"muster/internal/runner/target"
	"muster/model"
	"muster/model/progress"
	"muster/model/run"
	"muster/registries"
	"muster/registries/checkout"
	"muster/registries/fetch"
	"muster/registries/leftovers"
	"muster/registries/nacos"
	"muster/scenarios"
)

func openLive(
	ctx context.Context, spec source.Resolved, chosen []scenarios.Scenario, log io.Writer,
) (_ *System, err error) {
	RemoveLeftovers(log)
	options := live.Options{Loopback: spec.Loopback, Node: spec.Node, Next: spec.Next, Tags: spec.TagList()}
	if spec.Can.StartNodes && spec.Server.Is(system.AnyRegistry) {
		if err := installServers(ctx, spec.Server, &options, log); err != nil {
			return nil, err
		}
	}
	if options.Programs, err = buildLive(ctx, spec, chosen, log); err != nil {
		return nil, err
	}
	if options.Applications, err = buildApplications(ctx, spec); err != nil {
		return nil, err
	}
	s := &System{Resolved: spec, Workload: options.Programs.Workload}
	if !spec.Can.StartNodes {
		s.NewStage = func(simulated.Options) execution.Stage { return s.newTarget(log) }
		return s, nil
	}
	if spec.Server.Is(system.KindFile) {
		options.Programs.Registry = options.Release.Fetched // so that runs record its hash
	}
	s.NewStage = func(simulated.Options) execution.Stage { return live.New(spec.Description, options) }
	s.Made = func(_ context.Context, r run.Run, j scenarios.Job, _ simulated.Options) bool {
		nextIsCheckout := spec.Server.Next != nil && checkout.Is(spec.Server.Next.Version)
		mayHaveChanged := spec.Checkout() != "" || nextIsCheckout
		hasCommands := j.Scenario.Applications.Provider+j.Scenario.Applications.Consumer != ""
		return !mayHaveChanged && !hasCommands && options.Programs.Made(r) && s.ranAsDeclared(r, j)
	}
	return s, nil
}

// newTarget returns the stage for one run on a running cluster.
func (s *System) newTarget(log io.Writer) *live.Target {
	options := live.TargetOptions{
		Workload: s.Workload, URLs: s.Placement.URLs, Token: target.NewToken(), Access: s.Spec.Access, Log: log,
		Registry: s.Server.Driver, Flags: s.Spec.Flags(), Journaled: true,
	}
	if s.Can.SpeakNacos {
		options.Login = s.Spec.Login
	}
	return live.NewTarget(options)
}

// Cluster returns the running cluster of a system whose nodes muster does not start.
func (s *System) Cluster() target.Cluster {
	return target.Cluster{
		Registry: s.DriverName(), HasAdapter: s.Clients.Adapter != "", URLs: s.Placement.URLs, Access: s.Spec.Access,
	}
}

// tryTarget checks that a running cluster lets the clients of all scenarios in. If it denies only their persistent
// writes, tryTarget returns the denial as a reason to run without persistent clients.
func (s *System) tryTarget(ctx context.Context, all []scenarios.Scenario, log io.Writer) (denied string, err error) {
	cluster := s.Cluster()
	registry := cmp.Or[registries.Registry](s.Server.Driver, nacos.Registry{})
	if remains := registry.Facts().Remains; remains != "" { // the trial writes too
		fmt.Fprintln(log, "after the run, the cluster may keep", remains)
	}
	protocol, writesPersistent := model.HTTP, false
	for _, scenario := range all {
		if scenario.Load.UsesGRPC() {
			protocol = model.GRPC
		}
		writesPersistent = writesPersistent || scenario.Load.PersistentClients > 0
	}
	err = cluster.TryClients(ctx, s.Workload, protocol, log)
	if err == nil && !s.Can.SpeakNacos && writesPersistent {
		denied, err = cluster.DeniesPersistent(ctx, s.Workload, log)
	}
	if err != nil {
		return "", fmt.Errorf("--target: %w", err)
	}
	return denied, nil
}

// buildLive builds the clients, and also the nodes unless a third-party registry or a target provides them.
func buildLive(
	ctx context.Context, spec source.Resolved, chosen []scenarios.Scenario, log io.Writer,
) (built live.Programs, err error) {
	root, into, err := programs.SourceTree()
	if err != nil {
		return built, err
	}
	defer progress.IfSlow(log, "building the programs …")()
	switch {
	case spec.Clients.Adapter != "":
		built.Workload, err = buildAdapter(ctx, spec)
		return built, inAdapter(spec, err)
	case !spec.Server.Is(system.AnyNode):
		return live.BuildWorkload(ctx, root, into)
	}
	// The user's packages come first: they are more likely to fail.
	native, buildOwn := programs.Native, live.BuildNode
	if slices.ContainsFunc(chosen, fit.SetsClocks) {
		native = programs.NativeWithClock
		buildOwn = fakeclock.BuildNode
	}
	node, err := buildNative(ctx, native, spec.Server.Program)
	if err != nil {
		return built, err
	}
	next, err := buildNative(ctx, native, nextProgram(spec.Server))
	if err != nil {
		return built, err
	}
	if built, err = live.BuildWorkload(ctx, root, into); err != nil {
		return built, err
	}
	built.Registry = node
	built.Next = cmp.Or(next, node)
	if node == "" {
		built.Registry, err = buildOwn(ctx, root, into, false)
	}
	if err == nil && built.Next == "" && slices.ContainsFunc(chosen, fit.Upgrades) {
		built.Next, err = buildOwn(ctx, root, into, true)
	}
	return built, err
}

// buildNative builds a user's program for this host with a function like programs.Native, and returns the executable.
// It returns "" for none.
func buildNative(
	ctx context.Context, native func(context.Context, string, string, ...string) (string, error), p system.Program,
) (string, error) {
	if p.Package == "" {
		return "", nil
	}
	name := filepath.Join(source.Spec{Node: p.Package, Tags: p.Tags}.Slug(), filepath.Base(p.Package))
	executable, err := native(ctx, p.Package, name, p.Tags...)
	if err != nil {
		return "", fmt.Errorf("%s: %w", p.Origin, err)
	}
	return executable, nil
}

// buildAdapter builds the clients of a system file for this host, and returns the executable.
func buildAdapter(ctx context.Context, spec source.Resolved) (string, error) {
	generated, err := spec.GenerateClients(ctx)
	if err != nil {
		return "", err
	}
	name := filepath.Join(spec.Slug(), "workload")
	executable, err := programs.Native(ctx, generated.Folder, name, spec.Server.Program.Tags...)
	return executable, generated.Explain(err)
}

// buildApplications builds the applications' packages for this host, and returns their executables.
func buildApplications(ctx context.Context, spec source.Resolved) (_ map[string]string, err error) {
	executables := map[string]string{}
	for _, pack := range slices.Sorted(maps.Keys(spec.Packages())) {
		program := system.Program{Package: pack, Origin: "the application"}
		if executables[pack], err = buildNative(ctx, programs.Native, program); err != nil {
			return nil, err
		}
	}
	return executables, nil
}

// installServers gives a stage's options the server of a registry and its next version.
func installServers(ctx context.Context, server system.Server, options *live.Options, log io.Writer) (err error) {
	wanted := &live.Release{Registry: server.Driver, Version: server.Version}
	if err := live.Refuses(ctx, wanted, options.Loopback); err != nil { // before a fetch of minutes
		return fmt.Errorf("%s: %w", wanted, err)
	}
	if options.Release, err = Install(ctx, server, log); err != nil || server.Next == nil {
		return err
	}
	if options.NextRelease, err = Install(ctx, *server.Next, log); err != nil {
		return fmt.Errorf("--node-next: %w", err)
	}
	return nil
}

// Install fetches or builds the server of a registry for this host.
func Install(ctx context.Context, server system.Server, log io.Writer) (_ *live.Release, err error) {
	if server.Is(system.KindBuiltIn) {
		return Fetch(ctx, server.Driver, server.Version, log)
	}
	if file, ok := server.Driver.(*systemfile.File); ok && !file.StartsNodes() {
		return nil, file.ErrNoServer()
	}
	defer progress.IfSlow(log, "building the server …")()
	release := &live.Release{Registry: server.Driver, Version: server.Version}
	release.Fetched, err = buildNative(ctx, programs.Native, server.Program)
	return release, err
}

// ranAsDeclared reports whether a live run of a job had the system file, if any, as it is now. A command may have
// changed unnoticed.
func (s *System) ranAsDeclared(r run.Run, j scenarios.Job) bool {
	if !s.Server.Is(system.KindFile) {
		return true
	}
	file := s.File()
	return file.Builds() && r.Options[run.OptionSystemHash] == file.StartHash() && j.Scenario.WasRun(r)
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
