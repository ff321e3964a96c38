package machine

import (
	"path"
	"strings"

	"muster/sim/disk"
)

// Paths are resolved here and not by the disk, because they may lead through files that are not on it, and because
// each directory's permissions count.

// node is a file of any type. The zero value is one that does not exist.
type node struct {
	mode    disk.FileMode
	inode   disk.Inode // 0 if it is not on the disk
	virtual string     // the absolute path of a virtual file
	fd      int32      // the descriptor of a file that has neither, such as a pipe
}

func (n node) exists() bool { return n.mode != 0 }

func (n node) is(fileType disk.FileMode) bool { return n.mode.Type() == fileType }

// The kinds of access, as access(2) numbers them.
const (
	mayExecute = 1
	mayWrite   = 2
	mayRead    = 4
)

// permits reports whether the user, who owns all files, has the given kinds of access.
func (n node) permits(access disk.FileMode) bool { return n.mode>>6&access == access }

// found is a resolved path.
type found struct {
	node          // may not exist
	parent node   // the directory that lists it, or would
	name   string // may be "." or ".."
	slash  bool   // the path ends in a slash
	traced string // the path, for traces
}

// last returns the path relative to the parent.
func (f found) last() string {
	if f.slash {
		return f.name + "/"
	}
	return f.name
}

// following says whether a symbolic link at the end of a path is followed.
type following uint8

const (
	followLink  following = iota
	followSlash           // only if a slash comes after it
	followNever           // for calls that change the directory
	followPlain           // only if no slash comes after it, for a call that may create a regular file
)

// follows reports whether a link at the end of a path is followed.
func (f following) follows(slash bool) bool {
	return f == followLink || f == followSlash && slash || f == followPlain && !slash
}

// The special descriptor and the flags of the calls whose names end in "at".
const (
	atWorkingDirectory = -100
	atNoFollow         = 0x100
	atRemoveDirectory  = 0x200
	atEffectiveUser    = 0x200
	atFollow           = 0x400
	atNoAutomount      = 0x800
	atEmptyPath        = 0x1000
)

// Linux's limits on the links in a path and on the length of a name.
const (
	maxLinks    = 40
	longestName = 255
)

func (p *Process) nodeOnDisk(i disk.Inode) node {
	return node{mode: p.kernel.Disk.Attributes(i).Mode, inode: i}
}

// nodeAt returns the file at a clean, absolute path without symbolic links.
func (p *Process) nodeAt(absolute string) node {
	if absolute == "/" {
		return p.nodeOnDisk(disk.Root)
	}
	return p.child(p.nodeAt(path.Dir(absolute)), path.Base(absolute))
}

// nodeOf returns what a descriptor refers to, or the working directory.
func (p *Process) nodeOf(fd int32) (node, errno) {
	d := p.get(fd)
	if fd == atWorkingDirectory {
		d = p.files.workingDirectory()
	}
	switch {
	case d == nil:
		return node{}, ebadf
	case d.kind == file || d.kind == directory:
		return p.nodeOnDisk(d.inode), ok
	case d.kind == virtual && d.entry.mode.Type() == disk.TypeDirectory:
		return p.nodeAt(d.entry.path), ok // it may be on the disk by now
	case d.kind == virtual:
		return node{mode: d.entry.mode, virtual: d.entry.path}, ok
	case d.kind == console && d.asserts:
		return node{mode: disk.TypeDevice | 0o666, virtual: AssertionsPath}, ok
	case d.kind == console && d.output == stdin:
		return node{mode: disk.TypeDevice | 0o666, virtual: "/dev/null"}, ok
	case d.kind == console || d.kind == pipeEnd:
		return node{mode: disk.TypeFIFO | 0o600, fd: p.originalOf(fd)}, ok
	case d.kind.isSocket():
		return node{mode: disk.TypeSocket | 0o777, fd: p.originalOf(fd)}, ok
	}
	return node{mode: 0o600, fd: p.originalOf(fd)}, ok
}

// pathOf returns the absolute path of a file, or "" if it has none.
func (p *Process) pathOf(n node) string {
	if n.inode != 0 {
		return p.kernel.Disk.Path(n.inode)
	}
	return n.virtual
}

// child returns what a directory lists under a name. A file on the disk hides a virtual one.
func (p *Process) child(parent node, name string) node {
	switch i := p.kernel.Disk.Lookup(parent.inode, name); {
	case i != 0:
		return p.nodeOnDisk(i)
	case name == ".":
		return parent
	case name == ".." && parent.virtual != "":
		return p.nodeAt(path.Dir(parent.virtual))
	}
	if above := p.pathOf(parent); above != "" {
		absolute := path.Join(above, name)
		if v := p.virtualFile(absolute); v.mode != 0 {
			return node{mode: v.mode, virtual: absolute}
		}
	}
	return node{}
}

