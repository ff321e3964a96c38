package simtest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"muster/sim"
	"muster/sim/disk"
)

// World is a simulated world together with its test. It implements testing.TB, so require.Equal(w, …) works. time.Now
// returns the world's time, and sleeping lets the world run.
type World struct {
	testing.TB
	// Client is the default client, on a machine named "test".
	*Client

	bubble      *bubble
	scheduler   *scheduler
	random      *rand.Rand
	machines    []*Machine
	environment []string
	disk        disk.Mode
	attempt     *attempt
}

func newWorld(t *bubble, a *attempt) *World {
	w := &World{TB: t, bubble: t, attempt: a, random: rand.New(rand.NewPCG(a.seed, 0))}
	if err := a.chooseDisk(); err != nil {
		a.blameless = true
		t.Fatal(err)
	}
	w.disk = a.disk
	world, err := sim.New(sim.Options{Seed: a.seed, Disk: a.disk, Output: w.print})
	if err != nil {
		t.Fatal(err)
	}
	w.scheduler = newScheduler(world, t)
	t.Cleanup(w.close)
	w.Client = w.From("test")
	return w
}

// print puts a line of a program into the test's log.
func (w *World) print(l sim.Line) {
	fmt.Fprintf(w.Output(), "%11s %s: %s\n", l.At.Round(time.Microsecond), l.Machine, l.Text)
}

// note logs an action of the test among the programs' output.
func (w *World) note(what ...string) {
	fmt.Fprintf(w.Output(), "%11s — %s\n", w.Now().Round(time.Microsecond), strings.Join(what, " "))
}

func (w *World) close() {
	world := w.Sim()
	for _, m := range w.machines {
		m.reportFailure()
	}
	w.scheduler.end()
	if err := world.Close(); err != nil {
		w.Error(err)
	}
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
// blocks. program names a main package in one of these ways:
//
//	../cmd/server                       a folder, built with the go.mod of the module that contains it
//	example.com/shop/cmd/server@v1.4.0  a release, built with its own go.mod
//	example.com/shop/cmd/server         an import path, built with the test's go.mod
//	server.wasm                         a file that muster build -o has written
func (w *World) Boot(name, program string, arguments ...string) *Machine {
	w.Helper()
	loaded := w.load(program)
	started, err := w.Sim().Boot(name, loaded, arguments...)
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

// Sim returns the underlying world, for faults of clocks, disks and links. It may be used until the test next blocks.
func (w *World) Sim() *sim.World {
	_ = w.scheduler.wait(turn{what: ""}) // once the test is over, nothing else uses the world
	return w.scheduler.sim
}

// Cut drops all packets between two machines, in both directions, until Heal.
func (w *World) Cut(a, b string) {
	w.Helper()
	world := w.Sim()
	from, to := w.find(a), w.find(b)
	w.note("cut", a, b)
	world.Cut(from, to)
	world.Cut(to, from)
}

// Isolate cuts a machine off from all others that run programs; the test's clients still reach it. Heal ends that.
func (w *World) Isolate(name string) {
	w.Helper()
	world := w.Sim()
	alone := w.find(name)
	w.note("isolate", name)
	for _, m := range w.machines {
		world.Cut(alone, m.machine)
		world.Cut(m.machine, alone)
	}
}

// Heal ends all cuts.
func (w *World) Heal() {
	world := w.Sim()
	w.note("heal")
	world.Heal()
}

func (w *World) find(name string) *sim.Machine {
	w.Helper()
	m := w.scheduler.sim.Machine(name)
	if m == nil {
		var known []string
		for _, m := range w.scheduler.sim.Machines() {
			known = append(known, m.Name())
		}
		slices.Sort(known)
		w.Fatalf("unknown machine %q; the machines are %q", name, known)
	}
	return m
}
