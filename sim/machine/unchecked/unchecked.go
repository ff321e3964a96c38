package unchecked

import (
	"context"
	"crypto/sha256"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/renameio/v2"
	"golang.org/x/mod/modfile"

	"muster/model/gocommand"
	"muster/sim/graft"
)

const wazeroPath = "github.com/tetratelabs/wazero"

// wazeroFiles are grafted into the packages of wazero (see package graft).
//
//go:embed _wazero
var wazeroFiles embed.FS

// releasesText is the graft.Accepted table of the wazero releases that wazeroFiles fit. To update it, run
// go test -run TestWazeroReleases -accept v1.12.0,…
//
//go:embed releases.txt
var releasesText string

// tags holds the build tags: ours, and the one that makes gonum link only its SVG backend.
const tags = "unchecked,minimal"

// Prepare sets up a module for building without bounds checks, and returns the flags to pass to the go command in the
// module's folder. The module may be this one or one that requires it. Prepare writes the patched wazero to the folder
// into, with fast.mod and fast.sum: copies of the module's go.mod and go.sum that use it. Several processes may call it
// at once.
func Prepare(ctx context.Context, module, into string) (flags []string, err error) {
	flags, err = prepare(ctx, module, into)
	if err != nil {
		return nil, fmt.Errorf("preparing wazero without bounds checks: %w", err)
	}
	return flags, nil
}

func prepare(ctx context.Context, module, into string) ([]string, error) {
	into, err := filepath.Abs(into)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(into, 0o755); err != nil {
		return nil, err
	}
	original, version, err := findWazero(ctx, module)
	if err != nil {
		return nil, err
	}
	// The folder is named after its content, so that a running build never loses its files.
	revision, err := revisionOf(version)
	if err != nil {
		return nil, err
	}
	wazero := filepath.Join(into, "wazero-"+revision)
	if _, err := os.Stat(wazero); err != nil {
		if err := makeWazero(original, version, revision, wazero); err != nil {
			return nil, err
		}
	}
	modFile := filepath.Join(into, "fast.mod")
	return []string{"-tags=" + tags, "-modfile=" + modFile}, writeModFile(ctx, module, modFile, wazero)
}

// revisionOf returns a name that identifies the wazero version and the patch.
func revisionOf(version string) (string, error) {
	sum := sha256.New()
	err := fs.WalkDir(wazeroFiles, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		source, err := wazeroFiles.ReadFile(name)
		fmt.Fprintln(sum, name, len(source))
		sum.Write(source)
		return err
	})
	return fmt.Sprintf("%s-%x", version, sum.Sum(nil)[:4]), err
}

func makeWazero(original, version, revision, target string) error {
	accepted, err := graft.ParseAccepted(releasesText)
	if err != nil {
		return fmt.Errorf("releases.txt: %w", err)
	}
	made, err := graftWazero(original)
	if err != nil {
		return err
	}
	if changed := accepted.Changed(made.Touched); len(changed) > 0 {
		return fmt.Errorf("wazero %s differs from %s in %s: require a supported release",
			version, strings.Join(accepted.Releases(), " and "), strings.Join(changed, ", "))
	}
	made.Files["experimental/unchecked_revision.go"] = fmt.Appendf(nil, `package experimental

// UncheckedRevision distinguishes this wazero from others that generate different code.
const UncheckedRevision = %q
`, revision)

	work, err := os.MkdirTemp(filepath.Dir(target), "new-wazero-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	if err := copySources(work, original); err != nil {
		return fmt.Errorf("copying %s: %w", original, err)
	}
	for name, source := range made.Files {
		if err := os.WriteFile(filepath.Join(work, filepath.FromSlash(name)), source, 0o644); err != nil {
			return err
		}
	}
	err = os.Rename(work, target)
	if _, made := os.Stat(target); made == nil {
		return nil // perhaps by another process
	}
	return err
}

// graftWazero applies wazeroFiles to the wazero in a folder.
func graftWazero(original string) (graft.Result, error) {
	ours, err := fs.Sub(wazeroFiles, "_wazero")
	if err != nil {
		return graft.Result{}, err
	}
	systems := []string{"linux/amd64", "linux/arm64", "darwin/amd64", "darwin/arm64", "windows/amd64"}
	return graft.Scion{Ours: ours, Systems: systems, Tags: []string{"unchecked"}}.Into(original, 0)
}

// findWazero returns the folder of the wazero that the module in dir requires, and its version.
func findWazero(ctx context.Context, dir string) (folder, version string, err error) {
	version, err = run(ctx, dir, "list", "-m", "-f", "{{.Version}}", wazeroPath)
	if err != nil {
		return "", "", err
	}
	folder, err = download(ctx, dir, version)
	return folder, version, err
}

// download returns the folder of a version of wazero, which is downloaded if it is not there yet.
func download(ctx context.Context, dir, version string) (string, error) {
	out, err := run(ctx, dir, "mod", "download", "-json", wazeroPath+"@"+version)
	if err != nil {
		return "", err
	}
	var module struct{ Dir string }
	return module.Dir, json.Unmarshal([]byte(out), &module)
}

// copySources copies the files that a build needs, without tests and test data.
func copySources(to, from string) error {
	return filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		relative, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		target := filepath.Join(to, relative)
		name := entry.Name()
		switch {
		case entry.IsDir() && (name == "testdata" || name == "examples"):
			return filepath.SkipDir
		case entry.IsDir():
			return os.MkdirAll(target, 0o755)
		case strings.HasSuffix(name, "_test.go"):
			return nil
		case strings.HasSuffix(name, ".go"), strings.HasSuffix(name, ".s"),
			name == "go.mod", name == "LICENSE", name == "NOTICE":
			content, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			return os.WriteFile(target, content, 0o644)
		}
		return nil
	})
}

// writeModFile writes copies of the go.mod and go.sum in dir that use the given wazero.
func writeModFile(ctx context.Context, dir, modFile, wazero string) error {
	sums, err := os.ReadFile(filepath.Join(dir, "go.sum"))
	if err != nil {
		return err
	}
	requirements, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	if err != nil {
		return err
	}
	parsed, err := modfile.Parse("go.mod", requirements, nil)
	if err != nil {
		return err
	}
	if err := parsed.AddReplace(wazeroPath, "", wazero, ""); err != nil {
		return err
	}
	if requirements, err = parsed.Format(); err != nil {
		return err
	}
	if err := renameio.WriteFile(strings.TrimSuffix(modFile, ".mod")+".sum", sums, 0o644); err != nil {
		return err
	}
	return renameio.WriteFile(modFile, requirements, 0o644)
}

// run runs the go command in dir. It must read go.mod, not the fast.mod that GOFLAGS may name.
func run(ctx context.Context, dir string, arguments ...string) (string, error) {
	return gocommand.Output(gocommand.New(ctx, dir, []string{"GOFLAGS="}, arguments...))
}
