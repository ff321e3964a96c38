package coverage

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"muster/sim"
	"muster/sim/machine"
)

// Packages selects code by import paths, each with everything below it. Leading folders may be left out. If it is
// empty, it selects a program's own module.
type Packages []string

// ParsePackages parses a comma-separated list. As for the go command, a path may end in "/...".
func ParsePackages(list string) (packages Packages, _ error) {
	if list == "" {
		return nil, nil
	}
	for given := range strings.SplitSeq(list, ",") {
		path := strings.TrimSuffix(strings.TrimSpace(given), "/...")
		if machine.CheckSite(path) != nil || strings.ContainsAny(path, ":*") || strings.Contains(path, "..") {
			return nil, fmt.Errorf("invalid package %q: must be an import path, such as github.com/hashicorp/raft",
				given)
		}
		packages = append(packages, path)
	}
	return packages, nil
}

// clients are muster's programs that only drive a system.
var clients = []string{
	"muster/cmd/workload", "musterclients/cmd/workload", "muster/cmd/storeclients", "muster/conformance/player",
}

// Probe returns the program with probes in the selected code. It does not change muster's clients, or a program that
// has probes already.
func (ps Packages) Probe(ctx context.Context, p sim.Program) (sim.Program, error) {
	if p.Probes() != nil {
		return p, nil
	}
	return p.WithProbes(ctx, func(file, main string) bool {
		frame := machine.Frame{File: file}
		if !strings.HasSuffix(file, ".go") || frame.Standard() ||
			slices.ContainsFunc(clients, machine.Frame{File: main}.Matches) {
			return false
		}
		module, _, versioned := strings.Cut(file, "@")
		own := !versioned || strings.HasPrefix(main, module+"@") || module == p.Guest().Release
		return ps.Selects(file, own)
	})
}

// Selects reports whether a file or a package is selected. own says whether it is in the program's own module.
func (ps Packages) Selects(name string, own bool) bool {
	return own && (len(ps) == 0 || slices.Contains(ps, ".")) ||
		slices.ContainsFunc(ps, machine.Frame{File: name}.Matches)
}
