package guest

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"muster/sim/internal/port"
)

// Doubts returns the obstacles that do not prevent a build: subprocesses, plugins and optional C code. They are only
// warnings, since many libraries import these and never use them. Options.Cache may be empty.
func Doubts(ctx context.Context, o Options) ([]Obstacle, error) {
	if o.Cache == "" {
		cache, err := os.MkdirTemp("", "muster-guests-")
		if err != nil {
			return nil, fmt.Errorf("listing the imports of %s: %w", o.Package, err)
		}
		defer os.RemoveAll(cache)
		o.Cache = cache
	}
	return survey(ctx, o, func(j *job, p *listed, files port.Files) (doubts []Obstacle) {
		for _, imported := range p.Imports {
			if what, ok := absent[imported]; ok {
				doubts = append(doubts, Obstacle{What: what})
			}
		}
		if files.HasC(j.system(production)) {
			doubts = append(doubts,
				Obstacle{What: "has C code (cgo), which is left out: it behaves as it does without cgo"})
		}
		return doubts
	})
}

// absent lists the standard packages that compile but do not work on a simulated machine.
var absent = map[string]string{
	"os/exec":    "imports os/exec: a machine runs one program, and starting another fails",
	"plugin":     "imports plugin: opening one fails",
	"log/syslog": "imports log/syslog: there is no system log to connect to",
}

// Differences returns the packages outside the standard library that run other code than on linux/amd64 without cgo.
// Files that only describe the processor, such as tables of system calls, are no difference. Call it after Build, which
// finds out which files compile.
func Differences(ctx context.Context, o Options) ([]Obstacle, error) {
	return survey(ctx, o, func(j *job, p *listed, files port.Files) []Obstacle {
		if shims, _ := j.usersShims(p.ImportPath); len(shims) > 0 {
			return []Obstacle{{What: "has your shims", Detail: "with " + strings.Join(shims.Names(), ", ")}}
		}
		usual := files.For(j.system(production))
		added := slices.DeleteFunc(slices.Clone(p.Selected), func(name string) bool { return usual[name] != nil })
		left := slices.DeleteFunc(usual.Names(), func(name string) bool { return slices.Contains(p.Selected, name) })
		shimmed, _ := j.shim(p, files, j.system(linux)) // the plan has reported errors
		var what string
		isFor := func(s port.System) bool { return slices.Equal(p.Selected, files.For(j.system(s)).Names()) }
		switch {
		case len(added) == 0 && len(left) == 0:
			return nil
		case j.distinguishesGuests(p, files):
			what = "uses its files for wasip1 or wasm"
		case p.System == wasm.String():
			what = "uses its files for other systems than Linux"
		case len(usual.Assembly()) > 0 && len(shimmed) == len(files):
			what = "uses Go code in place of its assembly"
		case isFor(anyProcessor):
			what = "uses its files for unknown processors"
		case !isFor(linux) && (isFor(linux.With(noAssembly...)) || isFor(anyProcessor.With(noAssembly...))):
			what = "uses its files for the build tags " + strings.Join(noAssembly, " and ")
		default:
			return nil
		}
		var details []string
		if len(added) > 0 {
			details = append(details, "with "+strings.Join(added, ", "))
		}
		if len(left) > 0 {
			details = append(details, "without "+strings.Join(left, ", "))
		}
		if p.Reason != "" {
			details = append(details, "because of "+p.Reason)
		}
		return []Obstacle{{What: what, Detail: strings.Join(details, "\n")}}
	})
}

// survey collects what look finds in each package, and adds the package's name and import chain.
func survey(ctx context.Context, o Options, look func(*job, *listed, port.Files) []Obstacle) ([]Obstacle, error) {
	j, plan, err := planOf(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("listing the imports of %s: %w", o.Package, err)
	}
	chain := plan.Packages.chains()
	var all []Obstacle
	for _, p := range plan.Packages {
		files, err := p.read()
		if err != nil {
			return nil, err
		}
		for _, found := range look(j, p, files) {
			found.Package, found.Chain = p.ImportPath, chain(p.ImportPath)
			all = append(all, found)
		}
	}
	return all, nil
}
