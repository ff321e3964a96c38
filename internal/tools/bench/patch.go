package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"muster/internal/host/revision"
)

// patchFolder is where the patches are, relative to the root of the repository.
const patchFolder = "internal/tools/patches"

// patchFile is the absolute path of a patch.
type patchFile string

// Name returns the name of the patch's file, without its extension.
func (p patchFile) Name() string { return strings.TrimSuffix(filepath.Base(string(p)), ".patch") }

// patchesIn returns the patches in a folder, sorted by name. It fails if there are none.
func patchesIn(folder string) (all []patchFile, _ error) {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return nil, err
	}
	files, err := os.ReadDir(folder)
	for _, file := range files {
		if filepath.Ext(file.Name()) == ".patch" {
			all = append(all, patchFile(filepath.Join(folder, file.Name())))
		}
	}
	if err == nil && len(all) == 0 {
		err = fmt.Errorf("%s has no files named *.patch", folder)
	}
	return all, err
}

// copyHead returns a new copy of HEAD below a folder, whose earlier content it removes.
func copyHead(ctx context.Context, folder string) (tree string, err error) {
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
func (p patchFile) While(tree string, do func() error) error {
	if err := p.apply(tree); err != nil {
		return err
	}
	return errors.Join(do(), p.apply(tree, "--reverse"))
}

func (p patchFile) apply(tree string, flags ...string) error {
	command := exec.Command("git", append(append([]string{"apply"}, flags...), string(p))...)
	// Below the root of another work tree, git would silently skip all files.
	command.Dir, command.Env = tree, append(os.Environ(), "GIT_DIR="+os.DevNull)
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("applying %s: %w\n%s", p, err, output)
	}
	return nil
}
