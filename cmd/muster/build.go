package main

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/google/renameio/v2"
	"github.com/spf13/cobra"

	"muster/internal/programs"
	"muster/sim/guest"
)

func newBuildCommand() *cobra.Command {
	var to string
	command := &cobra.Command{
		Use:   "build PACKAGE",
		Short: "Build a Go program for simulated machines, and list what it cannot use there",
		Long: `Builds a main package, given as a folder or an import path, for simulated machines. The program needs no
changes: net, os, time and goroutines work as usual.

Simulated machines have no cgo, no raw system calls and no writable memory-mapped files. If a package needs one of
them, the error names it with the imports that lead to it. Packages that build but may fail at run time, such as
users of os/exec, get a warning.`,
		Example: `  muster build ./cmd/server                        # can it run on simulated machines?
  muster build ./cmd/server -o server.wasm         # keep the WebAssembly module`,
		Args: needs(1, 1, "a PACKAGE: the folder of a main package, or an import path"),
		RunE: func(command *cobra.Command, arguments []string) error {
			if err := programs.Check(command.Context(), command.ErrOrStderr(), arguments[0]); err != nil {
				return err
			}
			built, err := programs.Guest(command.Context(), command.ErrOrStderr(), arguments[0])
			if err != nil {
				return err
			}
			options, err := programs.Options(arguments[0])
			if err != nil {
				return err
			}
			doubts, err := guest.Doubts(command.Context(), options)
			if err != nil {
				return err
			}
			for _, doubt := range doubts {
				fmt.Fprintf(command.ErrOrStderr(), "warning: %s\n", doubt)
			}
			path := built.Path
			if to != "" {
				if path, err = keep(built, to); err != nil {
					return err
				}
			}
			fmt.Fprintf(command.OutOrStdout(), "%s: %.1f MB, SHA-256 %s\n", path, float64(built.Size)/1e6, built.SHA256)
			return nil
		},
	}
	command.Flags().StringVarP(&to, "out", "o", "", "copy the module from the cache to this `file` or folder")
	return command
}

// keep copies a guest's module to a file or into a folder, and returns the path of the copy.
func keep(built guest.Program, to string) (string, error) {
	if info, err := os.Stat(to); err == nil && info.IsDir() {
		to = filepath.Join(to, built.Name+".wasm")
	}
	module, err := built.Read()
	if err != nil {
		return "", err
	}
	if err := renameio.WriteFile(to, module, 0o666); err != nil {
		return "", fmt.Errorf("--out: %w", err)
	}
	return to, nil
}
