package machine

import "slices"

// exportSyncTime exports the calls by which older guests learn how long to sleep before they sync or write.
func exportSyncTime(e exporter) {
	e.export("write_time", "i", "I", func(p *Process, a arguments) uint64 {
		if d := p.get(a.fd(0)); d != nil && d.kind == file && d.flags&(flagSync|flagDsync) != 0 {
			return uint64(p.kernel.Disk.SyncTime())
		}
		return 0
	})
	e.export("sync_time", "i", "I", func(p *Process, a arguments) uint64 {
		if d := p.get(a.fd(0)); d != nil && (d.kind == file || d.kind == directory) {
			return uint64(p.beginSync(a.fd(0), d))
		}
		return 0
	})
}

// beginSync starts a sync and returns its duration in nanoseconds.
func (p *Process) beginSync(fd int32, d *descriptor) int64 {
	takes := int64(p.kernel.Disk.SyncTime())
	s := pendingSync{fd: fd, inode: d.inode, due: p.mono() + takes}
	if takes > 0 {
		s.id, _ = p.kernel.Disk.BeginSync(d.inode) // it is open, so it exists
	}
	p.syncs = append(p.syncs, s)
	return takes
}

// endSync completes a sync of fd. If several are due, the caller is not known, so it takes the newest, which covers the
// others. If none is, the program has called syscall.Fsync, which takes no time.
func (p *Process) endSync(fd int32, d *descriptor) errno {
	for i, s := range slices.Backward(p.syncs) {
		if s.fd != fd || s.inode != d.inode || s.due > p.mono() {
			continue
		}
		p.syncs = slices.Delete(p.syncs, i, i+1)
		if s.id != 0 {
			return p.synced(d, p.kernel.Disk.EndSync(s.id))
		}
		break
	}
	return p.synced(d, p.kernel.Disk.Sync(d.inode))
}
