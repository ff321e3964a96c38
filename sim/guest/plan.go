package guest

import (
	"context"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"hash"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/mod/modfile"

	"muster/sim/internal/port"
	wasmfile "muster/sim/internal/wasm"
)

// plan says which files a program is built from. Making one takes several calls of go list, so it is cached.
type plan struct {
	Packages packages
	// Avoided holds the packages outside the module cache that a fallback has removed from the program.
	Avoided packages `json:",omitempty"`
	// Library holds the folders of the program's standard packages.
	Library []string
	// Overlay is the file for go build -overlay.
	Overlay string
	// Modules is the result of hashModules, or empty if anything changed while the plan was made.
	Modules string
}

// setback is the reason for which a package must not be built from the selections below a rank.
type setback struct {
	rank   int
	reason string
}

// consulted returns the packages whose files have shaped the plan.
func (p *plan) consulted() packages { return slices.Concat(p.Packages, p.Avoided) }

// edited returns the packages whose files have changed since the plan was made.
func (p *plan) edited() packages {
	return slices.DeleteFunc(p.consulted(), func(pack *listed) bool { return !pack.edited() })
}

//go:embed *.go
var ownFiles embed.FS

// ownRevision returns a hash of this package's code. A plan or a receipt from other code is out of date.
var ownRevision = sync.OnceValue(func() string { return wasmfile.Revision(ownFiles) })

// storedPlan returns the program's last plan, or nil if that is out of date. If only sources have changed, it also
// returns the setbacks that still hold.
func (j *job) storedPlan() (p *plan, setbacks map[string]setback) {
	p, setbacks = &plan{}, map[string]setback{}
	if !readJSON(j.stem+".plan", p) || p.Modules != j.hashModules(p.Packages) {
		return nil, setbacks
	}
	for _, pack := range p.Packages {
		// A downloaded package may have fallen back to avoid one that has been corrected since.
		if pack.Reason != "" && j.inModuleCache(pack.Dir) && len(p.Avoided) == 0 {
			setbacks[pack.ImportPath] = setback{pack.Rank, pack.Reason}
		}
	}
	if _, err := os.Stat(p.Overlay); err != nil || !j.amend(p) {
		return nil, setbacks
	}
	return p, setbacks
}

func (j *job) store(p *plan) error { return writeJSON(j.stem+".plan", p) }

// planOf returns the plan of the last build, or makes one if that is out of date.
func planOf(ctx context.Context, o Options) (*job, *plan, error) {
	j, err := newJob(ctx, o)
	if err != nil {
		return nil, nil, err
	}
	p, setbacks := j.storedPlan()
	if p == nil {
		p, err = j.plan(ctx, setbacks)
	}
	return j, p, err
}

// plan selects the files of each package. Selected files may import further packages, so it lists the program again
// until nothing changes.
func (j *job) plan(ctx context.Context, setbacks map[string]setback) (*plan, error) {
	changes, err := j.readOverlay(j.library)
	if err != nil {
		return nil, err
	}
	p, modules := &plan{Overlay: j.library}, j.hashModules(nil)
	known := map[string]*listed{}
	for changed := true; changed; {
		all, err := j.list(ctx, p.Overlay)
		if err != nil {
			return nil, err
		}
		changed, p.Packages, p.Library = false, nil, nil
		for _, pack := range all {
			if err := j.checkShims(pack); err != nil {
				return nil, err
			}
			if pack.Standard {
				p.Library = append(p.Library, pack.Dir)
			}
			if pack.Standard && !pack.Tested || pack.Dir == "" {
				continue // go build reports a package that is missing
			}
			if before := known[pack.ImportPath]; before != nil {
				before.Name, before.Imports, before.EmbedPatterns = pack.Name, pack.Imports, pack.EmbedPatterns
				p.Packages = append(p.Packages, before)
				continue
			}
			changes.locate(pack)
			known[pack.ImportPath], p.Packages = pack, append(p.Packages, pack)
			pack.Rank, pack.Reason = setbacks[pack.ImportPath].rank, setbacks[pack.ImportPath].reason
			files, err := j.port(pack)
			if err == nil {
				err = changes.add(pack, files)
			}
			if err != nil {
				return nil, fmt.Errorf("%s: %w", pack.ImportPath, err)
			}
			// A package may have been edited between its listing and its hash. The next listing comes after the hash.
			changed = changed || len(files) > 0 || pack.Sources != ""
		}
		if changed {
			if p.Overlay, err = changes.write(); err != nil {
				return nil, err
			}
		}
	}
	if all := j.hashModules(p.Packages); j.hashModules(nil) == modules && len(p.edited()) == 0 {
		p.Modules = all
	}
	return p, nil
}

