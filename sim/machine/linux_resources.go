package machine

import "muster/sim/disk"

// limit is a struct rlimit.
type limit struct{ soft, hard uint64 }

// Linux's resources.
const (
	resourceFileSize = 1
	resourceStack    = 3
	resourceFiles    = 7
	resources        = 16

	noLimit = ^uint64(0)
)

func defaultLimits() (limits [resources]limit) {
	for i := range limits {
		limits[i] = limit{noLimit, noLimit}
	}
	limits[resourceStack].soft = 8 << 20
	limits[resourceFiles] = limit{maxDescriptors, maxDescriptors}
	return limits
}

// largestFile returns RLIMIT_FSIZE, in bytes.
func (p *Process) largestFile() uint64 { return p.self.limits[resourceFileSize].soft }

// checkGrowth fails with EFBIG, and raises SIGXFSZ, if RLIMIT_FSIZE keeps a file from growing to size.
func (p *Process) checkGrowth(inode disk.Inode, size uint64) errno {
	if size > p.largestFile() && size > uint64(p.sizeOf(inode)) {
		p.signalCaller(fileTooLarge)
		return efbig
	}
	return ok
}

// heapLimit returns Program.MemoryLimit, which a program sees as the machine's memory.
func (p *Process) heapLimit() uint64 { return p.memory.limit - min(p.inRegions(), p.memory.limit) }

// heapSize returns the program's memory without its mappings.
func (p *Process) heapSize() uint64 { return uint64(len(p.memory.data)) - p.inRegions() }

func defineResourceCalls(t linuxTable) {
	t["prlimit64"] = func(p *Process, r *request) (int64, errno) {
		if !p.self.is(r.int(0)) {
			return 0, esrch
		}
		return 0, p.changeLimit(r.int(1), r.at(2), r.at(3))
	}
	t["getrlimit"] = func(p *Process, r *request) (int64, errno) { return 0, p.changeLimit(r.int(0), 0, r.at(1)) }
	t["setrlimit"] = func(p *Process, r *request) (int64, errno) { return 0, p.changeLimit(r.int(0), r.at(1), 0) }
	t["getrusage"] = func(p *Process, r *request) (int64, errno) {
		const size, largestResident, children = 144, 32, -1
		clear(p.bytes(r.at(1), size))
		if r.int(0) != children {
			p.putUint64(r.at(1)+largestResident, p.heapSize()>>10)
		}
		return 0, ok
	}
	t["times"] = func(p *Process, r *request) (int64, errno) {
		if r.at(0) != 0 {
			clear(p.bytes(r.at(0), 32))
		}
		return p.mono() / 1e7, ok // in ticks
	}
	t["sysinfo"] = func(p *Process, r *request) (int64, errno) {
		const size, total, free, processes, unit = 112, 32, 40, 80, 104
		clear(p.bytes(r.at(0), size))
		p.putUint64(r.at(0), uint64(p.mono()+1e9-1)/1e9)
		p.putUint64(r.at(0)+total, p.heapLimit())
		p.putUint64(r.at(0)+free, p.heapLimit()-min(p.heapSize(), p.heapLimit()))
		p.putUint32(r.at(0)+processes, 2)
		p.putUint32(r.at(0)+unit, 1)
		return 0, ok
	}
	t["getpriority"] = func(p *Process, _ *request) (int64, errno) { return int64(20 - p.self.nice), ok }
	t["setpriority"] = func(p *Process, r *request) (int64, errno) {
		if r.int(2) < p.self.nice {
			return 0, eacces
		}
		p.self.nice = min(r.int(2), 19)
		return 0, ok
	}
	t["sched_yield"], t["sched_setaffinity"], t["ioprio_get"], t["ioprio_set"] = succeed, succeed, succeed, succeed
	t["sched_getaffinity"] = func(p *Process, r *request) (int64, errno) {
		if r.at(1) < 8 {
			return 0, einval
		}
		p.putUint64(r.at(2), 1)
		return 8, ok
	}
}

// changeLimit reads a new limit and writes the old one, unless their addresses are 0. Only the limits on descriptors
// and on the size of files have an effect.
func (p *Process) changeLimit(resource int32, from, to uint64) errno {
	if resource < 0 || resource >= resources {
		return einval
	}
	old := p.self.limits[resource]
	if from != 0 {
		switch changed := (limit{uint64(p.int64(from)), uint64(p.int64(from + 8))}); {
		case changed.soft > changed.hard:
			return einval
		case changed.hard > old.hard:
			return eperm
		default:
			p.self.limits[resource] = changed
		}
	}
	if to != 0 {
		p.putUint64(to, old.soft)
		p.putUint64(to+8, old.hard)
	}
	return ok
}
