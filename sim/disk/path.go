package disk

import (
	"cmp"
	"slices"
	"strings"
)

const longestName = 255

// found is the result of resolving a path.
type found struct {
	parent *node  // the directory that lists it, or would; nil for a path without a name of its own: "/", ".", ".."
	name   string // its name there
	node   *node  // nil if it does not exist
	slash  bool   // the path ends in a slash, and so means a directory
}

// maxLinks is Linux's limit on symbolic links in one path. More fail with ELOOP.
const maxLinks = 40

// walk resolves a path relative to the directory at. The root is its own parent. A final symbolic link is followed only
// if follow is true.
func (d *Disk) walk(at Inode, path string, follow bool) (found, Errno) {
	start := d.nodes[at]
	switch {
	case start == nil:
		return found{}, EBADF
	case path == "":
		return found{}, ENOENT
	case strings.IndexByte(path, 0) >= 0:
		return found{}, EINVAL
	case path[0] == '/':
		start = d.nodes[Root]
	}
	f := found{node: start, slash: strings.HasSuffix(path, "/")}
	links := 0
	for rest := strings.TrimLeft(path, "/"); rest != ""; {
		name, after, _ := strings.Cut(rest, "/")
		rest = strings.TrimLeft(after, "/")
		switch {
		case f.node == nil:
			return found{}, ENOENT
		case !f.node.directory:
			return found{}, ENOTDIR
		case len(name) > longestName:
			return found{}, ENAMETOOLONG
		}
		d.step(&f, name)
		if f.node == nil || f.node.link == "" || rest == "" && !follow {
			continue
		}
		if links++; links > maxLinks {
			return found{}, ELOOP
		}
		link := f.node.link
		f.slash = f.slash || rest == "" && strings.HasSuffix(link, "/")
		f.node, f.parent, f.name = f.parent, nil, ""
		if link[0] == '/' {
			f.node = d.nodes[Root]
		}
		rest = strings.TrimLeft(link, "/") + "/" + rest
		rest = strings.TrimLeft(rest, "/")
	}
	switch {
	case f.parent == nil && f.node == nil, f.parent != nil && len(f.parent.now) == 0:
		return found{}, ENOENT // the directory that this would be in has been removed
	case f.slash && f.node != nil && !f.node.directory:
		return found{}, ENOTDIR
	}
	return f, OK
}

// step follows one name in a directory.
func (d *Disk) step(f *found, name string) {
	switch name {
	case ".":
		f.parent, f.name = nil, ""
	case "..":
		f.parent, f.name, f.node = nil, "", d.above(f.node)
	default:
		f.parent, f.name = f.node, name
		f.node = d.nodes[f.parent.entries[name].inode]
	}
}

// OpenFlags holds the flags of Open. The values are WASI's oflags.
type OpenFlags uint16

// The flags of Open.
const (
	Create    OpenFlags = 1 << iota // make the file if there is none
	Directory                       // fail unless it is a directory
	Exclusive                       // with Create: fail if it exists
	Truncate                        // empty the file
	NoFollow                        // fail if it is a symbolic link; not a flag of WASI's
)

// Open opens or creates a file, or opens a directory, and holds a reference until Close. path is relative to the
// directory at. Errors: ENOENT, ENOTDIR, EISDIR, EEXIST, EINVAL, ENAMETOOLONG, ELOOP, EBADF (at does not exist), EIO.
func (d *Disk) Open(at Inode, path string, flags OpenFlags, write bool, now int64) (Inode, Errno) {
	if flags&Create != 0 && flags&Directory != 0 {
		return 0, EINVAL
	}
	f, err := d.walk(at, path, flags&NoFollow == 0 && flags&(Create|Exclusive) != Create|Exclusive)
	switch {
	case err != OK:
		return 0, err
	case f.node == nil && flags&Create == 0:
		return 0, ENOENT
	case f.node == nil && f.slash:
		return 0, EISDIR
	case f.node == nil:
		if d.fails(d.faults.WriteFails) {
			return 0, d.failure
		}
		f.node = d.add(d.create(defaultFile, now), f, now)
	case flags&Create != 0 && flags&Exclusive != 0:
		return 0, EEXIST
	case f.node.link != "":
		return 0, ELOOP
	case f.node.directory && (write || flags&(Create|Truncate) != 0):
		return 0, EISDIR
	case !f.node.directory && flags&Directory != 0:
		return 0, ENOTDIR
	case flags&Truncate != 0:
		if err := d.Truncate(f.node.number, 0, now); err != OK {
			return 0, err
		}
	}
	f.node.uses++
	return f.node.number, OK
}

// Mkdir makes a directory. Errors: EEXIST and those of Open.
func (d *Disk) Mkdir(at Inode, path string, now int64) Errno {
	_, err := d.Create(at, path, defaultDirectory, now)
	return err
}

