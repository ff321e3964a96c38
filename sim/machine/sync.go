package machine

import (
	"cmp"
	"slices"
	"time"

	"muster/sim/disk"
	"muster/sim/trace"
)

// A system call makes data durable in two steps. Its own code puts the data into the file, where a power cut can lose
// or tear it, and only orders a sync (request.sync). The code in this file then performs that sync. Each step has a
// site of its own, so a fault can hit either, or fall between them.

// pendingSync is the second step of a system call.
type pendingSync struct {
	ranges []syncRange // shared with clones once the call has slept
	// What the call returns, unless the sync fails.
	result      int64
	err         errno
	hidesErrors bool

	hasBegun bool
	state    int64 // of the request, while it sleeps
}

// syncRange is a part of a file, or a directory.
type syncRange struct {
	fd             int32 // it also learns of earlier failures
	inode          disk.Inode
	offset, length int64
	id             disk.SyncID // 0 until it has begun
}

// noDescriptor is the fd of a syncRange that was not named by a descriptor.
const noDescriptor = -1

// firstSyncState is the lowest state of a request whose sync is pending. No system call uses such a state itself.
const firstSyncState = 1 << 62

// add orders the sync of a range.
func (s *pendingSync) add(fd int32, inode disk.Inode, offset, length int64) {
	if len(s.ranges) > 0 {
		if last := &s.ranges[len(s.ranges)-1]; last.inode == inode && last.offset+last.length == offset {
			last.length += length
			return
		}
	}
	s.ranges = append(s.ranges, syncRange{fd: fd, inode: inode, offset: offset, length: length})
}

// syncing returns a system call that performs the sync that change orders.
func syncing(change linuxCall) linuxCall {
	return func(p *Process, r *request) (int64, errno) {
		if i := slices.IndexFunc(p.syncs, func(s pendingSync) bool { return s.state == r.state }); i >= 0 {
			s := p.syncs[i]
			p.syncs = slices.Delete(p.syncs, i, i+1)
			return p.interceptSync(r, s)
		}
		result, err := change(p, r)
		if len(r.sync.ranges) == 0 {
			return result, err
		}
		s := r.sync
		s.result = result
		s.err = cmp.Or(err, s.err)
		r.sync = pendingSync{}
		for _, part := range s.ranges {
			p.kernel.Disk.Hold(part.inode) // the program may close and remove it meanwhile
		}
		return p.interceptSync(r, s)
	}
}

// suspendSync lets the caller of a sync sleep for d.
func (p *Process) suspendSync(r *request, s pendingSync, d time.Duration) (int64, errno) {
	s.state = firstSyncState
	if len(p.syncs) > 0 {
		s.state = p.syncs[len(p.syncs)-1].state + 1
	}
	p.syncs = append(p.syncs, s)
	return r.sleep(d, s.state)
}

// continueSync makes durable what the ranges hold when the sync begins, once the disk's sync time has passed.
func (p *Process) continueSync(r *request, s pendingSync) (int64, errno) {
	d := p.kernel.Disk
	if s.hasBegun {
		return p.finishSync(s, func(part syncRange) disk.Errno { return d.EndSync(part.id) })
	}
	takes := d.SyncTime()
	if takes == 0 {
		return p.finishSync(s, p.syncAtOnce)
	}
	s.hasBegun = true
	s.ranges = slices.Clone(s.ranges)
	for i, part := range s.ranges {
		s.ranges[i].id, _ = d.BeginSync(part.inode, part.offset, part.length) // it is held, so it exists
	}
	return p.suspendSync(r, s, takes)
}

func (p *Process) syncAtOnce(part syncRange) disk.Errno {
	return p.kernel.Disk.SyncRange(part.inode, part.offset, part.length)
}

// failSync fails a sync that has not begun. The disk must see the failure, because a later sync does not retry the
// data.
func (p *Process) failSync(s pendingSync) (int64, errno) {
	return p.finishSync(s, func(part syncRange) disk.Errno {
		p.kernel.Disk.FailOnce(0, disk.EIO)
		return p.syncAtOnce(part)
	})
}

// finishSync ends the sync of each range with end, and returns the result of the call.
func (p *Process) finishSync(s pendingSync, end func(syncRange) disk.Errno) (int64, errno) {
	for _, part := range s.ranges {
		reported := p.kernel.Disk.SyncFailures(part.inode)
		err := errno(end(part))
		p.kernel.note(trace.Record{Kind: trace.Sync, Number: int64(part.inode)})
		failures := p.kernel.Disk.SyncFailures(part.inode)
		if d := p.usable(part.fd); d != nil && d.inode == part.inode { // it may have been closed or reused
			reported = d.failures
			d.failures = failures
		}
		if failures != reported {
			err = eio // perhaps another descriptor's sync has failed
		}
		s.err = cmp.Or(s.err, err)
		p.kernel.Disk.Close(part.inode)
	}
	if s.hidesErrors {
		return s.result, ok
	}
	return s.result, s.err
}
