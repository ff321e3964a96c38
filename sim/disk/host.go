package disk

import "strings"

// ReadFile returns a file's content for inspection, bypassing faults. Errors are those of StatPath, and EISDIR.
func (d *Disk) ReadFile(path string) ([]byte, Errno) {
	f, err := d.walk(Root, path, true)
	switch {
	case err != OK:
		return nil, err
	case f.node == nil:
		return nil, ENOENT
	case f.node.directory:
		return nil, EISDIR
	}
	content := make([]byte, f.node.size)
	f.node.read(content, 0)
	return content, OK
}

// WriteFile durably creates or replaces a file and its parent directories, bypassing faults and capacity. Errors are
// those of StatPath, and EISDIR.
//
// The replacement is atomic: a program that has the file open keeps the old content, as after a rename. Watches follow
// the name, and see a write.
func (d *Disk) WriteFile(path string, content []byte, now int64) Errno {
	for i, c := range path {
		if c != '/' || strings.Trim(path[:i], "/") == "" {
			continue
		}
		above, err := d.walk(Root, path[:i], true)
		if err != OK {
			return err
		}
		if above.node == nil {
			d.add(d.create(defaultDirectory, now), above, now)
		}
	}
	f, err := d.walk(Root, path, true)
	switch {
	case err != OK:
		return err
	case f.slash || f.node != nil && f.node.directory:
		return EISDIR
	case f.node == nil:
		f.node = d.add(d.create(defaultFile, now), f, now)
	case f.node.uses > 0:
		f.node = d.supersede(f.node, now)
	}
	for _, e := range []Event{EventOpened, EventWritten, EventClosedWrite} {
		d.report(f.node, e)
	}
	d.resize(&f.node.file, 0)
	d.overwrite(&f.node.file, content, 0)
	f.node.modified, f.node.statusChanged = now, now
	d.completeNames(len(d.flushes))
	d.syncPath(nil, f.node)
	d.writeBack(f.node)
	return OK
}

// supersede returns an empty file that has taken the names, mode and watches of an open one.
func (d *Disk) supersede(old *node, now int64) *node {
	n := d.create(old.mode, now)
	for _, at := range old.now {
		d.leave(old, at, now)
		d.enter(n, at, now)
	}
	if old.watched {
		old.watched, n.watched = false, true
		d.journal.changes = append(d.journal.changes, Change{Inode: old.number, Successor: n.number})
	}
	return n
}
