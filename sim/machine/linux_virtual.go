package machine

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"muster/sim/disk"
)

// Virtual files are devices, /proc, /sys, a few files of /etc and the program's executable. They take no inode of the
// disk, no fault affects them, and a file on the disk hides the one with the same path.

// virtualFile is a file that is not on the disk. The zero value is one that does not exist.
type virtualFile struct {
	mode    disk.FileMode
	content func(p *Process) string // of a regular file
	device  uint32                  // of a device: major<<8 | minor
	target  string                  // of a symbolic link
	direct  node                    // where a link leads whatever its target says
	names   []string                // of a directory, sorted
}

// The numbers of devices.
const (
	nullDevice    = 1<<8 | 3
	zeroDevice    = 1<<8 | 5
	fullDevice    = 1<<8 | 7
	randomDevice  = 1<<8 | 8
	urandomDevice = 1<<8 | 9
	otherDevice   = 10<<8 | 255
)

// selfDirectory stands for the process's directory in virtualTree.
const selfDirectory = "/proc/self"

// virtualTree holds the virtual files whose paths are the same in all processes.
var virtualTree = sync.OnceValue(func() map[string]virtualFile {
	tree := map[string]virtualFile{}
	for name, device := range map[string]uint32{
		"/dev/null": nullDevice, "/dev/zero": zeroDevice, "/dev/full": fullDevice, "/dev/random": randomDevice,
		"/dev/urandom": urandomDevice, AssertionsPath: otherDevice,
	} {
		tree[name] = virtualFile{mode: disk.TypeDevice | 0o666, device: device}
	}
	for name, target := range map[string]string{
		"/dev/stdin": "/proc/self/fd/0", "/dev/stdout": "/proc/self/fd/1", "/dev/stderr": "/proc/self/fd/2",
		"/dev/fd": "/proc/self/fd", "/etc/mtab": "../proc/self/mounts", "/proc/mounts": "self/mounts",
		"/proc/net": "self/net", "/proc/self/root": "/",
		"/proc/self/cwd": "", "/proc/self/exe": "", "/proc/thread-self": "", // see virtualFile
	} {
		tree[name] = symbolicLinkTo(target)
	}
	for _, contents := range []virtualContents{systemContents(), processContents(), networkContents()} {
		for name, content := range contents {
			tree[name] = virtualFile{mode: disk.TypeRegular | 0o444, content: content}
		}
	}
	// The program may create files in the directories that are writable.
	for name, permissions := range map[string]disk.FileMode{
		"/": 0o755, "/bin": 0o755, "/dev": 0o755, "/dev/shm": 0o1777, "/etc": 0o755, "/proc": 0o755, "/sys": 0o755,
		"/proc/self/fd": 0o500, "/proc/self/task": 0o555, "/usr": 0o755, "/usr/bin": 0o755,
	} {
		tree[name] = virtualFile{mode: disk.TypeDirectory | permissions}
	}
	for _, name := range slices.Sorted(maps.Keys(tree)) {
		for ; name != "/"; name = path.Dir(name) {
			above := tree[path.Dir(name)]
			if above.mode == 0 {
				above.mode = disk.TypeDirectory | 0o555
			}
			if i, listed := slices.BinarySearch(above.names, path.Base(name)); !listed {
				above.names = slices.Insert(above.names, i, path.Base(name))
			}
			tree[path.Dir(name)] = above
		}
	}
	return tree
})

// virtualContents holds the functions that produce the content of regular files, by path.
type virtualContents map[string]func(p *Process) string

func fixed(content string) func(*Process) string { return func(*Process) string { return content } }

func symbolicLinkTo(target string) virtualFile {
	return virtualFile{mode: disk.TypeLink | 0o777, target: target}
}

// executable returns the path of the program's file.
func (p *Process) executable() string {
	name := "program"
	if len(p.arguments) > 0 {
		if base := path.Base(p.arguments[0]); strings.Trim(base, "./") != "" {
			name = base
		}
	}
	return "/bin/" + name
}

