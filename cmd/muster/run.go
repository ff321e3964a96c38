//go:build !lean

package main

import (
	"time"

	"github.com/spf13/cobra"

	"muster/cmd/muster/run"
)

const runHelp = `Builds a main package, boots it on simulated machines, and prints their output with the simulated time
and the machine's name. PACKAGE is a folder in any module, an import path known to the current module, an import
path with a version (example.com/shop@v1.4.0), or a .wasm file from muster build.

The machines are named n1, n2, …, have the addresses 10.0.0.1, 10.0.0.2, … and can resolve each other's names. Each has
its own disk and clock, and no access to the host. All get the same arguments. In arguments, --env and --file,

  {n}     is the machine's number, from 1
  {ip}    is its address
  {ip:2}  is the address of machine 2

--with 'PACKAGE ARGUMENT...' boots one more machine with another program, such as a client. The value is split at
spaces. The machine is named after the package and gets the next number.

--file PATH=SOURCE copies the file or folder SOURCE to PATH on all machines before their programs start.
--file 1,2:PATH=SOURCE does so only on these machines. If SOURCE is a file that ends in .tmpl, {n}, {ip} and {ip:N} are
replaced in its content too.

--at TIME=FAULT injects a fault at a simulated time. Give machines by number or name, separated by commas.

  kill:2                 kill the program on machine 2, like SIGKILL
  terminate:2            ask it to exit, like SIGTERM
  crash:2                cut the machine's power; unsynced writes are lost, and each affected file is printed
  torn-crash:2           cut its power in the middle of a write
  restart:2              boot it again after a kill, a crash or an exit
  pause:2, resume:2      pause or resume it, like SIGSTOP and SIGCONT
  isolate:2              cut it off from all other machines
  partition:1,2/3        cut machines 1 and 2 off from 3
  cut:1/2                drop the packets that 1 sends to 2
  bridge:2               split the others into two halves that both reach machine 2
  majority-ring          let each machine reach only its neighbours on a ring
  clogged-link:1/2       hold back the packets between 1 and 2 until the next heal
  reset-connections:1/2  reset the connections between 1 and 2
  silent-resolver:2      leave its DNS queries unanswered
  failing-resolver:2     answer its DNS queries with a failure
  stale-resolver:2       answer its DNS queries from the records as they are now
  heal                   undo all network faults
  clock-freeze:2         stop its wall clock
  clock-reset:2          restore its wall clock to the correct time
  lying-disk:2           make its disk ignore fsync
  wipe-disk:2            kill its program, and delete the folder /data
  back-up-disk:2         copy its folder /data
  restore-disk:2         kill its program, and replace /data by the latest copy
  disk-repair:2          undo its disk faults
  preempt:2              delay its goroutines at sites that the seed chooses
  preempt:2:raft.go      the same, only in these files, folders or lines
  preempt-off:2          stop that
  delay:2:12ms:db.go:88  delay the next goroutine that reaches this line, once

By default, a goroutine runs until it blocks, so races between goroutines stay hidden. --preempt delays the
goroutines of all machines where they synchronize or make system calls. Try it with many seeds.

At the end, goroutines that are deadlocked or leaked are printed with their stacks on standard error. Programs
that are still running are named there too, and --goroutines prints all their stacks.

A program also fails if one of its assertions does: Always, AlwaysOrUnreachable or Unreachable of the Antithesis SDK.

The last line of output is a hash of everything that happened. The same build and seed give the same output.

Exit codes: 0 no program failed; 1 a program failed, or has a deadlocked or leaked goroutine; 2 the programs could not
be built or run, the run was interrupted, a delay or preempt had no effect, or a goroutine kept waiting for a lock while
a fault was still in force.`

func newRunCommand() *cobra.Command {
	var s run.Simulation
	command := &cobra.Command{
		Use:         "run PACKAGE [-- ARGUMENT...]",
		Short:       "Run any Go program on simulated machines",
		Annotations: simulating,
		Long:        runHelp,
		Example: `  muster run ./examples/raft --machines 3 -- -id {n} -peers {ip:1}:7000,{ip:2}:7000,{ip:3}:7000
  muster run ./server --with './client -server {ip:1}:8080' --for 1m --seed 7 -- -listen {ip}:8080
  muster run ./server --machines 3 --at 5s=kill:2 --at 10s=restart:2 --at 20s=isolate:1 --at 30s=heal --for 45s
  muster run ./server --with ./client --preempt --seed 7`,
		Args: needs(1, 0, "a PACKAGE: the folder of a main package, an import path, or PACKAGE@VERSION"),
		RunE: func(command *cobra.Command, arguments []string) error {
			s.Package, s.Arguments = arguments[0], arguments[1:]
			s.Stdout, s.Stderr = command.OutOrStdout(), command.ErrOrStderr()
			defer endAtSecondSignal(s.Stderr)()
			return s.Run(command.Context())
		},
	}
	flags := command.Flags()
	countFlag(command, &s.Machines, "machines", "n", 1, "how many machines run PACKAGE")
	flags.DurationVar(&s.Limit, "for", 30*time.Second, "stop after this much simulated time")
	seedFlag(command, &s.Seed, 1, "the seed of all randomness")
	flags.StringArrayVar(&s.Env, "env", nil,
		"environment variable `NAME=VALUE` for all machines (repeatable)")
	flags.StringArrayVar(&s.Files, "file", nil,
		"put a file or folder on the machines: `[MACHINES:]PATH=SOURCE` (repeatable)")
	flags.BoolVar(&s.Goroutines, "goroutines", false, "print the stacks of programs that are still running at the end")
	tagsFlag(command, &s.Tags, "the programs")
	flags.StringVar(&s.Memory, "memory", "512M", "memory limit of each program: a `size` with K, M or G")
	flags.StringArrayVar(&s.With, "with", nil, "boot one more machine that runs `'PACKAGE ARGUMENT...'` (repeatable)")
	flags.StringArrayVar(&s.Faults, "at", nil, "inject a fault: `TIME=FAULT`, such as 5s=kill:2 (repeatable)")
	flags.BoolVar(&s.Preempt, "preempt", false, "delay goroutines on all machines, to expose races and deadlocks")
	flags.BoolVar(&s.Delays, "delays", false, "print each delay of a goroutine among the programs' output")
	flags.StringVar(&s.Blocked, "blocked", run.BlockedModes[0],
		"`action` for goroutines that are deadlocked or leaked at the end: fail, report or ignore")
	completeFlag(command, "blocked", run.BlockedModes...)
	flags.StringVar(&s.Trace, "trace", "", "write the full trace to this `file`, for muster trace and compare")
	flags.DurationVar(&s.TraceLast, "trace-last", 0,
		"with --trace: keep only the end of the trace, such as its last 10s; the hash still covers the whole run")
	return command
}
