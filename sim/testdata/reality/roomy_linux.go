package main

import (
	"bytes"
	"os"
	"runtime"
	"strings"

	"golang.org/x/sys/unix"
)

func init() { programs["roomy-maps"] = roomyMaps }

// roomyMaps maps small files with far more room than a simulated machine has addresses.
func roomyMaps() {
	const text = "a line of some length\n"
	var heap [][]byte
	for _, size := range []int{1 << 30, 256 << 20, 3 << 30, 10 << 30, 1 << 30} {
		var files []int
		var maps [][]byte
		for i := range 24 {
			fd := must(unix.Open(os.TempDir(), unix.O_TMPFILE|unix.O_RDWR, 0o600))
			files = append(files, fd)
			maps = append(maps, must(unix.Mmap(fd, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)))
			must(unix.Pwrite(fd, []byte(strings.Repeat(" ", i)+text), 1<<20))
			heap = append(heap, make([]byte, 64<<10))
		}
		runtime.GC()
		for i, m := range maps {
			line, read := m[1<<20:][:i+len(text)], make([]byte, 3)
			copy(m, "new")
			must(unix.Pread(files[i], read, 0))
			must(os.Stdout.Write(line))
			say("mapped", string(read), bytes.IndexByte(line, '\n'), bytes.Index(line, []byte("some")),
				bytes.IndexByte(line, 0x80), bytes.Compare(line, []byte(text)), bytes.IndexByte(m, '\n'),
				unix.Madvise(m[size/2:], unix.MADV_RANDOM), unix.Msync(m, unix.MS_ASYNC), unix.Munmap(m))
		}
	}
	runtime.KeepAlive(heap)
}
