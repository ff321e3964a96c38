package machine

import (
	"encoding/binary"
	"maps"
	"slices"

	"muster/sim/disk"
)

// The bits of inotify's masks, apart from the events of package disk.
const (
	notifyEvents        = 0xfff
	notifyUnmounted     = 0x2000
	notifyOverflow      = 0x4000
	notifyIgnored       = 0x8000
	notifyOnlyDirectory = 0x1000000
	notifyNoFollow      = 0x2000000
	notifyOnlyLinked    = 0x4000000
	notifyCreateMask    = 0x10000000
	notifyAddMask       = 0x20000000
	notifyDirectory     = 0x40000000
	notifyOnce          = 0x80000000
)

// Linux's default limits. The one on watches counts for each notifier here.
const (
	maxNotices   = 16384
	maxWatches   = 1 << 16
	maxNotifiers = 128
)

// inotify is the state of a notifier.
type inotify struct {
	object     objectID
	watches    map[uint64]watch // by Process.numberOf
	lastWatch  int32
	queue      []notice
	overflowed bool // the queue has a notice that says so
}

type watch struct {
	id   int32
	mask uint32
}

// notice is a struct inotify_event.
type notice struct {
	watch        int32
	mask, cookie uint32
	name         string
}

const noticeHead = 16

// size includes the name's padding with at least one zero.
func (n notice) size() int {
	if n.name == "" {
		return noticeHead
	}
	return noticeHead + (len(n.name)+noticeHead)&^(noticeHead-1)
}

func (n inotify) clone() inotify {
	n.watches, n.queue = maps.Clone(n.watches), slices.Clone(n.queue)
	return n
}

func defineNotifyCalls(t linuxTable) {
	t["inotify_init1"] = func(p *Process, r *request) (int64, errno) {
		switch {
		case r.int(0)&^createFlags != 0:
			return 0, einval
		case p.full() || len(p.files.notifiers) == maxNotifiers:
			return 0, emfile
		}
		id := p.objects.newID()
		p.files.notifiers = append(p.files.notifiers, inotify{object: id, watches: map[uint64]watch{}})
		return int64(p.openObject(descriptor{kind: notifier, object: id, readable: true}, r.int(0))), ok
	}
	t["inotify_add_watch"] = withNotifier(linuxAddWatch)
	t["inotify_rm_watch"] = withNotifier(func(p *Process, r *request, n *inotify) (int64, errno) {
		for number, w := range n.watches {
			if w.id == r.int(1) {
				p.endWatch(n, number)
				return 0, ok
			}
		}
		return 0, einval
	})
}

func withNotifier(call func(p *Process, r *request, n *inotify) (int64, errno)) linuxCall {
	return withDescriptor(func(p *Process, r *request, d *descriptor) (int64, errno) {
		if d.kind != notifier {
			return 0, einval
		}
		return call(p, r, &p.files.notifiers[p.notifierOf(d)])
	})
}

// notifierOf returns the index of a notifier's state.
func (p *Process) notifierOf(d *descriptor) int {
	return slices.IndexFunc(p.files.notifiers, func(n inotify) bool { return n.object == d.object })
}

func linuxAddWatch(p *Process, r *request, n *inotify) (int64, errno) {
	const known = notifyEvents | notifyUnmounted | notifyOverflow | notifyIgnored | notifyOnlyDirectory |
		notifyNoFollow | notifyOnlyLinked | notifyCreateMask | notifyAddMask | notifyDirectory | notifyOnce
	mask, flags := uint32(r.at(2)), int32(0)
	if mask == 0 || mask&^known != 0 || mask&notifyAddMask != 0 && mask&notifyCreateMask != 0 {
		return 0, einval
	}
	if mask&notifyNoFollow != 0 {
		flags = atNoFollow
	}
	f, err := p.existing(atWorkingDirectory, r.at(1), flags)
	w, watched := n.watches[p.numberOf(f.node)]
	switch {
	case err != ok:
		return 0, err
	case mask&notifyOnlyDirectory != 0 && !f.is(disk.TypeDirectory):
		return 0, enotdir
	case !f.permits(mayRead):
		return 0, eacces
	case watched && mask&notifyCreateMask != 0:
		return 0, eexist
	case !watched && len(n.watches) == maxWatches:
		return 0, enospc
	case !watched:
		n.lastWatch++
		w.id = n.lastWatch
	case mask&notifyAddMask != 0:
		mask |= w.mask
	}
	n.watches[p.numberOf(f.node)] = watch{w.id, mask}
	p.kernel.Disk.Watch(f.inode, true)
	return int64(w.id), ok
}

