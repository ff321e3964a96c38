package machine

import (
	"slices"

	"muster/sim/disk"
)

// The flags of openat.
const (
	openAccess    = 0o3
	openWriteOnly = 0o1
	openReadWrite = 0o2
	openCreate    = 0o100
	openExclusive = 0o200
	openTruncate  = 0o1000
	openAppend    = 0o2000
	openNonblock  = 0o4000
	openDataSync  = 0o10000
	openDirect    = 0o40000
	openDirectory = 0o200000
	openNoFollow  = 0o400000
	openNoAtime   = 0o1000000
	openCloseExec = 0o2000000
	openSync      = 0o4000000 // O_SYNC also includes openDataSync
	openPath      = 0o10000000
	openUnnamed   = 0o20000000 // O_TMPFILE also includes openDirectory
)

// entry is what the descriptor of a file, a directory or a virtual file has only under Linux's calls.
type entry struct {
	opened   int32 // the flags of openat
	linkable bool  // O_TMPFILE has created the file, and it may get a name

	// Of a virtual file.
	mode    disk.FileMode
	device  uint32
	path    string
	content string // as of the last read at offset 0
}

// files is what a process has of the file system, apart from its descriptors.
type files struct {
	working     descriptor   // the working directory; unused stands for the root
	locks       []recordLock // by their first byte
	notifiers   []inotify
	transferred transferred
}

func (f files) clone() files {
	f.locks, f.notifiers = slices.Clone(f.locks), slices.Clone(f.notifiers)
	for i, n := range f.notifiers {
		f.notifiers[i] = n.clone()
	}
	return f
}

func (f *files) workingDirectory() *descriptor {
	if f.working.kind == unused {
		return &descriptor{kind: directory, inode: disk.Root}
	}
	return &f.working
}

// usable returns an open descriptor, or nil if there is none or it was opened with O_PATH.
func (p *Process) usable(fd int32) *descriptor {
	if d := p.get(fd); d != nil && d.entry.opened&openPath == 0 {
		return d
	}
	return nil
}

// accessOf returns the kinds of access that the flags of openat ask for.
func accessOf(flags int32) disk.FileMode {
	access := [...]disk.FileMode{mayRead, mayWrite, mayRead | mayWrite, mayRead | mayWrite}[flags&openAccess]
	switch {
	case flags&openPath != 0:
		return 0
	case flags&openTruncate != 0:
		return access | mayWrite
	}
	return access
}

func linuxOpen(p *Process, r *request) (int64, errno) {
	flags, permissions := r.int(2), disk.FileMode(r.int(3)).Permissions()
	if flags&openPath != 0 {
		flags &= openPath | openDirectory | openNoFollow | openCloseExec
	}
	exclusive := flags&(openCreate|openExclusive) == openCreate|openExclusive
	switch {
	case flags&(openCreate|openDirectory) == openCreate|openDirectory,
		flags&openUnnamed != 0 && (flags&openDirectory == 0 || flags&openAccess == 0):
		return 0, einval
	case p.full():
		return 0, emfile
	}
	follow := followLink
	switch creates, direct := flags&openCreate != 0, exclusive || flags&openNoFollow != 0; {
	case creates && direct:
		follow = followNever
	case creates:
		follow = followPlain
	case direct:
		follow = followSlash
	}
	f, err := p.resolveAt(r.int(0), r.at(1), follow)
	access := accessOf(flags)
	var d descriptor
	switch {
	case err != ok:
	case flags&openCreate != 0 && f.slash:
		err = eisdir
	case flags&openCreate != 0 && (!f.exists() || f.is(disk.TypeRegular) && f.replaceable() && access != mayRead):
		d, err = p.openNew(f, flags, permissions)
	case !f.exists():
		err = enoent
	case exclusive:
		err = eexist
	case flags&openDirectory != 0 && !f.is(disk.TypeDirectory):
		err = enotdir
	case flags&openUnnamed != 0:
		d, err = p.openWithoutName(f, permissions)
		d.entry.linkable = flags&openExclusive == 0
	case f.is(disk.TypeLink) && flags&openPath == 0:
		err = eloop
	case f.is(disk.TypeDirectory) && (access&mayWrite != 0 || flags&openCreate != 0):
		err = eisdir
	case !f.permits(access):
		err = eacces
	case flags&openDirect != 0 && (f.inode == 0 || !f.is(disk.TypeRegular)):
		err = einval
	case f.virtual == AssertionsPath:
		d = descriptor{kind: console, asserts: true}
	case f.virtual != "":
		d = descriptor{kind: virtual,
			entry: entry{mode: f.mode, device: p.virtualFile(f.virtual).device, path: f.virtual}}
	case f.is(disk.TypeSocket) && flags&openPath == 0:
		err = enxio
	case f.inode == 0:
		return p.reopen(f.fd, flags)
	case f.is(disk.TypeFIFO) && flags&openPath == 0:
		return p.unimplemented(r, "opening a named pipe", enxio)
	default:
		d, err = p.openExisting(f, flags)
	}
	if err != ok {
		return 0, err
	}
	return p.install(d, flags), ok
}

