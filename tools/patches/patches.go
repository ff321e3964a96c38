// Package patches applies the patches in its subfolders to a copy of the repository. README.md describes the batches.
package patches

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"muster/internal/runner/revision"
)

// Folder is where the batches are, relative to the root of the repository.
const Folder = "tools/patches"

// File is the absolute path of a patch.
type File string

// Name returns the name of the patch's file, without its extension.
func (p File) Name() string { return strings.TrimSuffix(filepath.Base(string(p)), ".patch") }

// In returns the patches in a folder, sorted by name. It fails if there are none.
func In(folder string) (all []File, _ error) {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return nil, err
	}
	files, err := os.ReadDir(folder)
	for _, file := range files {
		if filepath.Ext(file.Name()) == ".patch" {
			all = append(all, File(filepath.Join(folder, file.Name())))
		}
	}
	if err == nil && len(all) == 0 {
		err = fmt.Errorf("%s has no files named *.patch", folder)
	}
	return all, err
}

// CopyHead returns a new copy of HEAD below a folder, whose earlier content it removes.
func CopyHead(ctx context.Context, folder string) (tree string, err error) {
	head, err := revision.Find(ctx, ".", "HEAD")
	if err == nil {
		err = os.RemoveAll(folder)
	}
	if err != nil {
		return "", err
	}
	return head.Copy(ctx, folder)
}

// While applies the patch to a tree, calls do, and restores the tree.
func (p File) While(tree string, do func() error) error {
	if err := p.apply(tree); err != nil {
		return err
	}
	return errors.Join(do(), p.apply(tree, "--reverse"))
}

func (p File) apply(tree string, flags ...string) error {
	command := exec.Command("git", append(append([]string{"apply"}, flags...), string(p))...)
	// Below the root of another work tree, git would silently skip all files.
	command.Dir, command.Env = tree, append(os.Environ(), "GIT_DIR="+os.DevNull)
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("applying %s: %w\n%s", p, err, output)
	}
	return nil
}
