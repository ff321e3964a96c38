package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"muster/model/spelling"
)

// Exit codes.
const (
	exitAsExpected = 0
	// exitUnexpected: a verdict is not the one expected, a replay differs, or a comparison found a regression.
	exitUnexpected = 1
	// exitFailed: a verdict could not be reached, or the command could not do its work.
	exitFailed = 2
)

func main() {
	ending := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // nohup ignores it
		ending = append(ending, syscall.SIGHUP) // the nodes do not get the terminal's hangup themselves
	}
	ctx, stop := signal.NotifyContext(context.Background(), ending...)
	defer stop()
	if path := fastMuster(ctx, os.Args[1:], os.Stderr); path != "" {
		fmt.Fprintf(os.Stderr, "muster: %v\n", become(path)) // returns only on failure
	}
	os.Exit(execute(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// execute runs a command line and returns its exit code.
func execute(ctx context.Context, arguments []string, stdout, stderr io.Writer) int {
	root := newRoot()
	root.SetArgs(arguments)
	root.SetOut(stdout)
	root.SetErr(stderr)
	err := root.ExecuteContext(ctx)
	var status *statusError
	switch {
	case err == nil:
		return exitAsExpected
	case errors.As(err, &status):
		if status.err != nil {
			fmt.Fprintf(stderr, "muster: %v\n", status.err)
		}
		return status.code
	case errors.Is(err, context.Canceled) && ctx.Err() != nil:
		fmt.Fprintln(stderr, "muster: interrupted: nothing was finished")
		return exitFailed
	case ctx.Err() != nil: // such as a build that was killed
		fmt.Fprintf(stderr, "muster: interrupted: %s\n", strings.TrimSpace(err.Error()))
		return exitFailed
	}
	fmt.Fprintf(stderr, "muster: %v\n", err)
	return exitFailed
}

// statusError ends a command with a specific exit code. If err is nil, nothing more is printed.
type statusError struct {
	code int
	err  error
}

func (e *statusError) Error() string {
	if e.err == nil {
		return fmt.Sprintf("exit status %d", e.code)
	}
	return e.err.Error()
}

func (e *statusError) Unwrap() error { return e.err }

// unexpected returns an error that ends a command with exitUnexpected.
func unexpected(format string, arguments ...any) error {
	return &statusError{exitUnexpected, fmt.Errorf(format, arguments...)}
}

// suggestFlag adds to the error of an unknown flag which one may be meant, and to a bad duration what one looks like.
func suggestFlag(command *cobra.Command, err error) error {
	bad, is := errors.AsType[*pflag.InvalidValueError](err)
	if is && strings.HasPrefix(bad.Unwrap().Error(), "time: ") { // muster's own types of flags say it themselves
		return fmt.Errorf("--%s %s: want a time with its unit, such as 30s or 10m", bad.GetFlag().Name, bad.GetValue())
	}
	unknown, is := errors.AsType[*pflag.NotExistError](err)
	if !is {
		return err
	}
	var names []string
	command.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
	typed, _, _ := strings.Cut(cmp.Or(unknown.GetSpecifiedShortnames(), unknown.GetSpecifiedName()), "=")
	return fmt.Errorf("%w: %s", err, spelling.Hint("--"+typed, names))
}

func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:   "muster",
		Short: "Test a service registry under network, clock, disk and machine faults",
		Long: `muster runs fault scenarios against a service registry and judges what its clients saw. On simulated
machines, a seed repeats a run bit for bit. Live, the same scenarios run on real processes or a running cluster.
Every run leaves a folder with the clients' history, the nodes' logs, the verdicts and a report.

Exit codes: 0 every verdict is as the scenario expects; 1 one is not; 2 undecided, or it could not run.`,
		Example: `  muster simulate                                  # the whole catalog, a seed each, on all cores
  muster simulate leader-isolated --seeds 20       # one scenario with seeds 1 to 20
  muster replay runs/leader-isolated-seed7         # repeat a run and compare it bit for bit
  muster live leader-killed                        # a scenario on real processes
  muster conformance --target 10.0.0.1:8848        # does a cluster answer as Nacos does?
  muster scenarios                                 # list the catalog`,
		Version:       version(),
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages ", ".FlagUsagesWrapped 120 "))
	root.SetFlagErrorFunc(suggestFlag)
	cobra.EnableCommandSorting = false // each group lists its commands in the order of use
	for _, group := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{"Test a registry:", []*cobra.Command{
			newScenariosCommand(), newSimulateCommand(), newExploreCommand(), newSweepCommand(), newWorkerCommand(),
			newLiveCommand(), newConformanceCommand(),
			newTimingsCommand(), newFindCommand(), newUpCommand(), newRegistriesCommand(),
		}},
		{"Inspect runs:", []*cobra.Command{
			newServeCommand(),
			newReplayCommand(), newForkCommand(), newShrinkCommand(), newTraceCommand(), newDiffCommand(),
		}},
		{"Judge, compare and keep runs:", []*cobra.Command{
			newCheckCommand(), newReportCommand(), newCompareCommand(), newPruneCommand(),
		}},
		{"Simulate any Go program:", []*cobra.Command{newRunCommand(), newBuildCommand()}},
	} {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, command := range group.commands {
			command.GroupID = group.title
			root.AddCommand(command)
		}
	}
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, command := range root.Commands() {
		switch command.Name() {
		case "help":
			command.Example = "  muster help simulate"
			command.Args = func(_ *cobra.Command, topic []string) error {
				_, _, err := root.Find(topic)
				return err
			}
		case "completion":
			command.Example = "  source <(muster completion bash)    # for this shell; its --help shows how to keep it"
			command.RunE = func(_ *cobra.Command, shells []string) error {
				if len(shells) > 0 {
					return fmt.Errorf("there is no completion for %q: want bash, fish, powershell or zsh", shells[0])
				}
				return command.Help()
			}
			command.Args = nil
		}
	}
	return root
}
