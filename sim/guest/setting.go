package guest

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// setting is what the go command consults before it reads any package: its own files, its configuration, and the go.mod
// and go.work files of the folder that it runs in.
type setting struct {
	root string // the installation whose go command is in PATH
	sum  string // empty if the setting is unknown
}

// settingOf returns the setting of a folder. named is as for findToolchain.
func settingOf(dir, named string) setting {
	program, err := exec.LookPath("go")
	if err == nil {
		program, err = filepath.EvalSymlinks(program)
	}
	root := filepath.Dir(filepath.Dir(program))
	if err != nil || !isFolder(dir) || !isFolder(filepath.Join(root, "pkg", "tool")) {
		return setting{} // a wrapper, such as a version manager's, may choose a Go by any rule
	}
	f := newFingerprint(time.Now())
	f.stamp(program)
	f.read(filepath.Join(root, "go.env"))
	if configuration, err := os.UserConfigDir(); err == nil {
		f.read(filepath.Join(configuration, "go", "env"))
	}
	f.read(os.Getenv("GOENV"))
	f.read(os.Getenv("GOWORK"))
	command := exec.Cmd{Env: toolchain{named: named}.environment(dir)}
	for _, variable := range slices.Sorted(slices.Values(command.Environ())) { // without overridden variables
		if name, _, _ := strings.Cut(variable, "="); affectsBuilds(name) {
			fmt.Fprintf(f, "%q\n", variable)
		}
	}
	for below := ""; dir != below; below, dir = dir, filepath.Dir(dir) {
		fmt.Fprintln(f, isTempRoot(dir))
		f.read(filepath.Join(dir, "go.mod"))
		f.read(filepath.Join(dir, "go.work"))
	}
	return setting{root, f.sum()}
}

// pinnedWorkspace returns the value for GOWORK that a file .muster-gowork in dir or above it holds, or "". The file has
// "off" or a path relative to itself. muster writes it into the copy of a git revision, to which neither the user's
// GOWORK nor a go.work above the cache applies.
func pinnedWorkspace(dir string) string {
	dir, _ = filepath.Abs(dir) // without a working directory, the go command fails too
	for below := ""; dir != below; below, dir = dir, filepath.Dir(dir) {
		switch value, err := os.ReadFile(filepath.Join(dir, ".muster-gowork")); {
		case string(value) == "off":
			return "off"
		case err == nil:
			return filepath.Join(dir, string(value))
		}
	}
	return ""
}

// isTempRoot reports whether a folder is that for temporary files, where the go command ignores a go.mod. Nothing else
// about TMPDIR affects a build, and each muster process has its own.
func isTempRoot(dir string) bool {
	folder, err := os.Stat(dir)
	temp, tempErr := os.Stat(os.TempDir())
	return err == nil && tempErr == nil && os.SameFile(folder, temp)
}

// affectsBuilds reports whether an environment variable may change what the go command builds.
func affectsBuilds(name string) bool {
	switch name {
	case "GOCOVERDIR", "GOGC", "GOMAXPROCS", "GOMEMLIMIT", "GOTRACEBACK":
		return false
	case "HOME": // the default GOPATH is there
		return true
	}
	return strings.HasPrefix(name, "GO")
}

// leadsTo returns a hash that stays the same as long as the go command chooses this toolchain, or "" if that cannot be
// known without asking it.
func (s setting) leadsTo(t toolchain) string {
	if s.sum == "" || !t.fetched() && stampOf(t.Root) != stampOf(s.root) {
		return ""
	}
	f := newFingerprint(time.Now())
	preferred, _ := exec.LookPath(t.Version) // to one that is fetched
	fmt.Fprintln(f, s.sum, preferred)
	f.stamp(filepath.Join(t.Root, "bin", "go"))
	f.read(filepath.Join(t.Root, "VERSION"))
	f.read(t.Workspace)
	return f.sum()
}

// recallToolchain is like findToolchain, but runs the go command only if the setting has changed since the last call.
func recallToolchain(ctx context.Context, dir, cache, named string) (toolchain, error) {
	var last struct {
		Tools toolchain
		Sum   string
	}
	key := sha256.Sum256([]byte(dir + "\n" + named))
	file, now := filepath.Join(cache, fmt.Sprintf("go-%x.env", key[:8])), settingOf(dir, named)
	if readJSON(file, &last) && last.Sum != "" && last.Sum == now.leadsTo(last.Tools) {
		last.Tools.named, last.Tools.setting = named, now
		return last.Tools, nil
	}
	found, err := findToolchain(ctx, dir, named)
	if err != nil {
		return found, err
	}
	if last.Tools, last.Sum = found, now.leadsTo(found); last.Sum != "" && settingOf(dir, named) == now {
		found.setting = now
		_ = writeJSON(file, last) // it only saves the next call a run of the go command
	}
	return found, nil
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// readJSON reports whether a file of the cache exists and is intact.
func readJSON(file string, into any) bool {
	text, err := os.ReadFile(file)
	return err == nil && json.Unmarshal(text, into) == nil
}

func writeJSON(file string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return writeOnce(file, text)
}
