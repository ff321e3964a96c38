package guest

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/sim/internal/port"
)

// inputs lists what go build reads for a plan, besides its setting and the overlay.
type inputs struct {
	// Files need not exist.
	Files []string
	// Folders holds the folders of packages that users edit, with their go:embed patterns.
	Folders map[string][]string
	// Tested is the one of Folders whose test files count too, if any.
	Tested string `json:",omitempty"`
	// Installed holds folders of Go and of the module cache, with the files that matter in each.
	Installed map[string][]string
}

// inputsOf returns the inputs of a plan.
func (j *job) inputsOf(p *plan) inputs {
	in := inputs{Folders: map[string][]string{}, Installed: map[string][]string{}}
	for _, file := range j.moduleFiles(p.Packages) {
		in.Files = append(in.Files, file)
		switch dir, name := filepath.Split(file); name {
		case "go.mod":
			in.Files = append(in.Files, dir+"go.sum")
		case "modules.txt":
			in.Files = append(in.Files, filepath.Clean(dir)) // a vendor folder counts even without it
		default:
			in.Files = append(in.Files, file+".sum")
		}
	}

	system := j.system(wasm)
	isBuilt := func(name string) bool { return isSource(name) && system.Builds(name, []byte("package p\n")) }
	for _, dir := range p.Library {
		in.Installed[dir] = namesIn(dir, isBuilt)
	}
	tools, _ := filepath.Glob(filepath.Join(j.tools.Root, "pkg", "tool", "*"))
	for _, dir := range append(tools, filepath.Join(j.tools.Root, "pkg", "include")) {
		in.Installed[dir] = namesIn(dir, func(string) bool { return true })
	}

	shims := isFolder(j.shims)
	for _, pack := range p.consulted() {
		if shims {
			in.Folders[j.shimsOf(pack.ImportPath)] = nil
		}
		if j.inModuleCache(pack.Dir) {
			in.Installed[pack.Dir] = append(namesIn(pack.Dir, isBuilt), embedded(pack.Dir, pack.EmbedPatterns)...)
			continue
		}
		in.Folders[pack.Dir] = pack.EmbedPatterns
		if pack.Tested {
			in.Tested = pack.Dir
		}
		if !pack.DepOnly {
			in.Files = append(in.Files, filepath.Join(pack.Dir, "default.pgo"))
		}
		// A new go.mod would take the package out of its module.
		rest, ok := within(pack.Module.Dir, pack.Dir)
		for ; ok && rest != "."; rest = filepath.Dir(rest) {
			in.Files = append(in.Files, filepath.Join(pack.Module.Dir, rest, "go.mod"))
		}
	}
	slices.Sort(in.Files)
	in.Files = slices.Compact(in.Files)
	return in
}

// fingerprint hashes all that decides the outcome of a build. start must be before the inputs were listed.
func (j *job) fingerprint(in inputs, start time.Time) *fingerprint {
	f := newFingerprint(start)
	fmt.Fprintln(f, j.tools.setting, j.dir, j.pack, j.shims, j.hashModules(nil))
	for _, file := range in.Files {
		f.read(file)
	}
	for _, dir := range slices.Sorted(maps.Keys(in.Folders)) {
		stampOf(dir).writeTo(f.touches, dir)
		counts := isSource
		if dir == in.Tested {
			counts = isSourceOrTest
		}
		for _, name := range append(namesIn(dir, counts), embedded(dir, in.Folders[dir])...) {
			f.read(filepath.Join(dir, name))
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(in.Installed)) {
		f.stamp(dir) // it changes when a file is added
		for _, name := range in.Installed[dir] {
			f.stamp(dir + "/" + name)
		}
	}
	return f
}

// sourceExtensions identify the files that go build compiles, includes or links without cgo.
var sourceExtensions = []string{".go", ".s", ".h", ".hh", ".hpp", ".hxx", ".syso"}

// isSource reports whether a file of a package is built for some system.
func isSource(name string) bool { return isSourceOrTest(name) && !port.IsTest(name) }

func isSourceOrTest(name string) bool {
	return name[0] != '.' && name[0] != '_' && slices.Contains(sourceExtensions, filepath.Ext(name))
}

// namesIn returns the names in a folder that keep accepts, in order.
func namesIn(dir string, keep func(name string) bool) (names []string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if keep(entry.Name()) {
			names = append(names, entry.Name())
		}
	}
	return names
}

// embedded returns the files that go:embed patterns match and the folders that hold them, relative to dir. It includes
// the hidden files that the go command leaves out.
func embedded(dir string, patterns []string) (names []string) {
	files := os.DirFS(dir)
	for _, pattern := range patterns {
		matches, _ := fs.Glob(files, strings.TrimPrefix(pattern, "all:"))
		for _, match := range matches {
			names = append(names, path.Dir(match))
			_ = fs.WalkDir(files, match, func(name string, _ fs.DirEntry, _ error) error {
				names = append(names, name)
				return nil
			})
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
