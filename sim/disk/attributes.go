package disk

import "path"

// FileMode holds a file's type and permissions, with the bits of Linux's st_mode. A Disk stores permissions, and leaves
// enforcing them to its caller.
type FileMode uint32

// The types of files.
const (
	TypeFIFO      FileMode = 0o010000
	TypeDevice    FileMode = 0o020000
	TypeDirectory FileMode = 0o040000
	TypeRegular   FileMode = 0o100000
	TypeLink      FileMode = 0o120000
	TypeSocket    FileMode = 0o140000
)

// Type returns the mode without its permissions.
func (m FileMode) Type() FileMode { return m & 0o170000 }

// Permissions returns the mode without its type.
func (m FileMode) Permissions() FileMode { return m & 0o7777 }

// The modes of files and directories that are created without one.
const (
	defaultFile      = TypeRegular | 0o644
	defaultDirectory = TypeDirectory | 0o755
)

// Attributes is what a file has in addition to its Stat.
type Attributes struct {
	Mode FileMode
	// Created and Changed are nanoseconds on the caller's clock. Changed covers content, names and attributes.
	Created, Changed int64
	// Target is the target of a symbolic link.
	Target string
}

// Attributes returns a file's attributes, or the zero value if there is no such file.
func (d *Disk) Attributes(i Inode) Attributes {
	n := d.nodes[i]
	if n == nil {
		return Attributes{}
	}
	return Attributes{n.mode, n.created, n.statusChanged, n.link}
}

// Chmod sets a file's permissions. They become durable with the next sync of the file, or with a new name of it.
// Errors: EBADF, EIO.
func (d *Disk) Chmod(i Inode, permissions FileMode, now int64) Errno {
	n := d.nodes[i]
	switch {
	case n == nil:
		return EBADF
	case d.fails(d.faults.WriteFails):
		return d.failure
	}
	n.mode, n.statusChanged = n.mode.Type()|permissions.Permissions(), now
	d.report(n, EventAttributes)
	return OK
}

// SetChanged sets the time that Attributes reports as Changed.
func (d *Disk) SetChanged(i Inode, now int64) {
	if n := d.nodes[i]; n != nil {
		n.statusChanged = now
	}
}

// Lookup returns what a directory lists under a name, which may be "." or "..". It returns 0 if there is nothing.
func (d *Disk) Lookup(directory Inode, name string) Inode {
	f := found{node: d.nodes[directory]}
	if f.node == nil || !f.node.directory {
		return 0
	}
	d.step(&f, name)
	if f.node == nil {
		return 0
	}
	return f.node.number
}

// Path returns the absolute path of a file's oldest name, or "" if it has none.
func (d *Disk) Path(i Inode) string {
	n := d.nodes[i]
	switch {
	case i == Root:
		return "/"
	case n == nil || len(n.now) == 0:
		return ""
	}
	return path.Join(d.Path(n.now[0].parent), n.now[0].name)
}
