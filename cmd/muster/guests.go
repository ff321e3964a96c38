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

	"muster/scenarios/simulated"
	"muster/sim"
	"muster/sim/guest"
)

// loadGuest builds a program for simulated machines and compiles it.
func loadGuest(command *cobra.Command, pack string) (sim.Program, error) {
	built, err := buildGuest(command.Context(), command.ErrOrStderr(), pack)
	if err != nil {
		return sim.Program{}, err
	}
	defer sayIfSlow(command.ErrOrStderr(), fmt.Sprintf("compiling %s, as it has changed …", pack))()
	program, err := sim.Load(command.Context(), built)
	if err != nil {
		return sim.Program{}, fmt.Errorf("compiling the guest %s: %w", pack, err)
	}
	return program, nil
}

// buildGuest builds a program for simulated machines into the user's cache. If it cannot be built, the error says what
// stands in the way.
func buildGuest(ctx context.Context, progress io.Writer, pack string) (guest.Program, error) {
	options, err := guestOptions(pack)
	if err != nil {
		return guest.Program{}, err
	}
	defer sayIfSlow(progress, fmt.Sprintf("building %s for simulated machines …", pack))()
	built, err := guest.Build(ctx, options)
	if err == nil {
		return built, nil
	}
	if err = guest.Explain(ctx, options, err); options.Package != pack {
		err = fmt.Errorf("%s: %w", pack, err)
	}
	return guest.Program{}, err
}

// guestOptions say how to build a package, which is a folder or an import path.
func guestOptions(pack string) (guest.Options, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return guest.Options{}, fmt.Errorf("finding a folder for guests: %w", err)
	}
	options := guest.Options{
		Package: pack, Dir: ".", Cache: filepath.Join(cache, "muster", "guests"),
		Tags: simulated.Tags, // as the catalog's programs are built, so that a node is compiled once for both
	}
	if info, err := os.Stat(pack); err == nil && info.IsDir() {
		// The folder may belong to another module than the working folder does.
		options.Package, options.Dir = ".", pack
	} else if errors.Is(err, fs.ErrNotExist) && (strings.HasPrefix(pack, ".") || filepath.IsAbs(pack)) {
		return guest.Options{}, fmt.Errorf("no package at %s: want the folder of a main package, or an import path",
			pack)
	}
	return options, os.MkdirAll(options.Cache, 0o777)
}

// checkGuests returns an error if one of the packages cannot be built at all, before anything else is done.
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

// Somebody who waits for a build is told of it after slowAfter, by when it is over if nothing has changed, and then
// again and again, since on a busy computer it may take minutes.
const (
	slowAfter = time.Second
	tellAgain = 20 * time.Second
)

// sayIfSlow writes a line if stop is not called soon, and from time to time how long it has been since, with what is
// being done if there is somebody to tell.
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
