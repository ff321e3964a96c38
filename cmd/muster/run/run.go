// Package run implements muster run. It runs any Go programs on simulated machines, without a scenario, clients or
// checkers. It prints their output and injects faults at given times.
package run

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker/exit"
	"muster/internal/runner/programs"
	"muster/internal/runner/simulated"
	"muster/model/progress"
	"muster/model/run"
	"muster/model/secret"
	"muster/sim"
	"muster/sim/trace"
)

// Simulation is one run of some programs. Its fields hold the flags of muster run as typed.
type Simulation struct {
	// Package runs on Machines machines, with Arguments.
	Package   string
	Arguments []string
	Machines  int
	// With adds one machine for each 'PACKAGE ARGUMENT...'.
	With []string
	// Env holds the variables NAME=VALUE of all machines.
	Env []string
	// Files have the form [MACHINES:]PATH=SOURCE.
	Files []string
	// Tags are the build tags of all programs.
	Tags []string
	// Memory is the limit of each program, such as 512M.
	Memory string
	// Faults have the form TIME=FAULT.
	Faults []string
	// Preempt preempts the goroutines of all machines from the start. Delays prints each delay.
	Preempt, Delays bool
	// Blocked says what to do about goroutines that are blocked for good at the end: one of BlockedModes.
	Blocked string
	// Goroutines prints all goroutines of the programs that are still running at the end.
	Goroutines bool
	// Limit is the simulated time after which the run stops.
	Limit time.Duration
	Seed  uint64
	// Trace, if not empty, is the file for the full trace. If TraceLast is positive, only that much of the end is kept.
	Trace          string
	TraceLast      time.Duration
	Stdout, Stderr io.Writer
}

