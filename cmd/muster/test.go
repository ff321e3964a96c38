package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"muster/internal/command/test"
	"muster/internal/engine/suite"
)

func newTestCommand() *cobra.Command {
	c := test.Command{Name: os.Args[0]}
	command := &cobra.Command{
		Use:   "test [PACKAGE...] [-args ARGUMENT...]",
		Short: "Run a project's existing Go tests under many schedules",
		Long: `Builds the tests of each package for a simulated machine, runs them with several seeds, and prints what go test
prints. Sleeping takes no real time. The module needs no dependency on muster. As for go test, a flag may have one dash.

With --preempt, each passing test then runs alone while single goroutines are delayed, at first briefly. A failure is
reduced to the delays that it needs, with their source lines and a command that repeats it.

A test that fails because machines lack something, such as another process, is skipped with that reason.

Exit codes: 0 no test has failed; 1 a test has failed or does not compile; 2 the command could not run.`,
		Example: `  muster test ./...                                  # all tests, with four seeds
  muster test --preempt --max-delay 500us ./...      # look for races only
  muster test --preempt --for 1m -run TestClose      # hunt one flaky test`,
		Annotations: simulating,
		PreRunE: func(command *cobra.Command, _ []string) error {
			flags := command.Flags()
			cover, _ := flags.GetBool("cover")
			if (cover || flags.Changed("coverpkg")) && !flags.Changed("coverprofile") {
				return flags.Set("coverprofile", os.DevNull)
			}
			return nil
		},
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
	flags.DurationVar(&c.MaxDelay, "max-delay", 50*time.Millisecond,
		"with --preempt, the highest level: the most that the delays of a run add up to")
	countFlag(command, &c.Runs, "runs", "", 50, "with --preempt, how often to run a test at each level")
	flags.DurationVar(&c.For, "for", 0, "with --preempt, search each test for this much real time")
	flags.Func("delay", "delay one visit of a line, given as `FILE:LINE#VISIT=LENGTH`; may be repeated",
		func(text string) error {
			d, err := suite.ParseDelay(text)
			c.Delays = append(c.Delays, d)
			return err
		})
	flags.StringArrayVar(&c.Env, "env", nil, "give the tests the variable `NAME=VALUE`; may be repeated")
	goTestFlags(command, &c)
	return command
}

// goTestFlags adds the flags that go test has too.
func goTestFlags(command *cobra.Command, c *test.Command) {
	flags := command.Flags()
	flags.StringVar(&c.Plan.Run, "run", "", "run only the tests that match this `regexp`")
	flags.StringVar(&c.Skip, "skip", "", "skip the tests that match this `regexp`")
	flags.String("list", "", "list the tests that match this `regexp`, and run none")
	flags.BoolVarP(&c.Verbose, "verbose", "v", false, "print all tests with their output")
	flags.BoolVar(&c.JSON, "json", false, "print the events of go test -json")
	flags.Bool("short", false, "ask long tests to shorten their run")
	flags.BoolVar(&c.FailFast, "failfast", false, "stop at the first failure")
	flags.Bool("cover", false, "print each package's coverage")
	flags.String("shuffle", "off", "the `order` of the tests: off, on (by the seed) or a number")
	flags.DurationVar(&c.Timeout, "timeout", 10*time.Minute,
		"print the goroutines of a test binary that runs longer, in simulated time; 0 means a day")
	countFlag(command, new(int), "count", "", 1, "how often each process runs each test")
	countFlag(command, new(int), "parallel", "", 4, "how many tests that call t.Parallel run at a time")
	tagsFlag(command, &c.Tags, "the tests")
	// Scripts often have these. muster never vets, and tests one package at a time.
	flags.String("vet", "", "")
	flags.String("p", "", "")
	hideFlags(command, "vet", "p")
	refuseFlag(command, "race", "Go has no race detector for WebAssembly; --preempt finds races of another kind")
	flags.Lookup("race").NoOptDefVal = "true"
	refuseFlag(command, "bench", "computing takes no simulated time; use go test")
	refuseFlag(command, "fuzz", "it needs several processes; the seed corpus runs without this flag")
	refuseFlag(command, "cpu", "a simulated machine has one processor")
	refuseFlag(command, "covermode", "the mode is always set")
}

// completeTest checks the flags, and sets the fields that depend on several.
func completeTest(command *cobra.Command, c *test.Command) error {
	flags := command.Flags()
	value := func(name string) string { return flags.Lookup(name).Value.String() }
	for _, name := range []string{"max-delay", "runs", "for"} {
		if flags.Changed(name) && !c.Preempt {
			return fmt.Errorf("--%s has no effect without --preempt", name)
		}
	}
	for _, name := range []string{"run", "skip", "list"} {
		if _, err := regexp.Compile(value(name)); err != nil {
			return fmt.Errorf("-%s: %w", name, err)
		}
	}
	order := value("shuffle")
	if _, err := strconv.ParseInt(order, 10, 64); err != nil && order != "on" && order != "off" {
		return errors.New("-shuffle must be off, on or a number; got " + strconv.Quote(order))
	}
	for _, name := range []string{"list", "short", "failfast", "shuffle", "count", "parallel", "timeout"} {
		if name != "timeout" {
			c.Flags = append(c.Flags, "-test."+name+"="+value(name))
		}
		if value(name) != flags.Lookup(name).DefValue {
			c.Typed = append(c.Typed, strings.TrimSuffix("-"+name+"="+value(name), "=true"))
		}
	}
	if len(c.Tags) > 0 {
		c.Typed = append(c.Typed, "-tags="+strings.Join(c.Tags, ","))
	}
	for _, variable := range c.Env {
		c.Typed = append(c.Typed, "--env", variable)
	}
	covered, _ := command.Context().Value(coveringKey{}).(covering)
	c.Profile, c.CoverAll = covered.profile, len(covered.packages) > 0
	c.List, c.Timeout = value("list") != "", cmp.Or(c.Timeout, 24*time.Hour)
	return nil
}

// withGoTestFlags translates the flags of muster test from go test's spelling, such as -run and -test.v, to muster's.
// It does not change the arguments of other commands.
func withGoTestFlags(root *cobra.Command, arguments []string) []string {
	if len(arguments) == 0 || arguments[0] != "test" {
		return arguments
	}
	command, _, _ := root.Find(arguments[:1])
	arguments = slices.Clone(arguments)
	for i := 1; i < len(arguments) && arguments[i] != "--"; i++ {
		typed := strings.TrimPrefix(strings.TrimLeft(arguments[i], "-"), "test.")
		name, _, hasValue := strings.Cut(typed, "=")
		switch flag := command.Flags().Lookup(name); {
		case !strings.HasPrefix(arguments[i], "-"):
		case typed == "args":
			arguments[i] = "--"
			return arguments
		case name == "v":
			arguments[i] = "-" + typed
		case flag != nil:
			if arguments[i] = "--" + typed; flag.NoOptDefVal == "" && !hasValue {
				i++
			}
		case len(strings.TrimRight(name, "0123456789")) > 1: // unlike -h and -j2, it is unknown
			arguments[i] = "--" + typed
		}
	}
	return arguments
}
