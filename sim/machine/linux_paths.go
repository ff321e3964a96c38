package machine

import (
	"muster/sim/disk"
	"muster/sim/trace"
)

// definePathCalls defines the calls that change directories or the working directory.
func definePathCalls(t linuxTable) {
	t["mkdirat"] = func(p *Process, r *request) (int64, errno) {
		f, err := p.resolveAt(r.int(0), r.at(1), followNever)
		if err != ok {
			return 0, err
		}
		_, err = p.create(f, disk.TypeDirectory|disk.FileMode(r.int(2))&0o1777)
		return 0, p.changed(disk.Errno(err), "mkdir "+f.traced)
	}
	t["mknodat"] = linuxMknod
	t["unlinkat"] = linuxUnlink
	t["renameat2"] = linuxRename
	t["renameat"] = func(p *Process, r *request) (int64, errno) {
		r.arguments[4] = 0 // it has no flags
		return linuxRename(p, r)
	}
	t["linkat"] = linuxLink
	t["symlinkat"] = linuxSymlink
	t["readlinkat"] = linuxReadlink
	t["getcwd"] = func(p *Process, r *request) (int64, errno) {
		n, _ := p.nodeOf(atWorkingDirectory)
		absolute := p.pathOf(n)
		switch {
		case absolute == "":
			return 0, enoent
		case uint64(len(absolute)) >= r.at(1):
			return 0, erange
		}
		return int64(copy(p.bytes(r.at(0), uint64(len(absolute))+1), absolute+"\x00")), ok
	}
	t["chdir"] = func(p *Process, r *request) (int64, errno) {
		f, err := p.existing(atWorkingDirectory, r.at(0), 0)
		if err != ok {
			return 0, err
		}
		return 0, p.changeDirectory(f.node)
	}
	t["fchdir"] = func(p *Process, r *request) (int64, errno) {
		if p.get(r.int(0)) == nil {
			return 0, ebadf
		}
		n, _ := p.nodeOf(r.int(0))
		return 0, p.changeDirectory(n)
	}
}

func (p *Process) changeDirectory(n node) errno {
	switch {
	case !n.is(disk.TypeDirectory):
		return enotdir
	case !n.permits(mayExecute):
		return eacces
	}
	old := p.files.working
	p.files.working = descriptor{kind: virtual, entry: entry{mode: n.mode, path: n.virtual}}
	if p.kernel.Disk.Hold(n.inode) == disk.OK {
		p.files.working = descriptor{kind: directory, inode: n.inode}
	}
	p.kernel.Disk.Close(old.inode)
	return ok
}

func linuxMknod(p *Process, r *request) (int64, errno) {
	const blockDevice = 0o060000
	mode := disk.FileMode(uint16(r.int(2)))
	switch mode.Type() {
	case 0:
		mode |= disk.TypeRegular
	case disk.TypeRegular, disk.TypeSocket, disk.TypeFIFO:
	case disk.TypeDirectory, disk.TypeDevice, blockDevice:
		return 0, eperm
	default:
		return 0, einval
	}
	f, err := p.resolveAt(r.int(0), r.at(1), followNever)
	if err != ok {
		return 0, err
	}
	_, err = p.create(f, mode)
	return 0, p.changed(disk.Errno(err), "mknod "+f.traced)
}

// createSocketFile creates the file of a Unix socket that is being bound.
func (p *Process) createSocketFile(path string) (disk.Inode, errno) {
	f, err := p.resolve(atWorkingDirectory, path, followNever)
	if err != ok {
		return 0, err
	}
	inode, err := p.create(f, disk.TypeSocket|0o777)
	switch err {
	case ok:
		p.kernel.note(trace.Record{Kind: trace.Disk, Number: int64(inode), Text: "open " + f.traced})
	case eexist:
		err = eaddrinuse
	}
	return inode, err
}

// findSocketFile returns the file of a Unix socket to connect or send to.
func (p *Process) findSocketFile(path string) (disk.Inode, errno) {
	f, err := p.resolve(atWorkingDirectory, path, followLink)
	switch {
	case err != ok:
		return 0, err
	case !f.exists():
		return 0, enoent
	case !f.permits(mayWrite):
		return 0, eacces
	case !f.is(disk.TypeSocket):
		return 0, econnrefused
	}
	return f.inode, ok
}

// removable returns an error if a file's name cannot be taken from its directory.
func (f found) removable() errno {
	switch {
	case !f.exists():
		return enoent
	case f.inode == 0 || !f.parent.permits(mayWrite):
		return eacces
	}
	return ok
}

func (f found) isDots() bool { return f.name == "." || f.name == ".." }

func linuxUnlink(p *Process, r *request) (int64, errno) {
	if r.int(2)&^atRemoveDirectory != 0 {
		return 0, einval
	}
	remove, what := p.kernel.Disk.Unlink, "unlink "
	if r.int(2) != 0 {
		remove, what = p.kernel.Disk.Rmdir, "rmdir "
	}
	f, err := p.resolveAt(r.int(0), r.at(1), followNever)
	switch {
	case err != ok:
		return 0, err
	case f.name == ".." && r.int(2) != 0:
		return 0, enotempty
	case f.removable() != ok:
		return 0, f.removable()
	}
	return 0, p.changed(remove(f.parent.inode, f.last(), p.wall()), what+f.traced)
}

