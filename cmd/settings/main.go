// Settings reads a file with a server's settings. muster starts it for --settings. It is a separate program so that
// muster need not link the parsers, and so that they cannot read muster's environment.
//
// Its arguments are the name of a registry and the path of the file, whose content it reads from standard input. It
// writes a result to standard output as JSON. It opens no file and runs no command of one. Its internal packages are:
//
//	reader      finds the server's processes, decides which values they use, and sorts those for a run
//	deployment  finds the processes in compose files, manifests, charts' values, units and scripts, and their commands
//	native      parses the servers' own syntaxes
//	value       text with its line, in which some parts cannot be known
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"

	"muster/cmd/settings/internal/reader"
	"muster/internal/runner/system/source/settingsfile"
	"muster/registries/known"
)

// result holds what a run may know of the file, or else why it is refused.
type result struct {
	File  settingsfile.File
	Error string
}

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "settings: this program is meant to be started by muster simulate --settings")
		os.Exit(2)
	}
	os.Clearenv()
	var r result
	var err error
	if r.File, err = read(os.Args[1], os.Args[2]); err != nil {
		r.Error = err.Error()
	}
	if err := json.NewEncoder(os.Stdout).Encode(r); err != nil {
		fmt.Fprintf(os.Stderr, "settings: %v\n", err)
		os.Exit(2)
	}
}

// read reads standard input as a file of a registry.
func read(name, path string) (none settingsfile.File, _ error) {
	registry, _, err := known.Find(name)
	if err != nil {
		return none, err
	}
	content, err := io.ReadAll(os.Stdin)
	if err != nil {
		return none, err
	}
	return reader.Read(path, content, registry)
}
