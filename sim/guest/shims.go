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

// shimFiles are grafted into dependencies that do not build for wasip1. Each file explains why it is needed.
//
//go:embed _shims
var shimFiles embed.FS

// shimmed lists the modules that have shims.
var shimmed = []string{
	"github.com/boltdb/bolt", "github.com/hashicorp/go-sockaddr", "github.com/sirupsen/logrus",
	"github.com/zeromicro/go-zero", "go.etcd.io/bbolt", "go.etcd.io/etcd/client/pkg/v3", "golang.org/x/sys",
}

// lacking matches the compile errors that a shim may fix: a missing name or package.
var lacking = regexp.MustCompile("undefined|" + excluded)

// replacements are the files that redirect a build to grafted sources.
type replacements struct {
	overlay string // for go build -overlay
	modfile string // for go build -modfile; empty: its own
	links   []string
}

// linkLength is the padded length of each symlink's path. The go command embeds these paths in the program. With a
// fixed length, anonymous can overwrite them, and the program is the same wherever it is built.
const linkLength = 240

// buildID matches the build ID, which depends on the symlinks' paths.
var buildID = regexp.MustCompile(`Go build ID: "[^"]*"`)

// anonymous blanks the parts of a program that depend on where it was built.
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

// compileWithShims compiles a program, and retries with shims if that fails. The generated go.mod is kept, so that the
// next build skips the first attempt.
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
	if errors.Is(err, errNoShims) { // the program has dropped those dependencies since its last build
		os.Remove(stem + ".mod")
		with = replacements{overlay: library}
	} else if err != nil {
		return nil, with, fmt.Errorf("applying shims to its dependencies: %w", err)
	}
	content, err := compile(ctx, o, tools, dir, cache, with, file)
	if err != nil {
		os.Remove(with.modfile)
	}
	return content, with, err
}

// errNoShims means that no shim applies to a program.
var errNoShims = errors.New("no shim applies to its dependencies")

// shim grafts shimFiles into the dependencies of the module in dir. It writes an overlay file that extends library, a
// go.mod and a go.sum, all named after stem.
//
// go build -overlay refuses to replace files in the module cache. The go.mod therefore replaces each such dependency
// with a symlink to its folder.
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

// findShimmed returns the folder of each dependency that has shims, and the path of the program's go.mod.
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
	workspace, err := ask("env", "GOWORK")
	if err != nil || workspace != "" && workspace != "off" || main == os.DevNull || main == "" {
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

// shimModule creates a symlink to the module folder at, and adds the module's grafted files to replace.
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
		made.Files["go.mod"] = []byte("module " + path + "\n") // a replacement module must have one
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
