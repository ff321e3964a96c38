package programs

import (
	"context"
	"crypto/sha256"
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
func Export(
	ctx context.Context, log io.Writer, pack, out string, tags ...string,
) (built guest.Program, path string, err error) {
	if err := Check(ctx, log, tags, pack); err != nil {
		return built, "", err
	}
	if built, err = Guest(ctx, log, pack, tags...); err != nil {
		return built, "", err
	}
	if err := warn(ctx, log, pack, tags); err != nil {
		return built, "", err
	}
	if out == "" {
		return built, built.Path, nil
	}
	if info, err := os.Stat(out); err == nil && info.IsDir() {
		out = filepath.Join(out, Name(pack)+".wasm")
	}
	module, err := built.Export()
	if err != nil {
		return built, "", err
	}
	if err := renameio.WriteFile(out, module, 0o666); err != nil {
		return built, "", fmt.Errorf("--out: %w", err)
	}
	built.Path, built.Size, built.SHA256 = out, int64(len(module)), fmt.Sprintf("%x", sha256.Sum256(module))
	return built, out, nil
}

// warn lists the packages of a program that may fail at run time, or run other code than on Linux.
func warn(ctx context.Context, log io.Writer, pack string, tags []string) error {
	if isBuilt(pack) {
		return nil
	}
	options, err := Options(ctx, pack, tags...)
	if err != nil {
		return err
	}
	warnings, err := guest.Doubts(ctx, options)
	if err != nil {
		return err
	}
	for _, warning := range warnings {
		fmt.Fprintf(log, "warning: %s\n", warning)
	}
	differences, err := guest.Differences(ctx, options)
	for _, difference := range differences {
		fmt.Fprintf(log, "differs from Linux: %s\n", difference)
	}
	return err
}
