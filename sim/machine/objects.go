package machine

import (
	"maps"
	"slices"
)

// objectID names something that descriptors refer to, whatever their numbers. No ID is used twice, and 0 is none.
type objectID uint32

// objects holds what exists only within one process: pipes, Unix sockets, epoll instances and timers.
type objects struct {
	last      objectID
	holders   map[objectID]int32 // the original descriptor of each
	endpoints map[objectID]*endpoint
	names     map[unixName]objectID // of bound Unix sockets
	pollers   map[objectID]*poller
	timers    []objectID // oldest first
}

func (o objects) clone() objects {
	o.holders, o.names, o.timers = maps.Clone(o.holders), maps.Clone(o.names), slices.Clone(o.timers)
	o.endpoints, o.pollers = maps.Clone(o.endpoints), maps.Clone(o.pollers)
	for id, e := range o.endpoints {
		o.endpoints[id] = e.clone()
	}
	for id, e := range o.pollers {
		o.pollers[id] = e.clone()
	}
	return o
}

// newID returns an unused ID.
func (o *objects) newID() objectID {
	if o.last == 0 {
		o.holders, o.names = map[objectID]int32{}, map[unixName]objectID{}
		o.endpoints, o.pollers = map[objectID]*endpoint{}, map[objectID]*poller{}
	}
	o.last++
	return o.last
}

// objectOf returns the ID of what an open descriptor refers to. It assigns one if there is none.
func (p *Process) objectOf(fd int32) objectID {
	d := p.get(fd)
	if d.object == 0 {
		d.object = p.objects.newID()
		p.objects.holders[d.object] = p.originalOf(fd)
	}
	return d.object
}

// openObject opens a descriptor with the flags O_NONBLOCK and O_CLOEXEC, which all calls that make one share.
func (p *Process) openObject(d descriptor, flags int32) int32 {
	if flags&openNonblock != 0 {
		d.flags |= flagNonblock
	}
	d.closeOnExec = flags&openCloseExec != 0
	fd := p.open(d)
	if d.kind.networked() {
		p.sockets[d.socket] = fd
	}
	if d.object != 0 {
		p.objects.holders[d.object] = fd
	}
	return fd
}

// createFlags are the flags of openObject.
const createFlags = openNonblock | openCloseExec

// openPair opens two descriptors and stores them at an address.
func (p *Process) openPair(at uint64, flags int32, create func() (a, b descriptor)) (int64, errno) {
	p.bytes(at, 8)
	if p.full() || p.freeFrom(p.firstFree+1) < 0 {
		return 0, emfile
	}
	a, b := create()
	p.putUint32(at, uint32(p.openObject(a, flags)))
	p.putUint32(at+4, uint32(p.openObject(b, flags)))
	return 0, ok
}

// objectChanged resumes whatever waits for an object, for which one of the events may have happened.
func (p *Process) objectChanged(id objectID, happened events) {
	if fd, held := p.objects.holders[id]; held {
		p.announce(fd, happened)
	}
}
