// Command guests builds the catalog's guests into a folder, with their machine code if this host uses wazero. A packed
// muster (scenarios.Packed) loads them from there.
//
//	go run ./packaging/guests FOLDER
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/internal/runner/simulated"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/guest"
	"muster/sim/machine"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: guests FOLDER")
		os.Exit(2)
	}
	if err := pack(context.Background(), os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "guests:", err)
		os.Exit(1)
	}
}

func pack(ctx context.Context, into string) error {
	if err := os.RemoveAll(into); err != nil { // it may hold builds of older sources
		return err
	}
	for _, program := range []struct {
		path, folder string
		tags         []string
	}{
		{"./cmd/registry", ".", nil},
		{"./cmd/workload", ".", nil},
		{"./conformance/player", ".", nil},
		{"./cmd/registry", "next", []string{"nextbuild"}},
	} {
		// Build in the checkout's caches, so that the next run is quick.
		cache := filepath.Join("build", "guests", program.folder)
		tags := slices.Concat(program.tags, simulated.Tags)
		built, err := guest.Build(ctx, guest.Options{Package: program.path, Cache: cache, Tags: tags})
		if err != nil {
			return err
		}
		folder := filepath.Join(into, program.folder)
		note := strings.TrimSuffix(built.Path, ".wasm") + ".made"
		if err = os.MkdirAll(folder, 0o755); err == nil && machine.Translates() != nil {
			err = precompile(ctx, built, filepath.Join(folder, "compiled"))
		}
		if err := errors.Join(err, copyInto(folder, built.Path), copyInto(folder, note)); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(into, scenarios.OriginFile), []byte(scenarios.Origin(".")), 0o644)
}

// precompile writes wazero's machine code for a guest to a folder.
func precompile(ctx context.Context, built guest.Program, folder string) error {
	compiled := filepath.Join("build", "compiled", built.SHA256)
	engine, err := machine.NewEngine(compiled)
	if err != nil {
		return err
	}
	if _, err := sim.LoadWith(ctx, engine, built); err != nil {
		return err
	}
	// The engine's files are private to their owner. CopyFS makes the copies readable by all.
	return os.CopyFS(folder, os.DirFS(compiled))
}

func copyInto(folder, file string) error {
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, filepath.Base(file)), content, 0o644)
}
