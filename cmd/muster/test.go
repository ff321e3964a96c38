//go:build !lean

package main

import (
	"os"

	"github.com/spf13/cobra"

	"muster/cmd/muster/test"
)

func newTestCommand() *cobra.Command {
	c := test.Command{Name: os.Args[0]}
	command := &cobra.Command{
		Use:   "test [PACKAGE...] [-args ARGUMENT...]",
		Short: "Run a project's existing Go tests under many schedules",
		Long: `Builds the tests of each package for a simulated machine, runs them with several seeds, and prints what go test
prints. Sleeping takes no real time. The module needs no dependency on muster. It takes the flags of go test, also
with one dash and from GOFLAGS, and passes other flags to the tests. A package fails if go test cannot build or vet it.

With --preempt, each passing test then runs alone while single goroutines are delayed. By default the delays are so
brief that only races fail. A failure is reduced to the delays that it needs, with their source lines and a command that
repeats it.

A test that needs what machines lack, such as another process or assembly, is skipped with that reason. The result of
its package then says what was left out.

Exit codes: 0 no test has failed; 1 a test has failed, or a package fails to build or vet; 2 no test has run, a
--delay did not occur, or the command could not run or was interrupted.`,
		Example: `  muster test ./...                                  # all tests, with four seeds
  muster test --preempt ./...                        # look for races
  muster test --preempt --max-delay 50ms ./...       # also for tests that assume a fast machine
  muster test --preempt --for 1m -run TestClose      # make one flaky test fail`,
		Annotations: simulating,
		PreRunE:     func(command *cobra.Command, _ []string) error { return prepareTest(command, &c) },
		RunE: func(command *cobra.Command, arguments []string) error {
			c.Patterns, c.Stdout, c.Stderr = arguments, command.OutOrStdout(), command.ErrOrStderr()
			if dash := command.ArgsLenAtDash(); dash >= 0 {
				c.Patterns, c.Arguments = arguments[:dash], arguments[dash:]
			}
			if err := completeTest(command, &c); err != nil {
				return err
			}
			return c.Run(command.Context())
		},
	}
	flags := command.Flags()
	seedFlag(command, &c.Seed, 1, "the first seed")
	countFlag(command, &c.Seeds, "seeds", "", 4, "how many seeds to run all tests with")
	jobsFlag(command, &c.Jobs)
	flags.BoolVar(&c.Preempt, "preempt", false, "search each passing test for delays of goroutines that make it fail")
	flags.DurationVar(&c.MaxDelay, "max-delay", test.RaceLimit,
		"with --preempt, the most that the delays of a run add up to; more also fails tests that assume a fast machine")
	countFlag(command, &c.Runs, "runs", "", 50, "with --preempt, how often to run a test at each level")
	flags.DurationVar(&c.For, "for", 0, "with --preempt, search each test for this much real time")
	flags.Func("delay", "delay one visit of a line, given as `FILE:LINE#VISIT=LENGTH`; may be repeated",
		func(text string) error {
			d, err := test.ParseDelay(text)
			c.Delays = append(c.Delays, d)
			return err
		})
	flags.StringArrayVar(&c.Env, "env", nil, "give the tests the variable `NAME=VALUE`; may be repeated")
	goTestFlags(command, &c)
	return command
}