// The flags of renameat2.
const (
	renameNoReplace = 1
	renameExchange  = 2
)

func linuxRename(p *Process, r *request) (int64, errno) {
	switch r.int(4) {
	case 0, renameNoReplace:
	case renameExchange:
		return p.unimplemented(r, "renameat2 with RENAME_EXCHANGE", einval)
	default:
		return 0, einval
	}
	from, fromErr := p.resolveAt(r.int(0), r.at(1), followNever)
	if fromErr != ok && !from.parent.exists() {
		return 0, fromErr
	}
	to, err := p.resolveAt(r.int(2), r.at(3), followNever)
	if to.parent.exists() {
		err = renameError(from, to, fromErr, err, r.int(4) == renameNoReplace)
		from.slash, to.slash = false, false // they have no further meaning
	}
	switch {
	case err != ok:
		return 0, err
	case from.isDots() || to.isDots():
		return 0, ebusy
	case from.exists() && to.exists() && r.int(4) == renameNoReplace:
		return 0, eexist
	case from.removable() != ok:
		return 0, from.removable()
	case to.virtual != "" && !to.replaceable():
		return 0, eacces
	case from.is(disk.TypeDirectory) && from.parent != to.parent && !from.permits(mayWrite):
		return 0, eacces // its entry ".." would change
	}
	parent, err := p.changeable(to.parent)
	if err != ok {
		return 0, err
	}
	return 0, p.changed(p.kernel.Disk.Rename(from.parent.inode, from.last(), parent, to.last(), p.wall()),
		"rename "+from.traced+" "+to.traced)
}

// renameError returns the first error that Linux finds in the last names of two paths whose parents exist. fromErr and
// toErr are the errors of their lookups.
func renameError(from, to found, fromErr, toErr errno, noReplace bool) errno {
	switch {
	case from.isDots() || to.isDots() && !noReplace:
		return ebusy
	case to.isDots():
		return eexist
	case fromErr != ok:
		return fromErr
	case !from.exists():
		return enoent
	case toErr != ok:
		return toErr
	case to.exists() && noReplace:
		return eexist
	case !from.is(disk.TypeDirectory) && (from.slash || to.slash):
		return enotdir
	}
	return ok
}

func linuxLink(p *Process, r *request) (int64, errno) {
	flags := r.int(4)
	if flags&^(atFollow|atEmptyPath) != 0 {
		return 0, einval
	}
	if flags&atFollow == 0 {
		flags |= atNoFollow
	}
	from, err := p.existing(r.int(0), r.at(1), flags)
	if err != ok {
		return 0, err
	}
	to, err := p.resolveAt(r.int(2), r.at(3), followNever)
	if err != ok {
		return 0, err
	}
	parent, err := p.vacant(to)
	var unnamed *descriptor // the open file, if O_TMPFILE has created it
	if from.inode != 0 && p.pathOf(from.node) == "" {
		for i := range p.table {
			if d := &p.table[i]; d.inode == from.inode && d.entry.linkable {
				unnamed = d
			}
		}
		if err == ok && unnamed == nil {
			err = enoent
		}
	}
	switch {
	case err != ok:
		return 0, err
	case from.inode == 0:
		return 0, exdev
	}
	failed := p.kernel.Disk.LinkInode(from.inode, parent, to.last(), p.wall())
	if failed == disk.OK && unnamed != nil {
		unnamed.entry.linkable = false
	}
	return 0, p.changed(failed, "link "+from.traced+" "+to.traced)
}

func linuxSymlink(p *Process, r *request) (int64, errno) {
	target, err := p.text(r.at(0))
	if err != ok {
		return 0, err
	}
	f, err := p.resolveAt(r.int(1), r.at(2), followNever)
	if err != ok {
		return 0, err
	}
	parent, err := p.vacant(f)
	if err != ok {
		return 0, err
	}
	return 0, p.changed(p.kernel.Disk.Symlink(target, parent, f.last(), p.wall()), "symlink "+f.traced+" "+target)
}

func linuxReadlink(p *Process, r *request) (int64, errno) {
	if r.int(3) <= 0 {
		return 0, einval
	}
	f, err := p.existing(r.int(0), r.at(1), atNoFollow|atEmptyPath)
	switch {
	case err != ok:
		return 0, err
	case !f.is(disk.TypeLink) && f.name == "":
		return 0, enoent
	case !f.is(disk.TypeLink):
		return 0, einval
	}
	if f.inode != 0 && f.name != "" { // the disk may fail
		if _, failed := p.kernel.Disk.Readlink(f.parent.inode, f.name); failed != disk.OK {
			return 0, errno(failed)
		}
	}
	target, _ := p.linkTarget(f.node)
	return int64(copy(p.bytes(r.at(2), uint64(r.int(3))), target)), ok
}
