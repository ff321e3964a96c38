//go:build wasip1

package os

import "time"

// machine_write_time returns how long the next write to fd takes, in nanoseconds. With O_SYNC it is a sync's time.
//
//go:wasmimport sim write_time
func machine_write_time(fd int32) int64

// awaitDisk blocks the writing goroutine only, as Linux blocks a thread.
func (f *File) awaitDisk() { time.Sleep(time.Duration(machine_write_time(int32(f.pfd.Sysfd)))) }

//graft:keep writeAtOnce
func (f *File) write(b []byte) (n int, err error) {
	f.awaitDisk()
	return f.writeAtOnce(b)
}

//graft:keep pwriteAtOnce
func (f *File) pwrite(b []byte, off int64) (n int, err error) {
	f.awaitDisk()
	return f.pwriteAtOnce(b, off)
}
