package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"muster/internal/progress"
	"muster/scenarios"
	"muster/sim/guest"
	"muster/sim/machine"
	"muster/sim/machine/unchecked"
)

// engineVariable names the environment variable that keeps the engine this binary was built with. become sets it, so
// that the faster binary does not rebuild itself.
const engineVariable = "MUSTER_ENGINE"

// simulating lists the commands that benefit from the faster engine.
var simulating = []string{
	"simulate", "sweep", "worker", "run", "replay", "fork", "shrink", "explore", "timings", "conformance", "find",
	"registries", "diff",
}

// fastMuster rebuilds muster with the engine that omits bounds checks, and returns the path of that binary. go install
// and go tool cannot do this, because that engine is generated and is not a module. The path is empty if the running
// binary should do the work itself.
func fastMuster(ctx context.Context, arguments []string, log io.Writer) string {
	help := slices.Contains(arguments, "--help") || slices.Contains(arguments, "-h")
	wanted := len(arguments) > 0 && slices.Contains(simulating, arguments[0]) && !help
	lists := slices.Equal(arguments, []string{"find"})
	if !wanted || lists || !machine.CanLeaveOutChecks || machine.LeavesOutChecks || os.Getenv(engineVariable) != "" {
		return ""
	}
	sources := scenarios.OwnSources()
	if _, err := exec.LookPath("go"); err != nil || sources == "" {
		return "" // simulations take twice as long then
	}
	path, err := buildFast(ctx, sources, log)
	if err != nil {
		fmt.Fprintf(log,
			"muster: the faster engine could not be built, so simulations take twice as long: %v\n", err)
		return ""
	}
	return path
}

func buildFast(ctx context.Context, sources string, log io.Writer) (string, error) {
	folder, err := scenarios.BuildFolder(sources)
	if err != nil {
		return "", err
	}
	path := filepath.Join(folder, "fast-muster-"+runtime.Version())
	target := path
	if !strings.HasPrefix(folder, sources) { // in Go's module cache, where sources never change
		if _, err := os.Stat(path); err == nil {
			return path, nil
		}
		target = fmt.Sprintf("%s.%d", path, os.Getpid()) // renamed below, so that path is never a partial file
	}
	defer progress.IfSlow(log, "muster: building the faster engine; "+engineVariable+"=own skips this …")()
	flags, err := unchecked.Prepare(ctx, sources, folder)
	if err != nil {
		return "", err
	}
	command := exec.CommandContext(ctx, "go",
		slices.Concat([]string{"build", "-buildvcs=false"}, flags, []string{"-o", target, "./cmd/muster"})...)
	command.Dir = sources
	command.Env = slices.Concat(os.Environ(), guest.Quick, []string{"GOFLAGS=", "GOOS=", "GOARCH="})
	if said, err := command.CombinedOutput(); err != nil {
		return "", fmt.Errorf("go build: %w\n%s", err, strings.TrimSpace(string(said)))
	}
	return path, os.Rename(target, path)
}
