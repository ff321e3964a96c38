package trace

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"muster/cmd/muster/replay"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/model/run"
)

// Trace prints the trace of a run.
type Trace struct {
	// Path is a run folder or a trace file.
	Path string
	Selection
	// Messages prints the messages between machines instead of trace records. Bodies does so too, with their bodies.
	Messages, Bodies bool
	// Delays prints the delays of goroutines instead.
	Delays bool
	// Instance prints the life of the instances with this name instead.
	Instance       string
	Stdout, Stderr io.Writer
}

// Run prints the selected records or messages. If there are none, it explains why on Stderr.
func (t Trace) Run(ctx context.Context) error {
	selected, err := t.parse()
	if err != nil {
		return err
	}
	if r, err := run.Folder(t.Path).ReadRun(); err == nil && r.Lasted > 0 && t.From.Duration > r.Lasted {
		return fmt.Errorf("%s: %w", t.Path, t.From.Within("--from", r.Lasted))
	}
	if t.Instance != "" {
		if err := t.printInstance(selected.filter); err != nil {
			return fmt.Errorf("%s: %w", t.Path, err)
		}
		return nil
	}
	if t.Delays {
		return t.printDelays(selected.filter)
	}
	if t.Messages || t.Bodies {
		if err := t.printMessages(ctx, selected.filter); err != nil {
			return fmt.Errorf("messages of %s: %w", t.Path, err)
		}
		return nil
	}
	file, err := Open(t.Path)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := selected.print(t.Stdout, t.Stderr, file, t.Path); err != nil {
		return fmt.Errorf("%s: %w", t.Path, err)
	}
	return nil
}

// Open opens the trace of a run folder, or a trace file.
func Open(path string) (io.ReadCloser, error) {
	if info, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("no run folder or trace file at %s", path)
	} else if err != nil {
		return nil, err
	} else if info.IsDir() {
		folder := run.Folder(path)
		before, err := folder.ReadRun()
		switch {
		case err == nil:
			err = replay.CheckSimulated(before)
		case errors.Is(err, fs.ErrNotExist):
			err = runs.NotAParent(folder)
		default:
			err = nil // the trace is readable without run.json
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		return simulated.OpenTrace(folder)
	}
	return os.Open(path)
}
