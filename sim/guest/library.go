package guest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/google/renameio/v2"
	"golang.org/x/mod/semver"

	"muster/sim/graft"
)

// libraryFiles are put into Go's standard library, in the folders of its packages (package graft).
//
//go:embed _library
var libraryFiles embed.FS

// releasesText is which releases of Go libraryFiles fit, as graft.Accepted has them. docs/go-releases.md says how it is
// made anew.
//
//go:embed releases.txt
var releasesText string

// onlyFaster are the packages in which ours change nothing but how long programs take. The others are what machines are
// made of.
var onlyFaster = []string{"internal/runtime/atomic/", "sync/atomic/"}

// libraryPrefix is what the names of the folders begin with that changed libraries are written to.
const libraryPrefix = "_library-"

// toolchain is the Go that builds guests.
type toolchain struct {
	Root    string `json:"GOROOT"`
	Version string `json:"GOVERSION"`
	named   string // the release that GOTOOLCHAIN has to name for it; empty: what the user has
	program string // its go command; empty: the user's
}

// outsideModuleCache gives a Go that was fetched another path. It lies in the module cache, of which go build replaces
// no files.
func (t toolchain) outsideModuleCache(cache string) (toolchain, error) {
	if !strings.Contains(filepath.ToSlash(t.Root), "/golang.org/toolchain@") {
		return t, nil
	}
	link := filepath.Join(cache, "_"+t.Version)
	if at, err := os.Readlink(link); err != nil || at != t.Root {
		err := os.MkdirAll(cache, 0o777)
		if err == nil {
			err = renameio.Symlink(t.Root, link) // in one step: another build may be using it
		}
		if err != nil {
			return t, fmt.Errorf("using the fetched %s: %w", t.Version, err)
		}
	}
	t.Root, t.program = link, filepath.Join(link, "bin", "go")
	return t, nil
}

// environment is that of a go command that belongs to the toolchain.
func (t toolchain) environment() []string {
	environment := append(os.Environ(), "GOFLAGS=", "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0")
	if t.program != "" {
		return append(environment, "GOROOT="+t.Root, "GOTOOLCHAIN=local")
	}
	if t.named != "" {
		environment = append(environment, "GOTOOLCHAIN="+t.named)
	}
	return environment
}

// findToolchain asks the go command which Go it uses in dir, or fetches the release that is named.
func findToolchain(ctx context.Context, dir, named string) (toolchain, error) {
	found := toolchain{named: named}
	command := exec.CommandContext(ctx, "go", "env", "-json", "GOROOT", "GOVERSION")
	command.Dir = dir
	command.Env = found.environment()
	out, err := output(command)
	if err != nil {
		return toolchain{}, err
	}
	if err := json.Unmarshal(out, &found); err != nil {
		return toolchain{}, fmt.Errorf("reading the answer of go env: %w", err)
	}
	return found, nil
}

// chooseToolchain finds a Go whose standard library ours fit, and returns it with its file for go build -overlay. If
// the user's does not, it fetches one that does, and says so.
func chooseToolchain(ctx context.Context, dir, cache string, plain bool, notes io.Writer) (toolchain, string, error) {
	own, err := findToolchain(ctx, dir, "")
	if err == nil {
		own, err = own.outsideModuleCache(cache)
	}
	if err != nil {
		return own, "", err
	}
	overlay, err := own.library(cache, plain)
	var other *otherLibrary
	if !errors.As(err, &other) {
		return own, overlay, err
	}
	releases := other.accepted.Releases()
	newest := slices.MaxFunc(releases, func(a, b string) int { return semver.Compare(semantic(a), semantic(b)) })
	fitting, fetchErr := findToolchain(ctx, dir, newest)
	if fetchErr == nil {
		fitting, fetchErr = fitting.outsideModuleCache(cache)
	}
	if fetchErr != nil {
		return own, "", fmt.Errorf("%w; and fetching %s failed: %w", err, newest, fetchErr)
	}
	sayOnce(notes, fmt.Sprintf("muster: %v: programs for simulated machines are built with %s", err, newest))
	overlay, err = fitting.library(cache, plain)
	return fitting, overlay, err
}

// semantic is a release of Go as package semver has it.
func semantic(release string) string { return "v" + strings.TrimPrefix(release, "go") }

var said sync.Map

