package machine

import (
	"math"

	"muster/sim/disk"
)

// defineAttributeCalls defines the calls for permissions, owners, times and extended attributes.
func defineAttributeCalls(t linuxTable) {
	t["faccessat"] = byPath(-1, 0, checkAccess)
	t["faccessat2"] = byPath(3, atEffectiveUser, checkAccess)
	t["fchmod"] = byDescriptor(func(p *Process, r *request, n node) errno { return p.chmod(n, r.int(1)) })
	chmod := func(p *Process, r *request, n node) errno { return p.chmod(n, r.int(2)) }
	t["fchmodat"], t["fchmodat2"] = byPath(-1, 0, chmod), byPath(3, 0, chmod)
	t["fchown"] = byDescriptor(func(p *Process, r *request, n node) errno { return p.chown(n, r.int(1), r.int(2)) })
	t["fchownat"] = byPath(4, 0, func(p *Process, r *request, n node) errno { return p.chown(n, r.int(2), r.int(3)) })
	timesByPath, timesByDescriptor := byPath(3, 0, changeTimes), byDescriptor(changeTimes)
	t["utimensat"] = func(p *Process, r *request) (int64, errno) {
		if r.at(1) == 0 {
			return timesByDescriptor(p, r)
		}
		return timesByPath(p, r)
	}
	for _, verb := range []string{"set", "get", "list", "remove"} {
		t["f"+verb+"xattr"] = byDescriptor(func(*Process, *request, node) errno { return enotsup })
		t[verb+"xattr"], t["l"+verb+"xattr"] = refuseAttributes(0), refuseAttributes(atNoFollow)
	}
}

// nodeCall is a system call on a file that exists.
type nodeCall func(p *Process, r *request, n node) errno

// byDescriptor returns a call whose first argument is a descriptor.
func byDescriptor(do nodeCall) linuxCall {
	return func(p *Process, r *request) (int64, errno) {
		if p.usable(r.int(0)) == nil {
			return 0, ebadf
		}
		n, _ := p.nodeOf(r.int(0))
		return 0, do(p, r, n)
	}
}

// byPath returns a call whose first arguments are a directory and a path. flagsAt is the index of its flags, or -1. It
// accepts atNoFollow, atEmptyPath and the ignored flags.
func byPath(flagsAt int, ignored int32, do nodeCall) linuxCall {
	return func(p *Process, r *request) (int64, errno) {
		flags := int32(0)
		if flagsAt >= 0 {
			flags = r.int(flagsAt) &^ ignored
		}
		if flags&^(atNoFollow|atEmptyPath) != 0 {
			return 0, einval
		}
		f, err := p.existing(r.int(0), r.at(1), flags)
		if err != ok {
			return 0, err
		}
		return 0, do(p, r, f.node)
	}
}

// refuseAttributes returns a call that fails as on a file system without extended attributes.
func refuseAttributes(flags int32) linuxCall {
	return func(p *Process, r *request) (int64, errno) {
		if _, err := p.existing(atWorkingDirectory, r.at(0), flags); err != ok {
			return 0, err
		}
		return 0, enotsup
	}
}

func checkAccess(p *Process, r *request, n node) errno {
	switch access := disk.FileMode(r.int(2)); {
	case access&^(mayRead|mayWrite|mayExecute) != 0:
		return einval
	case !n.permits(access):
		return eacces
	}
	return ok
}

func (p *Process) chmod(n node, permissions int32) errno {
	switch {
	case n.is(disk.TypeLink):
		return enotsup
	case n.virtual != "":
		return eperm
	case n.inode == 0:
		return ok // the permissions of a socket or pipe have no effect
	}
	return errno(p.kernel.Disk.Chmod(n.inode, disk.FileMode(permissions), p.wall()))
}

// chown succeeds only if it leaves the owner as it is.
func (p *Process) chown(n node, user, group int32) errno {
	if user != -1 && user != userID || group != -1 && group != userID {
		return eperm
	}
	p.kernel.Disk.SetChanged(n.inode, p.wall())
	if user != -1 || group != -1 {
		p.kernel.Disk.Report(n.inode, disk.EventAttributes)
	}
	return ok
}

// The values that utimensat takes in place of nanoseconds.
const (
	timeNow  = 1<<30 - 1
	timeOmit = 1<<30 - 2
)

func changeTimes(p *Process, r *request, n node) errno {
	stat, _ := p.kernel.Disk.Stat(n.inode)
	var event disk.Event
	for i, stamp := range []*int64{&stat.Accessed, &stat.Modified} {
		seconds, nanoseconds := int64(0), int64(timeNow)
		if at := r.at(2); at != 0 {
			seconds, nanoseconds = p.int64(at+16*uint64(i)), p.int64(at+16*uint64(i)+8)
		}
		switch {
		case nanoseconds == timeOmit:
			continue
		case nanoseconds == timeNow:
			*stamp = p.wall()
		case nanoseconds < 0 || nanoseconds >= 1e9:
			return einval
		default:
			const limit = math.MaxInt64/1_000_000_000 - 1
			*stamp = max(-limit, min(seconds, limit))*1e9 + nanoseconds
		}
		event |= []disk.Event{disk.EventRead, disk.EventWritten}[i]
	}
	switch {
	case event == 0:
		return ok
	case n.inode == 0:
		return eperm
	case event == disk.EventRead|disk.EventWritten:
		event = disk.EventAttributes
	}
	p.kernel.Disk.SetChanged(n.inode, p.wall())
	p.kernel.Disk.Report(n.inode, event)
	return errno(p.kernel.Disk.SetTimes(n.inode, stat.Accessed, stat.Modified))
}
