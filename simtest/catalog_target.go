package simtest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"muster/internal/runner/live"
	"muster/internal/runner/operated"
	"muster/internal/runner/programs"
	"muster/internal/runner/runbook"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/scenarios"
)

var (
	targetFlag = flag.String("muster.target", "",
		"the `addresses` of all nodes of a running cluster, which Catalog tests instead of simulating one")
	commandsFlag = flag.String("muster.commands", "", "the `file` with your commands for the faults on the target")
	allowsFaults = flag.Bool("muster.allow-faults", false, "run the -muster.commands, which harm the target")
)

// target is the running cluster of a call of Catalog.
type target struct {
	operated.Cluster
	// addresses is the cluster as the user has written it.
	addresses string
	// halt, if not empty, says why no further run may follow.
	halt string
}

// targetOf returns the cluster that the flags or the argument of Catalog name, or nil. It contacts nothing.
func targetOf(program string) (_ *target, err error) {
	on := &target{addresses: *targetFlag}
	on.AllowsFaults = *allowsFaults
	if _, err := live.ParseTargets(program); err == nil && !exists(program) {
		on.addresses = cmp.Or(on.addresses, program)
		program = ""
	}
	switch {
	case on.addresses == "" && (*commandsFlag != "" || *allowsFaults):
		return nil, errors.New("-muster.commands and -muster.allow-faults need -muster.target, " +
			"the addresses of a running cluster")
	case on.addresses == "":
		return nil, nil
	case *allowsFaults && *commandsFlag == "":
		return nil, errors.New("-muster.allow-faults needs -muster.commands, a file with your commands for the faults")
	}
	named := specOf(program)
	on.Spec = source.Spec{Live: true, Registry: named.Registry, System: named.System}
	on.Spec.Known.File = knownPath()
	if on.Spec.Target, err = live.ParseTargets(on.addresses); err != nil {
		return nil, fmt.Errorf("-muster.target: %w", err)
	}
	if *commandsFlag != "" {
		on.Commands, err = runbook.Read(programs.Absolute(locate(*commandsFlag)), operated.Hosts(on.Spec.Target))
		if err != nil {
			return nil, fmt.Errorf("-muster.commands: %w", err)
		}
	}
	return on, nil
}

// runSuite runs each scenario as a subtest, which all counts.
func (on *target) runSuite(t *testing.T, chosen []scenarios.Scenario, out string, all *outcomes) {
	t.Helper()
	preventCaching()
	release, err := operated.Suites.Await(t.Context(), on.Spec.Target, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	if on.Spec, err = operated.WithTarget(t.Context(), on.Spec, on.addresses); err != nil {
		t.Fatal(err)
	}
	// A saved seed would not repeat its failure.
	seeds := chooseSeeds(nil, seedCount(t), flag.Lookup("test.run").Value.String())
	selected := on.Select(chosen, seeds, "-muster.")
	var runnable []scenarios.Scenario
	for _, s := range selected.Scenarios {
		if fitted, err := on.fit(s, seeds); err != nil {
			selected.NotRun = append(selected.NotRun, run.Omission{Kind: run.NotRun, What: s.Name, Why: err.Error()})
		} else {
			runnable = append(runnable, fitted)
		}
	}
	skipped := source.NewRequest(chosen, selected.NotRun...).WithGaps(selected.NotRun)
	if err := recordSkipped(t, skipped, out); err != nil {
		t.Fatal(err)
	}
	defer fmt.Print(selected.Notice) // without -v, go test shows neither skips nor the log of a test that passes
	for _, withheld := range selected.NotRun {
		t.Run(withheld.What, func(t *testing.T) {
			defer all.count(t)
			all.request.Omit(withheld)
			t.Skip(withheld.Why)
		})
	}
	for _, fitted := range runnable {
		t.Run(fitted.Name, func(t *testing.T) {
			defer all.count(t)
			var made skips
			for _, seed := range seeds {
				t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
					defer made.count(t)
					all.record(t, fitted.Name, on.halt)
					began := time.Now()
					on.run(t, fitted, seed, out)
					if operated.HasFaults(fitted) && endedEarly(out, began) {
						on.halt = t.Name() + " has ended early, so the cluster may not have recovered"
					}
				})
			}
			made.skipIfNoneRan(t)
		})
	}
}

