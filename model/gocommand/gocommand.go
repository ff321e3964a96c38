// Package gocommand runs the go command.
package gocommand

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"strings"
)

// NoFlags is an environment entry that overrides the go command's default flags. The flags that make sets name
// muster's module, and -mod=mod would let the go command edit a go.mod. An empty value would not override go env -w.
const NoFlags = "GOFLAGS=-buildvcs=false"

// New returns a go command that runs in dir, or in the working directory if dir is empty. It has this process's
// environment and the further variables, which have the form NAME=value.
func New(ctx context.Context, dir string, variables []string, arguments ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, "go", arguments...)
	command.Dir = dir
	command.Env = append(command.Environ(), variables...)
	return command
}

// Output runs a go command and returns its standard output without surrounding space, also if the command fails. The
// error has the subcommand on its first line, and standard error on the others. It leaves out the other arguments,
// which may name internal files.
func Output(command *exec.Cmd) (string, error) {
	var stderr bytes.Buffer
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		err = fmt.Errorf("go %s: %w\n%s", command.Args[1], err, bytes.TrimSpace(stderr.Bytes()))
	}
	return strings.TrimSpace(string(out)), err
}
