package machine

import (
	"slices"

	"muster/sim/disk"
)

func defineSyncCalls(t linuxTable) {
	t["fsync"], t["fdatasync"] = linuxSync, linuxSync
	t["syncfs"] = func(p *Process, r *request) (int64, errno) {
		if p.usable(r.int(0)) == nil && r.state == 0 {
			return 0, ebadf
		}
		return p.syncAll(r)
	}
	t["sync"] = func(p *Process, r *request) (int64, errno) {
		p.syncAll(r) // it reports no error
		return 0, ok
	}
	// These calls only advise the page cache. In particular, sync_file_range makes nothing durable.
	t["sync_file_range"] = advice(func(r *request) bool {
		return int64(r.at(1)|r.at(2)|(r.at(1)+r.at(2))) >= 0 && uint32(r.at(3)) <= 7
	})
	t["fadvise64"] = advice(func(r *request) bool { return int64(r.at(2)) >= 0 && uint32(r.at(3)) <= 5 })
	t["readahead"] = advice(func(*request) bool { return true })
}

// advice returns a call on a file that only checks its arguments.
func advice(valid func(r *request) bool) linuxCall {
	return func(p *Process, r *request) (int64, errno) {
		_, _, err := p.positioned(r.int(0), 0)
		if err == ok && !valid(r) {
			err = einval
		}
		return 0, err
	}
}

// syncAll makes everything durable, and then sleeps for the time of one sync. The state of the request says whether
// that has failed.
func (p *Process) syncAll(r *request) (int64, errno) {
	const succeeded, failed = 1, 2
	if r.state == 0 {
		for i := range p.mappings {
			p.writeBack(p.mappings[i].inode)
		}
		r.state = succeeded
		for _, inode := range p.kernel.Disk.Dirty() {
			d := descriptor{inode: inode, failures: p.kernel.Disk.SyncFailures(inode)}
			if p.synced(&d, p.kernel.Disk.Sync(inode)) != ok {
				r.state = failed
			}
		}
		if takes := p.kernel.Disk.SyncTime(); takes > 0 {
			return r.sleep(takes, r.state)
		}
	}
	if r.state == failed {
		return 0, eio
	}
	return 0, ok
}

// linuxSync makes durable what a file holds at the call, when the disk's sync time has passed. The state of the
// request is the sync's ID.
func linuxSync(p *Process, r *request) (int64, errno) {
	d := p.usable(r.int(0))
	if r.state != 0 {
		return 0, p.finishSync(d, disk.SyncID(r.state))
	}
	switch {
	case d == nil:
		return 0, ebadf
	case d.kind != file && d.kind != directory:
		return 0, einval
	}
	p.writeBack(d.inode)
	takes := p.kernel.Disk.SyncTime()
	if takes == 0 {
		return 0, p.synced(d, p.kernel.Disk.Sync(d.inode))
	}
	id, _ := p.kernel.Disk.BeginSync(d.inode) // it is open, so it exists
	p.syncs = append(p.syncs, pendingSync{inode: d.inode, id: id})
	return r.sleep(takes, int64(id))
}

// finishSync completes a sync. Its descriptor may have been closed or reused meanwhile.
func (p *Process) finishSync(d *descriptor, id disk.SyncID) errno {
	i := slices.IndexFunc(p.syncs, func(s pendingSync) bool { return s.id == id })
	if i < 0 {
		return einval
	}
	if inode := p.syncs[i].inode; d == nil || d.inode != inode {
		d = &descriptor{inode: inode, failures: p.kernel.Disk.SyncFailures(inode)}
	}
	p.syncs = slices.Delete(p.syncs, i, i+1)
	return p.synced(d, p.kernel.Disk.EndSync(id))
}
