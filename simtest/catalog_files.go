package simtest

import (
	"context"
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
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

// builtCommand caches the path of the muster command.
var builtCommand once[string]

// musterCommand returns the muster command, which draws the reports and makes the live runs. A test cannot link that
// code, because users' go.sum files lack its modules. Unless a matching one is installed, it builds one.
func musterCommand(ctx context.Context) (string, error) {
	return builtCommand.get("", func() (string, error) {
		if program := scenarios.UseInstalled(); program != "" {
			return program, nil
		}
		root, built, err := programs.SourceTree()
		if err != nil {
			return "", err
		}
		defer progress.IfSlow(progress.Stderr(), "building the muster command, because none in PATH matches …")()
		program := filepath.Join(built, "suite", "muster")
		flags := []string{"-tags=minimal,lean", "-buildvcs=false"}
		return program, scenarios.BuildProgram(ctx, root, "./cmd/muster", program, flags...)
	})
}
