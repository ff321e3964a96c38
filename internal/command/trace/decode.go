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

	"muster/internal/base/applications"
	"muster/internal/command/replay"
	"muster/internal/harness/programs"
	"muster/internal/harness/runs"
	"muster/internal/harness/simtestcore"
	"muster/internal/host/progress"
	"muster/internal/stage/rerun"
	"muster/internal/system/open"
	"muster/model"
	"muster/model/run"
	"muster/model/secret"
	"muster/reports"
	"muster/scenarios/simulated"
	"muster/sim/trace"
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
	if err := captureMessages(ctx, folder, before, capture, log); err != nil {
		return err
	}
	stop := progress.IfSlow(log, "decoding the messages; the first build of the decoder takes a minute …")
	all, err := runDecoder(ctx, capture)
	stop()
	if err != nil {
		return err
	}
	kept.Messages = slices.DeleteFunc(all, func(m run.Message) bool { return m.Sent < kept.From })
	if err := hideSecrets(before, kept.Messages); err != nil {
		return err
	}
	return folder.WriteMessages(kept)
}

// hideSecrets hides the secrets of a run's request in its messages.
func hideSecrets(r run.Run, messages []run.Message) error {
	var scenario struct{ Applications model.Applications }
	_ = json.Unmarshal(r.Details, &scenario) // a run without a scenario has no applications
	revealed, err := applications.RevealHeaders(scenario.Applications)
	if err != nil {
		return err
	}
	secrets := secret.NewSet(revealed.Request.Secrets()...)
	for i, m := range messages {
		messages[i].Summary = secrets.Hide(m.Summary)
		messages[i].Body = secrets.Hide(m.Body)
	}
	return nil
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

// captureMessages repeats a run and records its messages in capture. It fails if the trace hash differs.
func captureMessages(
	ctx context.Context, folder run.Folder, before run.Run, capture *trace.Capture, log io.Writer,
) error {
	scratch, err := os.MkdirTemp("", "muster-messages-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	if simtestcore.Made(before) {
		what := simtestcore.Recording{Trace: trace.None, CaptureUntil: capture.Until}
		response, err := replay.ReproduceTest(ctx, folder, before, what, run.Folder(scratch), log)
		if response.Capture != nil {
			*capture = *response.Capture
		}
		return err
	}
	on, err := open.Again(ctx, before, log)
	if err != nil {
		return err
	}
	options := simulated.Options{Trace: trace.None, Capture: capture}
	if options.Follow, err = rerun.Followed(folder); err != nil {
		return err
	}
	if err := replay.Repeat(ctx, on, before, options, run.Folder(scratch)); err != nil {
		return err
	}
	now, err := run.Folder(scratch).ReadRun()
	if err == nil && now.TraceHash != before.TraceHash {
		return fmt.Errorf("this build does not reproduce the run, so its messages would differ; "+
			"use the build that made the run, or run it again (%s)", before.Replay)
	}
	return err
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
