package simtest

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	executor "muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/seeded"
	"muster/sim"
	"muster/sim/disk"
	"muster/sim/trace"
	"muster/simtest/simtestcore"
)

// World is a simulated world together with its test. It implements testing.TB, so require.Equal(w, …) works. time.Now
// returns the world's time, and sleeping lets the world run.
type World struct {
	testing.TB
	// Client is the default client, on a machine named "test".
	*Client

	bubble      *bubble
	scheduler   *scheduler
	attempt     *attempt
	execution   *execution
	environment []string
	disk        disk.Mode

	// driven is the time until which the test has asked to let time pass. ending tells the background to stop.
	driven atomic.Int64
	ending atomic.Bool

	// The rest belongs to the goroutine that has its turn.
	machines []*Machine
	clusters []*Cluster
	clients  map[string]*Client
	loads    []*clientGroup
	watchers []*watcher
	injector *executor.Injector
	stage    *stage
	// preempting is set once Preempt was called.
	preempting bool
	// injecting is set while a fault is injected. held is what programs have printed meanwhile.
	injecting bool
	held      []string
	// ineffective holds the indexes of the faults whose lack of effect was logged.
	ineffective map[int]bool
	// observations and services are what Registry.Recovers makes its events from.
	observations []*observation
	services     []watchedService
	// events counts the invocations and returns of operations.
	events int64
	record simtestcore.Result
	trace  bytes.Buffer
}

func newWorld(t *bubble, a *attempt, e *execution) *World {
	w := &World{
		TB: t, bubble: t, attempt: a, execution: e, disk: a.disk, clients: map[string]*Client{},
		ineffective: map[int]bool{}, record: simtestcore.Result{Sometimes: map[string]time.Duration{}},
	}
	world, err := sim.New(sim.Options{
		Seed: a.seed, Disk: a.disk, Output: w.print, Asserted: w.asserted, Delayed: w.delayed, Changed: w.changed,
		Trace: trace.NewCompactWriter(&w.trace, e.recording.Trace, a.seed), Follow: e.follow,
	})
	if err != nil {
		t.Fatal(err)
	}
	world.SetPrinter(e.printer)
	if until := e.recording.CaptureUntil; until > 0 {
		e.response.Capture = &trace.Capture{Until: until}
		world.SetCapture(e.response.Capture)
	}
	w.stage = &stage{
		Stage: simulated.On(world), world: w, evidence: map[int]executor.Evidence{}, single: map[int]bool{},
	}
	w.injector = executor.NewInjector(w.stage, a.seed)
	e.experiment.Begin(world)
	w.scheduler = newScheduler(world, t, e, w.sampleClocks)
	t.Cleanup(w.close)
	w.Client = w.From("test")
	w.random = rand.New(rand.NewPCG(seeded.Salted(a.seed), 0))
	return w
}

// Setenv sets an environment variable for programs booted afterwards. They inherit nothing from the test's environment.
// HOME, PATH, PWD and TMPDIR are fixed.
func (w *World) Setenv(name, value string) {
	w.environment = append(slices.DeleteFunc(slices.Clone(w.environment), func(variable string) bool {
		return strings.HasPrefix(variable, name+"=")
	}), name+"="+value)
}

// SetDisk sets the disk mode of machines booted afterwards, instead of the one that the seed chooses. A program that
// is meant for ext4 only calls it with disk.Ext4.
func (w *World) SetDisk(mode disk.Mode) { w.disk = mode }

// Boot adds a machine with the given host name and starts a program on it. It starts to run when the test next
// blocks. Unlike [World.Cluster], Boot replaces no placeholders in the arguments. program names a main package in one
// of these ways:
//
//	../cmd/server                       a folder, built with the go.mod of the module that contains it
//	example.com/shop/cmd/server@v1.4.0  a release, built with its own go.mod
//	example.com/shop/cmd/server         an import path, built with the test's go.mod
//	server.wasm                         a file that muster build -o has written
//
// Prefer a fixed version of a release. go test keeps a cached result when @latest or a branch moves, and a seed repeats
// only with the same program. A release's vendor folder is ignored, and so are replacements by folders in its go.mod.
func (w *World) Boot(name, program string, arguments ...string) *Machine {
	w.Helper()
	return w.boot(name, w.load(program), arguments)
}

func (w *World) boot(name string, program sim.Program, arguments []string) *Machine {
	w.Helper()
	started, err := w.Sim().Boot(name, program, arguments...)
	if err != nil {
		w.Fatal(err)
	}
	started.Disk().SetMode(w.disk)
	m := &Machine{world: w, machine: started}
	w.machines = append(w.machines, m)
	return m
}

// Run lets simulated time pass.
func (w *World) Run(d time.Duration) {
	w.Helper()
	if d < 0 {
		w.Fatalf("run for %v: the duration must not be negative", d)
	}
	until := w.Now() + d
	w.drive(until)
	at := w.scheduler.began.Add(until)
	passed := func() bool { return w.scheduler.sim.Now() >= until }
	if err := w.scheduler.wait(turn{what: "run", ready: passed, deadline: &at}); err != nil {
		w.Fatalf("run for %v: %v", d, err)
	}
}

// Now returns how much time has passed since the world began.
func (w *World) Now() time.Duration { return time.Since(w.scheduler.began) }

// Seed returns the seed of this run.
func (w *World) Seed() uint64 { return w.scheduler.sim.Seed() }

// Rand returns a generator for the test's own random choices. It depends only on the seed.
func (w *World) Rand() *rand.Rand { return w.random }

// Sim returns the underlying world, for what [World.Inject] does not offer. It may be used until the test next
// blocks. Faults that are made through it appear in the test's log too.
func (w *World) Sim() *sim.World {
	_ = w.scheduler.wait(turn{what: ""}) // once the test is over, nothing else uses the world
	return w.scheduler.sim
}

// find returns a machine, or ends the test.
func (w *World) find(name string) *sim.Machine {
	w.Helper()
	m := w.scheduler.sim.Machine(name)
	if m == nil {
		w.Fatal(w.unknown(name))
	}
	return m
}

func (w *World) unknown(name string) error {
	var known []string
	for _, m := range w.scheduler.sim.Machines() {
		known = append(known, m.Name())
	}
	slices.Sort(known)
	return fmt.Errorf("unknown machine %q; the machines are %q", name, known)
}

// program returns the machine that Boot has given a name, or nil.
func (w *World) program(name string) *Machine {
	if i := slices.IndexFunc(w.machines, func(m *Machine) bool { return m.Name() == name }); i >= 0 {
		return w.machines[i]
	}
	return nil
}
