// Package revision copies a revision of a git repository into a cache. It writes nothing to the repository or its work
// tree, and runs no hooks.
package revision

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/modfile"
)

// Revision is a commit of the repository that contains some folder.
type Revision struct {
	Commit string
	// top is the root of the work tree, and prefix the path of the folder within it.
	top, prefix string
}

// Find resolves a name, such as main or HEAD~2, in the repository that contains a folder.
func Find(ctx context.Context, folder, name string) (r Revision, err error) {
	place, err := git(ctx, folder, "", "rev-parse", "--is-shallow-repository", "--show-toplevel", "--show-prefix")
	if err != nil {
		return r, fmt.Errorf("cannot read the git repository of %s: %w", folder, err)
	}
	shallow, place, _ := strings.Cut(place, "\n")
	r.top, r.prefix, _ = strings.Cut(place, "\n")
	r.Commit, err = git(ctx, folder, "", "rev-parse", "--verify", "--end-of-options", name+"^{commit}")
	switch {
	case err == nil && !strings.HasPrefix(r.Commit, "^"), ctx.Err() != nil:
		return r, ctx.Err()
	case shallow == "true":
		return r, fmt.Errorf("%s is a shallow clone that lacks the revision %q; fetch it, or run git fetch --unshallow",
			r.top, name)
	}
	return r, fmt.Errorf("the repository %s has no revision %q; name one commit, branch or tag", r.top, name)
}

// keptFor is how long a copy stays in the cache after its last use.
const keptFor = 3 * 24 * time.Hour

// Copy returns the folder that was given to Find, as it was in the revision. The whole tree is copied below cache,
// unless it is there already. Several processes may share the cache.
func (r Revision) Copy(ctx context.Context, cache string) (string, error) {
	present, err := submodules(ctx, r.top, r.Commit)
	if err != nil {
		return "", fmt.Errorf("copying the revision %.12s: %w", r.Commit, err)
	}
	// The copy's go.mod may refer to the neighbours of the work tree, and it has only the initialized submodules.
	key := strings.Join(append(present, r.top), "\x00")
	entry := filepath.Join(cache, fmt.Sprintf("%.12s-%.4x", r.Commit, sha256.Sum256([]byte(key))))
	if now := time.Now(); os.Chtimes(entry, now, now) != nil {
		if err := r.create(ctx, cache, entry); err != nil {
			return "", fmt.Errorf("copying the revision %.12s: %w", r.Commit, err)
		}
	}
	folder := filepath.Join(entry, filepath.Base(r.top), r.prefix)
	if _, err := os.Stat(folder); err != nil {
		return "", fmt.Errorf("the revision %.12s has no folder %s", r.Commit, r.prefix)
	}
	return folder, nil
}

// submodules returns the folders of a commit's initialized submodules, and of theirs.
func submodules(ctx context.Context, top, commit string) (folders []string, _ error) {
	files, err := git(ctx, top, "", "ls-tree", "-r", "-d", "-z", commit)
	if err != nil {
		return nil, err
	}
	for file := range strings.SplitSeq(files, "\x00") {
		about, name, _ := strings.Cut(file, "\t")
		if folder := filepath.Join(top, name); strings.HasPrefix(about, submoduleMode) && initialized(folder) {
			nested, err := submodules(ctx, folder, strings.Fields(about)[2])
			if err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
			folders = append(append(folders, folder), nested...)
		}
	}
	return folders, nil
}

// submoduleMode is the file mode of a submodule in git's listings.
const submoduleMode = "160000"

func initialized(submodule string) bool {
	_, err := os.Stat(filepath.Join(submodule, ".git"))
	return err == nil
}

// create makes an entry of the cache appear at once, and removes the expired ones.
func (r Revision) create(ctx context.Context, cache, entry string) error {
	if err := os.MkdirAll(cache, 0o777); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(cache, "partial-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	others, _ := os.ReadDir(cache) // a cache that cannot be pruned still works
	for _, other := range others {
		if info, err := other.Info(); err == nil && time.Since(info.ModTime()) > keptFor {
			_ = os.Rename(filepath.Join(cache, other.Name()), filepath.Join(scratch, other.Name()))
		}
	}
	// A main package in the root is named after its folder, so the copy keeps that name.
	made := filepath.Join(scratch, "entry")
	err = checkOut(ctx, r.top, r.Commit, filepath.Join(made, filepath.Base(r.top)), filepath.Join(scratch, "index"))
	if err != nil {
		return err
	}
	if err := os.Rename(made, entry); !errors.Is(err, os.ErrExist) { // another process may have been faster
		return err
	}
	return nil
}

// checkOut writes the files of a commit and of its initialized submodules to a folder, through a scratch index. Unlike
// git archive, it includes the files that are marked export-ignore.
func checkOut(ctx context.Context, top, commit, to, index string) (err error) {
	var files string
	for _, arguments := range [][]string{
		{"read-tree", "--no-recurse-submodules", commit}, {"checkout-index", "--all", "--prefix=" + to + "/"},
		{"ls-files", "--stage", "-z"},
	} {
		if files, err = git(ctx, top, index, arguments...); err != nil {
			return err
		}
	}
	for file := range strings.SplitSeq(files, "\x00") {
		about, name, _ := strings.Cut(file, "\t")
		switch original := filepath.Join(top, name); {
		case strings.HasPrefix(about, submoduleMode):
			if initialized(original) {
				err = checkOut(ctx, original, strings.Fields(about)[1], filepath.Join(to, name), index)
			}
		case strings.HasPrefix(about, "100") && filepath.Base(name) == "go.mod":
			err = anchorReplacements(top, to, name)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// anchorReplacements edits a copied go.mod whose replace directives lead out of the repository, so that they name the
// same folders as in the work tree.
func anchorReplacements(top, to, name string) error {
	path := filepath.Join(to, name)
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	file, err := modfile.Parse(name, content, nil)
	if err != nil {
		return nil // the go command reports it, if the build needs this module
	}
	for _, r := range file.Replace {
		target := filepath.Join(filepath.Dir(name), r.New.Path)
		if r.New.Version == "" && !filepath.IsAbs(r.New.Path) && !filepath.IsLocal(target) {
			if err := file.AddReplace(r.Old.Path, r.Old.Version, filepath.Join(top, target), ""); err != nil {
				return err
			}
			content = modfile.Format(file.Syntax)
		}
	}
	return os.WriteFile(path, content, 0o666)
}

// git runs a git command in a folder and returns its output. index, if not empty, replaces the repository's index file.
func git(ctx context.Context, folder, index string, arguments ...string) (string, error) {
	command := exec.CommandContext(ctx, "git", append([]string{
		"-C", folder, "-c", "core.splitIndex=false", "-c", "core.sparseCheckout=false", "-c", "core.fsmonitor=false",
		"-c", "core.hooksPath=" + os.DevNull,
	}, arguments...)...)
	// Within a hook, these name the hook's repository, and make git take any folder for its root.
	command.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "GIT_DIR=") || strings.HasPrefix(variable, "GIT_WORK_TREE=")
	})
	if index != "" {
		command.Env = append(command.Env, "GIT_INDEX_FILE="+index)
	}
	output, err := command.Output()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok && len(failed.Stderr) > 0 {
		err = fmt.Errorf("git %s: %s", arguments[0], strings.TrimSpace(string(failed.Stderr)))
	}
	return strings.TrimSuffix(string(output), "\n"), err
}
