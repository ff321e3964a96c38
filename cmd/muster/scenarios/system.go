package scenarios

import (
	"fmt"
	"io"
	"strings"

	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/internal/runner/system/source/systemfile"
	"muster/model/run"
	"muster/model/words"
	"muster/scenarios"
)

// CheckSystems checks the system files among some names, without building or starting anything, and prints the
// scenarios that apply to each. It returns the other names.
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
		spec := source.Spec{System: name, Live: file.Server == ""}
		command := []string{"muster", "simulate", "calm", "--system", name}
		if spec.Live {
			command[1] = "live"
		}
		if !file.StartsNodes() {
			command = append(command, "--target", "ADDRESSES")
		}
		fmt.Fprintf(w, "%s is a valid system file. To test %s, run: %s\n", name, file.Name,
			run.CommandLine(command...))
		if !file.StartsNodes() { // what applies depends on the cluster and its commands
			continue
		}
		if err := printApplicable(w, spec); err != nil {
			return nil, err
		}
	}
	return others, nil
}

// printApplicable names the scenarios of the catalog that apply to a system.
func printApplicable(w io.Writer, spec source.Spec) error {
	resolved, err := spec.Resolve()
	if err != nil {
		return err
	}
	var names []string
	for _, s := range scenarios.Entries() {
		if fit.Skips(resolved.Description, s) == "" {
			names = append(names, s.Name)
		}
	}
	fmt.Fprint(w, words.Paragraph("These scenarios of the catalog apply to it: "+strings.Join(names, ", ")))
	return nil
}
