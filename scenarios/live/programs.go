package live

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"muster/model/run"
	"muster/scenarios"
)

// Programs are the executables that the stage starts.
type Programs struct {
	// Registry is the path of muster's node. It is empty for a target and for another registry.
	Registry string
	// Workload is the path of the program that plays the clients.
	Workload string
	// Next is the path of the build that nodes are upgraded to. If it is empty, upgrades are skipped.
	Next string
}

// BuildNext builds the upgrade target from the module at root, and returns p with Next set.
func (p Programs) BuildNext(ctx context.Context, root, into string) (Programs, error) {
	p.Next = filepath.Join(into, "registry-next")
	return p, scenarios.BuildProgram(ctx, root, "./cmd/registry", p.Next, "-tags", "nextbuild")
}

// BuildPrograms builds the node and the workload from the module at root, into a folder.
func BuildPrograms(ctx context.Context, root, into string) (Programs, error) {
	programs := Programs{Registry: filepath.Join(into, "registry"), Workload: filepath.Join(into, "workload")}
	if err := scenarios.BuildProgram(ctx, root, "./cmd/registry", programs.Registry); err != nil {
		return Programs{}, err
	}
	return programs, scenarios.BuildProgram(ctx, root, "./cmd/workload", programs.Workload)
}

// BuildWorkload builds the workload alone, for nodes of another registry.
func BuildWorkload(ctx context.Context, root, into string) (Programs, error) {
	programs := Programs{Workload: filepath.Join(into, "workload")}
	return programs, scenarios.BuildProgram(ctx, root, "./cmd/workload", programs.Workload)
}

// identify returns the name, hash and size of each program, for run.json.
func (p Programs) identify() ([]run.Guest, error) {
	var guests []run.Guest
	for _, path := range []string{p.Registry, p.Workload, p.Next} {
		if path == "" {
			continue
		}
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		hash := sha256.New()
		size, err := io.Copy(hash, file)
		file.Close()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		guests = append(guests, run.Guest{
			Name: filepath.Base(path), SHA256: hex.EncodeToString(hash.Sum(nil)), Size: size,
		})
	}
	return guests, nil
}
