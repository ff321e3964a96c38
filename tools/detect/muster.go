package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"muster/checker/exit"
	"muster/model/run"
	"muster/reports"
)

// outputFile is in the folder of a change. It has every command that ran, with its output.
const outputFile = "output.txt"

// grace is how long a command may exceed the budget, for builds, controls and reports. A changed server can hang.
const grace = 30 * time.Minute

// invocation holds the optional parts of a command.
type invocation struct {
	environment []string
	// isEnough is called a few times in a second. The command is killed once it returns true.
	isEnough func() bool
}

// run runs muster on one system of a change. It is an error if the command does not end, or ends without one of
// muster's exit codes, as when something else kills it.
func (d *detector) run(
	ctx context.Context, c change, on system, how invocation, arguments ...string,
) (*os.ProcessState, error) {
	if err := os.MkdirAll(d.folder(c), 0o777); err != nil {
		return nil, err
	}
	output, err := os.OpenFile(filepath.Join(d.folder(c), outputFile), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o666)
	if err != nil {
		return nil, err
	}
	defer output.Close()
	ctx, cancel := context.WithTimeout(ctx, d.limit+grace)
	defer cancel()
	command := exec.CommandContext(ctx, d.muster, slices.Concat(arguments, on.flags)...)
	command.Dir, command.Env = on.tree, append(os.Environ(), how.environment...)
	command.Stdout, command.Stderr = output, output
	fmt.Fprintln(output, "$", command)
	if err := command.Start(); err != nil {
		return nil, err
	}
	wasKilled := await(command, how.isEnough)
	ended := command.ProcessState
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case !wasKilled && !slices.Contains([]int{exit.OK, exit.Unexpected, exit.Failed}, ended.ExitCode()):
		return nil, fmt.Errorf("muster %s ended with %v; %s has its output", arguments[0], ended, output.Name())
	}
	return ended, nil
}

// await waits for a command to end, and reports whether it has killed it. isEnough may be nil.
func await(command *exec.Cmd, isEnough func() bool) (wasKilled bool) {
	exited := make(chan error, 1)
	go func() { exited <- command.Wait() }()
	for ticks := time.Tick(time.Second / 2); ; {
		select {
		case <-exited:
			return wasKilled
		case <-ticks:
			if !wasKilled && isEnough != nil && isEnough() {
				wasKilled = command.Process.Kill() == nil
			}
		}
	}
}

// explore runs muster explore on the changed system, for some time of one core. The garbage collector gets no core of
// its own, so a search uses at most that CPU time, and less on a busy machine.
func (d *detector) explore(
	ctx context.Context, c change, seed uint64, budget time.Duration, flags ...string,
) (*os.ProcessState, error) {
	command := []string{
		"explore", "--seed", fmt.Sprint(seed), "--jobs", fmt.Sprint(d.jobs), "--out", d.folder(c),
		"--for", max(budget/time.Duration(d.jobs), 1).String(),
	}
	limited := invocation{environment: []string{fmt.Sprint("GOMAXPROCS=", d.jobs)}}
	return d.run(ctx, c, c.changed, limited, append(command, flags...)...)
}

// simulate runs muster simulate on one system of a change, and returns the results in out and the CPU time. It fails
// unless there are count runs.
func (d *detector) simulate(
	ctx context.Context, c change, on system, out string, count int, arguments ...string,
) ([]reports.Result, time.Duration, error) {
	ended, err := d.run(ctx, c, on, invocation{}, append(d.simulation(out), arguments...)...)
	if err != nil {
		return nil, 0, err
	}
	folders, _ := run.Find(out) // muster's output has the better error
	if len(folders) != count {
		return nil, 0, d.seeOutput(c, fmt.Sprintf("%s has %d of %d runs", out, len(folders), count))
	}
	results, err := reports.ReadResults(folders)
	return results, cpuTime(ended), err
}

// simulation returns the first arguments of a muster simulate.
func (d *detector) simulation(out string) []string {
	return []string{"simulate", "--jobs", fmt.Sprint(d.jobs), "--trace", "none", "--out", out}
}

// seeOutput returns an error that points to muster's output for a change.
func (d *detector) seeOutput(c change, problem string) error {
	return fmt.Errorf("%s; %s says why", problem, filepath.Join(d.folder(c), outputFile))
}

func cpuTime(ended *os.ProcessState) time.Duration { return ended.UserTime() + ended.SystemTime() }

func wholeSeconds(d time.Duration) string { return fmt.Sprintf("%.0f", d.Seconds()) }