// sayOnce writes a line, if it has not been written yet.
func sayOnce(to io.Writer, line string) {
	if _, before := said.LoadOrStore(line, true); !before {
		fmt.Fprintln(cmp.Or[io.Writer](to, os.Stderr), line)
	}
}

// otherLibrary is the error of a Go whose standard library is not as ours need it.
type otherLibrary struct {
	version  string
	changed  []string
	accepted graft.Accepted
}

func (o *otherLibrary) Error() string {
	few := o.changed[:min(len(o.changed), 3)]
	text := strings.Join(few, ", ")
	if more := len(o.changed) - len(few); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Sprintf("the standard library of %s differs from %s in %s", o.version, strings.Join(o.accepted.Releases(), " and "), text)
}

// graft puts our files into the standard library of this Go.
func (t toolchain) graft() (graft.Result, error) {
	ours, err := fs.Sub(libraryFiles, "_library")
	if err != nil {
		return graft.Result{}, err
	}
	scion := graft.Scion{Ours: ours, Systems: []string{"wasip1/wasm"}}
	made, err := scion.Into(filepath.Join(t.Root, "src"), t.minor())
	if err != nil {
		return made, fmt.Errorf("the standard library of %s: %w", t.Version, err)
	}
	return made, nil
}

// minor is the 27 of go1.27.5. A version under development counts as the latest that there is.
func (t toolchain) minor() int {
	_, after, _ := strings.Cut(t.Version, "go1.")
	digits := strings.IndexFunc(after+".", func(r rune) bool { return r < '0' || r > '9' })
	minor, _ := strconv.Atoi(after[:digits])
	return minor
}

// library puts the changed files of the standard library into the folder cache and returns the file for go build
// -overlay. With plain, it is without onlyFaster.
func (t toolchain) library(cache string, plain bool) (string, error) {
	key := sha256.New()
	fmt.Fprintln(key, t.Root, t.Version, releasesText)
	err := fs.WalkDir(libraryFiles, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		source, err := libraryFiles.ReadFile(name)
		fmt.Fprintln(key, name, len(source))
		key.Write(source)
		return err
	})
	if err != nil {
		return "", err
	}
	// The folder is named by what is in it, so that different builds of this package can share a cache, and so that the
	// go command does not take it for packages of the module that the cache lies in.
	folder := filepath.Join(cache, libraryPrefix+hex.EncodeToString(key.Sum(nil))[:16])
	list := filepath.Join(folder, "whole.json")
	if plain {
		list = filepath.Join(folder, "plain.json")
	}
	defer dropLibraries(cache, folder, time.Now())
	if _, err := os.Stat(list); err == nil {
		return list, nil
	}

	accepted, err := graft.ParseAccepted(releasesText)
	if err != nil {
		return "", fmt.Errorf("releases.txt: %w", err)
	}
	made, err := t.graft()
	if err != nil {
		return "", err
	}
	if changed := accepted.Changed(made.Touched); len(changed) > 0 {
		return "", &otherLibrary{t.Version, changed, accepted}
	}
	replace := map[string]string{}
	for name, source := range made.Files {
		if plain && slices.ContainsFunc(onlyFaster, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			continue
		}
		file := filepath.Join(folder, filepath.FromSlash(name))
		if err := writeOnce(file, source); err != nil {
			return "", err
		}
		replace[filepath.Join(t.Root, "src", filepath.FromSlash(name))] = file
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	return list, writeOnce(list, text)
}

// libraryLives is how long a changed library stays that no build used.
const libraryLives = 7 * 24 * time.Hour

// dropLibraries notes that a library is in use, and removes those in the same cache that have not been for long: each
// version of them has a folder of its own. What cannot be removed stays.
func dropLibraries(cache, inUse string, now time.Time) {
	_ = os.Chtimes(inUse, now, now)
	entries, _ := os.ReadDir(cache)
	for _, entry := range entries {
		info, err := entry.Info()
		stale := strings.HasPrefix(entry.Name(), libraryPrefix) || strings.HasPrefix(entry.Name(), "_overlay-")
		if err == nil && stale && now.Sub(info.ModTime()) > libraryLives {
			_ = os.RemoveAll(filepath.Join(cache, entry.Name()))
		}
	}
}

// writeOnce writes a file that others may be writing with the same content.
func writeOnce(file string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return fmt.Errorf("writing the standard library: %w", err)
	}
	if err := renameio.WriteFile(file, content, 0o644); err != nil {
		return fmt.Errorf("writing the standard library: %w", err)
	}
	return nil
}
