// Package fastengine rebuilds muster with the wazero that omits bounds checks, and switches to that binary, on
// computers where muster's own compiler cannot run. go install and go tool cannot build it, because that wazero is
// generated and is not a module.
package fastengine

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"

	"muster/model/gocommand"
	"muster/model/progress"
	"muster/scenarios"
	"muster/sim/machine"
	"muster/sim/machine/unchecked"
)

// Build builds the faster muster and returns its path. The path is empty if the running binary should do the work
// itself. It writes progress and errors to log.
func Build(ctx context.Context, log io.Writer) string {
	// Any value but "wazero" keeps this binary. Exec sets "no-rebuild", so that programs which the faster binary starts
	// do not rebuild it.
	chosen := os.Getenv(machine.EngineVariable)
	if !machine.CanLeaveOutChecks || machine.LeavesOutChecks || chosen != "" && chosen != "wazero" ||
		machine.Translates() == nil {
		return ""
	}
	if chosen == "" && hasAddressLimit() {
		return "" // the faster wazero needs 8 GiB of addresses for each machine, too
	}
	sources := scenarios.OwnSources()
	if _, err := exec.LookPath("go"); err != nil || sources == "" {
		return "" // simulations then take twice as long
	}
	path, err := build(ctx, sources, log)
	if ctx.Err() != nil {
		return "" // the command reports the interrupt
	}
	if err != nil {
		fmt.Fprintf(log,
			"muster: the faster engine could not be built, so simulations take twice as long: %v\n", err)
		return ""
	}
	return path
}

func build(ctx context.Context, sources string, log io.Writer) (string, error) {
	folder, err := scenarios.BuildFolder(sources)
	if err != nil {
		return "", err
	}
	path := filepath.Join(folder, "fast-muster-"+runtime.Version())
	target := path
	if gocommand.IsDownloaded(sources) {
		if _, err := os.Stat(path); err == nil {
			return path, nil
		}
		target = fmt.Sprintf("%s.%d", path, os.Getpid()) // renamed below, so that path is never a partial file
	}
	defer progress.IfSlow(log, "muster: building a faster wazero; "+machine.EngineVariable+"=checked skips this …")()
	flags, err := unchecked.Prepare(ctx, sources, folder)
	if err != nil {
		return "", err
	}
	variables := append([]string{gocommand.NoFlags, "GOOS=", "GOARCH="}, gocommand.OwnEnvironment()...)
	command := gocommand.New(ctx, sources, variables,
		slices.Concat([]string{"build"}, flags, []string{"-o", target, "./cmd/muster"})...)
	if err := gocommand.Build(ctx, "muster", command); err != nil {
		return "", err
	}
	return path, os.Rename(target, path)
}