// checkShims refuses a user's shims for a standard package, which would otherwise be ignored without a word.
func (j *job) checkShims(p *listed) error {
	if !p.Standard {
		return nil
	}
	if files, _ := j.usersShims(p.ImportPath); len(files) > 0 {
		return fmt.Errorf("%s: shims cannot change the standard library; change the package that calls it",
			j.shimsOf(p.ImportPath))
	}
	return nil
}

// moduleFiles returns the files that select the program's modules. Some need not exist.
func (j *job) moduleFiles(all packages) []string {
	files := map[string]bool{}
	for _, file := range []string{j.tools.Module, j.workspace()} {
		if file != "" {
			files[file], files[filepath.Join(filepath.Dir(file), "vendor", "modules.txt")] = true, true
			for _, dir := range localModules(file) {
				files[filepath.Join(dir, "go.mod")] = true
			}
		}
	}
	for _, file := range j.goTest.moduleFiles() {
		files[file] = true
	}
	for _, p := range all {
		if p.own() && p.Module.GoMod != "" {
			files[p.Module.GoMod] = true
		}
	}
	return slices.Sorted(maps.Keys(files))
}

// localModules returns the folders that a go.mod or go.work uses as modules. Their requirements count even if the
// program imports none of their packages. Errors in the file are left to the go command to report.
func localModules(file string) (dirs []string) {
	text, _ := os.ReadFile(file)
	var replacements []*modfile.Replace
	if main, err := modfile.Parse(file, text, nil); err == nil {
		replacements = main.Replace
	} else if work, err := modfile.ParseWork(file, text, nil); err == nil {
		replacements = work.Replace
		for _, use := range work.Use {
			dirs = append(dirs, use.Path)
		}
	}
	for _, r := range replacements {
		if r.New.Version == "" {
			dirs = append(dirs, r.New.Path)
		}
	}
	for i, dir := range dirs {
		if !filepath.IsAbs(dir) {
			dirs[i] = filepath.Join(filepath.Dir(file), dir)
		}
	}
	return dirs
}

// hashModules hashes all that decides which files a downloaded package is built from.
func (j *job) hashModules(all packages) string {
	h := sha256.New()
	fmt.Fprintln(h, j.library, j.tags, j.tools.ModuleCache, ownRevision())
	if isFolder(j.shims) {
		hashTree(h, os.DirFS(j.shims))
		for _, p := range all { // hashTree does not follow symlinks to folders
			shims, _ := j.usersShims(p.ImportPath)
			fmt.Fprintln(h, hashSources(shims))
		}
	}
	for _, file := range j.moduleFiles(all) {
		content, _ := os.ReadFile(file)
		hashFile(h, file, content)
	}
	return hex.EncodeToString(h.Sum(nil))
}

// edited reports whether a package's files differ from the files that its plan was made from. The overlay holds copies
// of some of them, so times of modification would not be safe enough.
func (p *listed) edited() bool {
	if p.Sources == "" {
		return false
	}
	files, err := p.read()
	return err != nil || hashSources(files) != p.Sources
}

func hashSources(files port.Files) string {
	h := sha256.New()
	for _, name := range files.Names() {
		hashFile(h, name, files[name])
	}
	return hex.EncodeToString(h.Sum(nil))
}

// hashTree hashes all files that can be read.
func hashTree(h hash.Hash, files fs.FS) {
	_ = fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, _ error) error {
		if content, err := fs.ReadFile(files, name); err == nil {
			hashFile(h, name, content)
		}
		return nil
	})
}

func hashFile(h hash.Hash, name string, content []byte) {
	fmt.Fprintln(h, name, len(content))
	h.Write(content)
}
