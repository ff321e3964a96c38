package clients

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/version"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"muster/model/gocommand"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

// mainModule is the generated module.
type mainModule struct {
	file *modfile.File
	sums []byte
	// links maps the names of symbolic links to local modules. A program contains the paths in its replace directives,
	// so absolute ones would make it differ between computers.
	links map[string]string
	// muster is muster's module path, and adapter the adapter's import path.
	muster, adapter string
}

// newModule returns a copy of the module of the adapter in folder, which requires that module and muster's sources.
func newModule(ctx context.Context, folder, sources string) (*mainModule, error) {
	found, err := gocommand.Output(gocommand.New(ctx, folder, []string{gocommand.NoFlags}, "env", "GOMOD", "GOWORK"))
	if err != nil {
		return nil, err
	}
	goMod, goWork, _ := strings.Cut(found, "\n")
	if goMod == os.DevNull || goMod == "" {
		return nil, fmt.Errorf("%s is in no Go module; run `go mod init adapter` there", folder)
	}
	home := filepath.Dir(goMod)
	m := &mainModule{links: map[string]string{}}
	if m.file, err = readModule(home); err != nil {
		return nil, err
	}
	own := m.file.Module.Mod.Path
	within, err := filepath.Rel(home, folder)
	if err != nil {
		return nil, err
	}
	m.adapter = path.Join(own, filepath.ToSlash(within))
	m.file.DropToolchainStmt()
	err = errors.Join(m.file.AddModuleStmt(m.path()), m.replace(home, m.file.Replace))
	if goWork != "" && goWork != "off" {
		err = errors.Join(err, m.useWorkspace(goWork))
	}
	if err != nil {
		return nil, err
	}
	if _, err := m.use(home); err != nil {
		return nil, err
	}
	m.muster, err = m.use(sources) // last, so that the clients always match this muster
	return m, err
}

// path returns the module's path. Below the adapter's path, the program may import it even if it is internal.
func (m *mainModule) path() string { return m.adapter + "/musterclients" }

func readModule(folder string) (*modfile.File, error) {
	name := filepath.Join(folder, "go.mod")
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	file, err := modfile.Parse(name, text, nil)
	if err == nil && file.Module == nil {
		err = fmt.Errorf("%s has no module directive", name)
	}
	return file, err
}

// use requires the module in a folder, and returns its path.
func (m *mainModule) use(folder string) (string, error) {
	used, err := readModule(folder)
	if err != nil {
		return "", err
	}
	sums, err := os.ReadFile(filepath.Join(folder, "go.sum"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	m.sums, err = append(append(m.sums, sums...), '\n'), nil
	if used.Go != nil && (m.file.Go == nil || version.Compare("go"+used.Go.Version, "go"+m.file.Go.Version) > 0) {
		err = m.file.AddGoStmt(used.Go.Version)
	}
	name := used.Module.Mod.Path
	_, suffix, _ := module.SplitPathVersion(name)
	major := cmp.Or(module.PathMajorPrefix(suffix), "v0")
	return name, errors.Join(err, m.file.AddRequire(name, major+".0.0"),
		m.file.AddReplace(name, "", m.link(folder), ""))
}

// useWorkspace requires the modules of a go.work.
func (m *mainModule) useWorkspace(name string) error {
	text, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	work, err := modfile.ParseWork(name, text, nil)
	if err != nil {
		return err
	}
	for _, used := range work.Use {
		if _, err := m.use(from(filepath.Dir(name), used.Path)); err != nil {
			return err
		}
	}
	return m.replace(filepath.Dir(name), work.Replace)
}

// replace repeats the replace directives of a file in folder.
func (m *mainModule) replace(folder string, directives []*modfile.Replace) (err error) {
	for _, r := range directives {
		to := r.New
		if to.Version == "" {
			to.Path = m.link(from(folder, to.Path))
		}
		err = errors.Join(err, m.file.AddReplace(r.Old.Path, r.Old.Version, to.Path, to.Version))
	}
	return err
}

// from resolves a path that may be relative to folder.
func from(folder, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(folder, path)
}

// link returns a relative path that leads to a folder.
func (m *mainModule) link(folder string) string {
	name := fmt.Sprintf("_module%d", len(m.links))
	m.links[name] = folder
	return "./" + name
}

func (m *mainModule) text() []byte {
	m.file.Cleanup()
	return modfile.Format(m.file.Syntax)
}

// Old versions of genproto have packages that muster's gRPC takes from another module, and the go command refuses such
// imports as ambiguous. splitGenproto is a version without those packages.
const (
	genproto      = "google.golang.org/genproto"
	splitGenproto = "v0.0.0-20231016165738-49dd2c1f3d0b"
)

// resolve completes the go.mod and go.sum in a folder.
func resolve(ctx context.Context, folder string) error {
	edit := func(arguments ...string) (string, error) {
		variables := []string{"GOFLAGS=-mod=mod -buildvcs=false", "GOWORK=off"}
		return gocommand.Output(gocommand.New(ctx, folder, variables, arguments...))
	}
	_, err := edit("list", "-deps", "./"+workload)
	if err == nil {
		return nil
	}
	selected, listErr := edit("list", "-m", "-f", "{{.Version}}", genproto)
	if listErr != nil || semver.Compare(selected, splitGenproto) >= 0 {
		return err
	}
	if _, err = edit("mod", "edit", "-require", genproto+"@"+splitGenproto); err == nil {
		_, err = edit("list", "-deps", "./"+workload)
	}
	return err
}
