package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/conformance"
	"muster/internal/tools/mutants/mutant"
	"muster/scenarios/simulated"
)

// campaign tries the mutants of one draw.
type campaign struct {
	root, out string
	seed      uint64
	limit     time.Duration
	jobs      int
	trials    trials
	// build identifies the programs and the seed. buildGuests sets it.
	build string
}

// scratch returns the folder of the mutated copy.
func (c *campaign) scratch() string { return filepath.Join(c.out, "source") }

// buildGuests builds the guests of the mutated copy.
func (c *campaign) buildGuests(ctx context.Context) (*simulated.Programs, *conformance.Programs, error) {
	programs, err := simulated.BuildPrograms(ctx, c.scratch())
	if err != nil {
		return nil, nil, err
	}
	recordings, err := conformance.Build(ctx, c.scratch())
	if err != nil {
		return nil, nil, err
	}
	build, err := programs.Build()
	c.build = fmt.Sprintf("%s, seed %d", build, c.seed)
	return programs, recordings, err
}

// choose returns the names of the mutants that arguments ask for: all, some by name, the survivors so far, or the
// mutants that may be noticeable. Mutants labelled unnoticeable come last, because the figure hardly depends on them.
func (c *campaign) choose(mutants []site, reasons map[string]reason, arguments []string) ([]string, error) {
	var names, last []string
	for _, m := range mutants {
		state, err := c.trials.read(m.name)
		if err != nil {
			return nil, err
		}
		why, labelled := reasons[m.name]
		counts := !labelled || why.noticeable
		chosen := len(arguments) == 0 || slices.Contains(arguments, m.name) ||
			slices.Contains(arguments, survivors) && !state.caughtWithin(fullLimit) ||
			slices.Contains(arguments, noticeable) && counts
		if chosen && counts {
			names = append(names, m.name)
		} else if chosen {
			last = append(last, m.name)
		}
	}
	names = append(names, last...)
	for _, argument := range arguments {
		if argument != survivors && argument != noticeable && !slices.Contains(names, argument) {
			return nil, fmt.Errorf("%q is not a mutant of this draw; run mutants list to see them", argument)
		}
	}
	return names, nil
}

// run builds the mutants, tries the unmutated node, and then tries the named mutants.
func (c *campaign) run(ctx context.Context, mutants []site, names []string) error {
	if err := writeCopy(c.root, c.scratch(), mutants); err != nil {
		return fmt.Errorf("writing the mutated copy: %w", err)
	}
	if _, _, err := c.buildGuests(ctx); err != nil {
		return err
	}
	if err := c.tryAll(ctx, []string{mutant.Watch}); err != nil {
		return err
	}
	return c.tryAll(ctx, names)
}

// tryAll distributes trials over worker processes.
func (c *campaign) tryAll(ctx context.Context, names []string) error {
	queue := make(chan string, len(names))
	for _, name := range names {
		queue <- name
	}
	close(queue)
	group, ctx := errgroup.WithContext(ctx)
	for range min(c.jobs, len(names)) {
		group.Go(func() (err error) {
			for err == nil && len(queue) > 0 { // a worker exits after a mutant that hangs
				err = c.runWorker(ctx, queue)
			}
			return err
		})
	}
	return group.Wait()
}

// runWorker starts a worker and passes it names until the queue is empty or the worker exits.
func (c *campaign) runWorker(ctx context.Context, queue <-chan string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	process := exec.CommandContext(ctx, self, "-out", c.out, "-seed", fmt.Sprint(c.seed), "-limit", c.limit.String(),
		"work")
	process.Stderr = os.Stderr
	in, err := process.StdinPipe()
	if err != nil {
		return err
	}
	out, err := process.StdoutPipe()
	if err != nil {
		return err
	}
	if err := process.Start(); err != nil {
		return err
	}
	err = errors.Join(c.feed(in, bufio.NewScanner(out), queue), in.Close())
	if err = errors.Join(err, process.Wait()); err != nil {
		return errors.Join(ctx.Err(), fmt.Errorf("worker: %w", err))
	}
	return nil
}

// feed passes names to a worker and prints each result.
func (c *campaign) feed(in io.Writer, out *bufio.Scanner, queue <-chan string) error {
	for name := range queue {
		if _, err := fmt.Fprintln(in, name); err != nil {
			return err
		}
		alive := out.Scan()
		state, err := c.trials.read(name)
		if err != nil {
			return err
		}
		result := "survives"
		switch {
		case state.Caught != "":
			result = "caught (" + state.Caught + ")"
		case !alive:
			return fmt.Errorf("exited while trying %s", name)
		case name == mutant.Watch:
			name, result = "no mutant", fmt.Sprintf("%d kinds of failure in the search", state.Dismissed)
		}
		fmt.Fprintf(os.Stderr, "%s: %s after %d recordings, %d scenarios, %d explored runs, %.1f CPU s\n", name,
			result, len(state.Played), len(state.Simulated), state.Runs, state.cpu().Seconds())
		if !alive {
			break
		}
	}
	return nil
}
