// Package revision copies a revision of a git repository into a cache, such that the go command builds there what it
// would build if the work tree were switched to that revision. It writes nothing to the repository or its work tree,
// fetches nothing into it, and runs no hooks.
package revision

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"muster/model/run"
)

// Revision is a commit of the repository that contains some folder.
type Revision struct {
	Commit string
	// top is the root of the work tree, spelled as in the folder's path: the go command does not resolve symbolic links
	// before it follows "..". prefix is the path of the folder within it.
	top, prefix string
}

// Find resolves a name, such as main or HEAD~2, in the repository that contains a folder. The work tree need not have
// the folder. If it is in a submodule and the working directory is in the superproject, the superproject comes first.
func Find(ctx context.Context, folder, name string) (r Revision, err error) {
	if folder, err = filepath.Abs(folder); err != nil {
		return r, err
	}
	existing := folder
	for !exists(existing) {
		existing = filepath.Dir(existing)
	}
	found, err := repository{tree: existing}.git(ctx,
		"rev-parse", "--show-toplevel", "--show-superproject-working-tree")
	if err != nil {
		return r, fmt.Errorf("cannot read the git repository of %s: %w", folder, err)
	}
	top, super, _ := strings.Cut(found, "\n")
	rest, _ := enter(top, folder)
	r.top, r.prefix = top, rest
	if spelled := strings.TrimSuffix(folder, "/"+rest); physical(spelled) == top {
		r.top = spelled
	}
	var outerErr error
	if here := physical("."); super != "" && within(outermost(ctx, super), here) && !within(top, here) {
		var outer Revision
		if outer, outerErr = Find(ctx, filepath.Dir(r.top), name); outerErr == nil {
			outer.prefix = filepath.Join(outer.prefix, filepath.Base(r.top), r.prefix)
			return outer, nil
		}
	}
	r.Commit, err = repository{tree: top}.git(ctx, "rev-parse", "--verify", "--end-of-options", name+"^{commit}")
	switch {
	case err == nil && !strings.HasPrefix(r.Commit, "^"), ctx.Err() != nil:
		return r, ctx.Err()
	case outerErr != nil:
		return r, outerErr
	}
	return r, r.unknown(ctx, name)
}

// outermost returns the root of the last of a work tree's superprojects, or its own.
func outermost(ctx context.Context, top string) string {
	if super, _ := (repository{tree: top}).git(ctx, "rev-parse", "--show-superproject-working-tree"); super != "" {
		return outermost(ctx, super)
	}
	return top
}

var fullHash = regexp.MustCompile(`^[0-9a-f]{40,64}$`)

// unknown returns the error for a name that the repository cannot resolve.
func (r Revision) unknown(ctx context.Context, name string) error {
	repo := repository{tree: r.top}
	if _, err := repo.git(ctx, "rev-parse", "--verify", "--end-of-options", "refs/remotes/origin/"+name); err == nil {
		return fmt.Errorf("the repository %s has no revision %q; name origin/%[2]s", r.top, name)
	}
	if shallow, _ := repo.git(ctx, "rev-parse", "--is-shallow-repository"); shallow != "true" {
		return fmt.Errorf("the repository %s has no revision %q; name one commit, branch or tag", r.top, name)
	}
	fetch := []string{"fetch", "--depth=1", "origin", name + ":" + name}
	switch branch, remote := strings.CutPrefix(name, "origin/"); {
	case fullHash.MatchString(name):
		fetch[3] = name
	case strings.ContainsAny(name, "~^@") || strings.Trim(name, "0123456789abcdef") == "":
		fetch = []string{"fetch", "--unshallow"}
	case remote:
		fetch[3] = branch + ":refs/remotes/" + name
	}
	return fmt.Errorf("%s is a shallow clone that lacks the revision %q; run\n\t%s", r.top, name, repo.line(fetch...))
}

// ByHand returns advice on how to prepare a base that a copy cannot provide.
func (r Revision) ByHand() string {
	other := fmt.Sprintf("%s-%.8s", physical(r.top), r.Commit)
	return fmt.Sprintf("make a second checkout with\n\t%s && %s\ngenerate there what the build needs, and use "+
		"--against %s", repository{tree: r.top}.line("worktree", "add", "--detach", other, r.Commit),
		repository{tree: other}.line("submodule", "update", "--init", "--recursive"), run.CommandLine(other))
}

// enter returns a path relative to a folder, if it leads there. It follows symbolic links only until it has arrived,
// because a revision may have other links in that folder.
func enter(folder, path string) (rest string, ok bool) {
	if parent := filepath.Dir(path); parent != path {
		if rest, ok := enter(folder, parent); ok {
			return filepath.Join(rest, filepath.Base(path)), true
		}
	}
	wanted, _ := os.Stat(folder)
	if info, err := os.Stat(path); err == nil && os.SameFile(info, wanted) { // the file system may ignore case
		return ".", true
	}
	rest, err := filepath.Rel(folder, physical(path))
	return rest, err == nil && filepath.IsLocal(rest)
}

// physical returns an absolute path without symbolic links, as far as it exists.
func physical(path string) string {
	path, _ = filepath.Abs(path) // without a working directory, nothing is within it
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	return path
}

// within reports whether a path is spelled as that of a folder, or of something below it.
func within(folder, path string) bool {
	rest, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(rest)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// SameRepository reports whether two revisions were found in the same work tree.
func (r Revision) SameRepository(other Revision) bool { return physical(r.top) == physical(other.top) }
