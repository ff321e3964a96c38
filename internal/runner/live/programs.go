package live

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"muster/internal/runner/stage"
	"muster/model/run"
	"muster/scenarios"
)

// Programs are the executables that the stage starts.
type Programs struct {
	// Registry is the path of muster's node. It is empty for a target and for another registry.
	Registry string
	// Workload is the path of the program that runs the clients.
	Workload string
	// Next is the path of the build that nodes are upgraded to. If it is empty, upgrades are skipped.
	Next string
}

// BuildNode builds muster's node, or else its upgrade target, from the module at root. It returns the executable.
func BuildNode(ctx context.Context, root, into string, isNext bool) (string, error) {
	if isNext {
		executable := filepath.Join(into, "registry-next")
		return executable, scenarios.BuildProgram(ctx, root, "./cmd/registry", executable, "-tags", "nextbuild")
	}
	executable := filepath.Join(into, "registry")
	return executable, scenarios.BuildProgram(ctx, root, "./cmd/registry", executable)
}

// BuildPrograms builds the node and the workload from the module at root, into a folder.
func BuildPrograms(ctx context.Context, root, into string) (Programs, error) {
	programs, err := BuildWorkload(ctx, root, into)
	if err == nil {
		programs.Registry, err = BuildNode(ctx, root, into, false)
	}
	return programs, err
}

// BuildWorkload builds the workload alone, for nodes of another registry.
func BuildWorkload(ctx context.Context, root, into string) (Programs, error) {
	programs := Programs{Workload: filepath.Join(into, "workload")}
	// Without version control data, the program's hash depends on its sources only (see Made).
	return programs, scenarios.BuildProgram(ctx, root, "./cmd/workload", programs.Workload, "-buildvcs=false")
}

// Made reports whether a live run was made by this build of muster, with these programs.
func (p Programs) Made(r run.Run) bool {
	programs, err := p.identify()
	return err == nil && r.Stage == scenarios.StageLive && stage.OfThisBuild(r) && slices.Equal(r.Guests, programs)
}

// identify returns the name, hash and size of each program, for run.json.
func (p Programs) identify() ([]run.Guest, error) {
	var guests []run.Guest
	for _, path := range []string{p.Registry, p.Workload, p.Next} {
		if path == "" {
			continue
		}
		guest, err := identify(path)
		if err != nil {
			return nil, err
		}
		guests = append(guests, guest)
	}
	return guests, nil
}

// identify returns the name, hash and size of one program.
func identify(path string) (run.Guest, error) {
	file, err := os.Open(path)
	if err != nil {
		return run.Guest{}, err
	}
	defer file.Close()
	hash := sha256.New()
	size, err := io.Copy(hash, file)
	if err != nil {
		return run.Guest{}, fmt.Errorf("%s: %w", path, err)
	}
	return run.Guest{Name: filepath.Base(path), SHA256: hex.EncodeToString(hash.Sum(nil)), Size: size}, nil
}
