package main

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"muster/internal/programs"
	"muster/internal/progress"
	"muster/internal/replay"
	"muster/internal/runs"
	"muster/internal/system"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

// messagesReach is how far before and after a moment messages are kept.
const messagesReach = 2 * time.Minute

// decodeMessages replays a run and saves the decoded messages around a moment in its folder. It replays the whole run:
// decoding needs the start of each connection, and the final hash proves that the run is the same.
func decodeMessages(command *cobra.Command, folder run.Folder, around *moment) error {
	before, err := runs.Read(folder)
	if err != nil {
		return err
	}
	if err := errors.Join(replay.Repeatable(before), folder.Intact(before)); err != nil {
		return err
	}
	if around.Duration < 0 || around.Duration > before.Lasted {
		return fmt.Errorf("--around %v: want a time from 0 to %s, the run's end", around, runs.Seconds(before.Lasted))
	}
	kept := run.Messages{
		TraceHash: before.TraceHash, Around: around.Duration,
		From: max(0, around.Duration-messagesReach), Until: min(before.Lasted, around.Duration+messagesReach),
	}
	capture := &trace.Capture{Until: kept.Until}
	if err := replayInto(command, before, capture); err != nil {
		return err
	}
	decoded := progress.IfSlow(command.ErrOrStderr(), "decoding; the first time, the decoder takes a minute to build …")
	all, err := runDecoder(command.Context(), capture)
	decoded()
	if err != nil {
		return err
	}
	kept.Messages = slices.DeleteFunc(all, func(m run.Message) bool { return m.Sent < kept.From })
	return folder.WriteMessages(kept)
}

// messagesFrom returns a run's messages. If its folder lacks some of those between from and until, it decodes those
// around from, and puts them on the run's page.
func messagesFrom(command *cobra.Command, folder run.Folder, from *moment, until time.Duration) (run.Messages, error) {
	before, err := runs.Read(folder)
	if err != nil {
		return run.Messages{}, err
	}
	kept, err := folder.ReadMessages(before)
	if err != nil || kept.Until > 0 && kept.From <= from.Duration && min(until, before.Lasted) <= kept.Until {
		return kept, err
	}
	if err := decodeMessages(command, folder, from); err != nil {
		return kept, err
	}
	if err := reports.WriteRun(command.Context(), folder); err != nil {
		return kept, err
	}
	return folder.ReadMessages(before)
}

// replayInto repeats a run and records its messages in capture. It fails if the trace hash differs.
func replayInto(command *cobra.Command, before run.Run, capture *trace.Capture) error {
	on, err := system.Reopen(command.Context(), before, command.ErrOrStderr())
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "muster-messages-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	options := simulated.Options{Trace: trace.None, Capture: capture}
	if err := replay.Again(command.Context(), on, before, options, run.Folder(scratch)); err != nil {
		return err
	}
	now, err := run.Folder(scratch).ReadRun()
	if err == nil && now.TraceHash != before.TraceHash {
		return fmt.Errorf("this build makes another run of the seed, with other messages: "+
			"want the build that made it, or a new run (%s)", before.Replay)
	}
	return err
}

// runDecoder builds cmd/decode and runs it on a capture.
func runDecoder(ctx context.Context, capture *trace.Capture) (messages []run.Message, err error) {
	program, err := programs.Tool(ctx, "decode")
	if err != nil {
		return nil, err
	}
	var in, out, said bytes.Buffer
	if err := gob.NewEncoder(&in).Encode(capture); err != nil {
		return nil, err
	}
	decoder := exec.CommandContext(ctx, program)
	decoder.Stdin, decoder.Stdout, decoder.Stderr = &in, &out, &said
	if err := decoder.Run(); err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", program, err, &said)
	}
	err = gob.NewDecoder(&out).Decode(&messages)
	return messages, err
}
