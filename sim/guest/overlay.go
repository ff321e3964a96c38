package guest

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/google/renameio/v2"
	"golang.org/x/mod/modfile"

	"muster/sim/internal/port"
)

// overlay collects the changes for go build -overlay. That flag refuses to replace files in the module cache, so the
// overlay's go.mod or go.work replaces each changed module with a symlink to its folder.
type overlay struct {
	job     *job
	Replace map[string]string
	linked  map[string]module // by path
}

// readOverlay returns an overlay with the changes in a file for go build -overlay.
func (j *job) readOverlay(file string) (*overlay, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	o := &overlay{job: j, linked: map[string]module{}}
	return o, json.Unmarshal(text, o)
}

// locate undoes the effect of the symlinks on a package that was listed under the overlay.
func (o *overlay) locate(p *listed) {
	if original, linked := o.linked[p.Module.Path]; linked {
		rest, _ := within(p.Module.Dir, p.Dir)
		p.Module, p.Dir = original, filepath.Join(original.Dir, rest)
	}
}

// add changes files of a package.
func (o *overlay) add(p *listed, changes port.Files) error {
	dir := o.job.builtIn(p)
	if len(changes) > 0 && dir != p.Dir {
		o.linked[p.Module.Path] = p.Module
	}
	for name, content := range changes {
		if err := o.set(filepath.Join(dir, name), content); err != nil {
			return err
		}
	}
	return nil
}

// reset undoes add for a package outside the module cache.
func (o *overlay) reset(p *listed) {
	maps.DeleteFunc(o.Replace, func(file, _ string) bool {
		return filepath.Dir(file) == p.Dir && isSourceOrTest(filepath.Base(file))
	})
}

// builtIn returns the folder in which the go command finds a package that the overlay changes.
func (j *job) builtIn(p *listed) string {
	if !j.inModuleCache(p.Dir) {
		return p.Dir
	}
	rest, _ := within(p.Module.Dir, p.Dir)
	return filepath.Join(j.linkPath(p.Module.Dir), rest)
}

// set replaces a file, or removes it if content is nil.
func (o *overlay) set(file string, content []byte) (err error) {
	if o.Replace[file] = ""; content != nil {
		o.Replace[file], err = o.keep(content, filepath.Ext(file))
	}
	return err
}

// keep stores content under its hash, next to the standard library, with which it is pruned.
func (o *overlay) keep(content []byte, extension string) (file string, err error) {
	sum := sha256.Sum256(content)
	file = filepath.Join(filepath.Dir(o.job.library), "_ported", hex.EncodeToString(sum[:12])+extension)
	if _, err := os.Stat(file); err == nil {
		return file, nil
	}
	return file, writeOnce(file, content)
}

// write returns the file for go build -overlay.
func (o *overlay) write() (string, error) {
	if len(o.linked) > 0 {
		if err := o.replaceModules(); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(o)
	if err != nil {
		return "", err
	}
	return o.keep(text, ".json")
}

// replaceModules creates the symlinks, and makes the program's go.work or go.mod use them. Each replaces only the
// selected version, so the module graph stays the same.
func (o *overlay) replaceModules() error {
	file := cmp.Or(o.job.workspace(), o.job.goTest.ModFile, o.job.tools.Module)
	text, err := os.ReadFile(cmp.Or(o.Replace[file], file)) // it may have replaced other modules already
	if err != nil {
		return err
	}
	var syntax *modfile.FileSyntax
	var replace func(oldPath, oldVersion, newPath, newVersion string) error
	if o.job.workspace() != "" {
		work, err := modfile.ParseWork(file, text, nil)
		if err != nil {
			return err
		}
		syntax, replace = work.Syntax, work.AddReplace
	} else {
		main, err := modfile.Parse(file, text, nil)
		if err != nil {
			return err
		}
		syntax, replace = main.Syntax, main.AddReplace
	}
	for _, path := range slices.Sorted(maps.Keys(o.linked)) {
		m := o.linked[path]
		link, err := o.job.link(m.Dir)
		if err == nil {
			err = o.declare(m, link)
		}
		if err == nil {
			err = replace(path, m.Version, link, "")
		}
		if err != nil {
			return err
		}
	}
	syntax.Cleanup()
	return o.set(file, modfile.Format(syntax))
}

// declare gives a linked module a go.mod with the path by which it is required. An old module has none, and a fork may
// have its own path.
func (o *overlay) declare(m module, link string) error {
	text, _ := os.ReadFile(filepath.Join(m.Dir, "go.mod"))
	if modfile.ModulePath(text) == m.Path {
		return nil
	}
	file, err := modfile.ParseLax(m.GoMod, text, nil)
	if err == nil {
		err = file.AddModuleStmt(m.Path)
	}
	if err != nil {
		return err
	}
	return o.set(filepath.Join(link, "go.mod"), modfile.Format(file.Syntax))
}

// workspace returns the program's go.work, or "".
func (j *job) workspace() string {
	if j.tools.Workspace == "off" {
		return ""
	}
	return j.tools.Workspace
}

func (j *job) inModuleCache(dir string) bool {
	_, inside := within(j.tools.ModuleCache, dir)
	return inside
}

// linkLength is the padded length of each symlink's path. The go command embeds these paths in the program. With a
// fixed length, anonymous can overwrite them, and the program is the same wherever it is built.
const linkLength = 240

func (j *job) linkFolder() string {
	return filepath.Join(j.cache, "_modules") + string(os.PathSeparator)
}

// linkPath returns the path of the symlink to a folder.
func (j *job) linkPath(dir string) string {
	key := sha256.Sum256([]byte(dir))
	link := j.linkFolder() + hex.EncodeToString(key[:8])
	return link + strings.Repeat("_", max(linkLength-len(link), 0))
}

// link creates the symlink to a folder.
func (j *job) link(dir string) (string, error) {
	link := j.linkPath(dir)
	if old, err := os.Readlink(link); err == nil && old == dir {
		return link, nil
	}
	if err := os.MkdirAll(j.linkFolder(), 0o777); err != nil {
		return "", err
	}
	return link, renameio.Symlink(dir, link)
}

// buildID matches the build ID, which depends on the symlinks' paths.
var buildID = regexp.MustCompile(`Go build ID: "[^"]*"`)

// anonymous blanks the parts of a program that depend on where it was built.
func (j *job) anonymous(program []byte) []byte {
	clear(buildID.Find(program))
	blank := bytes.Repeat([]byte("_"), len(j.linkPath("")))
	for rest := program; ; {
		at := bytes.Index(rest, []byte(j.linkFolder()))
		if at < 0 {
			return program
		}
		rest = rest[at+copy(rest[at:], blank):]
	}
}
