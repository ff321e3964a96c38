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
	// Optional files are copied up to these limits, because each run copies the disk's tables.
	maxOptionalBytes, maxOptionalFiles = 32 << 20, 1000
)

// copier copies the files of a module to a disk.
type copier struct {
	Source
	to   *disk.Disk
	seen map[string]bool
	// While optional is set, files that exceed the limits or cannot be read are left out.
	optional     bool
	bytes, files int64
	// locatesItself is true if some code derives a path from the name of its source file.
	locatesItself bool
	// modes holds the permissions of what has been copied, by its name in the module.
	modes map[string]fs.FileMode
}

// copyTo copies the package's folder and testdata, and then the rest of the module from near to far, as far as it fits.
func (s Source) copyTo(to *disk.Disk) error {
	c := &copier{Source: s, to: to, seen: map[string]bool{}, modes: map[string]fs.FileMode{}}
	if err := c.copyRequired(); err != nil {
		return fmt.Errorf("copying the package's files to the machine: %w", err)
	}
	c.copyOptional()
	if first, _, _ := strings.Cut(s.Module, "/"); c.locatesItself && first != "" {
		// Guests are built with -trimpath, so such a path is relative and starts with the module's path.
		to.Symlink(path.Join(sources, first), disk.Root, s.onMachine(path.Join(s.Dir, first)), 0)
	}
	c.setModes()
	to.SyncAllNames()
	return nil
}

// The values of the parameter recursive.
const filesOnly, withSubfolders = false, true

// copyRequired copies the package's files, and its testdata and extra folders if they exist.
func (c *copier) copyRequired() error {
	for i, dir := range slices.Concat([]string{c.Dir, path.Join(c.Dir, "testdata")}, c.Extra) {
		recursive := i > 0 // the package's own subfolders are other packages
		if err := c.folder(dir, recursive, nil); err != nil && !os.IsNotExist(err) {
			return err
		}
	}
	return nil
}

// copyOptional copies the files and testdata of the folders above the package, and then their other subfolders. It
// ignores errors, because most tests need none of this.
func (c *copier) copyOptional() {
	c.optional, c.bytes, c.files = true, 0, 0
	upToRoot := []string{c.Dir}
	for dir := c.Dir; dir != "."; {
		dir = path.Dir(dir)
		upToRoot = append(upToRoot, dir)
	}
	for _, dir := range upToRoot {
		_ = c.folder(dir, filesOnly, nil)
		_ = c.folder(path.Join(dir, "testdata"), withSubfolders, nil)
	}
	for _, dir := range upToRoot {
		_ = c.folder(dir, withSubfolders, nil)
	}
}

// setModes gives the copies the permissions of their originals.
func (c *copier) setModes() {
	for _, name := range slices.Sorted(maps.Keys(c.modes)) {
		mode := c.modes[name]
		if c.Installed {
			mode |= 0o200
		}
		if copied, errno := c.to.StatPath(disk.Root, c.onMachine(name), true); errno == disk.OK {
			c.to.Chmod(copied.Inode, disk.FileMode(mode), clock.Epoch.UnixNano())
		}
	}
}

// folder copies the files of a folder and, if recursive, its subfolders. parents are the folders that led to it.
func (c *copier) folder(dir string, recursive bool, parents []fs.FileInfo) error {
	entries, err := os.ReadDir(filepath.Join(c.Root, dir))
	if err != nil {
		return err
	}
	made := "/"
	for name := range strings.SplitSeq(c.onMachine(dir)[1:], "/") {
		made = path.Join(made, name)
		c.to.Mkdir(disk.Root, made, clock.Epoch.UnixNano()) // it may exist
	}
	if info, err := os.Stat(filepath.Join(c.Root, dir)); err == nil {
		c.modes[dir] = info.Mode().Perm()
	}
	for _, entry := range entries {
		if c.optional && c.files >= maxOptionalFiles {
			break
		}
		if err := c.entry(path.Join(dir, entry.Name()), recursive, parents); err != nil && !c.optional {
			return err
		}
	}
	return nil
}

// entry copies a file, a link or, if recursive, a folder. A required link that leaves the module is replaced by its
// target.
func (c *copier) entry(name string, recursive bool, parents []fs.FileInfo) error {
	file := filepath.Join(c.Root, name)
	info, statErr := os.Stat(file)
	if target, err := os.Readlink(file); err == nil {
		inModule := !filepath.IsAbs(target) && filepath.IsLocal(path.Join(path.Dir(name), target))
		dangling := statErr != nil
		// A link named testdata is replaced too, because its target is only optional.
		if c.optional || dangling || inModule && path.Base(name) != "testdata" {
			c.to.Symlink(target, disk.Root, c.onMachine(name), 0) // it may exist
			return nil
		}
	}
	if statErr != nil || c.seen[name] {
		return statErr
	}
	if info.Mode().IsRegular() {
		c.seen[name] = true
		return c.file(name, info)
	}
	unwanted := c.optional && (info.Name()[0] == '.' || info.Name() == "vendor")
	cycle := slices.ContainsFunc(parents, func(parent fs.FileInfo) bool { return os.SameFile(parent, info) })
	if !recursive || !info.IsDir() || unwanted || cycle {
		return nil
	}
	c.seen[name] = true
	c.files++
	return c.folder(name, withSubfolders, append(parents, info))
}

func (c *copier) file(name string, info fs.FileInfo) error {
	if total := c.bytes + info.Size(); total > maxBytes || c.optional && total > maxOptionalBytes {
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
	if errno := c.to.WriteFile(c.onMachine(name), content, clock.Epoch.UnixNano()); errno != disk.OK {
		return fmt.Errorf("writing %s: error %d", name, errno)
	}
	return nil
}