// install gives a new descriptor the flags of openat and a number.
func (p *Process) install(d descriptor, flags int32) int64 {
	d.entry.opened, d.closeOnExec = flags, flags&openCloseExec != 0
	d.readable = flags&openPath == 0 && flags&openWriteOnly == 0
	d.writable = flags&openAccess == openWriteOnly || flags&openAccess == openReadWrite
	for _, f := range statusFlags {
		d.setFlag(f.own, flags&f.linux == f.linux)
	}
	return int64(p.open(d))
}

// openNew creates a file. In place of a virtual one, it starts as a copy.
func (p *Process) openNew(f found, flags int32, permissions disk.FileMode) (descriptor, errno) {
	inode, err := p.create(f, disk.TypeRegular|permissions)
	if err != ok {
		return descriptor{}, err
	}
	if f.exists() && flags&(openTruncate|openExclusive) == 0 {
		content := p.virtualFile(f.virtual).content(p)
		if _, err := p.kernel.Disk.WriteAt(inode, []byte(content), 0, p.wall()); err != disk.OK {
			return descriptor{}, errno(err)
		}
	}
	p.kernel.Disk.Hold(inode)
	p.kernel.Disk.Report(inode, disk.EventOpened)
	return p.describeOpened(inode, disk.Create, f.traced), ok
}

func (p *Process) openWithoutName(f found, permissions disk.FileMode) (descriptor, errno) {
	if !f.permits(mayWrite | mayExecute) {
		return descriptor{}, eacces
	}
	inode, err := p.kernel.Disk.OpenUnnamed(permissions&^disk.FileMode(p.self.umask&0o777), p.wall())
	if err != disk.OK {
		return descriptor{}, errno(err)
	}
	return p.describeOpened(inode, disk.Create, f.traced), ok
}

func (p *Process) openExisting(f found, flags int32) (descriptor, errno) {
	var traced disk.OpenFlags
	if flags&openPath == 0 {
		p.kernel.Disk.Report(f.inode, disk.EventOpened)
	}
	if flags&openCreate != 0 {
		traced |= disk.Create
	}
	if flags&openTruncate != 0 {
		traced |= disk.Truncate
		p.writeBack(f.inode)
		if err := p.kernel.Disk.Truncate(f.inode, 0, p.wall()); err != disk.OK {
			return descriptor{}, errno(err)
		}
	}
	p.kernel.Disk.Hold(f.inode)
	return p.describeOpened(f.inode, traced, f.traced), ok
}

// closeEntry releases a descriptor whose last duplicate was closed.
func (p *Process) closeEntry(d *descriptor) {
	if d.kind == notifier {
		p.closeNotifier(d)
	}
	if d.kind != file && d.kind != directory {
		return
	}
	p.dropLocks(d, d.object)
	switch {
	case d.writable:
		p.kernel.Disk.Report(d.inode, disk.EventClosedWrite)
	case d.readable:
		p.kernel.Disk.Report(d.inode, disk.EventClosedRead)
	}
	p.kernel.Disk.Close(d.inode)
	if d.locked != unlocked {
		p.wakeCallers()
	}
}

// reopen opens the entry in /proc of a descriptor that has no path. Only a console or a pipe allows that, and only in
// the direction that it has.
func (p *Process) reopen(fd, flags int32) (int64, errno) {
	d := p.get(fd)
	switch {
	case d.kind == console:
		return p.install(descriptor{kind: console, output: d.output}, flags), ok
	case d.kind == pipeEnd && d.status()&openAccess == flags&openAccess:
		return p.duplicateFrom(fd, 0, flags&openCloseExec != 0)
	}
	return 0, enxio
}
