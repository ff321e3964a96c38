package programs

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/google/renameio/v2"

	"muster/sim/guest"
)

// Export checks and builds a program for simulated machines, and warns on log of packages that may fail at run time. If
// out is not empty, it copies the module to that file or into that folder. It returns the program and the module's
// path.
func Export(ctx context.Context, log io.Writer, pack, out string) (built guest.Program, path string, err error) {
	if err := Check(ctx, log, pack); err != nil {
		return built, "", err
	}
	if built, err = Guest(ctx, log, pack); err != nil {
		return built, "", err
	}
	options, err := Options(pack)
	if err != nil {
		return built, "", err
	}
	warnings, err := guest.Doubts(ctx, options)
	if err != nil {
		return built, "", err
	}
	for _, warning := range warnings {
		fmt.Fprintf(log, "warning: %s\n", warning)
	}
	if out == "" {
		return built, built.Path, nil
	}
	if info, err := os.Stat(out); err == nil && info.IsDir() {
		out = filepath.Join(out, built.Name+".wasm")
	}
	module, err := built.Read()
	if err != nil {
		return built, "", err
	}
	if err := renameio.WriteFile(out, module, 0o666); err != nil {
		return built, "", fmt.Errorf("--out: %w", err)
	}
	return built, out, nil
}
