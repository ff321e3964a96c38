//go:build unix

package fastengine

import (
	"os"
	"syscall"

	"muster/sim/machine"
)

// Exec replaces this process with the program at path. It returns only on failure.
func Exec(path string) error {
	environment := os.Environ()
	if os.Getenv(machine.EngineVariable) == "" {
		environment = append(environment, machine.EngineVariable+"=no-rebuild")
	}
	return syscall.Exec(path, os.Args, environment)
}
