// Command guests builds the programs that the catalog runs on simulated machines, with the machine code that they
// become on this computer, into the folder that it is told, from where a packed muster takes them (scenarios.Packed):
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

	"muster/scenarios/simulated"
	"muster/sim"
	"muster/sim/guest"
	"muster/sim/machine"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "guests: want one folder to leave them in")
		os.Exit(2)
	}
	if err := pack(context.Background(), os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "guests:", err)
		os.Exit(1)
	}
}

func pack(ctx context.Context, into string) error {
	if err := os.RemoveAll(into); err != nil { // what is there may be of older sources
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
		// What is built, and its machine code, stay where they are soon found the next time.
		cache := filepath.Join("build", "guests", program.folder)
		built, err := guest.Build(ctx, guest.Options{Package: program.path, Cache: cache, Tags: slices.Concat(program.tags, simulated.Tags)})
		if err != nil {
			return err
		}
		compiled := filepath.Join("build", "compiled", built.SHA256)
		engine, err := machine.NewEngine(compiled)
		if err != nil {
			return err
		}
		if _, err := sim.LoadWith(ctx, engine, built); err != nil {
			return err
		}
		folder := filepath.Join(into, program.folder)
		note := strings.TrimSuffix(built.Path, ".wasm") + ".made"
		// The engine keeps machine code to its user; what is packed is for all.
		if err := errors.Join(os.CopyFS(filepath.Join(folder, "compiled"), os.DirFS(compiled)), copyInto(folder, built.Path), copyInto(folder, note)); err != nil {
			return err
		}
	}
	return nil
}

func copyInto(folder, file string) error {
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, filepath.Base(file)), content, 0o644)
}
