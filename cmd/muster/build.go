//go:build !lean

package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"muster/internal/runner/programs"
)

func newBuildCommand() *cobra.Command {
	var out string
	var tags []string
	command := &cobra.Command{
		Use:   "build PACKAGE",
		Short: "Build a Go program for simulated machines, and list what it cannot use there",
		Long: `Builds a main package, given as a folder, an import path or PACKAGE@VERSION, for simulated machines. The
program needs no changes: net, os, time and goroutines work as usual. This version of muster accepts the file that
--out writes in place of the package.

Packages are built from their files for Linux, without cgo and assembly. Each one that runs other code than on Linux is
listed, and one that may fail at run time, for example because it uses os/exec, gets a warning. If a package cannot be
built, the error names what it lacks, the imports that lead to it, and the folder for a shim of your own.`,
		Example: `  muster build ./cmd/server                        # can it run on simulated machines?
  muster build ./cmd/server -o server.wasm         # keep the WebAssembly module
  muster build example.com/shop@v1.4.0 -o old.wasm # a release, with its own go.mod`,
		Args: needs(1, 1, "a PACKAGE: the folder of a main package, an import path, or PACKAGE@VERSION"),
		RunE: func(command *cobra.Command, arguments []string) error {
			built, path, err := programs.Export(command.Context(), command.ErrOrStderr(), arguments[0], out, tags...)
			if err != nil {
				return err
			}
			fmt.Fprintf(command.OutOrStdout(), "%s: %.1f MB, SHA-256 %s\n", path, float64(built.Size)/1e6, built.SHA256)
			return nil
		},
	}
	command.Flags().StringVarP(&out, "out", "o", "", "copy the WebAssembly module to this `file` or folder")
	tagsFlag(command, &tags, "PACKAGE")
	return command
}
