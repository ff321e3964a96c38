package main

import (
	"bytes"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// recordSize is that of a record that spans sectors.
const recordSize = 2000

var openFlags = map[string]int{
	"O_SYNC": unix.O_SYNC, "O_DSYNC": unix.O_DSYNC, "O_DIRECT": unix.O_DIRECT, "O_APPEND": unix.O_APPEND,
}

// record creates /record, and a second later puts a record at its start. steps names flags of openat, and system calls.
// It returns the first error of these calls.
func record(steps []string) error {
	flags := unix.O_RDWR | unix.O_CREAT
	for _, step := range steps {
		flags |= openFlags[step]
	}
	content := bytes.Repeat([]byte{'r'}, recordSize)
	must(0, os.WriteFile("/source", content, 0o644))
	r := recorder{content: content, fd: must(unix.Open("/record", flags, 0o644)),
		source: must(unix.Open("/source", unix.O_RDONLY, 0))}
	if steps[0] == "mmap" {
		must(0, unix.Ftruncate(r.fd, recordSize))
		r.mapped = must(unix.Mmap(r.fd, 0, recordSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	}
	unix.Sync()
	time.Sleep(time.Second)
	for _, step := range steps {
		if err := r.do(step); err != nil {
			return err
		}
	}
	return nil
}

type recorder struct {
	content, mapped []byte
	fd, source      int
}

func (r recorder) do(step string) error {
	halves := [][]byte{r.content[:recordSize/2], r.content[recordSize/2:]}
	switch step {
	case "write":
		return errorOf(unix.Write(r.fd, r.content))
	case "write-sectors":
		return errorOf(unix.Write(r.fd, append(r.content, make([]byte, 2048-recordSize)...)))
	case "pwrite":
		return errorOf(unix.Pwrite(r.fd, r.content, 0))
	case "writev":
		return errorOf(unix.Writev(r.fd, halves))
	case "pwritev":
		return errorOf(unix.Pwritev(r.fd, halves, 0))
	case "RWF_SYNC":
		return errorOf(unix.Pwritev2(r.fd, halves, 0, unix.RWF_SYNC))
	case "RWF_DSYNC":
		return errorOf(unix.Pwritev2(r.fd, halves, -1, unix.RWF_DSYNC))
	case "RWF_APPEND":
		return errorOf(unix.Pwritev2(r.fd, halves, 1<<20, unix.RWF_APPEND))
	case "sendfile":
		return errorOf(unix.Sendfile(r.fd, r.source, nil, recordSize))
	case "copy_file_range":
		return errorOf(unix.CopyFileRange(r.source, nil, r.fd, nil, recordSize, 0))
	case "splice":
		var pipe [2]int
		must(0, unix.Pipe(pipe[:]))
		must(unix.Write(pipe[1], r.content))
		return errorOf(unix.Splice(pipe[0], nil, r.fd, nil, recordSize, 0))
	case "mmap":
		copy(r.mapped, r.content)
	case "F_SETFL":
		return errorOf(unix.FcntlInt(uintptr(r.fd), unix.F_SETFL, unix.O_SYNC))
	case "fsync":
		return unix.Fsync(r.fd)
	case "fdatasync":
		return unix.Fdatasync(r.fd)
	case "syncfs":
		return unix.Syncfs(r.fd)
	case "sync":
		unix.Sync()
	case "sync_file_range":
		return unix.SyncFileRange(r.fd, 0, 0, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT)
	case "MS_SYNC":
		return unix.Msync(r.mapped, unix.MS_SYNC)
	case "MS_ASYNC":
		return unix.Msync(r.mapped, unix.MS_ASYNC)
	case "munmap":
		return unix.Munmap(r.mapped)
	case "exit":
		os.Exit(0)
	}
	return nil
}
