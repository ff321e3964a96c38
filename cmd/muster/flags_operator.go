//go:build !starter

package main

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	livecmd "muster/internal/command/live"
	"muster/internal/command/live/runbook"
	scenarioscmd "muster/internal/command/scenarios"
	"muster/internal/host/terminal"
	"muster/scenarios"
	"muster/scenarios/live"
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
	flags.Func("undo", "`action` for an earlier run's undo commands: run, list or discard", func(text string) error {
		f.undo = livecmd.UndoChoice(text)
		if f.undo != livecmd.UndoRun && f.undo != livecmd.UndoList && f.undo != livecmd.UndoDiscard {
			return errors.New("must be run, list or discard")
		}
		return nil
	})
	completeFlag(command, "undo", string(livecmd.UndoRun), string(livecmd.UndoList), string(livecmd.UndoDiscard))
}

// selected reports whether the flags ask for a session.
func (f *operatorFlags) selected() bool { return f.watch || f.commands != "" }

// check returns an error for flags that do not go together.
func (f *operatorFlags) check(command *cobra.Command, target bool) error {
	switch limited := command.Flags().Changed("for"); {
	case f.watch && f.commands != "":
		return errors.New("--watch injects no faults, so it cannot be combined with --commands")
	case f.selected() && !target:
		return errors.New("--watch and --commands need --target, the addresses of a running cluster")
	case limited && !f.watch:
		return errors.New("--for needs --watch; any other run lasts as long as its scenario")
	case limited && (f.length < time.Second || f.length > livecmd.MaxWatch):
		return fmt.Errorf("--for must be 1s to %.0fh, got %v", livecmd.MaxWatch.Hours(), f.length)
	case (f.allow || f.dryRun) && f.commands == "":
		return errors.New("--allow-faults and --dry-run need --commands, a file with your commands for the faults")
	case f.dryRun && f.undo != "" && f.undo != livecmd.UndoList:
		return fmt.Errorf("--dry-run changes nothing, so it cannot be combined with --undo %s", f.undo)
	case f.commands != "" && !f.allow && !f.dryRun:
		return errors.New("--commands harms the target, so it needs --allow-faults; " +
			"to see the commands first, use --dry-run")
	}
	return nil
}

// offerUndo deals with the undo commands that earlier runs have left. It refuses new faults while any are left.
func (f *operatorFlags) offerUndo(command *cobra.Command, addresses string) error {
	offer := livecmd.UndoOffer{Choice: f.undo, Output: command.ErrOrStderr()}
	if addresses != "" {
		urls, err := live.ParseTargets(addresses)
		if err != nil {
			return fmt.Errorf("--target: %w", err)
		}
		offer.Target = livecmd.Hosts(urls)
	}
	if in, is := command.InOrStdin().(*os.File); is && terminal.Is(in) && terminal.Is(offer.Output) && !f.dryRun {
		offer.Answers = in
	}
	switch found, left, err := offer.Make(command.Context()); {
	case err != nil:
		return err
	case found == 0 && f.undo != "":
		fmt.Fprintln(offer.Output, "no undo commands are left")
	case left > 0 && f.allow && !f.dryRun:
		return errors.New("the faults of an earlier run may still be in force; add --undo run or --undo discard")
	}
	return nil
}

// scenario returns the scenario that the arguments name. A watch has its own by default.
func (f *operatorFlags) scenario(names []string) (scenarios.Scenario, error) {
	if watch := livecmd.WatchScenario(); f.watch && (len(names) == 0 || names[0] == watch.Name) {
		return watch, nil
	}
	chosen, err := scenarioscmd.Choose(names)
	if err != nil {
		return scenarios.Scenario{}, err
	}
	if len(chosen) != 1 {
		return scenarios.Scenario{},
			fmt.Errorf("%s holds %d scenarios, but muster live runs exactly one", names[0], len(chosen))
	}
	return chosen[0], nil
}

// run completes a session from the flags, and runs it. It contacts the cluster only if the session may run there.
func (f *operatorFlags) run(command *cobra.Command, session livecmd.Session, addresses string) (err error) {
	ctx := command.Context()
	session.For, session.Stdout, session.Stderr = f.length, command.OutOrStdout(), command.ErrOrStderr()
	if session.Spec.Target, err = live.ParseTargets(addresses); err != nil {
		return fmt.Errorf("--target: %w", err)
	}
	if f.commands != "" {
		if session.Commands, err = runbook.Read(f.commands, livecmd.Hosts(session.Spec.Target)); err != nil {
			return fmt.Errorf("--commands: %w", err)
		}
	}
	if f.dryRun {
		return session.DryRun(ctx)
	}
	if err := session.Check(); err != nil {
		return err
	}
	session.Spec.Operated = true
	if session.Spec, err = livecmd.WithTarget(ctx, session.Spec, addresses, session.Scenario); err != nil {
		return err
	}
	hurry, stop := secondSignal()
	defer stop()
	session.Hurry = hurry
	return session.Run(ctx)
}
