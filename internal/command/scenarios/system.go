package scenarios

import (
	"fmt"
	"io"

	"muster/internal/harness/systemfile"
	"muster/model/run"
)

// CheckSystems checks the system files among some names, without building or starting anything, and prints a line for
// each. It returns the other names.
func CheckSystems(w io.Writer, names []string) (others []string, _ error) {
	for _, name := range names {
		if !systemfile.Is(name) {
			others = append(others, name)
			continue
		}
		file, err := systemfile.Read(name, "", false)
		if err == nil && len(file.Executable) > 0 {
			_, err = systemfile.Read(name, "", true) // only real processes expand the command
		}
		if err != nil {
			return nil, err
		}
		command := "simulate"
		if file.Server == "" {
			command = "live"
		}
		fmt.Fprintf(w, "%s is a valid system file. To start %s, run: %s\n", name, file.Name,
			run.CommandLine("muster", command, "calm", "--system", name))
	}
	return others, nil
}
