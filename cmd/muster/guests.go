package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim"
	"muster/sim/guest"
)

// sourceTree returns the root of muster's sources and the folder for the programs built from them.
func sourceTree() (root, built string, err error) {
	if root, err = scenarios.ModuleRoot("."); err != nil {
		return "", "", err
	}
	built, err = scenarios.BuildFolder(root)
	return root, built, err
}

// buildTool builds cmd/NAME for this host and returns its path. A packed muster already contains it.
func buildTool(ctx context.Context, name string) (string, error) {
	root, built, err := sourceTree()
	if err != nil {
		return "", err
	}
	program := filepath.Join(built, name)
	// Without DWARF, as make builds muster: much of the standard library is then compiled already.
	return program, scenarios.BuildProgram(ctx, root, "./cmd/"+name, program,
		"-gcflags=all=-dwarf=false", "-ldflags=-w")
}

// loadGuest builds a program for simulated machines and compiles it.
func loadGuest(command *cobra.Command, pack string) (sim.Program, error) {
	built, err := buildGuest(command.Context(), command.ErrOrStderr(), pack)
	if err != nil {
		return sim.Program{}, err
	}
	defer sayIfSlow(command.ErrOrStderr(), fmt.Sprintf("loading the machine code of %s …", built.Name))()
	program, err := sim.Load(command.Context(), built)
	if err != nil {
		return sim.Program{}, fmt.Errorf("compiling the guest %s: %w", pack, err)
	}
	return program, nil
}

// buildGuest builds a program for simulated machines into the user's cache. Its error explains what prevents the build.
func buildGuest(ctx context.Context, progress io.Writer, pack string) (guest.Program, error) {
	options, err := guestOptions(pack)
	if err != nil {
		return guest.Program{}, err
	}
	defer sayIfSlow(progress, fmt.Sprintf("building %s for simulated machines, if it has changed …", pack))()
	built, err := guest.Build(ctx, options)
	if err == nil {
		return built, nil
	}
	if err = guest.Explain(ctx, options, err); options.Package != pack {
		err = fmt.Errorf("%s: %w", pack, err)
	}
	return guest.Program{}, err
}

// guestOptions returns the build options for a package, given as a folder or an import path.
func guestOptions(pack string) (guest.Options, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return guest.Options{}, fmt.Errorf("finding a folder for guests: %w", err)
	}
	options := guest.Options{
		Package: pack, Dir: ".", Cache: filepath.Join(cache, "muster", "guests"),
		Tags: simulated.Tags, // the catalog's tags, so that a node is compiled only once
	}
	if info, err := os.Stat(pack); err == nil && info.IsDir() {
		// The folder may be in a different module from the working directory.
		options.Package, options.Dir = ".", pack
	} else if errors.Is(err, fs.ErrNotExist) && (strings.HasPrefix(pack, ".") || filepath.IsAbs(pack)) {
		return guest.Options{}, fmt.Errorf("no package at %s: want the folder of a main package, or an import path",
			pack)
	}
	return options, os.MkdirAll(options.Cache, 0o777)
}

// checkGuests returns an error unless each of packs is a main package. It builds nothing.
func checkGuests(ctx context.Context, progress io.Writer, packs ...string) error {
	defer sayIfSlow(progress, "looking for "+strings.Join(packs, " and ")+", and what it imports …")()
	for _, pack := range packs {
		options, err := guestOptions(pack)
		if err != nil {
			return err
		}
		err = guest.CheckPackage(ctx, options)
		switch {
		case errors.Is(err, exec.ErrNotFound):
			return fmt.Errorf("no Go here to build %s with: want the go command in PATH", pack)
		case err != nil && options.Package != ".":
			return fmt.Errorf("no program %s: there is no folder of that name here, and as an import path: %w",
				pack, err)
		case err != nil:
			return fmt.Errorf("no program at %s: %w", pack, err)
		}
	}
	return nil
}

// A cached build ends within slowAfter and prints nothing. Others may take minutes, and report every tellAgain.
const (
	slowAfter = time.Second
	tellAgain = 20 * time.Second
)

// sayIfSlow prints line unless stop is called within slowAfter. It then prints the elapsed time periodically, followed
// by the results of doing.
func sayIfSlow(to io.Writer, line string, doing ...func() string) (stop func()) {
	over, done := make(chan struct{}), make(chan struct{})
	began := time.Now()
	go func() {
		defer close(done)
		select {
		case <-time.After(slowAfter):
			fmt.Fprintln(to, line)
		case <-over:
			return
		}
		for {
			select {
			case <-time.After(tellAgain):
				text := fmt.Sprintf("… for %v", time.Since(began).Round(time.Second))
				for _, tell := range doing {
					text += ": " + tell()
				}
				fmt.Fprintln(to, text)
			case <-over:
				return
			}
		}
	}()
	return func() {
		close(over)
		<-done
	}
}
