package machine

import (
	"maps"
	"slices"
	"time"
)

// interest names the watch of an epoll instance on a descriptor. As in Linux, it lasts until all duplicates are closed.
type interest struct {
	poller, target objectID
	fd             int32 // under which it was added
}

// epollWatch is what an interest asks for.
type epollWatch struct {
	wanted events // with the flags below; 0 once a one-shot watch has fired
	data   uint64
	queued bool // it is in poller.queue
}

const (
	epollOneShot events = 1 << 30
	epollEdge    events = 1 << 31
)

// poller is an epoll instance.
type poller struct {
	watches map[interest]epollWatch
	queue   []interest // the interests that may have events, in the order in which they got them
}

func (e poller) clone() *poller { return &poller{maps.Clone(e.watches), slices.Clone(e.queue)} }

// The layout of struct epoll_event.
const epollEventData, epollEventSize = 8, 16

func defineEpollCalls(t linuxTable) {
	t["epoll_create1"] = func(p *Process, r *request) (int64, errno) {
		switch {
		case r.int(0)&^openCloseExec != 0:
			return 0, einval
		case p.full():
			return 0, emfile
		}
		id := p.objects.newID()
		p.objects.pollers[id] = &poller{watches: map[interest]epollWatch{}}
		return int64(p.openObject(descriptor{kind: eventPoller, object: id}, r.int(0))), ok
	}
	t["epoll_ctl"] = withDescriptor(linuxEpollControl)
	t["epoll_pwait"] = withDescriptor(func(p *Process, r *request, d *descriptor) (int64, errno) {
		return p.epollWait(r, d, time.Duration(r.int(3))*time.Millisecond)
	})
	t["epoll_pwait2"] = withDescriptor(func(p *Process, r *request, d *descriptor) (int64, errno) {
		timeout, err := p.timeoutAt(r.at(3))
		if err != ok {
			return 0, err
		}
		return p.epollWait(r, d, timeout)
	})
}

func linuxEpollControl(p *Process, r *request, d *descriptor) (int64, errno) {
	const add, remove, change = 1, 2, 3
	operation, fd := r.int(1), r.int(2)
	target := p.usable(fd)
	switch {
	case target == nil:
		return 0, ebadf
	case !target.kind.pollable() && target.kind != console:
		return 0, eperm
	case d.kind != eventPoller || target == d || operation < add || operation > change:
		return 0, einval
	}
	e, i := p.objects.pollers[d.object], interest{d.object, p.objectOf(fd), fd}
	w, known := e.watches[i]
	switch {
	case operation == add && known:
		return 0, eexist
	case operation != add && !known:
		return 0, enoent
	case operation == remove:
		e.forget(i)
		target.pollers = without(target.pollers, i)
		return 0, ok
	case operation == add && target.kind == eventPoller && p.watchedBy(d, target, 0):
		return 0, eloop
	}
	w.wanted, w.data = events(p.uint32(r.at(3)))|pollError|pollHangup, uint64(p.int64(r.at(3)+epollEventData))
	e.watches[i] = w
	if operation == add {
		target.pollers = append(slices.Clip(target.pollers), i)
	}
	p.raise(i, anyEvent)
	p.putUint64(p.words+wordReady, uint64(len(p.ready)))
	p.wakeCallers()
	return 0, ok
}

// watchedBy reports whether the instance other watches d, directly or through others, or whether the chain of watchers
// is longer than Linux allows.
func (p *Process) watchedBy(d, other *descriptor, depth int) bool {
	const deepest = 4
	return d == other || depth == deepest || slices.ContainsFunc(d.pollers, func(i interest) bool {
		return p.watchedBy(&p.table[p.objects.holders[i.poller]], other, depth+1)
	})
}

func (e *poller) forget(i interest) {
	if e.watches[i].queued {
		e.queue = slices.DeleteFunc(e.queue, func(other interest) bool { return other == i })
	}
	delete(e.watches, i)
}

// found returns the events that a watch has now.
func (p *Process) found(i interest, w epollWatch) events {
	return p.events(&p.table[p.objects.holders[i.target]]) & w.wanted
}

// raise queues an interest, if one of the events that may have happened is there and wanted. It reports whether the
// runtime's poller now has something to take.
func (p *Process) raise(i interest, happened events) bool {
	e := p.objects.pollers[i.poller]
	w := e.watches[i]
	if p.found(i, w)&happened == 0 {
		return false
	}
	if !w.queued {
		w.queued = true
		e.watches[i], e.queue = w, append(e.queue, i)
	}
	return p.recheck(p.objects.holders[i.poller], pollIn)
}

// hasEvents reports whether epoll_wait would return at once.
func (p *Process) hasEvents(d *descriptor) bool {
	e := p.objects.pollers[d.object]
	return slices.ContainsFunc(e.queue, func(i interest) bool { return p.found(i, e.watches[i]) != 0 })
}

func (p *Process) epollWait(r *request, d *descriptor, timeout time.Duration) (int64, errno) {
	room := int64(r.int(2))
	if d.kind != eventPoller || room <= 0 {
		return 0, einval
	}
	p.expireTimers()
	e := p.objects.pollers[d.object]
	var count int64
	seen := 0
	for queued := len(e.queue); seen < queued && count < room; seen++ {
		i := e.queue[seen]
		w := e.watches[i]
		found := p.found(i, w)
		if found != 0 {
			at := r.at(1) + uint64(count)*epollEventSize
			p.putUint32(at, uint32(found))
			p.putUint64(at+epollEventData, w.data)
			count++
			if w.wanted&epollOneShot != 0 {
				w.wanted = 0
			}
		}
		// A level-triggered watch goes to the back, so that others get their turn.
		if w.queued = found != 0 && w.wanted != 0 && w.wanted&epollEdge == 0; w.queued {
			e.queue = append(e.queue, i)
		}
		e.watches[i] = w
	}
	e.queue = e.queue[:copy(e.queue, e.queue[seen:])]
	if left := p.timeLeft(r, timeout); count == 0 && left != 0 {
		return p.awaitEvents(r, left)
	}
	return count, ok
}

// unwatch ends the watches on a descriptor that is released.
func (p *Process) unwatch(d *descriptor) {
	for _, i := range d.pollers {
		p.objects.pollers[i.poller].forget(i)
	}
}

func (p *Process) closePoller(d *descriptor) {
	for i := range p.objects.pollers[d.object].watches { // the order makes no difference
		target := &p.table[p.objects.holders[i.target]]
		target.pollers = without(target.pollers, i)
	}
	delete(p.objects.pollers, d.object)
}
