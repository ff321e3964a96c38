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
	}
	for _, e := range []Event{EventOpened, EventWritten, EventClosedWrite} {
		d.report(f.node, e)
	}
	d.resize(&f.node.file, 0)
	d.overwrite(&f.node.file, content, 0)
	f.node.modified, f.node.statusChanged = now, now
	d.completeNames(len(d.flushes))
	d.syncPath(nil, f.node)
	d.completeContent(f.node, len(d.flushes))
	d.seal()
	f.node.keep()
	return OK
}
