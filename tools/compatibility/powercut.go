package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"muster/sim"
)

// A storage engine loses power this many times, each time after it has acknowledged at least this many new records.
const (
	cuts          = 3
	recordsPerCut = 40
)

// errLost is wrapped by the error for an engine that lacks an acknowledged record after a power cut, or does not open.
var errLost = errors.New("loses records")

// powerCutTest checks that an engine keeps synced records through power cuts. That proves something only if the same
// cuts destroy unsynced records, so it checks that too.
func powerCutTest(ctx context.Context, program sim.Program) error {
	if err := cutPower(ctx, program, "synced"); err != nil {
		return err
	}
	switch err := cutPower(ctx, program, "unsynced"); {
	case err == nil:
		return errors.New("proves nothing, because unsynced records survive too")
	case !errors.Is(err, errLost):
		return fmt.Errorf("without syncs it %w", err)
	}
	return nil
}

// cutPower repeatedly cuts the power of an engine that keeps writing. The program's side of this is smoke.RunStorage.
func cutPower(ctx context.Context, program sim.Program, mode string) error {
	c, err := boot(ctx, program, mode)
	if err != nil {
		return err
	}
	defer c.world.Close()
	acknowledged := 0
	for cut := 0; ; cut++ {
		if err := c.runUntil(func() bool { return c.last("found") >= 0 }); err != nil {
			if cut == 0 {
				return err
			}
			return fmt.Errorf("%w: after cut %d it %w", errLost, cut, err)
		}
		found := c.last("found")
		if found < acknowledged {
			return fmt.Errorf("%w: %d of %d are left after cut %d", errLost, found, acknowledged, cut)
		}
		if cut == cuts {
			return nil
		}
		if err := c.runUntil(func() bool { return c.last("stored") >= found+recordsPerCut }); err != nil {
			return err
		}
		if err := c.machine.Crash(); err != nil {
			return err
		}
		acknowledged, c.output = c.last("stored"), nil
		if err := c.machine.Restart(); err != nil {
			return err
		}
	}
}

// last returns the number in the last line that is this word and a number, or -1 if there is no such line.
func (c *computer) last(word string) (n int) {
	for _, line := range slices.Backward(c.output) {
		if _, err := fmt.Sscanf(line, word+" %d", &n); err == nil {
			return n
		}
	}
	return -1
}
