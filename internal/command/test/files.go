package test

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"muster/sim/clock"
	"muster/sim/disk"
)

// Source says where a package's files are.
type Source struct {
	// Root is the folder of its module on this computer. Module is what stack traces call that folder.
	Root, Module string
	// Dir is the package's folder relative to Root, with slashes.
	Dir string
	// Extra lists further folders of that kind that its tests need.
	Extra []string
	// Installed is true for Go itself and for a downloaded module. The go command has made their files read-only, and
	// the copies are not.
	Installed bool
}

// sources is the folder of the machine below which modules are.
const sources = "/src"

// onMachine returns the machine's path of a file in the module.
func (s Source) onMachine(name string) string { return path.Join(sources, s.Module, name) }

const (
	// maxBytes limits a package's folder with its testdata. Simulated disks are held in memory.
	maxBytes = 1 << 30
	// Other files are copied up to these limits, because each run copies the disk's tables.
	spareBytes, spareFiles = 32 << 20, 1000
)

// copier copies the files of a module to a disk.
type copier struct {
	Source
	to   *disk.Disk
	seen map[string]bool
	// While spare is set, files that exceed the limits or cannot be read are left out.
	spare        bool
	bytes, files int64
	// locatesItself is true if some code derives a path from the name of its source file.
	locatesItself bool
	// modes holds the permissions of what has been copied, by its name in the module.
	modes map[string]fs.FileMode
}

// copyTo copies the package's folder and testdata, and then the rest of the module from near to far, as far as it fits.
func (s Source) copyTo(to *disk.Disk) error {
	c := &copier{Source: s, to: to, seen: map[string]bool{}, modes: map[string]fs.FileMode{}}
	for i, dir := range slices.Concat([]string{s.Dir, path.Join(s.Dir, "testdata")}, s.Extra) {
		if err := c.folder(dir, i > 0, nil); err != nil && !os.IsNotExist(err) {
			return fmt.Errorf("copying the package's files to the machine: %w", err)
		}
	}
	above := []string{s.Dir}
	for dir := s.Dir; dir != "."; above = append(above, dir) {
		dir = path.Dir(dir)
	}
	c.spare, c.bytes, c.files = true, 0, 0
	for _, dir := range above {
		_, _ = c.folder(dir, false, nil), c.folder(path.Join(dir, "testdata"), true, nil)
	}
	for _, dir := range above {
		_ = c.folder(dir, true, nil)
	}
	if first, _, _ := strings.Cut(s.Module, "/"); c.locatesItself && first != "" {
		// Guests are built with -trimpath, so such a path is relative and starts with the module's path.
		to.Symlink(path.Join(sources, first), disk.Root, s.onMachine(path.Join(s.Dir, first)), 0)
	}
	c.setModes()
	to.SyncAllNames()
	return nil
}

// setModes gives the copies the permissions of their originals.
func (c *copier) setModes() {
	for _, name := range slices.Sorted(maps.Keys(c.modes)) {
		mode := c.modes[name]
		if c.Installed {
			mode |= 0o200
		}
		if copied, failed := c.to.StatPath(disk.Root, c.onMachine(name), true); failed == disk.OK {
			c.to.Chmod(copied.Inode, disk.FileMode(mode), clock.Epoch.UnixNano())
		}
	}
}

// folder copies the files of a folder and, with deep, its subfolders. parents are the folders that led to it.
func (c *copier) folder(dir string, deep bool, parents []fs.FileInfo) error {
	entries, err := os.ReadDir(filepath.Join(c.Root, dir))
	if err != nil {
		return err
	}
	for at, name := range c.onMachine(dir) + "/" {
		if name == '/' && at > 0 {
			c.to.Mkdir(disk.Root, c.onMachine(dir)[:at], clock.Epoch.UnixNano()) // it may exist
		}
	}
	if info, err := os.Stat(filepath.Join(c.Root, dir)); err == nil {
		c.modes[dir] = info.Mode().Perm()
	}
	for _, entry := range entries {
		if c.spare && c.files >= spareFiles {
			break
		}
		if err := c.entry(path.Join(dir, entry.Name()), deep, parents); err != nil && !c.spare {
			return err
		}
	}
	return nil
}

// entry copies a file, a link or, with deep, a folder. A link that leaves the module is replaced by its target.
func (c *copier) entry(name string, deep bool, parents []fs.FileInfo) error {
	file := filepath.Join(c.Root, name)
	info, err := os.Stat(file)
	if target, notLink := os.Readlink(file); notLink == nil {
		// The folder testdata is copied before its target would be.
		inside := !filepath.IsAbs(target) && filepath.IsLocal(path.Join(path.Dir(name), target)) &&
			path.Base(name) != "testdata"
		if inside || err != nil || c.spare {
			c.to.Symlink(target, disk.Root, c.onMachine(name), 0) // it may exist
			return nil
		}
	}
	switch {
	case err != nil || c.seen[name]:
		return err
	case info.Mode().IsRegular():
		c.seen[name] = true
		return c.file(name, info)
	case !deep || !info.IsDir() || c.spare && (info.Name()[0] == '.' || info.Name() == "vendor"),
		slices.ContainsFunc(parents, func(parent fs.FileInfo) bool { return os.SameFile(parent, info) }):
		return nil
	}
	c.seen[name] = true
	c.files++
	return c.folder(name, true, append(parents, info))
}

func (c *copier) file(name string, info fs.FileInfo) error {
	if total := c.bytes + info.Size(); total > maxBytes || c.spare && total > spareBytes {
		return fmt.Errorf("with %s, the package's folder and testdata exceed the limit of 1 GiB", name)
	}
	content, err := os.ReadFile(filepath.Join(c.Root, name))
	c.modes[name] = info.Mode().Perm()
	if os.IsPermission(err) {
		c.modes[name] &^= 0o400 // it may belong to another user; on the machine, it is the test's
	} else if err != nil {
		return err
	}
	c.bytes, c.files = c.bytes+info.Size(), c.files+1
	if path.Ext(name) == ".go" && bytes.Contains(content, []byte("runtime.Caller(0)")) {
		c.locatesItself = true
	}
	if failed := c.to.WriteFile(c.onMachine(name), content, clock.Epoch.UnixNano()); failed != disk.OK {
		return fmt.Errorf("writing %s: error %d", name, failed)
	}
	return nil
}
