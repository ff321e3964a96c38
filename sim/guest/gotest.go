package guest

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
)

// GoTest describes a run of go test that a test binary is to resemble.
type GoTest struct {
	// Processor is its GOARCH, and Cgo whether cgo is on. If Processor is set, the user's own packages are built from
	// the files that go test selects, wherever machines can run them.
	Processor string `json:",omitempty"`
	Cgo       bool   `json:",omitempty"`
	// Mod and ModFile are the values of -mod and -modfile. The build never edits go.mod.
	Mod, ModFile string `json:",omitempty"`
	// CompilerFlags are the values of -gcflags, in order.
	CompilerFlags []string `json:",omitempty"`
	// Variables are the -X arguments of each -ldflags, in order. Other arguments do not suit a guest's linker.
	Variables []Variables `json:",omitempty"`
	// Covered holds the import paths of the packages in which each block of statements must keep code of its own.
	Covered []string `json:",omitempty"`
}

// Variables are strings for the linker to set.
type Variables struct {
	// Pattern selects the packages whose binaries get them. If it is empty, all do.
	Pattern string
	// Definitions have the form IMPORTPATH.NAME=VALUE.
	Definitions []string
}

// key returns the JSON form, or "" if nothing is set.
func (g GoTest) key() string {
	text, _ := json.Marshal(g) // it consists of strings
	return strings.TrimPrefix(string(text), "{}")
}

// moduleFlags returns the flags that select modules.
func (g GoTest) moduleFlags() (flags []string) {
	if g.Mod == "mod" { // it ignores the vendor folder too, but would write to the overlay's go.mod
		flags = append(flags, "-mod=readonly")
	} else if g.Mod != "" {
		flags = append(flags, "-mod="+g.Mod)
	}
	if g.ModFile != "" {
		flags = append(flags, "-modfile="+g.ModFile)
	}
	return flags
}

// toolFlags returns the flags for the compiler and the linker.
func (g GoTest) toolFlags() (flags []string) {
	for _, value := range g.CompilerFlags {
		flags = append(flags, "-gcflags="+value)
	}
	for _, v := range g.Variables {
		// The last -ldflags that matches replaces the others, so each repeats what guests need.
		flag := "-ldflags=" + strings.TrimPrefix(v.Pattern+"=", "=") + linkerArguments
		for _, definition := range v.Definitions {
			quote := "'"
			if strings.Contains(definition, quote) {
				quote = `"`
			}
			flag += " -X " + quote + definition + quote
		}
		flags = append(flags, flag)
	}
	return flags
}

// moduleFiles returns the file of -modfile and its checksums, if there is one.
func (g GoTest) moduleFiles() []string {
	if g.ModFile == "" {
		return nil
	}
	return []string{g.ModFile, strings.TrimSuffix(g.ModFile, ".mod") + ".sum"}
}

// in returns the description with its path resolved in a folder.
func (g GoTest) in(dir string) GoTest {
	if g.ModFile != "" && !filepath.IsAbs(g.ModFile) {
		g.ModFile = filepath.Join(dir, g.ModFile)
	}
	return g
}

func (g GoTest) covers(p *listed) bool { return slices.Contains(g.Covered, p.ImportPath) }