// recordSkipped lists the scenarios that cannot run in out, so that its index and its JUnit file name them.
func recordSkipped(t *testing.T, skipped []run.Omission, out string) error {
	release, err := runs.Claim(t.Context(), out, t.Output())
	if err != nil {
		return err
	}
	defer release()
	return run.Folder(out).WriteOmissions(run.NotRunFile, skipped)
}

// endedEarly reports whether a run that began after some time in a folder of runs has not been completed.
func endedEarly(out string, since time.Time) bool {
	folders, _ := run.Find(out) // then no run has begun
	return slices.ContainsFunc(folders, func(folder run.Folder) bool {
		r, err := folder.ReadRun()
		return err == nil && r.Began.After(since) && r.Ending().Kind != run.Completed
	})
}

// preventCaching keeps go test from reusing this result, which depends on something that it cannot see. It caches
// nothing for a test whose log of inputs is missing.
func preventCaching() {
	if log := flag.Lookup("test.testlogfile"); log != nil && log.Value.String() != "" {
		_ = os.Remove(log.Value.String()) // an earlier test may have done so
	}
}

// fit returns a scenario as it will run, or why it cannot.
func (on *target) fit(s scenarios.Scenario, seeds []uint64) (scenarios.Scenario, error) {
	if _, isFamily := s.Family(); isFamily {
		return s, fmt.Errorf("%s is a family of runs, and needs simulated machines", s.Name)
	}
	if operated.HasFaults(s) {
		return on.Fit(s, seeds...)
	}
	return on.FitWithoutFaults(s)
}

// undoTime is what go test's timeout must leave for undoing the faults and removing the run's data.
const undoTime = 30 * time.Second

// run makes one run of a fitted scenario with muster live. That process undoes its faults even if the test's own is
// interrupted or panics.
func (on *target) run(t *testing.T, s scenarios.Scenario, seed uint64, out string) {
	program, err := musterCommand(t.Context(), forLiveRuns)
	if err != nil {
		t.Fatal(err)
	}
	ctx := t.Context()
	if deadline, isLimited := t.Deadline(); isLimited {
		if left := time.Until(deadline); left < s.Lasts+undoTime {
			t.Fatalf("%s needs %.0f s, but go test stops in %.0f s; give a longer -timeout, or 0 for none",
				s.Name, (s.Lasts + undoTime).Seconds(), left.Seconds())
		}
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-undoTime/2))
		defer cancel()
	}
	var screen bytes.Buffer
	command := exec.CommandContext(ctx, program, on.arguments(s, seed, out)...)
	command.Env = append(os.Environ(), on.Spec.Access.Environment()...)
	command.Stdout = &screen
	command.Stderr = t.Output()
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	err = command.Run()
	if screen.Len() > 0 {
		t.Log("\n" + strings.TrimRight(screen.String(), "\n"))
	}
	switch _, hasExited := errors.AsType[*exec.ExitError](err); {
	case ctx.Err() != nil:
		t.Error("the run was stopped before go test's timeout; give a longer -timeout, or 0 for none")
	case hasExited: // it has said why
		t.Fail()
	case err != nil:
		t.Error(err)
	}
}

// arguments returns those of the muster command for one run.
func (on *target) arguments(s scenarios.Scenario, seed uint64, out string) []string {
	urls := strings.Join(on.Spec.Target, ",") // a login in the addresses goes into the environment
	arguments := []string{"live", "--target", urls, "--seed", strconv.FormatUint(seed, 10), "--out", out}
	arguments = append(arguments, on.Spec.Flags()...)
	if known := on.Spec.Known.File; known != "" {
		arguments = append(arguments, "--known", known)
	}
	if operated.HasFaults(s) {
		arguments = append(arguments, "--commands", on.Commands.Path(), "--allow-faults")
	}
	if s.File == "" {
		return append(arguments, s.Name)
	}
	return append(arguments, "--only", s.Name, "--", s.File)
}
