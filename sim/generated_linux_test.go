package sim_test

import (
	"flag"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"muster/model/seeded"
	"muster/model/testing/slow"
	"muster/sim"
)

var (
	firstProgram = flag.Uint64("first-program", 1, "the seed of the first program of TestGeneratedPrograms")
	programCount = flag.Uint64("programs", slow.Size[uint64](40, 200),
		"the number of programs of TestGeneratedPrograms")
	maxFailures = flag.Int64("max-failures", 10, "the number of failures at which TestGeneratedPrograms stops")
)

// TestGeneratedPrograms runs the programs that testdata/generated draws from seeds. Each checks itself, and must print
// the same on this computer, on an idle simulated machine, and on one that delays its goroutines.
func TestGeneratedPrograms(t *testing.T) {
	slow.Test(t, "it tries many generated cases")
	const workers = 6 // native runs mostly sleep
	binary, program := buildNatively(t, "generated"), load(t, "generated")
	var started atomic.Uint64
	var failures atomic.Int64
	var running sync.WaitGroup
	for range workers {
		folder := t.TempDir()
		running.Go(func() {
			for n := started.Add(1); n <= *programCount && failures.Load() < *maxFailures; n = started.Add(1) {
				seed := *firstProgram + n - 1
				if err := compareGenerated(binary, folder, program, seed); err != nil {
					failures.Add(1)
					t.Errorf("%v\nrepeat: make generated SEED=%d PROGRAMS=1", err, seed)
				}
			}
		})
	}
	running.Wait()
	if !t.Failed() {
		t.Logf("%d programs agree with Linux", *programCount)
	}
}

func compareGenerated(binary, folder string, program sim.Program, seed uint64) error {
	argument := fmt.Sprint("-seed=", seeded.Salted(seed))
	// The simulated runs come first, because they cannot hang.
	idle, err := simulateGenerated(program, seed, nil, argument, "-idle")
	if err != nil {
		return fmt.Errorf("on an idle machine: %w", err)
	}
	delays := &sim.Preemption{Share: 0.3, Longest: 5 * time.Millisecond}
	delayed, err := simulateGenerated(program, seed, delays, argument)
	if err != nil {
		return fmt.Errorf("with preemption: %w", err)
	}
	command := exec.Command(binary, argument)
	command.Dir, command.Env = folder, []string{"TMPDIR=."} // the path of a Unix socket must be short
	output, err := command.CombinedOutput()
	native := strings.FieldsFunc(string(output), func(r rune) bool { return r == '\n' })
	if err != nil {
		return fmt.Errorf("the generator expects what Linux does not do: %w\n%s", err, lastLines(native))
	}
	if err := sameResults(native, idle); err != nil {
		return fmt.Errorf("on an idle machine: %w", err)
	}
	if err := sameResults(native, delayed); err != nil {
		return fmt.Errorf("with preemption: %w", err)
	}
	return nil
}

// simulateGenerated returns the lines that a program prints on a new machine.
func simulateGenerated(program sim.Program, seed uint64, delays *sim.Preemption, args ...string) ([]string, error) {
	const limit = time.Hour // less than the program's distant timers
	var lines []string
	w, err := sim.New(sim.Options{Seed: seed, Output: func(line sim.Line) { lines = append(lines, line.Text) }})
	if err != nil {
		return nil, err
	}
	defer w.Close()
	m, err := w.Boot("n1", program, args...)
	if err == nil && delays != nil {
		err = m.Preempt(*delays)
	}
	if err == nil {
		err = w.Run(limit)
	}
	switch {
	case err != nil:
		return nil, err
	case m.Status() != sim.Exited:
		return nil, fmt.Errorf("the program still waits after %v", limit)
	case m.Exit().Code != 0:
		return nil, fmt.Errorf("exit code %d %s\n%s", m.Exit().Code, m.Exit().Reason, lastLines(lines))
	}
	return lines, nil
}

func sameResults(native, simulated []string) error {
	native, simulated = append(native, "(the end)"), append(simulated, "(the end)")
	for i := range min(len(native), len(simulated)) {
		if native[i] != simulated[i] {
			return fmt.Errorf("the results differ after\n%s\nLinux:     %s\nsimulated: %s",
				lastLines(native[:i]), native[i], simulated[i])
		}
	}
	return nil
}

func lastLines(lines []string) string { return strings.Join(lines[max(len(lines)-40, 0):], "\n") }
