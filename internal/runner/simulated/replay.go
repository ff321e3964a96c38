package simulated

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/google/renameio/v2"

	"muster/internal/runner/execution"
	"muster/internal/runner/rerun"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
)

// Replay starts a replay of a run. A forked run is replayed up to its fork point first. The caller closes
// Execution.Stage.
func Replay(
	ctx context.Context, programs *Programs, before run.Run, options Options, folder run.Folder,
) (*execution.Execution, error) {
	resolved, err := scenarios.ResolveRun(before)
	if err != nil {
		return nil, err
	}
	if before.Fork == nil {
		return execution.Begin(ctx, New(programs, options), resolved, folder)
	}
	scratch, err := os.MkdirTemp("", "muster-past-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	beginning := before
	beginning.Seed, beginning.Fork = before.Fork.Seed, before.Fork.Of
	past, err := Replay(ctx, programs, beginning, options, run.Folder(scratch))
	if err != nil {
		return nil, err
	}
	if before.Fork.Folder != "" {
		past.KnownAs(run.Folder(before.Fork.Folder))
	}
	var forkedRun *execution.Execution
	if err = past.To(ctx, before.Fork.At); err == nil {
		forkedRun, err = past.Fork(resolved, folder)
	}
	return forkedRun, errors.Join(err, past.Abandon(), past.Stage().Close())
}

// interval is the simulated time between checkpoints. Restoring one takes about 0.5 s. Saving one of three nodes takes
// 2 MB and 0.1 s, which is several times as long as simulating the interval.
const interval = 2 * time.Second

// extension follows the time in a checkpoint's file name: "35s.checkpoint".
const extension = ".checkpoint"

// Replayer replays a run up to a given time. If it can, it saves checkpoints in the run folder to speed up later
// replays.
type Replayer struct {
	programs *Programs
	folder   run.Folder
	before   run.Run
	followed *sim.Recorded
}

// ErrOtherBuild means that a run used different builds of the guests.
var ErrOtherBuild = errors.New("the run used a different build of the program")

// NewReplayer returns a Replayer for the run in folder. The error wraps ErrOtherBuild if the run used other programs.
func NewReplayer(programs *Programs, folder run.Folder) (*Replayer, error) {
	before, err := folder.ReadRun()
	if err != nil {
		return nil, err
	}
	for i, guest := range programs.guests {
		if i >= len(before.Guests) || before.Guests[i].SHA256 != guest.SHA256 {
			err := fmt.Errorf("%s: %w %s; run it again before inspecting it, as with muster replay --out FOLDER",
				folder, ErrOtherBuild, guest.Name)
			return nil, NameRelease(err, before)
		}
	}
	shared := func(hash string) string { return secretsHash.ReplaceAllString(hash, "") }
	if shared(before.Options[run.OptionSystemHash]) != shared(programs.systemHash()) {
		return nil, fmt.Errorf("%s: %w: %s now starts it differently; run it again before inspecting it",
			folder, ErrOtherBuild, before.Options[run.OptionSystem])
	}
	followed, err := rerun.Followed(folder)
	if err != nil {
		return nil, err
	}
	return &Replayer{programs: programs, folder: folder, before: before, followed: followed}, nil
}

// ReplayStart describes how a replay reached its target time.
type ReplayStart struct {
	// From is the time of the restored checkpoint, or 0 if none was used.
	From time.Duration
	// Refused is why a checkpoint could not be used, or nil.
	Refused error
}

// ReplayTo returns the run paused at a moment: after all events up to that time, but before any fault planned for it.
// The folder into receives the records from the restored checkpoint on. The caller closes Execution.Stage.
func (r *Replayer) ReplayTo(
	ctx context.Context, at time.Duration, options Options, into run.Folder,
) (*execution.Execution, ReplayStart, error) {
	return r.goTo(ctx, at, options, into, "")
}

// Restart returns the run paused at its start, even if it is a fork. The caller closes Execution.Stage.
func (r *Replayer) Restart(ctx context.Context, options Options, into run.Folder) (*execution.Execution, error) {
	options.Follow = r.followed
	return Replay(ctx, r.programs, r.before, options, into)
}

// ReplayForFork is like ReplayTo, but into receives the whole run up to that moment, so that the result can be forked.
func (r *Replayer) ReplayForFork(
	ctx context.Context, at time.Duration, into run.Folder,
) (*execution.Execution, ReplayStart, error) {
	return r.goTo(ctx, at, Options{Trace: TraceLevelOf(r.before)}, into, r.folder)
}

// goTo implements ReplayTo and ReplayForFork. If past is not empty, the records before the checkpoint are copied from
// it.
func (r *Replayer) goTo(
	ctx context.Context, at time.Duration, options Options, into, past run.Folder,
) (*execution.Execution, ReplayStart, error) {
	if at < 0 || at > r.before.Lasted {
		return nil, ReplayStart{}, fmt.Errorf("%s: time %v must be between 0 and the run's end at %v",
			r.folder, at, r.before.Lasted)
	}
	if fork := r.before.Fork; fork != nil && at < fork.At {
		return nil, ReplayStart{}, fmt.Errorf("%s: %v is before %v, when this run was forked from seed %d; "+
			"use its parent",
			r.folder, at, fork.At, fork.Seed)
	}
	options.Follow = r.followed
	var start ReplayStart
	if past != "" {
		// A partial trace cannot be continued. Keep the checkpoints, since ReplayTo can still use them.
		if err := traceIsWhole(past); err != nil {
			start.Refused = err
		}
	}
	var running *execution.Execution
	var err error
	if start.Refused == nil {
		if running, err = r.nearest(at, options, into, past, &start); err != nil {
			return nil, start, err
		}
	}
	if running == nil {
		if running, err = Replay(ctx, r.programs, r.before, options, into); err != nil {
			return nil, start, err
		}
	}
	running.KnownAs(r.folder)
	err = leaveCheckpoints(ctx, running, at, r.folder, isNear)
	if errors.Is(err, errNotSaved) {
		// The folder is read-only or the disk is full. Continue without checkpoints.
		err = running.To(ctx, at)
	}
	if err != nil {
		return nil, start, errors.Join(err, running.Abandon(), running.Stage().Close())
	}
	return running, start, nil
}

// errNotSaved means that a checkpoint could not be written.
var errNotSaved = errors.New("could not write a checkpoint")

// SaveCheckpoints replays the run up to a time, and saves all its checkpoints. The folder into receives the records.
func (r *Replayer) SaveCheckpoints(ctx context.Context, until time.Duration, into run.Folder) error {
	saved, err := r.Checkpoints()
	if err != nil {
		return err
	}
	var from time.Duration // all up to here exist
	if r.before.Fork != nil {
		from = r.before.Fork.At
	}
	for next := from.Truncate(interval) + interval; next <= until && slices.Contains(saved, next); next += interval {
		from = next
	}
	running, _, err := r.ReplayTo(ctx, from, Options{}, into)
	if err != nil {
		return err
	}
	err = LeaveCheckpoints(ctx, running, until, r.folder)
	return errors.Join(err, running.Abandon(), running.Stage().Close())
}

// LeaveCheckpoints advances an execution to until, and saves all checkpoints on the way in a run folder.
func LeaveCheckpoints(
	ctx context.Context, running *execution.Execution, until time.Duration, folder run.Folder,
) error {
	return leaveCheckpoints(ctx, running, until, folder, func(uint64) bool { return true })
}

// isNear selects the last checkpoint before a moment, and those 8, 64, 512 and so on before that. The next moment that
// somebody looks at is usually near the last, and all of them would cost several times as much as the replay.
func isNear(beforeLast uint64) bool {
	isPowerOfEight := bits.OnesCount64(beforeLast) == 1 && bits.TrailingZeros64(beforeLast)%3 == 0
	return beforeLast == 0 || isPowerOfEight && beforeLast > 1
}

// leaveCheckpoints is like LeaveCheckpoints for those that it selects, by how many follow them up to until.
func leaveCheckpoints(
	ctx context.Context, running *execution.Execution, until time.Duration, folder run.Folder,
	selects func(beforeLast uint64) bool,
) error {
	for next := (running.Now()/interval + 1) * interval; next <= until; next += interval {
		if !selects(uint64((until - next) / interval)) {
			continue
		}
		if err := running.To(ctx, next); err != nil {
			return err
		}
		if err := saveCheckpoint(running, folder); err != nil {
			return errors.Join(errNotSaved, err)
		}
	}
	return running.To(ctx, until)
}

// Checkpoints returns the times of the saved checkpoints, in no particular order.
func (r *Replayer) Checkpoints() ([]time.Duration, error) {
	entries, err := os.ReadDir(r.folder.Path(run.CheckpointsFolder))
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
func (r *Replayer) nearest(
	at time.Duration, options Options, into, past run.Folder, start *ReplayStart,
) (*execution.Execution, error) {
	times, err := r.Checkpoints()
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
		running, err := r.restore(last, options, into, past)
		if err == nil {
			start.From = last
			return running, nil
		}
		start.Refused = err
		at = last - 1
		_ = os.Remove(checkpointFile(r.folder, last)) // if this fails, it is refused again next time
	}
}

func checkpointFile(folder run.Folder, at time.Duration) string {
	return folder.Path(run.CheckpointsFolder, at.String()+extension)
}

func (r *Replayer) restore(at time.Duration, options Options, into, past run.Folder) (*execution.Execution, error) {
	resolved, err := scenarios.ResolveRun(r.before)
	if err != nil {
		return nil, err
	}
	file, err := os.Open(checkpointFile(r.folder, at))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	stage := New(r.programs, options)
	running, err := execution.Restore(bufio.NewReaderSize(file, 1<<16), stage, resolved, into, past)
	if err != nil {
		return nil, errors.Join(err, stage.Close())
	}
	return running, nil
}

// saveCheckpoint saves a checkpoint in a run folder, unless it exists.
func saveCheckpoint(running *execution.Execution, folder run.Folder) error {
	path := checkpointFile(folder, running.Now())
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
	if err := errors.Join(running.Keep(out), out.Flush()); err != nil {
		return fmt.Errorf("checkpoint at %v: %w", running.Now(), err)
	}
	return pending.CloseAtomicallyReplace()
}
