package guest

import (
	"bytes"
	"context"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/google/renameio/v2"
	"golang.org/x/mod/modfile"

	"muster/sim/graft"
)

// shimFiles are put into dependencies of programs that cannot be built without them, in the folders of their modules
// and packages (package graft). Each says why it is there.
//
//go:embed _shims
var shimFiles embed.FS

// shimmed are the modules that shimFiles has something for.
var shimmed = []string{
	"github.com/boltdb/bolt", "github.com/sirupsen/logrus", "go.etcd.io/bbolt", "go.etcd.io/etcd/client/pkg/v3",
	"golang.org/x/sys",
}

// lacking matches the compiler's complaints that a shim may answer: a name or a whole package is missing.
var lacking = regexp.MustCompile(`undefined|build constraints exclude all Go files`)

// replacements are what a program is built with in the place of what it has.
type replacements struct {
	overlay string // for go build -overlay
	modfile string // for go build -modfile; empty: its own
	links   []string
}

// linkLength is how long the path of each link is. The go command writes them into the program, which is to be the
// same wherever it is built; so they are as long everywhere, and anonymous puts others in their place.
const linkLength = 240

// buildID is a hash over everything that went into a program, the paths of links too.
var buildID = regexp.MustCompile(`Go build ID: "[^"]*"`)

// anonymous takes out of a program what differs by where it was built.
func (r replacements) anonymous(program []byte) []byte {
	if len(r.links) == 0 {
		return program
	}
	clear(buildID.Find(program))
	for _, link := range r.links {
		program = bytes.ReplaceAll(program, []byte(link), bytes.Repeat([]byte("_"), len(link)))
	}
	return program
}

// compileWithShims compiles a program, with shims if it cannot be without. Then their go.mod file stays, which tells
// it the next time.
func compileWithShims(
	ctx context.Context, o Options, tools toolchain, dir, cache, library, stem, file string,
) ([]byte, replacements, error) {
	with := replacements{overlay: library}
	if _, err := os.Stat(stem + ".mod"); err != nil {
		content, err := compile(ctx, o, tools, dir, cache, with, file)
		if err == nil || !lacking.MatchString(err.Error()) {
			return content, with, err
		}
		if _, _, none := tools.findShimmed(ctx, dir); none != nil {
			return nil, with, err
		}
	}
	with, err := tools.shim(ctx, dir, cache, library, stem)
	if err != nil {
		return nil, with, fmt.Errorf("putting shims into its dependencies: %w", err)
	}
	content, err := compile(ctx, o, tools, dir, cache, with, file)
	if err != nil {
		os.Remove(with.modfile)
	}
	return content, with, err
}

// errNoShims is the error of a program that has none of the dependencies that there are shims for.
var errNoShims = errors.New("there is nothing to put into its dependencies")

// shim puts shimFiles into the dependencies of the module in dir. Its files are named by stem. They go with the file
// for go build -overlay that has the standard library.
//
// The module cache is no place in which go build replaces files. So each dependency is replaced by a link to where it
// lies, by a go.mod file of ours beside the program's.
func (t toolchain) shim(ctx context.Context, dir, cache, library, stem string) (replacements, error) {
	found, main, err := t.findShimmed(ctx, dir)
	if err != nil {
		return replacements{}, err
	}
	text, err := os.ReadFile(library)
	if err != nil {
		return replacements{}, err
	}
	var overlay struct{ Replace map[string]string }
	if err := json.Unmarshal(text, &overlay); err != nil {
		return replacements{}, err
	}
	text, err = os.ReadFile(main)
	if err != nil {
		return replacements{}, err
	}
	module, err := modfile.Parse(main, text, nil)
	if err != nil {
		return replacements{}, err
	}
	made := replacements{modfile: stem + ".mod", overlay: stem + ".json"}
	for _, path := range shimmed {
		at, used := found[path]
		if !used {
			continue
		}
		link, err := t.shimModule(cache, path, at, overlay.Replace)
		if err != nil {
			return replacements{}, fmt.Errorf("%s: %w", path, err)
		}
		made.links = append(made.links, link)
		if err := module.DropReplace(path, ""); err != nil {
			return replacements{}, err
		}
		if err := module.AddReplace(path, "", link, ""); err != nil {
			return replacements{}, err
		}
	}
	module.Cleanup()
	text, err = module.Format()
	if err == nil {
		err = renameio.WriteFile(made.modfile, text, 0o644)
	}
	if err != nil {
		return replacements{}, err
	}
	sums, err := os.ReadFile(filepath.Join(filepath.Dir(main), "go.sum"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return replacements{}, err
	}
	if err := renameio.WriteFile(stem+".sum", sums, 0o644); err != nil {
		return replacements{}, err
	}
	text, err = json.Marshal(overlay)
	if err != nil {
		return replacements{}, err
	}
	return made, renameio.WriteFile(made.overlay, text, 0o644)
}

// findShimmed finds where the dependencies lie that there are shims for, and the program's go.mod.
func (t toolchain) findShimmed(ctx context.Context, dir string) (found map[string]string, main string, err error) {
	ask := func(arguments ...string) (string, error) {
		command := exec.CommandContext(ctx, "go", arguments...)
		command.Dir = dir
		command.Env = append(t.environment(), "PWD="+dir)
		out, err := output(command)
		return string(bytes.TrimSpace(out)), err
	}
	if main, err = ask("env", "GOMOD"); err != nil {
		return nil, "", err
	}
	if workspace, err := ask("env", "GOWORK"); err != nil || workspace != "" && workspace != "off" || main == os.DevNull || main == "" {
		return nil, "", errors.Join(errNoShims, err) // the go command has no -modfile in a workspace
	}
	list, err := ask(append([]string{"list", "-mod=readonly", "-e", "-m", "-f", "{{.Path}} {{.Dir}}"}, shimmed...)...)
	if err != nil {
		return nil, "", err
	}
	found = map[string]string{}
	for line := range strings.Lines(list) {
		if path, at, _ := strings.Cut(strings.TrimSpace(line), " "); at != "" {
			found[path] = at
		}
	}
	if len(found) == 0 {
		return nil, "", errNoShims
	}
	return found, main, nil
}

// shimModule makes a link to where a module lies, and notes in replace which files it has with ours in it.
func (t toolchain) shimModule(cache, path, at string, replace map[string]string) (link string, err error) {
	ours, err := fs.Sub(shimFiles, "_shims/"+path)
	if err != nil {
		return "", err
	}
	made, err := graft.Scion{Ours: ours, Systems: []string{"wasip1/wasm"}}.Into(at, t.minor())
	if err != nil {
		return "", err
	}
	folder := filepath.Join(cache, "_shims")
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return "", err
	}
	key := sha256.Sum256([]byte(at))
	link = filepath.Join(folder, hex.EncodeToString(key[:8]))
	link += strings.Repeat("_", max(linkLength-len(link), 0))
	if old, err := os.Readlink(link); err != nil || old != at {
		if err := renameio.Symlink(at, link); err != nil {
			return "", err
		}
	}
	if _, err := os.Stat(filepath.Join(at, "go.mod")); errors.Is(err, fs.ErrNotExist) {
		made.Files["go.mod"] = []byte("module " + path + "\n") // what replaces a module must have one
	}
	for name, source := range made.Files {
		sum := sha256.Sum256(source)
		file := filepath.Join(folder, hex.EncodeToString(sum[:8])+filepath.Ext(name))
		if err := writeOnce(file, source); err != nil {
			return "", err
		}
		replace[filepath.Join(link, filepath.FromSlash(name))] = file
	}
	return link, nil
}
