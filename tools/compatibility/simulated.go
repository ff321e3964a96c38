package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/sim"
)

const (
	// timeLimit is how long a program may run, natively or in simulated time.
	timeLimit = 5 * time.Minute
	// step is how far time advances between two looks at a machine.
	step = time.Millisecond
)

// computer is a world with one machine.
type computer struct {
	world   *sim.World
	machine *sim.Machine
	output  []string // the lines of its standard output
}

// boot starts a program with the default disk. The caller must close the world.
func boot(ctx context.Context, program sim.Program, args ...string) (c *computer, err error) {
	c = new(computer)
	c.world, err = sim.New(sim.Options{Seed: 1, Output: func(line sim.Line) {
		if line.Stream == 1 {
			c.output = append(c.output, line.Text)
		}
	}})
	if err != nil {
		return nil, err
	}
	c.world.SetContext(ctx)
	if c.machine, err = c.world.Boot("smoke", program, args...); err != nil {
		c.world.Close()
		return nil, err
	}
	return c, nil
}

// runUntil advances time until done reports true. It fails if the program exits first, or exceeds the time limit.
func (c *computer) runUntil(done func() bool) error {
	for end := c.world.Now() + timeLimit; !done(); {
		if c.machine.Status() == sim.Exited {
			return c.exitError()
		}
		if c.world.Now() >= end {
			return c.errorf("still runs after %v", timeLimit)
		}
		if err := c.world.Run(step); err != nil {
			return err
		}
	}
	return nil
}

// exitError says why the program exited. A smoke test prints its error last.
func (c *computer) exitError() error {
	exit, last := c.machine.Exit(), "no output"
	if words := c.machine.LastWords(); len(words) > 0 {
		last = words[len(words)-1]
	}
	return c.errorf("exits with %d: %s", exit.Code, cmp.Or(exit.Reason, last))
}

// errorf returns an error of one line, followed by the last lines that the program printed.
func (c *computer) errorf(format string, arguments ...any) error {
	lines := slices.Insert(c.machine.LastWords(), 0, fmt.Sprintf(format, arguments...))
	return errors.New(strings.Join(lines, "\n\t"))
}

// smokeTest checks that a program succeeds on a simulated machine, and prints the lines that it printed natively.
func smokeTest(ctx context.Context, program sim.Program, native []string) error {
	c, err := boot(ctx, program)
	if err != nil {
		return err
	}
	defer c.world.Close()
	succeeded := func() bool { return c.machine.Status() == sim.Exited && c.machine.Exit().Code == 0 }
	if err := c.runUntil(succeeded); err != nil {
		return err
	}
	if difference := firstDifference(native, c.output); difference != "" {
		return c.errorf("%s", difference)
	}
	return nil
}

// firstDifference describes the first line in which two outputs differ, or returns "" if they are equal.
func firstDifference(native, simulated []string) string {
	line := func(lines []string, i int) string {
		if i >= len(lines) {
			return "missing"
		}
		return fmt.Sprintf("%q", lines[i])
	}
	for i := range max(len(native), len(simulated)) {
		if want, got := line(native, i), line(simulated, i); want != got {
			return fmt.Sprintf("line %d is %s, but natively %s", i+1, got, want)
		}
	}
	return ""
}
