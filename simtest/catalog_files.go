package simtest

import (
	"context"
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"muster/internal/runner/programs"
	"muster/internal/runner/runs"
	"muster/model/cache"
	"muster/model/progress"
	"muster/scenarios"
)

var outFlag = flag.String("muster.out", "",
	"the `folder` for the runs and reports of Catalog (default: in your cache folder, or among the -artifacts)")

// suiteFolder returns the folder for the runs of a test that calls Catalog.
func suiteFolder(t *testing.T) (string, error) {
	switch {
	case *outFlag != "":
		return filepath.Abs(filepath.Join(*outFlag, runs.Word(t.Name())))
	case keepsArtifacts():
		return t.ArtifactDir(), nil
	}
	sum := sha256.Sum256([]byte(testFolder + "\n" + t.Name()))
	folder, err := cache.Path("runs", fmt.Sprintf("%s-%x", runs.Word(t.Name()), sum[:3]))
	if err != nil {
		return "", fmt.Errorf("finding a place for the runs: %w; give one with -muster.out", err)
	}
	return folder, nil
}

// locate returns a path as it is if it exists. Otherwise it tries the root of the test's module, because go test runs a
// test in its package's folder and not where it was typed.
func locate(path string) string {
	if path == "" || exists(path) || filepath.IsAbs(path) {
		return path
	}
	root := testFolder
	for !exists(filepath.Join(root, "go.mod")) && root != filepath.Dir(root) {
		root = filepath.Dir(root)
	}
	if inRoot := filepath.Join(root, path); exists(inRoot) {
		return inRoot
	}
	return path
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// The build tags of a muster command that can draw reports, and of one that can also make live runs.
const (
	forReports  = "minimal,lean"
	forLiveRuns = "minimal"
)

// builtCommands caches the paths of muster commands by their build tags.
var builtCommands once[string]

// musterCommand returns a muster command. A test cannot link its code, because users' go.sum files lack its modules.
// Unless a matching one is installed, it builds one with these tags.
func musterCommand(ctx context.Context, tags string) (string, error) {
	return builtCommands.get(tags, func() (string, error) {
		const line = "building the muster command, because PATH has none that is up to date with this test's muster …"
		defer progress.IfSlow(progress.Stderr(), line)()
		switch program := scenarios.UseInstalled(); {
		case program != "" && tags == forLiveRuns: // a lean build must complete itself before the run's time begins
			return program, exec.CommandContext(ctx, program, "--version").Run()
		case program != "":
			return program, nil
		}
		root, built, err := programs.SourceTree()
		if err != nil {
			return "", err
		}
		program := filepath.Join(built, "suite", tags, "muster")
		return program, scenarios.BuildProgram(ctx, root, "./cmd/muster", program, "-tags="+tags, "-buildvcs=false")
	})
}