// treePath returns the key of a path in virtualTree. The process and its one thread have the same files.
func (p *Process) treePath(absolute string) (key string, ofThread bool) {
	pid := strconv.Itoa(int(p.self.pid))
	for _, prefix := range []string{"/proc/" + pid + "/task/" + pid, "/proc/" + pid} {
		if rest, has := strings.CutPrefix(absolute, prefix); has && (rest == "" || rest[0] == '/') {
			return selfDirectory + rest, strings.Contains(prefix, "/task/")
		}
	}
	return absolute, false
}

// virtualFile returns the virtual file at a clean, absolute path without symbolic links.
func (p *Process) virtualFile(absolute string) virtualFile {
	key, ofThread := p.treePath(absolute)
	pid := strconv.Itoa(int(p.self.pid))
	switch {
	case absolute == selfDirectory:
		return symbolicLinkTo(pid)
	case absolute == "/proc/thread-self":
		return symbolicLinkTo(pid + "/task/" + pid)
	case absolute == p.executable():
		return virtualFile{mode: disk.TypeRegular | 0o555, content: fixed("\x00asm\x01\x00\x00\x00")}
	case key == "/proc/self/exe":
		return symbolicLinkTo(p.executable())
	case key == "/proc/self/cwd":
		return p.linkToDescriptor(atWorkingDirectory)
	case key == "/proc/self/task" && ofThread:
		return virtualFile{}
	case path.Dir(key) == "/proc/self/fd":
		fd, err := strconv.ParseUint(path.Base(key), 10, 31)
		if err != nil || p.get(int32(fd)) == nil {
			return virtualFile{}
		}
		return p.linkToDescriptor(int32(fd))
	}
	return virtualTree()[key]
}

// virtualNames returns the names of the virtual files in a directory.
func (p *Process) virtualNames(absolute string) []string {
	key, ofThread := p.treePath(absolute)
	names := slices.Clone(virtualTree()[key].names)
	switch {
	case key == "/bin":
		return []string{path.Base(p.executable())}
	case key == "/proc" || key == "/proc/self/task":
		return append(names, strconv.Itoa(int(p.self.pid)))
	case key == "/proc/self/fd":
		for fd := range p.table {
			if p.table[fd].kind != unused {
				names = append(names, strconv.Itoa(fd))
			}
		}
	case ofThread:
		return without(names, "task")
	}
	return names
}

// linkToDescriptor returns the entry in /proc of an open descriptor, or of the working directory.
func (p *Process) linkToDescriptor(fd int32) virtualFile {
	n, _ := p.nodeOf(fd)
	link := symbolicLinkTo(p.pathOf(n))
	switch link.direct = n; {
	case link.target != "":
	case n.inode != 0:
		link.target = "/#" + strconv.FormatUint(uint64(n.inode), 10) + " (deleted)"
	case n.is(disk.TypeSocket):
		link.target = "socket:[" + strconv.FormatUint(p.numberOf(n), 10) + "]"
	case n.is(disk.TypeFIFO):
		link.target = "pipe:[" + strconv.FormatUint(p.numberOf(n), 10) + "]"
	default:
		link.target = "anon_inode:" + map[kind]string{
			notifier: "inotify", eventCounter: "[eventfd]", eventTimer: "[timerfd]", eventPoller: "[eventpoll]",
		}[p.get(fd).kind]
	}
	return link
}

// readVirtual reads a device, or a snapshot of a file that is taken at offset 0.
func (p *Process) readVirtual(d *descriptor, into []byte, offset *int64) (int64, errno) {
	switch {
	case d.entry.mode.Type() == disk.TypeDirectory:
		return 0, eisdir
	case d.entry.device == nullDevice:
		return 0, ok
	case d.entry.device == zeroDevice || d.entry.device == fullDevice:
		clear(into)
		return int64(len(into)), ok
	case d.entry.device != 0:
		p.kernel.Random.Fill(into)
		return int64(len(into)), ok
	case *offset == 0 || d.entry.content == "":
		d.entry.content = p.virtualFile(d.entry.path).content(p)
	}
	n := int64(copy(into, d.entry.content[min(*offset, int64(len(d.entry.content))):]))
	*offset += n
	return n, ok
}

// writeVirtual writes to a device. No other virtual file can be opened for writing.
func (p *Process) writeVirtual(d *descriptor, pieces [][]byte) (int64, errno) {
	if d.entry.device == fullDevice {
		return 0, enospc
	}
	return int64(totalSize(pieces)), ok
}
