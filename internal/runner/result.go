package runner

import (
	"context"
	"errors"
	"io/fs"
	"os/exec"
	"syscall"
	"time"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/scenarios"
)

// Result is what came of a job.
type Result struct {
	Job scenarios.Job
	// Run is the content of run.json. It is zero if the run never started. Run.Ending says how it ended.
	Run run.Run
	// Judged is false if the run never started, was canceled, or filled the disk.
	Judged   bool
	Verdicts []verdict.Verdict
	// Tally is set for a family. The other fields are then those of the trial in its folder.
	Tally *run.Tally
	// Input is what the checkers read. A Runner passes it only to Done, because it is as large as the history.
	Input *checker.Input
	// Err is a failure of muster or the host, or the difference that Runner.Verify found. A run that ended early
	// because of the system or the scenario has none.
	Err error
	// isAwaited is set if an interruption does not limit the time for judging and reporting.
	isAwaited bool
}

// ExitCode returns the exit code for this result alone.
func (r Result) ExitCode() int {
	return exit.Worse(exit.Code(r.Err), exit.ForRun(r.Run, r.Judged, r.Verdicts))
}

// WhyNotApplicable returns why the scenario or the family has turned out not to apply to the system, or "".
func (r Result) WhyNotApplicable() string { return exit.WhyNotApplicable(r.Verdicts, r.Tally) }

// Verdict returns the verdict on a property, and whether there is one.
func (r Result) Verdict(property verdict.Property) (verdict.Verdict, bool) {
	for _, v := range r.Verdicts {
		if v.Property == property {
			return v, true
		}
	}
	return verdict.Verdict{}, false
}

// Judge judges the run in a job's folder, and writes the verdicts and figures there. ended is the error with which the
// run ended. A complete run is judged even if ctx has ended since; see WithGrace.
func Judge(ctx context.Context, j scenarios.Job, ended error) Result {
	return judge(ctx, j, ended, false)
}

// judge is like Judge. isNew says that the run has just ended.
func judge(ctx context.Context, j scenarios.Job, ended error, isNew bool) Result {
	result, judgeable := read(ctx, j, ended)
	if !judgeable {
		return result
	}
	result.isAwaited = isNew && result.Run.Stage == scenarios.StageLive // Ctrl-C is a usual way to end a long one
	ctx, cancel := result.WithGrace(ctx)
	defer cancel()
	judged, in, err := checker.ReadAndJudge(ctx, j.Folder, isNew)
	result.Verdicts = judged.Verdicts
	result.Judged = err == nil
	result.Err = errors.Join(result.Err, err)
	if result.Judged {
		result.Input = &in
	}
	return result
}

// grace is how long judging or reporting may continue after an interruption. That is enough for all but large runs.
const grace = 3 * time.Second

// WithGrace returns the context for judging or reporting the run. It ends a few seconds after ctx, except for a live
// run that has just ended.
func (r Result) WithGrace(ctx context.Context) (context.Context, context.CancelFunc) {
	graced, cancel := context.WithCancel(context.WithoutCancel(ctx))
	if r.isAwaited {
		return graced, cancel
	}
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(grace, cancel) })
	return graced, func() {
		stop()
		cancel()
	}
}

// Evaluate is like Judge, for scratch runs. It writes nothing, and also returns the checkers' input.
func Evaluate(ctx context.Context, j scenarios.Job, ended error) (Result, checker.Input) {
	result, judgeable := read(ctx, j, ended)
	if !judgeable {
		return result, checker.Input{}
	}
	return evaluate(ctx, result, func() (checker.Input, expectations, error) { return checker.ReadInput(j.Folder) })
}

// Conclude is like Execution.Finish followed by Evaluate, but the execution need not have a folder. The result has no
// Job.
func Conclude(ctx context.Context, running *execution.Execution) (Result, checker.Input) {
	made, ended := running.Finish(ctx)
	result, judgeable := resultOf(ctx, scenarios.Job{}, made, ended)
	if !judgeable {
		return result, checker.Input{}
	}
	return evaluate(ctx, result, running.Input)
}

type expectations = map[verdict.Property]verdict.Outcome

// evaluate adds the verdicts to a result.
func evaluate(
	ctx context.Context, result Result, input func() (checker.Input, expectations, error),
) (Result, checker.Input) {
	in, expected, err := input()
	if err == nil {
		withoutPictures := in
		withoutPictures.Folder = ""
		result.Verdicts = checker.Judge(ctx, withoutPictures, expected)
		err = ctx.Err()
	}
	result.Judged, result.Err = err == nil, errors.Join(result.Err, err)
	return result, in
}

// read returns the result of a run before it is judged, and whether it can be.
func read(ctx context.Context, j scenarios.Job, ended error) (result Result, judgeable bool) {
	result = Result{Job: j, Err: ended}
	if errors.As(ended, new(notStarted)) {
		return result, false
	}
	made, err := j.Folder.ReadRun()
	if err != nil {
		if ended == nil {
			result.Err = err
		}
		return result, false
	}
	return resultOf(ctx, j, made, ended)
}

// resultOf is like read, given the content of run.json.
func resultOf(ctx context.Context, j scenarios.Job, made run.Run, ended error) (result Result, judgeable bool) {
	result = Result{Job: j, Run: made, Err: ended}
	switch {
	case ended == nil:
	case ctx.Err() != nil || DiskFull(ended) != nil:
		return result, false
	case !IsHostError(ended) && ended.Error() == made.Interrupted: // nothing else failed, such as closing the stage
		result.Err = nil
	}
	return result, true
}

// notStarted is the error of a run that never began. Whatever is in its folder belongs to another run.
type notStarted struct{ error }

func (e notStarted) Unwrap() error { return e.error }

// IsHostError reports whether err comes from the host rather than the seed: a failed system call or go command.
// Failures on simulated machines go to their guests and never appear as such errors.
func IsHostError(err error) bool {
	return errors.As(err, new(syscall.Errno)) || errors.As(err, new(*exec.ExitError)) ||
		errors.Is(err, exec.ErrNotFound)
}

// DiskFull returns the path and cause if err is a full disk or an exceeded quota on the host, and otherwise nil.
func DiskFull(err error) error {
	if !errors.Is(err, syscall.ENOSPC) && !errors.Is(err, syscall.EDQUOT) {
		return nil
	}
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		return path
	}
	return syscall.ENOSPC
}
