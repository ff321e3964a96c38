package simulated

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/renameio/v2"

	"muster/model/run"
	"muster/scenarios"
)

// Again starts a replay of a run. A forked run is replayed up to its fork point first. The caller closes Play.Stage.
func Again(
	ctx context.Context, programs *Programs, before run.Run, options Options, folder run.Folder,
) (*scenarios.Play, error) {
	scenario, err := scenarios.Parse(before.Details)
	if err != nil {
		return nil, err
	}
	if before.Fork == nil {
		return scenarios.Begin(ctx, New(programs, options), scenario, before.Seed, folder)
	}
	scratch, err := os.MkdirTemp("", "muster-past-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	beginning := before
	beginning.Seed, beginning.Fork = before.Fork.Seed, before.Fork.Of
	past, err := Again(ctx, programs, beginning, options, run.Folder(scratch))
	if err != nil {
		return nil, err
	}
	if before.Fork.Folder != "" { // older builds did not record it
		past.KnownAs(run.Folder(before.Fork.Folder))
	}
	var forkedRun *scenarios.Play
	if err = past.To(ctx, before.Fork.At); err == nil {
		forkedRun, err = past.Fork(scenario, before.Seed, folder)
	}
	return forkedRun, errors.Join(err, past.Abandon(), past.Stage().Close())
}

// interval is the simulated time between checkpoints. Restoring one takes about 0.5 s, and simulating two seconds under
// load 0.2 s. Saving one of three nodes takes 2 MB and 0.1 s, which about doubles the cost of a run.
const interval = 2 * time.Second

// extension follows the time in a checkpoint's file name: "35s.checkpoint".
const extension = ".checkpoint"

// Traveller replays a run up to a given time. If it can, it saves checkpoints in the run folder to speed up later
// replays.
type Traveller struct {
	programs *Programs
	folder   run.Folder
	before   run.Run
}

// ErrOtherBuild means that a run used different builds of the guests.
var ErrOtherBuild = errors.New("the run used a different build of the guest")

// NewTraveller returns a Traveller for the run in folder. The error wraps ErrOtherBuild if programs are not those of
// the run.
func NewTraveller(programs *Programs, folder run.Folder) (*Traveller, error) {
	before, err := folder.ReadRun()
	if err != nil {
		return nil, err
	}
	for i, guest := range programs.guests {
		if i >= len(before.Guests) || before.Guests[i].SHA256 != guest.SHA256 {
			return nil, fmt.Errorf("%s: %w %s; run it again before inspecting it",
				folder, ErrOtherBuild, guest.Name)
		}
	}
	return &Traveller{programs: programs, folder: folder, before: before}, nil
}

// Journey describes how a replay reached its target time.
type Journey struct {
	// From is the time of the restored checkpoint, or 0 if none was used.
	From time.Duration
	// Refused is why a checkpoint could not be used, or nil.
	Refused error
}

// Visit returns the run paused at a moment: after all events up to that time, but before any fault planned for it. The
// folder into receives the records from the restored checkpoint on. The caller closes Play.Stage.
func (t *Traveller) Visit(
	ctx context.Context, at time.Duration, options Options, into run.Folder,
) (*scenarios.Play, Journey, error) {
	return t.goTo(ctx, at, options, into, "")
}

// Relive is like Visit, but into receives the whole run up to that moment, so that the result can be forked.
func (t *Traveller) Relive(ctx context.Context, at time.Duration, into run.Folder) (*scenarios.Play, Journey, error) {
	return t.goTo(ctx, at, Options{Trace: TraceLevelOf(t.before)}, into, t.folder)
}

// goTo implements Visit and Relive. If past is not empty, the records before the checkpoint are copied from it.
func (t *Traveller) goTo(
	ctx context.Context, at time.Duration, options Options, into, past run.Folder,
) (*scenarios.Play, Journey, error) {
	if at < 0 || at > t.before.Lasted {
		return nil, Journey{}, fmt.Errorf("%s: time %v must be between 0 and the run's end at %v",
			t.folder, at, t.before.Lasted)
	}
	if fork := t.before.Fork; fork != nil && at < fork.At {
		return nil, Journey{}, fmt.Errorf("%s: %v is before %v, when this run was forked from seed %d; use its parent",
			t.folder, at, fork.At, fork.Seed)
	}
	var journey Journey
	if past != "" {
		// A partial trace cannot be continued. Keep the checkpoints, since Visit can still use them.
		if err := traceIsWhole(past); err != nil {
			journey.Refused = err
		}
	}
	var play *scenarios.Play
	var err error
	if journey.Refused == nil {
		if play, err = t.nearest(at, options, into, past, &journey); err != nil {
			return nil, journey, err
		}
	}
	if play == nil {
		if play, err = Again(ctx, t.programs, t.before, options, into); err != nil {
			return nil, journey, err
		}
	}
	play.KnownAs(t.folder)
	err = leaveCheckpoints(ctx, play, at, t.folder)
	if errors.Is(err, errNotKept) {
		// The folder is read-only or the disk is full. Continue without checkpoints.
		err = play.To(ctx, at)
	}
	if err != nil {
		return nil, journey, errors.Join(err, play.Abandon(), play.Stage().Close())
	}
	return play, journey, nil
}

// LeaveCheckpoints advances a play to until, and saves checkpoints in its run folder on the way.
func LeaveCheckpoints(ctx context.Context, play *scenarios.Play, until time.Duration) error {
	return leaveCheckpoints(ctx, play, until, play.Folder())
}

// errNotKept means that a checkpoint could not be written.
var errNotKept = errors.New("could not write a checkpoint")

func leaveCheckpoints(ctx context.Context, play *scenarios.Play, until time.Duration, folder run.Folder) error {
	for next := (play.Now()/interval + 1) * interval; next <= until; next += interval {
		if err := play.To(ctx, next); err != nil {
			return err
		}
		if err := keep(play, folder); err != nil {
			return errors.Join(errNotKept, err)
		}
	}
	return play.To(ctx, until)
}

// Checkpoints returns the times of the saved checkpoints, in no particular order.
func (t *Traveller) Checkpoints() ([]time.Duration, error) {
	entries, err := os.ReadDir(t.folder.Path(run.CheckpointsFolder))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var times []time.Duration
	for _, entry := range entries {
		text, found := strings.CutSuffix(entry.Name(), extension)
		if at, err := time.ParseDuration(text); found && err == nil {
			times = append(times, at)
		}
	}
	return times, nil
}

// nearest restores the latest usable checkpoint at or before at, or returns nil if there is none. It tries to delete
// unusable ones.
func (t *Traveller) nearest(
	at time.Duration, options Options, into, past run.Folder, journey *Journey,
) (*scenarios.Play, error) {
	times, err := t.Checkpoints()
	if err != nil {
		return nil, err
	}
	for {
		last := time.Duration(0)
		for _, kept := range times {
			if kept <= at && kept > last {
				last = kept
			}
		}
		if last == 0 {
			return nil, nil
		}
		play, err := t.restore(last, options, into, past)
		if err == nil {
			journey.From = last
			return play, nil
		}
		journey.Refused = err
		at = last - 1
		_ = os.Remove(checkpointFile(t.folder, last)) // if this fails, it is refused again next time
	}
}

func checkpointFile(folder run.Folder, at time.Duration) string {
	return folder.Path(run.CheckpointsFolder, at.String()+extension)
}

func (t *Traveller) restore(at time.Duration, options Options, into, past run.Folder) (*scenarios.Play, error) {
	scenario, err := scenarios.Parse(t.before.Details)
	if err != nil {
		return nil, err
	}
	file, err := os.Open(checkpointFile(t.folder, at))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	stage := New(t.programs, options)
	play, err := scenarios.Restore(bufio.NewReaderSize(file, 1<<16), stage, scenario, t.before.Seed, into, past)
	if err != nil {
		return nil, errors.Join(err, stage.Close())
	}
	return play, nil
}

// keep saves a checkpoint in a run folder, unless it exists.
func keep(play *scenarios.Play, folder run.Folder) error {
	path := checkpointFile(folder, play.Now())
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	pending, err := renameio.NewPendingFile(path)
	if err != nil {
		return err
	}
	defer pending.Cleanup()
	out := bufio.NewWriterSize(pending, 1<<16)
	if err := errors.Join(play.Keep(out), out.Flush()); err != nil {
		return fmt.Errorf("checkpoint at %v: %w", play.Now(), err)
	}
	return pending.CloseAtomicallyReplace()
}
