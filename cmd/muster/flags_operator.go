//go:build !lean

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	livecmd "muster/cmd/muster/live"
	"muster/internal/runner/drill"
	"muster/internal/runner/operated"
	"muster/internal/runner/runbook"
	"muster/internal/runner/system/source"
	"muster/reports/terminal"
	"muster/scenarios"
)

// operatorFlags select how muster live tests the failover of a running cluster.
type operatorFlags struct {
	watch, allow, dryRun bool
	length               time.Duration
	commands             string
	undo                 livecmd.UndoChoice
}

func (f *operatorFlags) register(command *cobra.Command) {
	flags := command.Flags()
	flags.BoolVar(&f.watch, "watch", false, "run the clients while you work on the target, until Ctrl-C")
	flags.DurationVar(&f.length, "for", 0, "with --watch, stop after this `duration`")
	flags.StringVar(&f.commands, "commands", "", "`file` with your commands that inject faults into the target")
	flags.BoolVar(&f.allow, "allow-faults", false, "run the commands of --commands, which harm the target")
	flags.BoolVar(&f.dryRun, "dry-run", false, "print the commands of --commands, and run nothing")
	const undoUsage = "`action` for the faults and instances that a killed muster left: run, list or discard"
	flags.Func("undo", undoUsage, func(text string) error {
		f.undo = livecmd.UndoChoice(text)
		if f.undo != livecmd.UndoRun && f.undo != livecmd.UndoList && f.undo != livecmd.UndoDiscard {
			return errors.New("must be run, list or discard")
		}
		return nil
	})
	completeFlag(command, "undo", string(livecmd.UndoRun), string(livecmd.UndoList), string(livecmd.UndoDiscard))
}

// selected reports whether the flags ask for a test of the cluster's failover.
func (f *operatorFlags) selected() bool { return f.watch || f.commands != "" }

// check returns an error for flags that do not go together.
func (f *operatorFlags) check(command *cobra.Command, s livecmd.Session) error {
	switch limited := command.Flags().Changed("for"); {
	case f.watch && f.commands != "":
		return errors.New("--watch injects no faults, so it cannot be combined with --commands")
	case f.selected() && s.Addresses == "":
		return errors.New("--watch and --commands need --target, the addresses of a running cluster")
	case f.selected() && s.Axes.Given():
		return errors.New("--vary cannot be combined with --watch or --commands")
	case f.watch && s.Seeds > 1:
		return errors.New("--seeds cannot be combined with --watch, which makes a single run")
	case limited && !f.watch:
		return errors.New("--for needs --watch; any other run lasts as long as its scenario")
	case limited && (f.length < time.Second || f.length > drill.MaxWatch):
		return fmt.Errorf("--for must be 1s to %.0fh, got %v", drill.MaxWatch.Hours(), f.length)
	case (f.allow || f.dryRun) && f.commands == "":
		return errors.New("--allow-faults and --dry-run need --commands, a file with your commands for the faults")
	case f.dryRun && f.undo != "" && f.undo != livecmd.UndoList:
		return fmt.Errorf("--dry-run changes nothing, so it cannot be combined with --undo %s", f.undo)
	}
	return nil
}

// offerUndo deals with what earlier runs have left. It refuses new faults while any undo command is left.
func (f *operatorFlags) offerUndo(command *cobra.Command, spec source.Spec) error {
	offer := livecmd.UndoOffer{
		Choice: f.undo, Target: operated.Hosts(spec.Target), Login: spec.Login, Output: command.ErrOrStderr(),
	}
	if in, is := command.InOrStdin().(*os.File); is && terminal.Is(in) && terminal.Is(offer.Output) && !f.dryRun {
		offer.Answers = in
	}
	switch found, left, err := offer.Make(command.Context()); {
	case err != nil:
		return err
	case found == 0 && f.undo != "":
		fmt.Fprintln(offer.Output, "no undo commands are left, and no instances")
	case left > 0 && f.allow && !f.dryRun:
		return errors.New("the faults of an earlier run may still be in force; add --undo run or --undo discard")
	}
	return nil
}

// scenarios returns the scenarios that the arguments name. A watch has its own by default.
func (f *operatorFlags) scenarios(spec source.Spec, names []string) ([]scenarios.Scenario, error) {
	if watch := drill.WatchScenario(); f.watch && (len(names) == 0 || slices.Equal(names, []string{watch.Name})) {
		return []scenarios.Scenario{watch}, nil
	}
	return spec.FindScenarios(names)
}

// run completes a session from the flags, and runs it.
func (f *operatorFlags) run(ctx context.Context, session livecmd.Session) (err error) {
	if count := len(session.Scenarios); f.watch && count > 1 {
		return fmt.Errorf("--watch makes a single run, so it takes one scenario, got %d", count)
	}
	session.Watches = f.watch
	session.For = f.length
	session.AllowsFaults = f.allow
	if f.commands != "" {
		if session.Commands, err = runbook.Read(f.commands, operated.Hosts(session.Spec.Target)); err != nil {
			return fmt.Errorf("--commands: %w", err)
		}
	}
	if f.dryRun {
		return session.DryRun(ctx)
	}
	hurry, stop := secondSignal()
	defer stop()
	session.Hurry = hurry
	return session.Run(ctx)
}
