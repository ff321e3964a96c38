package machine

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

type recordLock struct{}

// lockEntry implements the commands of fcntl that lock.
func (p *Process) lockEntry(r *request, d *descriptor) (int64, errno) { return 0, ok }
