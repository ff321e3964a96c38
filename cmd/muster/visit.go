package main

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"muster/internal/replay"
	"muster/internal/runs"
	"muster/internal/system"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

// visit holds the flags of muster replay that inspect a run: its state at a moment, or its trace from one on.
type visit struct {
	until       moment
	checkpoints bool
	level       string
	shown       shown
}

// defaultStretch is how much --from shows without --to.
const defaultStretch = time.Second

func (v *visit) flagOn(command *cobra.Command) {
	command.Flags().Var(&v.until, "until", "show the state of the world at this true time")
	command.Flags().BoolVar(&v.checkpoints, "checkpoints", false, "save checkpoints of the whole run, for later visits")
	command.Flags().StringVar(&v.level, "trace", trace.Full.String(), "trace `level` for --from: "+trace.LevelNames())
	completeFlag(command, "trace", levels()...)
	v.shown.flagOn(command)
}

// levels returns the names of the trace levels.
func levels() []string {
	var names []string
	for _, level := range trace.Levels() {
		names = append(names, level.String())
	}
	return names
}

// check returns an error for conflicting flags.
func (v *visit) check(command *cobra.Command) error {
	given := command.Flags().Changed
	switch {
	case given("from") && given("until"):
		return errors.New("--from and --until: want one of them; --from goes up to --to")
	case v.wanted(command) && given("out"):
		return errors.New("--out keeps a run that is made again: want it without --from, --until and --checkpoints")
	case given("from"):
		return nil
	}
	for _, name := range []string{"to", "machine", "kind", "json", "trace"} {
		if given(name) {
			return fmt.Errorf("--%s applies only to --from: want --from, too", name)
		}
	}
	return nil
}

func (v *visit) wanted(command *cobra.Command) bool {
	return command.Flags().Changed("until") || command.Flags().Changed("from") || v.checkpoints
}

// make replays a run to the requested moment and prints its state or trace.
func (v *visit) make(command *cobra.Command, folder run.Folder) error {
	level, err := trace.ParseLevel(v.level)
	if err != nil {
		return fmt.Errorf("--trace: %w", err)
	}
	if err := v.shown.parse(); err != nil {
		return err
	}
	before, err := runs.Read(folder)
	if err != nil {
		return fmt.Errorf("%s: no run to visit: %w", folder, err)
	}
	if before.Stage != scenarios.StageSimulated {
		return fmt.Errorf("%s: it ran on the %s stage, in real time: only simulated runs can be visited",
			folder, before.Stage)
	}
	happening := command.Flags().Changed("from")
	for name, given := range map[string]*moment{"until": &v.until, "from": &v.shown.from} {
		if command.Flags().Changed(name) && (given.Duration < 0 || given.Duration > before.Lasted) {
			return fmt.Errorf("%s: --%s %v: want a time from 0 to %s, the run's end",
				folder, name, given, runs.Seconds(before.Lasted))
		}
	}
	at := v.until.Duration
	switch {
	case happening:
		if v.shown.filter.To == 0 {
			v.shown.filter.To = v.shown.filter.From + defaultStretch
		}
		at = min(v.shown.filter.To, before.Lasted)
	case !command.Flags().Changed("until"):
		at = before.Lasted
	}
	if err := folder.Intact(before); err != nil {
		return err
	}
	on, err := system.Reopen(command.Context(), before, command.ErrOrStderr())
	if err != nil {
		return err
	}
	traveller, err := simulated.NewTraveller(on.Programs, folder)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "muster-visit-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	play, err := v.travel(command, traveller, at, happening, level, run.Folder(scratch))
	if err != nil {
		return err
	}
	switch {
	case happening:
		if err := errors.Join(play.Abandon(), play.Stage().Close()); err != nil {
			return err
		}
		file, err := simulated.OpenTrace(run.Folder(scratch))
		if err != nil {
			return err
		}
		defer file.Close()
		return v.shown.show(command.OutOrStdout(), command.ErrOrStderr(), file, string(folder))
	case command.Flags().Changed("until"):
		err = standing{folder: folder, before: before, play: play, at: v.until}.write(command.OutOrStdout())
	}
	return errors.Join(err, play.Abandon(), play.Stage().Close())
}

// travel returns the run paused at a moment. It warns of unusable checkpoints, and prints their number with
// --checkpoints.
func (v *visit) travel(
	command *cobra.Command, traveller *simulated.Traveller, at time.Duration, happening bool, level trace.Level,
	into run.Folder,
) (*scenarios.Play, error) {
	if happening {
		// The trace starts at the checkpoint before --from, so it covers the whole range.
		play, _, err := traveller.Visit(command.Context(), v.shown.filter.From, simulated.Options{Trace: level}, into)
		if err != nil {
			return nil, err
		}
		// Events at the end time are included, except those of a fault that strikes exactly then.
		if err := play.To(command.Context(), at); err != nil {
			return nil, errors.Join(err, play.Abandon(), play.Stage().Close())
		}
		return play, nil
	}
	play, journey, err := traveller.Visit(command.Context(), at, simulated.Options{}, into)
	if err != nil {
		return nil, err
	}
	replay.WarnOfCheckpoints(command.ErrOrStderr(), journey)
	if v.checkpoints {
		times, err := traveller.Checkpoints()
		if err != nil {
			return nil, errors.Join(err, play.Stage().Close())
		}
		fmt.Fprintf(command.OutOrStdout(), "%d checkpoints up to %s\n", len(times), runs.Seconds(at))
	}
	return play, nil
}
