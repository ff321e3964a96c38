package trace

import (
	"bytes"
	"context"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"time"

	"muster/cmd/muster/replay"
	"muster/internal/runner/programs"
	"muster/internal/runner/rerun"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/model"
	"muster/model/applaunch"
	"muster/model/progress"
	"muster/model/run"
	"muster/model/secret"
	"muster/reports"
	"muster/sim/trace"
	"muster/simtest/simtestcore"
)

// messageWindow is how far before and after a moment messages are kept.
const messageWindow = 2 * time.Minute

// DecodeMessages replays a run and saves the decoded messages around a moment in its folder. It replays the whole run:
// decoding needs the start of each connection, and the final hash proves that the run is the same.
func DecodeMessages(ctx context.Context, folder run.Folder, around runs.Moment, log io.Writer) error {
	before, err := runs.Read(folder)
	if err != nil {
		return err
	}
	if !simtestcore.Made(before) {
		err = replay.CheckRepeatable(before)
	}
	if err := errors.Join(err, folder.Intact(before)); err != nil {
		return err
	}
	if err := around.Within("--around", before.Lasted); err != nil {
		return err
	}
	kept := run.Messages{
		TraceHash: before.TraceHash, Around: around.Duration,
		From: max(0, around.Duration-messageWindow), Until: min(before.Lasted, around.Duration+messageWindow),
	}
	capture := &trace.Capture{Until: kept.Until}
	secrets, err := captureMessages(ctx, folder, before, capture, log)
	if err != nil {
		return err
	}
	stop := progress.IfSlow(log, "decoding the messages; the first build of the decoder takes a minute …")
	all, err := runDecoder(ctx, capture)
	stop()
	if err != nil {
		return err
	}
	kept.Messages = slices.DeleteFunc(all, func(m run.Message) bool { return m.Sent < kept.From })
	for i, m := range kept.Messages {
		kept.Messages[i].Summary = secrets.Hide(m.Summary)
		kept.Messages[i].Body = secrets.Hide(m.Body)
	}
	return folder.WriteMessages(kept)
}

// Messages returns a run's decoded messages. If the run folder lacks messages between from and until, it first decodes
// the messages around from and rewrites the run's report.
func Messages(
	ctx context.Context, folder run.Folder, from runs.Moment, until time.Duration, log io.Writer,
) (run.Messages, error) {
	before, err := runs.Read(folder)
	if err != nil {
		return run.Messages{}, err
	}
	kept, err := folder.ReadMessages(before)
	if err != nil || kept.Until > 0 && kept.From <= from.Duration && min(until, before.Lasted) <= kept.Until {
		return kept, err
	}
	if err := DecodeMessages(ctx, folder, from, log); err != nil {
		return kept, err
	}
	if err := reports.WriteRun(ctx, folder); err != nil {
		return kept, err
	}
	return folder.ReadMessages(before)
}

// captureMessages repeats a run and records its messages in capture. It returns the secrets that they may hold.
// It fails if the trace hash differs.
func captureMessages(
	ctx context.Context, folder run.Folder, before run.Run, capture *trace.Capture, log io.Writer,
) (*secret.Set, error) {
	scratch, err := os.MkdirTemp("", "muster-messages-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	if simtestcore.Made(before) {
		what := simtestcore.Recording{Trace: trace.None, CaptureUntil: capture.Until}
		response, err := replay.ReproduceTest(ctx, folder, before, what, run.Folder(scratch), log)
		if response.Capture != nil {
			*capture = *response.Capture
		}
		return nil, err
	}
	on, err := open.Again(ctx, before, log)
	if err != nil {
		return nil, err
	}
	options := simulated.Options{Trace: trace.None, Capture: capture}
	if options.Follow, err = rerun.Followed(folder); err != nil {
		return nil, err
	}
	if err := replay.Repeat(ctx, on, before, options, run.Folder(scratch)); err != nil {
		return nil, err
	}
	now, err := run.Folder(scratch).ReadRun()
	if err == nil && now.TraceHash != before.TraceHash {
		err := fmt.Errorf("this build does not reproduce the run, so its messages would differ; run it again (%s)",
			before.Replay)
		return nil, simulated.NameRelease(err, before)
	}
	var scenario struct{ Applications model.Applications }
	_ = json.Unmarshal(before.Details, &scenario)          // the run has parsed it
	revealed, _ := applaunch.Reveal(scenario.Applications) // and has needed all values
	return secret.NewSet(append(applaunch.Secrets(revealed), on.Programs.Secrets()...)...), err
}

// runDecoder builds cmd/decode and runs it on a capture.
func runDecoder(ctx context.Context, capture *trace.Capture) (messages []run.Message, err error) {
	program, err := programs.Tool(ctx, "decode")
	if err != nil {
		return nil, err
	}
	var in, out, stderr bytes.Buffer
	if err := gob.NewEncoder(&in).Encode(capture); err != nil {
		return nil, err
	}
	decoder := exec.CommandContext(ctx, program)
	decoder.Stdin, decoder.Stdout, decoder.Stderr = &in, &out, &stderr
	if err := decoder.Run(); err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", program, err, &stderr)
	}
	err = gob.NewDecoder(&out).Decode(&messages)
	return messages, err
}