// Create makes an empty file of any type but TypeLink, without opening it. Errors: EEXIST and those of Open.
func (d *Disk) Create(at Inode, path string, mode FileMode, now int64) (Inode, Errno) {
	f, err := d.walk(at, path, false)
	switch {
	case err != OK:
		return 0, err
	case f.node != nil:
		return 0, EEXIST
	case f.slash && mode.Type() != TypeDirectory:
		return 0, ENOENT
	case d.fails(d.faults.WriteFails):
		return 0, d.failure
	}
	return d.add(d.create(mode, now), f, now).number, OK
}

// OpenUnnamed creates and opens a regular file that has no name until LinkInode gives it one. Error: EIO.
func (d *Disk) OpenUnnamed(permissions FileMode, now int64) (Inode, Errno) {
	if d.fails(d.faults.WriteFails) {
		return 0, d.failure
	}
	n := d.create(TypeRegular|permissions.Permissions(), now)
	n.uses++
	return n.number, OK
}

// Symlink creates a symbolic link to a target, which need not exist. It becomes durable with its name. Errors: EEXIST
// and those of Open.
func (d *Disk) Symlink(target string, at Inode, path string, now int64) Errno {
	f, err := d.walk(at, path, false)
	switch {
	case err != OK:
		return err
	case f.node != nil:
		return EEXIST
	case target == "", f.slash:
		return ENOENT
	case strings.IndexByte(target, 0) >= 0:
		return EINVAL
	case d.fails(d.faults.WriteFails):
		return d.failure
	}
	d.add(d.create(TypeLink|0o777, now), f, now).link = target
	return OK
}

// Link creates a hard link, which becomes durable with the file. If follow is true, a final symbolic link in from is
// followed. Errors: EPERM (a directory), EEXIST and those of Open.
func (d *Disk) Link(fromAt Inode, from string, follow bool, toAt Inode, to string, now int64) Errno {
	source, err := d.walk(fromAt, from, follow)
	switch {
	case err != OK:
		return err
	case source.node == nil:
		return ENOENT
	}
	return d.LinkInode(source.node.number, toAt, to, now)
}

// LinkInode is like Link for a file that is given by its number.
func (d *Disk) LinkInode(i, toAt Inode, to string, now int64) Errno {
	n := d.nodes[i]
	target, err := d.walk(toAt, to, false)
	switch {
	case n == nil:
		return EBADF
	case err != OK:
		return err
	case target.node != nil:
		return EEXIST
	case target.slash:
		return ENOENT
	case n.directory:
		return EPERM
	case d.fails(d.faults.WriteFails):
		return d.failure
	}
	d.reportSelf(n, EventAttributes)
	d.add(n, target, now)
	return OK
}

// Readlink returns the target of a symbolic link. Errors: EINVAL (not a link) and those of StatPath.
func (d *Disk) Readlink(at Inode, path string) (string, Errno) {
	f, err := d.walk(at, path, false)
	switch {
	case err != OK:
		return "", err
	case f.node == nil:
		return "", ENOENT
	case f.node.link == "":
		return "", EINVAL
	case d.fails(d.faults.ReadFails):
		return "", d.failure
	}
	return f.node.link, OK
}

// Unlink removes a name of a file or symbolic link. An open file stays usable. Errors: EISDIR and those of Open.
func (d *Disk) Unlink(at Inode, path string, now int64) Errno {
	return d.remove(at, path, now, func(f found) Errno {
		if f.node.directory {
			return EISDIR
		}
		return OK
	})
}

// Rmdir removes an empty directory. Errors: ENOTEMPTY, EBUSY (the root), EINVAL (".", ".."), and those of Open.
func (d *Disk) Rmdir(at Inode, path string, now int64) Errno {
	return d.remove(at, path, now, func(f found) Errno {
		switch {
		case !f.node.directory:
			return ENOTDIR
		case f.node.number == Root:
			return EBUSY
		case f.parent == nil:
			return EINVAL
		case len(f.node.entries) > 0:
			return ENOTEMPTY
		}
		return OK
	})
}

// remove removes a directory entry unless refuse returns an error.
func (d *Disk) remove(at Inode, path string, now int64, refuse func(found) Errno) Errno {
	f, err := d.walk(at, path, false)
	switch {
	case err != OK:
		return err
	case f.node == nil:
		return ENOENT
	}
	if err := refuse(f); err != OK {
		return err
	}
	if d.fails(d.faults.WriteFails) {
		return d.failure
	}
	from := place{f.parent.number, f.name}
	d.leave(f.node, from, now)
	if !f.node.directory {
		d.reportSelf(f.node, EventAttributes) // its link count
	}
	d.release(f.node)
	d.reportEntry(f.node, from, EventRemoved, 0)
	return OK
}

