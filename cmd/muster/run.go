package main

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"muster/internal/exit"
	"muster/internal/programs"
	"muster/scenarios/simulated"
	"muster/sim"
	"muster/sim/trace"
)

type runFlags struct {
	machines  int
	lasts     time.Duration
	seed      uint64
	env       []string
	memory    string
	with      []string
	at        []string
	trace     string
	traceLast time.Duration
}

const runHelp = `Builds a main package, boots it on simulated machines, and prints their output with the simulated time
and the machine's name. PACKAGE is a folder in any module, or an import path known to the current module.

The machines are named n1, n2, …, have the addresses 10.0.0.1, 10.0.0.2, … and can resolve each other's names. Each has
its own disk and clock, and no access to the host. All get the same arguments. In arguments and in --env,

  {n}     is the machine's number, from 1
  {ip}    is its address
  {ip:2}  is the address of machine 2

--with 'PACKAGE ARGUMENT...' boots one more machine with another program, such as a client. The value is split at
spaces. The machine is named after the package and gets the next number.

--at TIME=FAULT injects a fault at a simulated time. Give machines by number or name, separated by commas.

  kill:2                 kill the program on machine 2, like SIGKILL
  terminate:2            ask it to exit, like SIGTERM
  crash:2                cut the machine's power; unsynced writes are lost
  torn-crash:2           cut its power in the middle of a write
  restart:2              boot it again after a kill, a crash or an exit
  pause:2, resume:2      stop and continue it, like SIGSTOP and SIGCONT
  isolate:2              cut it off from all other machines
  partition:1,2/3        cut machines 1 and 2 off from 3
  cut:1/2                drop what 1 sends to 2
  bridge:2               split the others into two halves that both reach machine 2
  majority-ring          let each machine reach only its neighbours on a ring
  clogged-link:1/2       hold back the packets between 1 and 2 until a heal
  reset-connections:1/2  reset the connections between 1 and 2
  silent-resolver:2      leave its DNS queries unanswered
  failing-resolver:2     answer its DNS queries with a failure
  heal                   end all network faults
  clock-freeze:2         stop its wall clock
  clock-reset:2          set its wall clock right
  lying-disk:2           make its disk ignore fsync
  disk-repair:2          end its disk faults

The last line of output is a hash of everything that happened. The same seed gives the same output on any computer.

Ctrl-C stops the run as soon as the programs block. A second Ctrl-C stops it at once.

Exit codes: 0 no program failed; 1 one did; 2 it could not be built or run.`

func newRunCommand() *cobra.Command {
	var flags runFlags
	command := &cobra.Command{
		Use:   "run PACKAGE [-- ARGUMENT...]",
		Short: "Run any Go program on simulated machines",
		Long:  runHelp,
		Example: `  muster run ./examples/raft --machines 3 -- -id {n} -peers {ip:1}:7000,{ip:2}:7000,{ip:3}:7000
  muster run ./server --with './client -server {ip:1}:8080' --for 1m --seed 7 -- -listen {ip}:8080
  muster run ./server --machines 3 --at 5s=kill:2 --at 10s=restart:2 --at 20s=isolate:1 --at 30s=heal --for 45s`,
		Args: needs(1, 0, "a PACKAGE: the folder of a main package, or an import path"),
		RunE: func(command *cobra.Command, arguments []string) error {
			defer endAtSecondSignal(command.ErrOrStderr())()
			return flags.run(command, arguments[0], arguments[1:])
		},
	}
	countFlag(command, &flags.machines, "machines", "n", 1, "how many machines run PACKAGE")
	command.Flags().DurationVar(&flags.lasts, "for", 30*time.Second, "stop after this much simulated time")
	seedFlag(command, &flags.seed, 1, "the seed of all randomness")
	command.Flags().StringArrayVar(&flags.env, "env", nil,
		"environment variable `NAME=VALUE` of all machines (repeatable)")
	command.Flags().StringVar(&flags.memory, "memory", "512M", "memory limit of each program: a `size` with K, M or G")
	command.Flags().StringArrayVar(&flags.with, "with", nil, "one more machine: `'PACKAGE ARGUMENT...'` (repeatable)")
	command.Flags().StringArrayVar(&flags.at, "at", nil, "inject a fault: `TIME=FAULT`, such as 5s=kill:2 (repeatable)")
	command.Flags().StringVar(&flags.trace, "trace", "", "`file` for the full trace, for muster trace and muster diff")
	command.Flags().DurationVar(&flags.traceLast, "trace-last", 0,
		"with --trace: keep only this much of the end of a long run; the hash still covers all of it")
	return command
}