// endWatch removes a watch and says so.
func (p *Process) endWatch(n *inotify, number uint64) {
	p.enqueue(n, notice{watch: n.watches[number].id, mask: notifyIgnored})
	delete(n.watches, number)
	p.releaseWatch(number)
}

// releaseWatch stops the disk from collecting the changes of a file that no notifier watches.
func (p *Process) releaseWatch(number uint64) {
	if !slices.ContainsFunc(p.files.notifiers, func(n inotify) bool { return n.watches[number].id != 0 }) {
		p.kernel.Disk.Watch(disk.Inode(number), false)
	}
}

func (p *Process) closeNotifier(d *descriptor) {
	i := p.notifierOf(d)
	watches := p.files.notifiers[i].watches
	p.files.notifiers = slices.Delete(p.files.notifiers, i, i+1)
	for number := range watches {
		p.releaseWatch(number)
	}
}

// DiskChanged passes the changes of watched files on to the program, and reports whether it should be woken. Call it
// after the disk was changed from outside.
func (p *Process) DiskChanged() bool {
	for _, c := range p.kernel.Disk.TakeChanges() {
		mask := uint32(c.Event)
		if c.Directory && c.Event != disk.EventGone && c.Event != disk.EventMoved {
			mask |= notifyDirectory
		}
		for i := range p.files.notifiers {
			n := &p.files.notifiers[i]
			w, watched := n.watches[uint64(c.Inode)]
			if watched && c.Successor != 0 {
				delete(n.watches, uint64(c.Inode))
				n.watches[uint64(c.Successor)] = w
			}
			wanted := w.mask&uint32(c.Event) != 0
			if wanted {
				p.enqueue(n, notice{w.id, mask, c.Cookie, c.Name})
			}
			if watched && c.Event == disk.EventGone || wanted && w.mask&notifyOnce != 0 {
				p.endWatch(n, uint64(c.Inode))
			}
		}
	}
	return p.Pending()
}

// enqueue adds a notice, unless it repeats the last one or the queue is full.
func (p *Process) enqueue(n *inotify, e notice) {
	switch last := len(n.queue) - 1; {
	case len(n.queue) >= maxNotices && n.overflowed:
		return
	case len(n.queue) >= maxNotices:
		e, n.overflowed = notice{watch: -1, mask: notifyOverflow}, true
	case last >= 0 && n.queue[last].watch == e.watch && n.queue[last].mask == e.mask && n.queue[last].name == e.name:
		return
	}
	n.queue = append(n.queue, e)
	p.objectChanged(n.object, pollIn)
}

func (p *Process) readNotifier(d *descriptor, into []byte) (int64, errno) {
	n := &p.files.notifiers[p.notifierOf(d)]
	switch {
	case len(n.queue) == 0:
		return 0, eagain
	case n.queue[0].size() > len(into):
		return 0, einval
	}
	done := 0
	for ; len(n.queue) > 0 && n.queue[0].size() <= len(into)-done; n.queue = n.queue[1:] {
		e := n.queue[0]
		record := into[done : done+e.size()]
		clear(record)
		binary.LittleEndian.PutUint32(record[0:], uint32(e.watch))
		binary.LittleEndian.PutUint32(record[4:], e.mask)
		binary.LittleEndian.PutUint32(record[8:], e.cookie)
		binary.LittleEndian.PutUint32(record[12:], uint32(len(record)-noticeHead))
		copy(record[noticeHead:], e.name)
		done += len(record)
		n.overflowed = n.overflowed && e.mask != notifyOverflow
	}
	return int64(done), ok
}

// notifications returns how many bytes a notifier has to read.
func (p *Process) notifications(d *descriptor) (size int) {
	for _, e := range p.files.notifiers[p.notifierOf(d)].queue {
		size += e.size()
	}
	return size
}

// hasNotifications reports whether a notifier has anything to read.
func (p *Process) hasNotifications(d *descriptor) bool {
	return len(p.files.notifiers[p.notifierOf(d)].queue) > 0
}
