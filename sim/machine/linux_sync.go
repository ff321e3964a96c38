package machine

import (
	"slices"

	"muster/sim/disk"
)

func defineSyncCalls(t linuxTable) {
	t["fsync"], t["fdatasync"] = linuxSync, linuxSync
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
