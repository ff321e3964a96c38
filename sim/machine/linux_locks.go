package machine

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"muster/sim/disk"
)

func linuxFlock(p *Process, r *request) (int64, errno) {
	d, how := p.usable(r.int(0)), uint64(r.int(1))
	switch {
	case d == nil:
		return 0, ebadf
	case d.kind != file && d.kind != directory:
		return 0, ok // nothing else can be opened twice
	}
	held := d.locked
	err := p.lock(d, how)
	if err == eagain {
		d.locked = unlocked // a conversion first gives up the old lock
	}
	if d.locked < held {
		p.wakeCallers()
	}
	if err == eagain && how&wantAtOnce == 0 {
		return p.wait(r, 0, 0)
	}
	return 0, err
}

// recordLock is a lock of fcntl on the bytes from first to last.
type recordLock struct {
	inode       disk.Inode
	owner       objectID // the open file that holds it, or 0 for the process
	mode        lock
	first, last int64
}

// The commands of fcntl that lock, for the process and for an open file.
const (
	getLock, setLock, awaitLock             = 5, 6, 7
	getOpenLock, setOpenLock, awaitOpenLock = 36, 37, 38
)

// lockTypes holds the modes by their numbers in a struct flock.
var lockTypes = [...]lock{sharedLock, exclusiveLock, unlocked}

// lockEntry implements the commands of fcntl that lock.
func (p *Process) lockEntry(r *request, d *descriptor) (int64, errno) {
	command, at := r.int(1), r.at(2)
	asks := command == getLock || command == getOpenLock
	wanted, err := p.readLock(d, at)
	switch {
	case d.entry.opened&openPath != 0:
		return 0, ebadf
	case err != ok:
		return 0, err
	case command == getLock && wanted.mode == unlocked, command >= getOpenLock && p.uint32(at+24) != 0:
		return 0, einval
	case !asks && (wanted.mode == sharedLock && !d.readable || wanted.mode == exclusiveLock && !d.writable):
		return 0, ebadf
	case command >= getOpenLock:
		wanted.owner = p.objectOf(r.int(0))
	}
	conflict := slices.IndexFunc(p.files.locks, func(held recordLock) bool {
		return held.inode == wanted.inode && held.owner != wanted.owner && wanted.mode != unlocked &&
			held.first <= wanted.last && wanted.first <= held.last &&
			(held.mode == exclusiveLock || wanted.mode == exclusiveLock)
	})
	switch {
	case asks && conflict < 0:
		binary.LittleEndian.PutUint16(p.bytes(at, 2), uint16(slices.Index(lockTypes[:], unlocked)))
	case asks:
		p.putLock(at, p.files.locks[conflict])
	case conflict >= 0 && (command == awaitLock || command == awaitOpenLock):
		return p.wait(r, 0, 0)
	case conflict >= 0:
		return 0, eagain
	case d.inode != 0:
		p.replaceLocks(wanted)
	}
	return 0, ok
}

// readLock reads a struct flock.
func (p *Process) readLock(d *descriptor, at uint64) (recordLock, errno) {
	number, origin := uint16(p.uint32(at)), int16(p.uint32(at)>>16)
	start, err := p.offsetFrom(d, int32(origin), p.int64(at+8))
	l, length := recordLock{inode: d.inode, first: start, last: math.MaxInt64}, p.int64(at+16)
	switch {
	case err != ok || int(number) >= len(lockTypes) || length < 0 && start+length < 0:
		return l, einval
	case length < 0:
		l.first, l.last = start+length, start-1
	case length-1 > math.MaxInt64-start:
		return l, eoverflow
	case length > 0:
		l.last = start + (length - 1)
	}
	l.mode = lockTypes[number]
	return l, ok
}

// putLock writes a struct flock.
func (p *Process) putLock(at uint64, l recordLock) {
	length, pid := l.last-l.first+1, p.self.pid
	if l.last == math.MaxInt64 {
		length = 0
	}
	if l.owner != 0 {
		pid = -1
	}
	p.putUint32(at, uint32(slices.Index(lockTypes[:], l.mode)))
	p.putUint64(at+8, uint64(l.first))
	p.putUint64(at+16, uint64(length))
	p.putUint32(at+24, uint32(pid))
}

// replaceLocks gives an owner's range a new mode. It splits the locks of another mode, and merges with locks of the
// same mode.
func (p *Process) replaceLocks(wanted recordLock) {
	var locks []recordLock
	for _, held := range p.files.locks {
		switch {
		case held.inode != wanted.inode || held.owner != wanted.owner ||
			held.last < wanted.first-1 || wanted.last < held.first-1:
			locks = append(locks, held)
		case held.mode == wanted.mode:
			wanted.first, wanted.last = min(wanted.first, held.first), max(wanted.last, held.last)
		default:
			before := held
			if held.first < wanted.first {
				before.last = wanted.first - 1
				locks = append(locks, before)
			}
			after := held
			if held.last > wanted.last {
				after.first = wanted.last + 1
				locks = append(locks, after)
			}
			p.wakeCallers()
		}
	}
	if wanted.mode != unlocked {
		locks = append(locks, wanted)
	}
	slices.SortStableFunc(locks, func(a, b recordLock) int { return cmp.Compare(a.first, b.first) })
	p.files.locks = locks
}

// dropLocks releases an owner's record locks on a file. Closing any descriptor of the file does that for the process.
func (p *Process) dropLocks(d *descriptor, owner objectID) {
	if len(p.files.locks) > 0 && d.entry.opened&openPath == 0 {
		p.replaceLocks(recordLock{inode: d.inode, owner: owner, last: math.MaxInt64})
	}
}
