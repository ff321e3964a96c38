package disk

// Event is a kind of Change. The values come from inotify(7).
type Event uint32

// The events of a file. They are also reported to all directories that list it, whichever name opened it.
const (
	EventRead        Event = 0x1
	EventWritten     Event = 0x2
	EventAttributes  Event = 0x4
	EventClosedWrite Event = 0x8
	EventClosedRead  Event = 0x10
	EventOpened      Event = 0x20
)

// The events of a directory's entries.
const (
	EventMovedFrom Event = 0x40
	EventMovedTo   Event = 0x80
	EventCreated   Event = 0x100
	EventRemoved   Event = 0x200
)

// The events that are reported only to the file itself.
const (
	EventGone  Event = 0x400 // it has no name and is not open
	EventMoved Event = 0x800
)

// Change is an event that happened to a file, or to a directory's entry.
type Change struct {
	Event Event
	// Inode is the file, or the directory if there is a Name.
	Inode Inode
	Name  string
	// Directory is true if the file or entry is a directory.
	Directory bool
	// Cookie is the same in the two halves of a rename, and otherwise 0.
	Cookie uint32
	// Successor, if not 0, is the file that WriteFile has put in the place of Inode, and that takes over its watches.
	// Such a change has no Event.
	Successor Inode
}

// journal collects the changes of watched files. It ends with the process.
type journal struct {
	changes []Change
	renames uint32
}

// Watch starts or stops collecting the changes of a file and, for a directory, of its entries. Kill and Crash stop it.
func (d *Disk) Watch(i Inode, on bool) {
	if n := d.nodes[i]; n != nil {
		n.watched = on
	}
}

// HasChanges reports whether TakeChanges would return any.
func (d *Disk) HasChanges() bool { return len(d.journal.changes) > 0 }

// TakeChanges returns the changes since the last call, oldest first.
func (d *Disk) TakeChanges() []Change {
	changes := d.journal.changes
	d.journal.changes = nil
	return changes
}

// Report adds an event that the disk does not see, such as the opening of a file.
func (d *Disk) Report(i Inode, e Event) {
	if n := d.nodes[i]; n != nil {
		d.report(n, e)
	}
}

func (d *Disk) report(n *node, e Event) {
	if n.number != Root {
		for _, at := range n.now {
			d.reportEntry(n, at, e, 0)
		}
	}
	d.reportSelf(n, e)
}

func (d *Disk) reportEntry(n *node, at place, e Event, cookie uint32) {
	if d.nodes[at.parent].watched {
		d.journal.changes = append(d.journal.changes, Change{
			Event: e, Inode: at.parent, Name: at.name, Directory: n.directory, Cookie: cookie,
		})
	}
}

func (d *Disk) reportSelf(n *node, e Event) {
	if n.watched {
		d.journal.changes = append(d.journal.changes, Change{Event: e, Inode: n.number, Directory: n.directory})
	}
}

// reportRename reports a rename in Linux's order. replaced may be nil.
func (d *Disk) reportRename(n *node, from, to place, replaced *node) {
	d.journal.renames++
	d.reportEntry(n, from, EventMovedFrom, d.journal.renames)
	d.reportEntry(n, to, EventMovedTo, d.journal.renames)
	if replaced != nil {
		d.reportSelf(replaced, EventAttributes)
	}
	d.reportSelf(n, EventMoved)
}
