package revision

import (
	"context"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"

	"muster/model/gocommand"
)

// Program is a main package, and the tags that it is built with.
type Program struct {
	Folder string
	Tags   []string
}

// listed is a package as reported by go list.
type listed struct {
	ImportPath, Dir string
	Standard        bool
	Module          *module
	Error           *struct{}

	GoFiles, SFiles, HFiles, SysoFiles, EmbedFiles, EmbedPatterns []string
}

type module struct {
	Path, Version, Dir, GoMod string
	Replace                   *module
}

// downloaded reports whether the package is in the module cache, which may well be in the work tree.
func (p listed) downloaded() bool {
	m := p.Module
	if m != nil && m.Replace != nil {
		m = m.Replace
	}
	return m != nil && m.Version != "" && !p.vendored()
}

func (p listed) vendored() bool { return p.Module != nil && p.Module.Dir == "" }

// home returns the folder of the package's module, or its own.
func (p listed) home() string {
	if p.Module == nil || p.vendored() {
		return p.Dir
	}
	return p.Module.Dir
}

// files returns what the build reads of a package that is not downloaded.
func (p listed) files() (paths []string) {
	if p.Dir == "" || p.downloaded() {
		return nil
	}
	for _, name := range slices.Concat(p.GoFiles, p.SFiles, p.HFiles, p.SysoFiles, p.EmbedFiles) {
		paths = append(paths, filepath.Join(p.Dir, name))
	}
	if p.Module != nil && p.Module.GoMod != "" && !p.vendored() {
		paths = append(paths, p.Module.GoMod)
	}
	return paths
}

// listing holds the packages of a program outside the standard library.
type listing []listed

// list asks the go command what it reads for a program, with the selection of files that simulated machines prefer.
func (p Program) list(ctx context.Context, environment ...string) (all listing, _ error) {
	variables := slices.Concat(environment,
		[]string{gocommand.NoFlags, "GOOS=linux", "GOARCH=riscv64", "CGO_ENABLED=0"})
	command := gocommand.New(ctx, p.Folder, variables, "list", "-e", "-deps", "-tags", strings.Join(p.Tags, ","),
		"-json=ImportPath,Dir,Standard,Module,Error,GoFiles,SFiles,HFiles,SysoFiles,EmbedFiles,EmbedPatterns")
	text, err := output(command, "go list")
	for decoder := json.NewDecoder(strings.NewReader(text)); err == nil && decoder.More(); {
		var pack listed
		err = decoder.Decode(&pack)
		if !pack.Standard {
			all = append(all, pack)
		}
	}
	return all, err
}

// find returns a package, and whether the program has it.
func (all listing) find(importPath string) (listed, bool) {
	if at := slices.IndexFunc(all, func(p listed) bool { return p.ImportPath == importPath }); at >= 0 {
		return all[at], true
	}
	return listed{}, false
}

// main returns the main package, which go list reports last.
func (all listing) main() (p listed) {
	if len(all) > 0 {
		p = all[len(all)-1]
	}
	return p
}

// read returns the files that the build reads outside the module cache, without symbolic links.
func (all listing) read() map[string]bool {
	files := map[string]bool{}
	for _, p := range all {
		for _, file := range p.files() {
			files[physical(file)] = true
		}
	}
	return files
}