// Run builds and runs the programs. The error has the code exit.Unexpected if one of them failed.
func (s Simulation) Run(ctx context.Context) error {
	if err := s.check(); err != nil {
		return err
	}
	machines, err := s.plan()
	if err != nil {
		return err
	}
	faults, err := parseFaults(s.Faults, machines)
	if err != nil {
		return err
	}
	for _, f := range faults {
		if f.at > s.Limit {
			return fmt.Errorf("--at %v=%s comes after the end of the run, at %v; raise --for", f.at, f.text, s.Limit)
		}
	}
	if s.Preempt {
		faults = slices.Insert(faults, 0, preemptAll(machines))
	}
	loaded, err := s.load(ctx, machines)
	if err != nil {
		return err
	}
	secrets := secret.NewSet(secret.CollectAround(placeholder, func(c secret.Replacer) { c.Variables(s.Env) })...)
	out := newConsole(s.Stdout, machines, secrets)
	options := sim.Options{Seed: s.Seed, Output: out.addOutput, Changed: out.addLoss}
	if s.Trace != "" {
		file, err := os.Create(s.Trace)
		if err != nil {
			return fmt.Errorf("--trace: %w", err)
		}
		defer file.Close()
		options.Trace = trace.NewCompactWriter(file, trace.Full, s.Seed)
		if s.TraceLast > 0 {
			options.Trace = trace.NewRingWriter(file, trace.Full, s.Seed, s.TraceLast)
		}
	}
	world, err := sim.New(options)
	if err != nil {
		return err
	}
	defer world.Close()
	if secrets != nil {
		world.SetHide(secrets.Hide)
	}
	world.SetAsserted(out.addAssertion)
	for i, m := range machines {
		if err := ctx.Err(); err != nil {
			return err
		}
		program := loaded[m.pack]
		if program.Env, err = expand(s.Env, i+1, len(machines)); err != nil {
			return err
		}
		if err := m.boot(world, program); err != nil {
			return err
		}
	}
	stage := simulated.On(world)
	world.SetContext(ctx)
	world.SetDelayed(func(d sim.Delay) {
		stage.Delayed(d)
		if s.Delays {
			out.addDelay(d)
		}
	})
	began := time.Now()
	err = s.simulate(ctx, stage, out, faults)
	took := time.Since(began)
	var blocked []run.Blocked
	var idle []string
	if err == nil {
		idle = s.reportDelays(stage, faults)
		s.reportRunning(world)
		blocked, err = s.reportBlocked(ctx, stage)
	}
	if ctx.Err() != nil {
		return errors.Join(out.flush(ctx), exit.Failedf("interrupted after %v of simulated time", world.Now()))
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(s.Stderr, "%v simulated in %v: %.1f times as fast as real time\n",
		world.Now(), took.Round(time.Millisecond), world.Now().Seconds()/took.Seconds())
	fmt.Fprintf(s.Stdout, "trace %s, %d records, seed %d\n",
		trace.FormatHash(world.TraceHash()), world.TraceRecords(), s.Seed)
	if err := world.Close(); err != nil {
		return err
	}
	return s.conclude(out.failed, idle, blocked, faults)
}

// check validates the flags that need no machines.
func (s Simulation) check() error {
	switch {
	case s.Limit <= 0:
		return fmt.Errorf("--for must be positive, such as 30s; got %v", s.Limit)
	case s.TraceLast < 0:
		return fmt.Errorf("--trace-last must be positive, such as 10s; got %v", s.TraceLast)
	case s.TraceLast > 0 && s.Trace == "":
		return errors.New("--trace-last needs --trace FILE")
	case !slices.Contains(BlockedModes, s.Blocked):
		return fmt.Errorf("--blocked must be one of %s; got %q", strings.Join(BlockedModes, ", "), s.Blocked)
	}
	for _, variable := range s.Env {
		if name, _, ok := strings.Cut(variable, "="); !ok || name == "" {
			return fmt.Errorf("--env must have the form NAME=VALUE; got %q", variable)
		}
	}
	return nil
}

// load builds the machines' programs and returns them by package. It checks all packages before it builds the first.
func (s Simulation) load(ctx context.Context, machines []machine) (map[string]sim.Program, error) {
	memory, err := parseMemory(s.Memory)
	if err != nil {
		return nil, err
	}
	var packs []string
	for _, m := range machines {
		if !slices.Contains(packs, m.pack) {
			packs = append(packs, m.pack)
		}
	}
	if err := programs.Check(ctx, s.Stderr, s.Tags, packs...); err != nil {
		return nil, err
	}
	loaded := map[string]sim.Program{}
	for _, pack := range packs {
		program, err := programs.Load(ctx, s.Stderr, pack, s.Tags...)
		if err != nil {
			return nil, err
		}
		program.MemoryLimit = memory
		loaded[pack] = program
	}
	return loaded, nil
}

// parseMemory parses a number of bytes with an optional suffix K, M or G.
func parseMemory(text string) (uint64, error) {
	digits, shift := text, 0
	for suffix, by := range map[string]int{"K": 10, "M": 20, "G": 30} {
		if before, ok := strings.CutSuffix(text, suffix); ok {
			digits, shift = before, by
		}
	}
	number, err := strconv.ParseUint(digits, 10, 32)
	if err != nil || number == 0 {
		return 0, fmt.Errorf("--memory must be a positive number with K, M or G, such as 256M; got %q", text)
	}
	return number << shift, nil
}

// step is the simulated interval at which a run prints output.
const step = 100 * time.Millisecond

// simulate runs the world, injects the faults and prints output. It returns when the time is up, or when no program or
// fault is left.
func (s Simulation) simulate(ctx context.Context, stage *simulated.Stage, out *console, faults []fault) error {
	world, meter := stage.World(), progress.NewMeter(1, 1)
	defer meter.Report(s.Stderr)()
	for number := 1; ; {
		meter.Advanced("the run", world.Now(), s.Limit)
		for ; len(faults) > 0 && faults[0].at <= world.Now(); number++ {
			out.add(world.Now(), "", "", faults[0].text)
			if err := faults[0].inject(ctx, stage, number, s.Seed); err != nil {
				return fmt.Errorf("--at %v=%s: %w", faults[0].at, faults[0].text, err)
			}
			faults = faults[1:]
		}
		alive := slices.ContainsFunc(world.Machines(), isAlive)
		if world.Now() >= s.Limit || !alive && len(faults) == 0 {
			return out.flush(ctx)
		}
		next := min(world.Now()+step, s.Limit)
		if len(faults) > 0 {
			next = min(next, faults[0].at)
		}
		if err := world.Run(next - world.Now()); err != nil {
			return err
		}
		out.addExits(world)
		if err := out.flush(ctx); err != nil {
			return err
		}
	}
}