// Rename moves a file or directory, in one step. It replaces a file by a file, and an empty directory by a directory;
// two names of one file both stay (rename(2)). Errors: EISDIR, ENOTDIR, ENOTEMPTY, EINVAL (a directory into itself;
// ".", ".."), EBUSY (the root), and those of Open.
func (d *Disk) Rename(fromAt Inode, from string, toAt Inode, to string, now int64) Errno {
	source, err := d.walk(fromAt, from, false)
	if err != OK {
		return err
	}
	target, err := d.walk(toAt, to, false)
	switch {
	case err != OK:
		return err
	case source.node == nil:
		return ENOENT
	case source.node.number == Root || target.node != nil && target.node.number == Root:
		return EBUSY
	case source.parent == nil || target.parent == nil:
		return EINVAL
	case source.node == target.node:
		return OK
	case source.node.directory && d.within(target.parent, source.node):
		return EINVAL
	case target.node != nil && target.node.directory && d.within(source.parent, target.node):
		return ENOTEMPTY
	case !source.node.directory && target.slash:
		return ENOTDIR
	case target.node != nil && source.node.directory && !target.node.directory:
		return ENOTDIR
	case target.node != nil && !source.node.directory && target.node.directory:
		return EISDIR
	case target.node != nil && len(target.node.entries) > 0:
		return ENOTEMPTY
	case d.fails(d.faults.WriteFails):
		return d.failure
	}
	old, at := place{source.parent.number, source.name}, place{target.parent.number, target.name}
	d.reportRename(source.node, old, at, target.node)
	if target.node != nil {
		d.leave(target.node, at, now)
		target.node.replaced = true
		d.release(target.node)
		if d.mode == Ext4 && !source.node.directory {
			d.writeBack(source.node) // auto_da_alloc
		}
	}
	d.leave(source.node, old, now)
	d.enter(source.node, at, now)
	return OK
}

// within reports whether n is the directory or somewhere below it.
func (d *Disk) within(n, directory *node) bool {
	for n != directory {
		if n.number == Root {
			return false
		}
		n = d.above(n)
	}
	return true
}

// Stat describes a file or directory.
type Stat struct {
	Inode     Inode
	Directory bool
	Link      bool // it is a symbolic link
	Names     int  // the link count; 1 for a directory, as on btrfs
	Size      int64
	// Accessed and Modified are nanoseconds on the caller's clock.
	Accessed, Modified int64
}

func (n *node) stat() Stat {
	return Stat{Inode: n.number, Directory: n.directory, Link: n.link != "", Names: len(n.now),
		Size:     n.size + int64(len(n.link)),
		Accessed: n.accessed, Modified: n.modified}
}

// Stat describes a file or directory. Error: EBADF.
func (d *Disk) Stat(i Inode) (Stat, Errno) {
	n := d.nodes[i]
	if n == nil {
		return Stat{}, EBADF
	}
	return n.stat(), OK
}

// StatPath is like stat(2) if follow is true, and like lstat(2) otherwise. Errors: ENOENT, ENOTDIR, EINVAL,
// ENAMETOOLONG, ELOOP, EBADF (at does not exist).
func (d *Disk) StatPath(at Inode, path string, follow bool) (Stat, Errno) {
	f, err := d.walk(at, path, follow)
	switch {
	case err != OK:
		return Stat{}, err
	case f.node == nil:
		return Stat{}, ENOENT
	}
	return f.node.stat(), OK
}

// SetTimes sets the access and modification times. Error: EBADF.
func (d *Disk) SetTimes(i Inode, accessed, modified int64) Errno {
	n := d.nodes[i]
	if n == nil {
		return EBADF
	}
	n.accessed, n.modified = accessed, modified
	return OK
}

// Entry is one name in a directory.
type Entry struct {
	Name      string
	Inode     Inode
	Directory bool
	Link      bool // it is a symbolic link
	// Next is the cookie that resumes ReadDir after this entry.
	Next uint64
}

// ReadDir lists a directory in creation order, without "." and "..". It starts at cookie, or at the beginning for 0.
// Cookies stay valid when the directory changes. Errors: EBADF, ENOTDIR, ENOENT (removed), EIO.
func (d *Disk) ReadDir(i Inode, cookie uint64) ([]Entry, Errno) {
	n := d.nodes[i]
	switch {
	case n == nil:
		return nil, EBADF
	case !n.directory:
		return nil, ENOTDIR
	case len(n.now) == 0:
		return nil, ENOENT
	case d.fails(d.faults.ReadFails):
		return nil, d.failure
	}
	list := []Entry{}
	for name, e := range n.entries {
		if e.order > cookie {
			n := d.nodes[e.inode]
			list = append(list, Entry{name, e.inode, n.directory, n.link != "", e.order})
		}
	}
	slices.SortFunc(list, func(a, b Entry) int { return cmp.Compare(a.Next, b.Next) })
	return list, OK
}
