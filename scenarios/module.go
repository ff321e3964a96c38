package scenarios

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"muster/model/cache"
	"muster/model/gocommand"
)

// ModuleRoot returns the tree that holds muster's programs. It looks for this module's go.mod in from and its parents.
// Then it tries the tree installed with this program (see Packed), that of UseInstalled, and the sources that this
// program was built from, which may be in Go's module cache.
func ModuleRoot(from string) (string, error) {
	program, _ := os.Executable() // without it, there is no packed tree
	installed, _ := installedTree.Load().(string)
	return moduleRoot(from, treeOf(program), installed, OwnSources())
}

func moduleRoot(from string, others ...string) (string, error) {
	start, err := filepath.Abs(from)
	if err != nil {
		return "", fmt.Errorf("source tree: %w", err)
	}
	for folder := start; ; folder = filepath.Dir(folder) {
		ours, err := gocommand.IsOwnModule(folder)
		if err != nil {
			return "", fmt.Errorf("source tree: %w", err)
		}
		if ours && !onlyNode(folder) {
			return folder, nil
		}
		if folder == filepath.Dir(folder) {
			break
		}
	}
	for _, folder := range others {
		if ours, err := gocommand.IsOwnModule(folder); err == nil && ours && folder != "" {
			return folder, nil
		}
	}
	return "", fmt.Errorf("source tree: cannot build the programs: %s is not inside the module %s, and the sources "+
		"of this executable are gone; run muster in its source tree, or install all files from make install or "+
		"make dist",
		start, gocommand.OwnModule())
}

// onlyNode reports whether a tree has the node without the clients, as a user's copy of the node does.
func onlyNode(root string) bool {
	_, noNode := os.Stat(filepath.Join(root, "cmd", "registry"))
	_, noClients := os.Stat(filepath.Join(root, "cmd", "workload"))
	return noNode == nil && noClients != nil
}

// OwnSources returns the source tree that this program was built from, or "" if it is gone.
func OwnSources() string {
	_, file, _, _ := runtime.Caller(0)
	root := cmp.Or(gocommand.Checkout, filepath.Dir(filepath.Dir(filepath.FromSlash(file))))
	if ours, err := gocommand.IsOwnModule(root); err != nil || !ours || !filepath.IsAbs(root) {
		return "" // moved away, or the program was built with -trimpath outside make
	}
	return root
}

// treeOf returns ../lib/muster relative to a program, where make install and make dist put their output.
func treeOf(program string) string {
	program, err := filepath.EvalSymlinks(program)
	if err != nil {
		return ""
	}
	return filepath.Join(filepath.Dir(filepath.Dir(program)), "lib", "muster")
}

// Packed reports whether the tree at root holds prebuilt programs instead of sources.
func Packed(root string) bool {
	_, err := os.Stat(filepath.Join(root, "cmd"))
	return errors.Is(err, fs.ErrNotExist)
}

// building serializes BuildProgram. Concurrent builds would each compile and link what they share.
var building = make(chan struct{}, 1)

// BuildProgram builds the main package pack of the tree at root into a native executable, with the compiler's flags
// of the running program. For a packed tree it does nothing.
func BuildProgram(ctx context.Context, root, pack, file string, flags ...string) error {
	if Packed(root) {
		return nil
	}
	into, err := filepath.Abs(file)
	if err != nil {
		return fmt.Errorf("build %s: %w", filepath.Base(file), err)
	}
	select {
	case building <- struct{}{}:
		defer func() { <-building }()
	case <-ctx.Done():
		return fmt.Errorf("build %s: %w", filepath.Base(file), ctx.Err())
	}
	arguments := slices.Concat([]string{"build"}, flags, []string{"-o", into, pack})
	build := gocommand.New(ctx, root, gocommand.OwnEnvironment(), arguments...)
	if err := gocommand.Build(ctx, filepath.Base(file), build); err != nil {
		return fmt.Errorf("build %s: %w", filepath.Base(file), err)
	}
	return nil
}

// BuildFolder returns the folder for the programs of a source tree. Only a program that make has built in that tree
// writes to it. All others use a folder in the user's cache.
func BuildFolder(root string) (string, error) {
	tree, err := os.Stat(root)
	if err != nil {
		return "", fmt.Errorf("source tree: %w", err)
	}
	folder := filepath.Join(root, "build")
	if Packed(root) {
		return folder, nil
	}
	if checkout, err := os.Stat(gocommand.Checkout); err == nil && os.SameFile(tree, checkout) {
		cache.PruneGuests(folder)
		return folder, nil
	}
	return cache.Path("build", fmt.Sprintf("%x", sha256.Sum256([]byte(root)))[:16])
}
