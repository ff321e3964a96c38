package fakeclock

import (
	"bytes"
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/renameio/v2"

	"muster/model/cache"
	"muster/model/gocommand"
)

// addedSource is the file that the runtime gets.
//
//go:embed runtime.go.txt
var addedSource []byte

// redirections make the runtime read both clocks through addedSource.
var redirections = []struct{ file, from, to string }{
	{"time_nofake.go", "return nanotime1()", "return musterNanotime()"},
	{"time.go", "return time_now()", "return musterNow()"},
}

// toolchain is the Go that runs a build.
type toolchain struct {
	Root        string `json:"GOROOT"`
	Version     string `json:"GOVERSION"`
	ModuleCache string `json:"GOMODCACHE"`
}

// Build is like gocommand.Build, but the program takes its time from the clock of [ForGo] if it has that clock's
// environment. The first such build compiles all packages again, because they depend on the runtime.
func Build(ctx context.Context, name string, build *exec.Cmd) error {
	query := gocommand.New(ctx, build.Dir, nil, "env", "-json", "GOROOT", "GOVERSION", "GOMODCACHE")
	query.Env = build.Environ()
	printed, err := gocommand.Output(query)
	if err != nil {
		return err
	}
	var tools toolchain
	if err := json.Unmarshal([]byte(printed), &tools); err != nil {
		return fmt.Errorf("parsing the output of go env: %w", err)
	}
	key := sha256.Sum256(fmt.Append(nil, tools, redirections, string(addedSource)))
	folder, err := cache.Path("clock", fmt.Sprintf("%x", key[:8]))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return err
	}
	// An overlay must not replace files in the module cache, where a fetched toolchain is stored.
	if strings.HasPrefix(tools.Root, tools.ModuleCache+string(filepath.Separator)) {
		link := filepath.Join(folder, "root")
		if err := renameio.Symlink(tools.Root, link); err != nil {
			return err
		}
		tools.Root = link
		build.Path = filepath.Join(link, "bin", "go")
		build.Env = append(build.Environ(), "GOROOT="+link, "GOTOOLCHAIN=local")
	}
	overlay, err := tools.writeOverlay(folder)
	if err != nil {
		return fmt.Errorf("preparing the runtime of %s for clock faults: %w", tools.Version, err)
	}
	build.Args = slices.Insert(build.Args, 2, "-overlay="+overlay)
	return gocommand.Build(ctx, name, build)
}

// writeOverlay writes the changed files of the runtime into a folder, and returns the file for go build -overlay.
func (t toolchain) writeOverlay(folder string) (string, error) {
	runtime := filepath.Join(t.Root, "src", "runtime")
	sources := map[string][]byte{"muster_clock.go": addedSource}
	for _, r := range redirections {
		source, err := os.ReadFile(filepath.Join(runtime, r.file))
		if err != nil {
			return "", err
		}
		if n := bytes.Count(source, []byte(r.from)); n != 1 {
			return "", fmt.Errorf("runtime/%s must contain %q once, but does %d times; set GOTOOLCHAIN to the release "+
				"in muster's go.mod, or use muster simulate", r.file, r.from, n)
		}
		sources[r.file] = bytes.Replace(source, []byte(r.from), []byte(r.to), 1)
	}
	replace := map[string]string{}
	for name, source := range sources {
		replacement := filepath.Join(folder, name+".txt")
		replace[filepath.Join(runtime, name)] = replacement
		if err := renameio.WriteFile(replacement, source, 0o644); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(struct{ Replace map[string]string }{replace})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(folder, "overlay.json")
	return overlay, renameio.WriteFile(overlay, text, 0o644)
}
