package test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"muster/checker/exit"
	"muster/internal/runner/coverage"
	"muster/model/secret"
	"muster/model/vault"
	"muster/model/words"
	"muster/sim/guest"
)

// Command holds the arguments of muster test.
type Command struct {
	Plan
	// Patterns name the packages, as for go test.
	Patterns, Tags []string
	// BuildFlags are the other flags that the go command builds with, and Vet is the value of -vet. GoTest holds what
	// they mean for guests.
	BuildFlags []string
	Vet        string
	GoTest     guest.GoTest
	// Ignored holds the flags in GOFLAGS that muster does not support, and such a GOARCH.
	Ignored []string
	// Doubtful holds those flags of the tests that resemble one of muster's, each with the error for a misspelling.
	Doubtful map[string]error
	// Flags and Arguments are those of Binary. Env holds variables as NAME=VALUE.
	Flags, Arguments, Env []string
	// Timeout is in simulated time.
	Timeout       time.Duration
	Verbose, JSON bool
	FullPath      bool
	// List is true if Flags make the binaries list their tests, and OnlyBuilds if they have -count=0.
	List, OnlyBuilds bool
	// Preempt searches each passing test. Runs, For and MaxDelay are those of Search.
	Preempt       bool
	Runs          int
	For, MaxDelay time.Duration
	// Profile is nil unless coverage is measured. Without Covered, the tests of a package cover only that package.
	Profile *coverage.Profile
	Covered coverage.Packages
	// Name is how muster was started. Typed holds the other flags that a command needs to repeat a run.
	Name           string
	Typed          []string
	Stdout, Stderr io.Writer

	tally tally
}

// Run tests the packages. The error has the code exit.Unexpected if a test fails or does not compile.
func (c *Command) Run(ctx context.Context) error {
	if err := c.check(); err != nil {
		return err
	}
	packages, err := c.packages(ctx)
	if err != nil {
		return err
	}
	if len(packages) == 0 {
		return errors.New("no packages to test")
	}
	if err := c.checkSpelling(ctx); err != nil {
		return err
	}
	c.tally.level, c.tally.causes = c.MaxDelay, map[cause]int{}
	failed := false
	for _, p := range packages {
		out := &printer{to: c.Stdout, pack: p.ImportPath, verbose: c.Verbose || c.JSON, json: c.JSON}
		passed, err := (&packageRun{Command: c, pack: p, out: out}).run(ctx)
		if ctx.Err() != nil {
			c.summarize()
			return exit.Failedf("interrupted while testing %s", p.ImportPath)
		} else if err != nil {
			return fmt.Errorf("%s: %w", p.ImportPath, err)
		}
		if failed = failed || !passed; failed && c.FailFast {
			break
		}
	}
	if failed && !c.JSON && len(c.Patterns) > 0 {
		fmt.Fprintln(c.Stdout, "FAIL")
	}
	c.summarize()
	switch {
	case failed:
		return exit.With(exit.Unexpected, nil)
	case c.tally.missedDelays > 0:
		return exit.Failedf("undecided: the tests passed without %s of --delay; search again with --preempt",
			words.Counted(c.tally.missedDelays, "delay"))
	case !c.tally.hasRunTests() && !c.List && !c.OnlyBuilds:
		return exit.Failedf("undecided: no test has run; none was selected, or all were left out")
	}
	return nil
}

// summarize prints the tally.
func (c *Command) summarize() {
	if c.tally.tests > 0 && !c.JSON { // some readers of -json take any other output for an error
		fmt.Fprintf(c.Stderr, "muster: %s with %s%s\n",
			words.Counted(c.tally.tests, "test"), words.Counted(c.Seeds, "seed"), c.tally)
	}
}

func (c *Command) check() error {
	switch {
	case c.Timeout <= 0:
		return fmt.Errorf("-timeout must not be negative; got %v", c.Timeout)
	case c.For < 0:
		return fmt.Errorf("--for must be positive, such as 30s; got %v", c.For)
	case c.MaxDelay < time.Microsecond || c.MaxDelay > LongestDelay:
		return fmt.Errorf("--max-delay must be from 1us to 1m; got %v", c.MaxDelay)
	case c.Preempt && len(c.Delays) > 0:
		return errors.New("--delay repeats one schedule, and --preempt searches for others; give only one of them")
	}
	for _, variable := range c.Env {
		if name, _, ok := strings.Cut(variable, "="); !ok || name == "" {
			return fmt.Errorf("--env must have the form NAME=VALUE; got %q", variable)
		}
		if _, missing := vault.Reveal(variable); len(missing) > 0 {
			return fmt.Errorf("--env %s: that value is not on this computer; give the value itself", variable)
		}
	}
	for _, pattern := range c.Patterns {
		if info, err := os.Stat(pattern); err == nil && !info.IsDir() && strings.HasSuffix(pattern, ".go") {
			return fmt.Errorf("%s is a file; name its package, and select tests with -run", pattern)
		}
	}
	return nil
}

// HideEnv replaces the values of Env by references, so that the commands which repeat a run do not show them.
func (c *Command) HideEnv() {
	hide := secret.Replacer(func(_, value string) string { return vault.Hide(value) }).Around(vault.Reference)
	c.Env = hide.Variables(c.Env)
}
