package revision

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// checkOut writes the files of the revision, and of those of its submodules whose commits are at hand. index is a
// scratch file.
func (c *copied) checkOut(ctx context.Context, index string) error {
	folders, err := gitFolders(ctx, repository{tree: c.top})
	if err != nil {
		return err
	}
	return c.checkOutTree(ctx, repository{tree: c.top, objects: folders[0]}, c.Commit, index)
}

// gitFolders returns a repository's git folder, and the one that it shares with its other work trees.
func gitFolders(ctx context.Context, r repository) ([]string, error) {
	found, err := r.git(ctx, "rev-parse", "--absolute-git-dir", "--git-common-dir")
	own, common, _ := strings.Cut(found, "\n")
	return []string{own, beside(physical(r.tree), common)}, err
}

// beside returns the absolute form of a path that may be relative to a folder.
func beside(folder, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(folder, path)
}

// submoduleMode is the file mode of a submodule in git's listings.
const submoduleMode = "160000"

// checkOutTree writes a commit to the place of original.tree. With the copy as its work tree, git applies the commit's
// own attributes. Unlike git archive, it includes the files that are marked export-ignore.
func (c *copied) checkOutTree(ctx context.Context, original repository, commit, index string) error {
	c.trees = append(c.trees, original)
	to := repository{tree: c.at(original.tree), objects: original.objects, index: index}
	if err := os.MkdirAll(to.tree, 0o777); err != nil {
		return err
	}
	_, err := to.git(ctx, "read-tree", "--no-recurse-submodules", commit)
	if err == nil {
		// A filter may be a script of the commit, which was not there yet. If it is optional, git only warns.
		said, failed := to.command(ctx, "checkout-index", "--all").CombinedOutput()
		if failed != nil || len(said) > 0 {
			_, err = to.git(ctx, "checkout-index", "--all", "--force")
		}
	}
	if err != nil {
		return c.explain(ctx, original, commit, err)
	}
	files, err := to.git(ctx, "ls-files", "--stage", "-z")
	if err != nil {
		return err
	}
	for file := range strings.SplitSeq(files, "\x00") {
		if about, path, _ := strings.Cut(file, "\t"); strings.HasPrefix(about, submoduleMode) {
			if err := c.checkOutSubmodule(ctx, original, path, strings.Fields(about)[1], index); err != nil {
				return fmt.Errorf("%s: %w", path, err)
			}
		}
	}
	return nil
}

// explain replaces the error of a checkout with advice, if a partial clone lacks some of the commit's objects.
func (c *copied) explain(ctx context.Context, original repository, commit string, failure error) error {
	to := repository{tree: c.at(original.tree), objects: original.objects}
	objects, _ := to.git(ctx, "rev-list", "--objects", "--no-walk", "--missing=print", commit)
	empty, err := to.git(ctx, "hash-object", "-t", "tree", os.DevNull)
	if err != nil || !strings.Contains(objects, "\n?") {
		return failure
	}
	// A comparison with the empty tree reads every file, and fetches them together.
	return fmt.Errorf("the partial clone lacks some of its files; to fetch them, run\n\t%s",
		c.forUser(original).line("diff", "--shortstat", empty, commit))
}

// forUser returns the simplest way to name a repository in advice. Its work tree need not exist.
func (c *copied) forUser(r repository) repository {
	if exists(filepath.Join(r.tree, ".git")) {
		return repository{tree: r.tree}
	}
	return repository{tree: c.top, objects: r.objects}
}

// checkOutSubmodule copies a submodule from any repository that has its commit. If none has, it records what would
// help, since the build may not need the submodule.
func (c *copied) checkOutSubmodule(ctx context.Context, super repository, path, commit, index string) error {
	folder := filepath.Join(super.tree, path)
	clones, err := c.clonesOf(ctx, super, path)
	if err != nil {
		return err
	}
	// The action fetches a submodule that has no clone into its superproject.
	for _, objects := range append(clones, super.objects) {
		if _, err := (repository{tree: c.root, objects: objects}).git(ctx, "cat-file", "-e", commit); err == nil {
			return c.checkOutTree(ctx, repository{tree: folder, objects: objects}, commit, index)
		}
	}
	current := repository{tree: super.tree}
	switch listed, _ := current.git(ctx, "ls-files", "--stage", "--", ":(literal)"+path); {
	case len(clones) > 0:
		clone := c.forUser(repository{tree: folder, objects: clones[0]})
		c.absent[folder] = "run\n\t" + clone.line("fetch", "origin", commit)
	case strings.HasPrefix(listed, submoduleMode):
		c.absent[folder] = "run\n\t" + current.line("submodule", "update", "--init", "--recursive", "--", path)
	default:
		c.absent[folder] = c.ByHand()
	}
	return nil
}

// clonesOf returns the git folders of a submodule. Git keeps them by name, even after the submodule has been moved or
// removed.
func (c *copied) clonesOf(ctx context.Context, super repository, path string) (clones []string, _ error) {
	if folder := filepath.Join(super.tree, path); exists(filepath.Join(folder, ".git")) {
		if found, err := gitFolders(ctx, repository{tree: folder}); err == nil {
			clones = found[:1]
		}
	}
	to := repository{tree: c.at(super.tree), objects: super.objects}
	folders, err := gitFolders(ctx, to)
	paths, _ := to.git(ctx, "config", "-z", "--file", ".gitmodules", "--get-regexp", `^submodule\..*\.path$`)
	for entry := range strings.SplitSeq(paths, "\x00") {
		key, value, _ := strings.Cut(entry, "\n")
		name := strings.TrimSuffix(strings.TrimPrefix(key, "submodule."), ".path")
		for _, folder := range folders {
			if clone := filepath.Join(folder, "modules", name); value == path && exists(clone) {
				clones = append(clones, clone)
			}
		}
	}
	return clones, err
}

// absentAt returns the submodule that has a path but could not be copied, or "".
func (c *copied) absentAt(path string) string {
	for submodule := range c.absent {
		if within(submodule, path) {
			return submodule
		}
	}
	return ""
}

// lacks returns the error for a submodule that could not be copied.
func (c *copied) lacks(submodule string) error {
	return fmt.Errorf("the revision %.12s has a commit of the submodule %s that is not on this computer; %s",
		c.Commit, submodule, c.absent[submodule])
}

// tracks reports whether the index of the work tree, or of the submodule there, has a file or something in a folder.
func tracks(ctx context.Context, path string) bool {
	listed, _ := repository{tree: filepath.Dir(path)}.git(ctx, "ls-files", "--", ":(literal)"+filepath.Base(path))
	return listed != ""
}

// ignored returns those of the work tree's paths that the revision's own rules ignore, unless they are tracked now.
func (c *copied) ignored(ctx context.Context, paths []string) (found []string) {
	paths = slices.Clone(paths)
	for _, tree := range slices.Backward(c.trees) {
		var input strings.Builder
		paths = slices.DeleteFunc(paths, func(path string) bool {
			rest, ok := strings.CutPrefix(path, tree.tree+"/")
			if ok {
				input.WriteString("./" + rest + "\x00")
			}
			return ok
		})
		if input.Len() == 0 {
			continue
		}
		to := repository{tree: c.at(tree.tree), objects: tree.objects}
		command := to.command(ctx, "check-ignore", "--no-index", "--stdin", "-z")
		command.Stdin = strings.NewReader(input.String())
		matches, _ := command.Output() // it fails if nothing matches
		for match := range strings.SplitSeq(string(matches), "\x00") {
			if path := filepath.Join(tree.tree, match); match != "" && !tracks(ctx, path) {
				found = append(found, path)
			}
		}
	}
	return found
}
