package revision

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// copied is a copy of a revision. Below its root, everything has the path that it has on this computer:
//
//	root/.muster-gowork      selects the go.work for package guest
//	root/home/ada/go.work    a copy, if the build uses it
//	root/home/ada/shop/      the revision of the work tree /home/ada/shop
//	root/home/ada/library    a link to /home/ada/library, if the revision refers to it
//
// So relative paths keep their meaning. All paths in its fields are those of the originals.
type copied struct {
	Revision
	root string
	// trees holds the work tree and the submodules that were copied, each after its superproject.
	trees []repository
	// absent holds the advice for each submodule that could not be copied.
	absent map[string]string
	// shared holds the folders that are links to the originals.
	shared []string
	// workspace is the go.work of the folder's build, or empty. borrowed is set if it is not the revision's.
	workspace string
	borrowed  bool
}

// at returns the place of an absolute path in the copy.
func (c *copied) at(path string) string { return filepath.Join(c.root, path) }

// folder returns the original of the folder that was given to Find.
func (r Revision) folder() string { return filepath.Join(r.top, r.prefix) }

// ErrNoFolder is the error for a revision that lacks the folder that was given to Find.
var ErrNoFolder = errors.New("has no folder")

// Copy returns the folder that was given to Find, as it was in the revision. The whole tree is copied below cache,
// which several processes may share. To build a program there, use Base instead.
func (r Revision) Copy(ctx context.Context, cache string) (string, error) {
	c, err := r.copy(ctx, cache)
	if err != nil {
		return "", err
	}
	return c.at(r.folder()), nil
}

func (r Revision) copy(ctx context.Context, cache string) (*copied, error) {
	c := &copied{Revision: r, absent: map[string]string{}}
	if err := c.create(ctx, cache); err != nil {
		return nil, fmt.Errorf("copying the revision %.12s: %w", r.Commit, errors.Join(ctx.Err(), err))
	}
	if submodule := c.absentAt(r.folder()); submodule != "" {
		return nil, c.lacks(submodule)
	}
	if _, err := os.Stat(c.at(r.folder())); err != nil {
		return nil, fmt.Errorf("the revision %.12s %w %s/", r.Commit, ErrNoFolder, r.prefix)
	}
	return c, nil
}

// create makes an entry of the cache appear at once. A copy depends on much besides its commit, such as git's
// configuration. So it is made each time and named after its content, and an earlier one with that name keeps its
// builds.
func (c *copied) create(ctx context.Context, cache string) error {
	cache, err := filepath.Abs(cache)
	if err == nil {
		err = os.MkdirAll(cache, 0o777)
	}
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(cache, "partial-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	c.root = filepath.Join(scratch, "entry")
	if err := c.checkOut(ctx, filepath.Join(scratch, "index")); err != nil {
		return err
	}
	if err := c.redirect(ctx); err != nil {
		return err
	}
	sum, err := hashTree(c.root)
	if err != nil {
		return err
	}
	entry, now := filepath.Join(cache, fmt.Sprintf("%.12s-%.6x", c.Commit, sum)), time.Now()
	if err := os.Rename(c.root, entry); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	c.root = entry
	return os.Chtimes(entry, now, now)
}

// hashTree hashes the names, contents and link targets below a folder.
func hashTree(root string) ([]byte, error) {
	all, buffer := sha256.New(), make([]byte, 64<<10)
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target, _ := os.Readlink(path) // empty unless it is a link
		fmt.Fprintf(all, "%q %v %q\n", path[len(root):], entry.Type(), target)
		if !entry.Type().IsRegular() {
			return nil
		}
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		defer file.Close()
		size, err := io.CopyBuffer(all, struct{ io.Reader }{file}, buffer) // File.WriteTo would allocate another
		fmt.Fprintln(all, size)
		return err
	})
	return all.Sum(nil), err
}
