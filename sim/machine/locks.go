package machine

// lock is a descriptor's flock state.
type lock uint8

const (
	unlocked lock = iota
	sharedLock
	exclusiveLock
)

// The operations of flock(2).
const (
	wantShared    = 1
	wantExclusive = 2
	wantAtOnce    = 4 // fail instead of waiting
	wantNone      = 8
)

// lock implements flock(2). It returns EAGAIN on a conflict. Closing the descriptor releases the lock.
func (p *Process) lock(d *descriptor, how uint64) errno {
	var wanted lock
	switch how &^ wantAtOnce {
	case wantNone:
	case wantShared:
		wanted = sharedLock
	case wantExclusive:
		wanted = exclusiveLock
	default:
		return einval
	}
	for i := range p.table {
		other := &p.table[i]
		if other == d || other.locked == unlocked || other.inode != d.inode {
			continue
		}
		if wanted == exclusiveLock || wanted == sharedLock && other.locked == exclusiveLock {
			return eagain
		}
	}
	d.locked = wanted
	return ok
}