// machinePlan is a machine that `muster run` boots.
type machinePlan struct {
	name      string
	pack      string
	arguments []string
}

// plan validates the flags and returns the machines to boot.
func (f runFlags) plan(pack string, arguments []string) ([]machinePlan, error) {
	if f.lasts <= 0 {
		return nil, fmt.Errorf("--for %v: want a positive duration", f.lasts)
	}
	if f.traceLast < 0 || f.traceLast > 0 && f.trace == "" {
		return nil, fmt.Errorf("--trace-last %v: want a positive duration, with --trace FILE", f.traceLast)
	}
	for _, variable := range f.env {
		if name, _, ok := strings.Cut(variable, "="); !ok || name == "" {
			return nil, fmt.Errorf("--env %q: want NAME=VALUE", variable)
		}
	}
	var machines []machinePlan
	taken := map[string]bool{}
	for i := range f.machines {
		name := fmt.Sprintf("n%d", i+1)
		taken[name] = true
		machines = append(machines, machinePlan{name, pack, arguments})
	}
	for _, text := range f.with {
		words := strings.Fields(text)
		if len(words) == 0 {
			return nil, errors.New("--with: want 'PACKAGE ARGUMENT...'")
		}
		name := hostName(words[0])
		for base, i := name, 2; taken[name]; i++ {
			name = fmt.Sprintf("%s-%d", base, i)
		}
		taken[name] = true
		machines = append(machines, machinePlan{name, words[0], words[1:]})
	}
	for i := range machines {
		var err error
		if machines[i].arguments, err = fillIn(machines[i].arguments, i+1, len(machines)); err != nil {
			return nil, err
		}
	}
	return machines, nil
}

// hostName derives a host name from a package path.
func hostName(pack string) string {
	base := filepath.Base(pack)
	if absolute, err := filepath.Abs(pack); base == "." && err == nil {
		base = filepath.Base(absolute)
	}
	name := strings.Trim(strings.Map(func(c rune) rune {
		if '0' <= c && c <= '9' || 'a' <= c && c <= 'z' {
			return c
		}
		return '-'
	}, strings.ToLower(base)), "-")
	if name == "" {
		return "other"
	}
	return name
}

// fillIn replaces {n}, {ip} and {ip:N} in texts, for the machine with the given number.
func fillIn(texts []string, number, machines int) ([]string, error) {
	filled := slices.Clone(texts)
	for i, text := range filled {
		text = strings.ReplaceAll(text, "{n}", strconv.Itoa(number))
		text = strings.ReplaceAll(text, "{ip}", addressOf(number).String())
		for {
			before, after, found := strings.Cut(text, "{ip:")
			if !found {
				break
			}
			digits, rest, closed := strings.Cut(after, "}")
			other, err := strconv.Atoi(digits)
			if !closed || err != nil || other < 1 || other > machines {
				return nil, fmt.Errorf("%q: want {ip:N} with a machine's number from 1 to %d", texts[i], machines)
			}
			text = before + addressOf(other).String() + rest
		}
		filled[i] = text
	}
	return filled, nil
}

// addressOf returns the address that a world assigns to a machine. Numbers start at 1.
func addressOf(number int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, 0, byte(number >> 8), byte(number)})
}

// parseSize parses a number of bytes with an optional suffix K, M or G.
func parseSize(text string) (uint64, error) {
	digits, shift := text, 0
	for suffix, by := range map[string]int{"K": 10, "M": 20, "G": 30} {
		if before, ok := strings.CutSuffix(text, suffix); ok {
			digits, shift = before, by
		}
	}
	number, err := strconv.ParseUint(digits, 10, 32)
	if err != nil || number == 0 {
		return 0, fmt.Errorf("--memory %q: want a number with K, M or G, for example 256M", text)
	}
	return number << shift, nil
}

