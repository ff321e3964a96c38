package guest

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"muster/model/gocommand"
	"muster/sim/internal/port"
)

// listed is a package of a program. go list reports the first fields.
type listed struct {
	ImportPath     string
	Name           string
	Dir            string
	Standard       bool
	DepOnly        bool
	Imports        []string
	EmbedPatterns  []string `json:",omitempty"`
	InvalidGoFiles []string `json:",omitempty"`
	Module         module

	// Tested is set for the package whose test binary is built. It then also stands for its external test package.
	Tested bool `json:",omitempty"`
	// Rank is the position of the selected files among the choices of nativeSystems and systemsFor.
	Rank int
	// System names what they are for. It is empty if the package has no files that could be built.
	System   string
	Selected []string
	// Reason says why better files were not selected.
	Reason string `json:",omitempty"`
	// Sources is the hash of the files that were selected from. It is empty in the module cache, which never changes.
	Sources string `json:",omitempty"`
	// Outline is the hash of all in the selected files that go list reports. It is set along with Sources.
	Outline string `json:",omitempty"`
}

// module is a module as reported by go list.
type module struct {
	Path, Version string
	Dir, GoMod    string
	Main          bool
	Replace       *module `json:",omitempty"`
}

// own reports whether the user may have written the package for muster: it is neither downloaded nor vendored.
func (p *listed) own() bool {
	m := p.Module
	return m.Main || m.Path == "" || m.Replace != nil && m.Replace.Version == ""
}

// read returns the files that the package may be built from, for all systems.
func (p *listed) read() (port.Files, error) {
	if p.Tested {
		return port.ReadWithTests(p.Dir)
	}
	return port.Read(p.Dir)
}

// tracePath returns the name of the package's folder in stack traces.
func (p *listed) tracePath() string {
	if m := p.Module; m.Version != "" {
		return m.Path + "@" + m.Version + strings.TrimPrefix(p.ImportPath, m.Path)
	}
	return p.ImportPath
}

// list returns the packages of the program under an overlay, dependencies first.
func (j *job) list(ctx context.Context, overlay string) ([]*listed, error) {
	out, err := gocommand.Output(j.command(ctx, "list", overlay, "-e", "-deps", "-test="+strconv.FormatBool(j.test),
		"-json=ImportPath,Name,Dir,Standard,DepOnly,Imports,InvalidGoFiles,Module,"+
			"EmbedPatterns,TestEmbedPatterns,XTestEmbedPatterns"))
	if err != nil {
		return nil, err
	}
	var all []*listed
	for decoder := json.NewDecoder(strings.NewReader(out)); decoder.More(); {
		var p struct {
			listed
			TestEmbedPatterns, XTestEmbedPatterns []string
		}
		if err := decoder.Decode(&p); err != nil {
			return nil, fmt.Errorf("parsing the output of go list: %w", err)
		}
		if p.Tested = j.test && !p.DepOnly; p.Tested {
			p.EmbedPatterns = slices.Concat(p.EmbedPatterns, p.TestEmbedPatterns, p.XTestEmbedPatterns)
		}
		all = append(all, &p.listed)
	}
	if j.test {
		return mergeVariants(all)
	}
	return all, nil
}

// packages is the import graph of a program outside the standard library, dependencies first. A tested package is
// always in it.
type packages []*listed

// find returns a package, or nil.
func (all packages) find(importPath string) *listed {
	if at := slices.IndexFunc(all, func(p *listed) bool { return p.ImportPath == importPath }); at >= 0 {
		return all[at]
	}
	return nil
}

// main returns the import path of the main package, or of the tested one.
func (all packages) main() string {
	if at := slices.IndexFunc(all, func(p *listed) bool { return !p.DepOnly }); at >= 0 {
		return all[at].ImportPath
	}
	return ""
}

// chains returns a function that finds the shortest import chain from the main package to another.
func (all packages) chains() func(target string) []string {
	imports := map[string][]string{}
	for _, p := range all {
		imports[p.ImportPath] = p.Imports
	}
	from := map[string]string{all.main(): ""}
	for queue := []string{all.main()}; len(queue) > 0; queue = queue[1:] {
		for _, next := range imports[queue[0]] {
			if _, seen := from[next]; !seen {
				from[next] = queue[0]
				queue = append(queue, next)
			}
		}
	}
	return func(target string) (chain []string) {
		for at := target; at != ""; at = from[at] {
			chain = append(chain, at)
		}
		slices.Reverse(chain)
		return chain
	}
}