// resolve follows a path that is relative to the directory fd. After an error, the result has a parent only if the
// last name is at fault.
func (p *Process) resolve(fd int32, name string, follow following) (found, errno) {
	if name == "" {
		return found{}, enoent
	}
	start, traced := p.nodeOnDisk(disk.Root), name
	if name[0] != '/' {
		var err errno
		if start, err = p.nodeOf(fd); err != ok {
			return found{}, err
		}
		traced = p.pathOf(start) + "/" + name
	}
	f := found{node: start, parent: start, name: ".", slash: strings.HasSuffix(name, "/"),
		traced: strings.TrimPrefix(path.Clean(traced), "/")}
	for links, rest := 0, strings.TrimLeft(name, "/"); rest != ""; {
		f.parent = f.node
		f.name, rest, _ = strings.Cut(rest, "/")
		rest = strings.TrimLeft(rest, "/")
		switch {
		case !f.parent.exists():
			return found{}, enoent
		case !f.parent.is(disk.TypeDirectory):
			return found{}, enotdir
		case !f.parent.permits(mayExecute):
			return found{}, eacces
		case len(f.name) > longestName && rest == "":
			return found{parent: f.parent}, enametoolong
		case len(f.name) > longestName:
			return found{}, enametoolong
		}
		f.node = p.child(f.parent, f.name)
		if !f.is(disk.TypeLink) || rest == "" && !follow.follows(f.slash) {
			continue
		}
		if links++; links > maxLinks {
			return found{}, eloop
		}
		target, direct := p.linkTarget(f.node)
		if direct.exists() {
			f.node = direct
			continue
		}
		f.slash = f.slash || rest == "" && strings.HasSuffix(target, "/")
		if strings.HasPrefix(target, "/") {
			f.parent = p.nodeOnDisk(disk.Root)
		}
		f.node, f.name, rest = f.parent, ".", strings.TrimLeft(target+"/"+rest, "/")
	}
	if f.slash && follow.follows(true) && f.exists() && !f.is(disk.TypeDirectory) {
		return found{}, enotdir
	}
	return f, ok
}

// linkTarget returns the target of a symbolic link. Some links in /proc lead directly to a file, whatever their text.
func (p *Process) linkTarget(link node) (target string, direct node) {
	if link.inode != 0 {
		return p.kernel.Disk.Attributes(link.inode).Target, node{}
	}
	v := p.virtualFile(link.virtual)
	return v.target, v.direct
}

// resolveAt is like resolve for a path in the program's memory.
func (p *Process) resolveAt(fd int32, at uint64, follow following) (found, errno) {
	name, err := p.text(at)
	if err != ok {
		return found{}, err
	}
	return p.resolve(fd, name, follow)
}

// existing returns the file that a path in the program's memory names. It honours atNoFollow and atEmptyPath.
func (p *Process) existing(fd int32, at uint64, flags int32) (found, errno) {
	name, err := p.text(at)
	if err != ok {
		return found{}, err
	}
	if name == "" && flags&atEmptyPath != 0 {
		n, err := p.nodeOf(fd)
		return found{node: n, traced: strings.TrimPrefix(p.pathOf(n), "/")}, err
	}
	follow := followLink
	if flags&atNoFollow != 0 {
		follow = followSlash
	}
	f, err := p.resolve(fd, name, follow)
	if err == ok && !f.exists() {
		err = enoent
	}
	return f, err
}

// changeable returns the inode of a directory whose entries are about to change. A virtual directory is created on the
// disk for that.
func (p *Process) changeable(directory node) (disk.Inode, errno) {
	switch {
	case !directory.permits(mayWrite):
		return 0, eacces
	case directory.inode != 0:
		return directory.inode, ok
	}
	parent, err := p.changeable(p.child(directory, ".."))
	if err != ok {
		return 0, err
	}
	inode, failed := p.kernel.Disk.Create(parent, path.Base(directory.virtual), directory.mode, p.wall())
	return inode, p.changed(failed, "mkdir "+directory.virtual[1:])
}

// replaceable reports whether a file is virtual, and the program may create its own in its place.
func (f found) replaceable() bool {
	return f.virtual != "" && (f.is(disk.TypeRegular) || f.is(disk.TypeDirectory)) && f.parent.permits(mayWrite) &&
		f.name == path.Base(f.virtual)
}

// vacant returns the directory in which a new file gets its name.
func (p *Process) vacant(f found) (disk.Inode, errno) {
	if f.exists() && !f.replaceable() {
		return 0, eexist
	}
	return p.changeable(f.parent)
}

// create makes an empty file with a mode that the umask reduces.
func (p *Process) create(f found, mode disk.FileMode) (disk.Inode, errno) {
	parent, err := p.vacant(f)
	if err != ok {
		return 0, err
	}
	inode, failed := p.kernel.Disk.Create(parent, f.last(), mode&^disk.FileMode(p.self.umask&0o777), p.wall())
	return inode, errno(failed)
}
