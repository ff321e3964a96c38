//go:build linux

package main

import (
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// files makes random calls on a few names in a new folder, and records every result. It leaves out what depends on the
// file system or the user: permissions, holes, and the sizes and link counts of folders.
func files(p *part) {
	t := &tree{part: p, path: p.folder()}
	defer os.RemoveAll(t.path)
	var err error
	t.root, err = unix.Open(t.path, unix.O_DIRECTORY, 0)
	p.must(err)
	for range 20 + p.IntN(100) {
		switch {
		case len(t.open) == 0 && p.oneIn(2) || p.oneIn(8):
			t.openFile()
		case len(t.open) == 0 || p.oneIn(2):
			t.useName()
		default:
			t.useDescriptor(p.IntN(len(t.open)))
		}
	}
	p.must(filepath.WalkDir(t.path, func(path string, entry fs.DirEntry, err error) error {
		var content []byte
		if err == nil && entry.Type().IsRegular() {
			content, err = os.ReadFile(path)
		}
		p.record("left", strings.TrimPrefix(path, t.path), entry.Type(), len(content), crc32.ChecksumIEEE(content))
		return err
	}))
}

type tree struct {
	*part
	path string
	root int
	open []named
	made int
}

// name returns a path that stays in the folder. No link points to its own folder or above, so ".." cannot leave it.
func (t *tree) name(endings ...string) string {
	name := pick(t.part, "a", "b", "c", "d")
	if t.oneIn(4) {
		name += "/" + pick(t.part, "a", "b")
	}
	if t.oneIn(8) {
		name += pick(t.part, endings...)
	}
	return name
}

// place returns a path and the descriptor that it is relative to.
func (t *tree) place() (at int, path, description string) {
	path = t.name("/", "/", "/.", "/..", "//a", "/"+strings.Repeat("n", 256))
	description = path[:min(len(path), 12)]
	if len(t.open) > 0 && t.oneIn(8) {
		d := pick(t.part, t.open...)
		return d.fd, path, d.name + ":" + description
	}
	return t.root, path, description
}

func (t *tree) add(fd int) string {
	t.made++
	t.open = append(t.open, named{fmt.Sprint("f", t.made), fd})
	return t.open[len(t.open)-1].name
}

func (t *tree) openFile() {
	at, path, description := t.place()
	flags := pick(t.part, unix.O_RDONLY, unix.O_WRONLY, unix.O_RDWR, unix.O_RDWR) |
		pick(t.part, 0, 0, unix.O_CREAT, unix.O_CREAT, unix.O_CREAT|unix.O_EXCL, unix.O_DIRECTORY) |
		pick(t.part, 0, 0, 0, unix.O_APPEND) | pick(t.part, 0, 0, 0, 0, unix.O_TRUNC, unix.O_NOFOLLOW)
	if t.oneIn(16) {
		flags |= unix.O_PATH
	}
	fd, err := unix.Openat(at, path, flags, 0o644)
	if t.record("open", description, describeFlags(flags), err); err == nil {
		t.record("opened", t.add(fd))
	}
}

// describeFlags names the flags of open, whose numbers differ between processors.
func describeFlags(flags int) string {
	text := [...]string{"read", "write", "both", "none"}[flags&unix.O_ACCMODE]
	names := []string{"create", "exclusive", "directory", "append", "truncate", "nofollow", "path"}
	for i, flag := range []int{
		unix.O_CREAT, unix.O_EXCL, unix.O_DIRECTORY, unix.O_APPEND, unix.O_TRUNC, unix.O_NOFOLLOW, unix.O_PATH,
	} {
		if flags&flag != 0 {
			text += "," + names[i]
		}
	}
	return text
}

func describeStatus(status *unix.Stat_t, err error) string {
	switch {
	case err != nil:
		return err.Error()
	case status.Mode&unix.S_IFMT == unix.S_IFDIR:
		return "folder"
	}
	return fmt.Sprintf("type %o, %d bytes, %d links", status.Mode&unix.S_IFMT, status.Size, status.Nlink)
}

func (t *tree) useName() {
	at, path, description := t.place()
	otherAt, other, otherDescription := t.place()
	switch t.IntN(13) {
	case 0, 1:
		t.record("mkdir", description, unix.Mkdirat(at, path, 0o755))
	case 2:
		t.record("unlink", description, unix.Unlinkat(at, path, 0))
	case 3:
		t.record("rmdir", description, unix.Unlinkat(at, path, unix.AT_REMOVEDIR))
	case 4, 5, 6:
		flags := pick[uint](t.part, 0, 0, unix.RENAME_NOREPLACE)
		t.record("rename", description, otherDescription, flags, unix.Renameat2(at, path, otherAt, other, flags))
	case 7:
		flags := pick(t.part, 0, unix.AT_SYMLINK_FOLLOW)
		t.record("link", description, otherDescription, flags, unix.Linkat(at, path, otherAt, other, flags))
	case 8:
		target := t.name("/")
		t.record("symlink", description, "to", target, unix.Symlinkat(target, at, path))
	case 9:
		buffer := make([]byte, pick(t.part, 1, 64))
		n, err := unix.Readlinkat(at, path, buffer)
		t.record("readlink", description, filled(buffer, n, err))
	case 10, 11:
		var status unix.Stat_t
		flags := pick(t.part, 0, unix.AT_SYMLINK_NOFOLLOW)
		t.record("stat", description, flags, describeStatus(&status, unix.Fstatat(at, path, &status, flags)))
	case 12:
		name, size := t.name("/", "/."), t.offset()
		t.record("truncate", name, size, unix.Truncate(t.path+"/"+name, size))
	}
}

// offset is mostly small, and sometimes invalid or at the edge of a page.
func (t *tree) offset() int64 {
	return pick(t.part, 0, t.Int64N(20), t.Int64N(20), t.Int64N(20), 4090+t.Int64N(12), t.Int64N(20_000), -t.Int64N(9))
}

// lock locks a range for an open file. Of several locks in the way, F_OFD_GETLK may describe any.
func (t *tree) lock(d named, offset int64, regular bool) {
	mode := pick[int16](t.part, unix.F_RDLCK, unix.F_WRLCK, unix.F_UNLCK)
	lock := unix.Flock_t{Type: mode, Start: offset, Len: t.offset()}
	if regular {
		lock.Whence = int16(t.IntN(3))
	}
	if lock.Type == unix.F_UNLCK || t.oneIn(2) {
		t.record(d.name, "lock", lock.Type, lock.Whence, lock.Start, lock.Len,
			unix.FcntlFlock(uintptr(d.fd), unix.F_OFD_SETLK, &lock))
		return
	}
	t.record(d.name, "test lock", lock.Type, lock.Whence, lock.Start, lock.Len)
	err := unix.FcntlFlock(uintptr(d.fd), unix.F_OFD_GETLK, &lock)
	t.record(err, "free:", lock.Type == unix.F_UNLCK)
}

func (t *tree) list(d named) {
	buffer := make([]byte, 4096)
	n, err := unix.Getdents(d.fd, buffer)
	_, _, names := unix.ParseDirent(buffer[:max(n, 0)], -1, nil)
	slices.Sort(names)
	t.record(d.name, "list", names, err, "rewind", outcome(unix.Seek(d.fd, 0, 0)))
}

func (t *tree) useDescriptor(i int) {
	d, offset := t.open[i], t.offset()
	text, buffer := t.text(12), make([]byte, pick(t.part, 0, 1, 8, 32))
	var status unix.Stat_t
	t.must(unix.Fstat(d.fd, &status))
	regular := status.Mode&unix.S_IFMT == unix.S_IFREG
	switch t.IntN(22) {
	case 0, 1:
		t.record(d.name, "write", len(text), outcome(unix.Write(d.fd, text)))
	case 2:
		t.record(d.name, "pwrite", len(text), offset, outcome(unix.Pwrite(d.fd, text, offset)))
	case 3:
		t.record(d.name, "writev", len(text), outcome(unix.Writev(d.fd, [][]byte{text, nil, text})))
	case 4, 5:
		n, err := unix.Read(d.fd, buffer)
		t.record(d.name, "read", len(buffer), filled(buffer, n, err))
	case 6:
		n, err := unix.Pread(d.fd, buffer, offset)
		t.record(d.name, "pread", len(buffer), offset, filled(buffer, n, err))
	case 7:
		n, err := unix.Readv(d.fd, [][]byte{buffer[:len(buffer)/2], buffer[len(buffer)/2:]})
		t.record(d.name, "readv", len(buffer), filled(buffer, n, err))
	case 8, 9:
		if whence := pick(t.part, 0, 1, 2, 0, 1, 2, 9); regular {
			t.record(d.name, "seek", offset, whence, outcome(unix.Seek(d.fd, offset, whence)))
		}
	case 10:
		t.record(d.name, "ftruncate", offset, unix.Ftruncate(d.fd, offset))
	case 11:
		t.record(d.name, "fstat", describeStatus(&status, nil))
	case 12:
		t.record(d.name, "close", unix.Close(d.fd))
		t.open = slices.Delete(t.open, i, i+1)
	case 13:
		fd, err := unix.Dup(d.fd)
		t.must(err)
		t.record(d.name, "dup", t.add(fd))
	case 14:
		set := pick(t.part, 0, unix.O_APPEND)
		_, err := unix.FcntlInt(uintptr(d.fd), unix.F_SETFL, set)
		flags, _ := unix.FcntlInt(uintptr(d.fd), unix.F_GETFL, 0)
		t.record(d.name, "set flags", describeFlags(set), err, describeFlags(flags))
	case 15:
		how := pick(t.part, unix.LOCK_SH, unix.LOCK_EX, unix.LOCK_UN)
		t.record(d.name, "flock", how, unix.Flock(d.fd, how|unix.LOCK_NB))
	case 16:
		size := t.offset()
		t.record(d.name, "fallocate", offset, size, unix.Fallocate(d.fd, 0, offset, size))
	case 17:
		to := pick(t.part, t.open...)
		n, err := unix.CopyFileRange(d.fd, nil, to.fd, nil, len(buffer), 0)
		t.record(d.name, "copy to", to.name, len(buffer), outcome(n, err))
	case 18:
		to, at := pick(t.part, t.open...), pick(t.part, nil, &offset)
		var other unix.Stat_t
		if t.must(unix.Fstat(to.fd, &other)); other.Ino == status.Ino {
			break // Linux would overwrite pages while it reads them
		}
		t.record(d.name, "sendfile to", to.name, len(buffer), at != nil, offset,
			outcome(unix.Sendfile(to.fd, d.fd, at, len(buffer))), offset)
	case 19, 20:
		t.lock(d, offset, regular)
	case 21:
		t.list(d)
	}
	if regular && slices.Contains(t.open, d) {
		t.record(d.name, "is at", outcome(unix.Seek(d.fd, 0, 1)))
	}
}