func (f runFlags) run(command *cobra.Command, pack string, arguments []string) error {
	machines, err := f.plan(pack, arguments)
	if err != nil {
		return err
	}
	strikes, err := parseStrikes(f.at, machines)
	if err != nil {
		return err
	}
	for _, s := range strikes {
		if s.at > f.lasts {
			fmt.Fprintf(command.ErrOrStderr(), "warning: --at %v=%s comes after the end of the run (--for %v)\n",
				s.at, s.text, f.lasts)
		}
	}
	memory, err := parseSize(f.memory)
	if err != nil {
		return err
	}
	var packs []string
	for _, m := range machines {
		if !slices.Contains(packs, m.pack) {
			packs = append(packs, m.pack)
		}
	}
	if err := programs.Check(command.Context(), command.ErrOrStderr(), packs...); err != nil {
		return err
	}
	loaded := map[string]sim.Program{}
	for _, pack := range packs {
		if loaded[pack], err = programs.Load(command.Context(), command.ErrOrStderr(), pack); err != nil {
			return err
		}
	}
	out := newConsole(command.OutOrStdout(), machines)
	options := sim.Options{Seed: f.seed, Output: out.printed}
	if f.trace != "" {
		file, err := os.Create(f.trace)
		if err != nil {
			return fmt.Errorf("--trace: %w", err)
		}
		defer file.Close()
		if options.Trace = trace.NewCompactWriter(file, trace.Full, f.seed); f.traceLast > 0 {
			options.Trace = trace.NewRingWriter(file, trace.Full, f.seed, f.traceLast)
		}
	}
	world, err := sim.New(options)
	if err != nil {
		return err
	}
	defer world.Close()
	for i, m := range machines {
		program := loaded[m.pack]
		program.MemoryLimit = memory
		if program.Env, err = fillIn(f.env, i+1, len(machines)); err != nil {
			return err
		}
		if _, err := world.Boot(m.name, program, m.arguments...); err != nil {
			return err
		}
	}
	began := time.Now()
	if err := play(command.Context(), world, out, strikes, f.lasts, f.seed); err != nil {
		return err
	}
	took := time.Since(began)
	fmt.Fprintf(command.ErrOrStderr(), "%v simulated in %v: %.1f times as fast as real time\n",
		world.Now(), took.Round(time.Millisecond), world.Now().Seconds()/took.Seconds())
	fmt.Fprintf(command.OutOrStdout(), "trace %s, %d records, seed %d\n", trace.FormatHash(world.TraceHash()),
		world.TraceRecords(), f.seed)
	if err := world.Close(); err != nil {
		return err
	}
	if len(out.failed) > 0 {
		return exit.Unexpectedf("failed: %s", strings.Join(out.failed, ", "))
	}
	return nil
}

// step is the simulated interval at which `muster run` prints output and checks for cancellation.
const step = 100 * time.Millisecond

// play runs the world, injects faults and prints output. It returns when the time is up, or when no program or fault is
// left.
func play(
	ctx context.Context, world *sim.World, out *console, strikes []strike, lasts time.Duration, seed uint64,
) error {
	stage := simulated.On(world)
	for number := 1; ; {
		for ; len(strikes) > 0 && strikes[0].at <= world.Now(); number++ {
			out.add(world.Now(), "", "", strikes[0].text)
			if err := strikes[0].do(ctx, stage, number, seed); err != nil {
				return fmt.Errorf("--at %v=%s: %w", strikes[0].at, strikes[0].text, err)
			}
			strikes = strikes[1:]
		}
		alive := slices.ContainsFunc(world.Machines(), func(m *sim.Machine) bool {
			return m.Status() == sim.Running || m.Status() == sim.Paused
		})
		if world.Now() >= lasts || !alive && len(strikes) == 0 {
			return out.flush()
		}
		if err := ctx.Err(); err != nil {
			return errors.Join(out.flush(), &exit.Error{
				Code: exit.Failed, Err: fmt.Errorf("interrupted after %v of simulated time", world.Now()),
			})
		}
		next := min(world.Now()+step, lasts)
		if len(strikes) > 0 {
			next = min(next, strikes[0].at)
		}
		if err := world.Run(next - world.Now()); err != nil {
			return err
		}
		out.ends(world)
		if err := out.flush(); err != nil {
			return err
		}
	}
}
