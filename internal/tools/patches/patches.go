// Package patches applies changes of muster's node to a copy of the repository, for measuring what muster notices.
//
// Its folders hold the changes, as the output of git diff after some comment lines:
//
//	bugs         bugs from public reports, on which the search was not tuned
//	regressions  bugs on which the search and the comparison were tuned
//	harmless     changes that alter the schedule of runs, but not what clients can expect
//	neutral      edits that change no logic, written without knowledge of the simulator
//	unseen       bugs and refactorings, written without knowledge of muster, on which the comparison was not tuned
package patches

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

// Folder is where the patches are, relative to the root of the repository.
const Folder = "internal/tools/patches"

// Patch is the absolute path of a patch.
type Patch string

// Name returns the name of the patch's file, without its extension.
func (p Patch) Name() string { return strings.TrimSuffix(filepath.Base(string(p)), ".patch") }

// In returns the patches in a folder, sorted by name. It fails if there are none.
func In(folder string) (all []Patch, _ error) {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return nil, err
	}
	files, err := os.ReadDir(folder)
	for _, file := range files {
		if filepath.Ext(file.Name()) == ".patch" {
			all = append(all, Patch(filepath.Join(folder, file.Name())))
		}
	}
	if err == nil && len(all) == 0 {
		err = fmt.Errorf("%s has no files named *.patch", folder)
	}
	return all, err
}

// Copy returns a new copy of HEAD below a folder, whose earlier content it removes.
func Copy(ctx context.Context, folder string) (tree string, err error) {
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
func (p Patch) While(tree string, do func() error) error {
	if err := p.apply(tree); err != nil {
		return err
	}
	return errors.Join(do(), p.apply(tree, "--reverse"))
}

func (p Patch) apply(tree string, flags ...string) error {
	command := exec.Command("git", append(append([]string{"apply"}, flags...), string(p))...)
	// Below the root of another work tree, git would silently skip all files.
	command.Dir, command.Env = tree, append(os.Environ(), "GIT_DIR="+os.DevNull)
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("applying %s: %w\n%s", p, err, output)
	}
	return nil
}
