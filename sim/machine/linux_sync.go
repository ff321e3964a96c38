package machine

import (
	"slices"

	"muster/sim/disk"
)

func defineSyncCalls(t linuxTable) {
	t["fsync"], t["fdatasync"] = linuxSync, linuxSync
	t["syncfs"] = withDescriptor(func(p *Process, r *request, _ *descriptor) (int64, errno) { return p.syncAll(r) })
	t["sync"] = func(p *Process, r *request) (int64, errno) {
		r.sync.hidesErrors = true
		return p.syncAll(r)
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

// syncAll orders a sync of everything.
func (p *Process) syncAll(r *request) (int64, errno) {
	r.sync.err = p.writeMappings(p.mappings)
	// The root makes it a sync even if nothing has changed.
	for _, inode := range slices.Compact(append([]disk.Inode{disk.Root}, p.kernel.Disk.Dirty()...)) {
		r.sync.add(noDescriptor, inode, 0, disk.WholeFile)
	}
	return 0, ok
}

func linuxSync(p *Process, r *request) (int64, errno) {
	d := p.usable(r.int(0))
	switch {
	case d == nil:
		return 0, ebadf
	case d.kind != file && d.kind != directory:
		return 0, einval
	}
	r.sync.err = p.writeBack(d.inode)
	r.sync.add(r.int(0), d.inode, 0, disk.WholeFile)
	return 0, ok
}
