package revision

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
)

// Edits are the paths of the files and submodules in which a work tree differs from its last commit.
type Edits []string

// Uncommitted returns the edits in the repository that contains a folder, including new files that git does not ignore.
func Uncommitted(ctx context.Context, folder string) (edits Edits, _ error) {
	top, err := repository{tree: folder}.git(ctx, "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, err
	}
	status, err := repository{tree: top}.git(ctx,
		"--no-optional-locks", "status", "--porcelain", "-z", "--no-renames", "--untracked-files=all")
	for line := range strings.SplitSeq(status, "\x00") {
		if len(line) > len("XY ") {
			edits = append(edits, filepath.Join(top, line[len("XY "):]))
		}
	}
	return edits, err
}

// Touch reports whether an edit changes one of a program's sources. A folder stands for its Go files, except tests.
func (e Edits) Touch(sources []string) bool {
	isSource, holdsSource := map[string]bool{}, map[string]bool{}
	for _, path := range sources {
		path = physical(path)
		for isSource[path] = true; !holdsSource[path]; path = filepath.Dir(path) {
			holdsSource[path] = true
		}
	}
	return slices.ContainsFunc(e, func(path string) bool {
		isCode := filepath.Ext(path) == ".go" && !strings.HasSuffix(path, "_test.go")
		inPackage := isCode && isSource[filepath.Dir(path)]
		return inPackage || holdsSource[path]
	})
}
