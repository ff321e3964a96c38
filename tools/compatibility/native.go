package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"muster/model/gocommand"
)

// runNatively builds and runs a smoke test on this computer, and returns the lines of its standard output.
func (m module) runNatively(ctx context.Context, p program) ([]string, error) {
	binary := filepath.Join(m.build, "programs", p.name)
	build := gocommand.New(ctx, m.folder, []string{gocommand.NoFlags, "CGO_ENABLED=0"},
		"build", "-trimpath", "-gcflags=all=-dwarf=false", "-ldflags=-w", "-o", binary, "./"+p.name)
	if err := gocommand.Build(ctx, p.name, build); err != nil {
		return nil, fmt.Errorf("building it natively: %w", err)
	}

	folder, err := os.MkdirTemp("", "muster-program-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder)
	ctx, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	// The shell gives it the umask of a simulated machine, without changing this process's.
	command := exec.CommandContext(ctx, "/bin/sh", "-c", `umask 022 && exec "$0"`, binary)
	command.Dir, command.Env = folder, []string{"HOME=" + folder, "PATH=/bin", "TMPDIR=" + folder, "TZ=UTC"}
	var errs bytes.Buffer
	command.Stderr = &errs
	output, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("running it natively: %w\n%s%s", err, output, bytes.TrimSpace(errs.Bytes()))
	}
	return strings.Split(strings.TrimSuffix(string(output), "\n"), "\n"), nil
}
