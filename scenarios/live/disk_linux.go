package live

import (
	"fmt"
	"os"
	"syscall"
)

// leave lengthens a file until so many bytes of room are left on its disk.
func leave(room int64, file *os.File) error {
	var space syscall.Statfs_t
	if err := syscall.Fstatfs(int(file.Fd()), &space); err != nil {
		return fmt.Errorf("asking for the room beside %s: %w", file.Name(), err)
	}
	if free := int64(space.Bavail) * space.Bsize; free > room {
		if err := syscall.Fallocate(int(file.Fd()), 0, 0, free-room); err != nil {
			return fmt.Errorf("filling the disk with %s: %w", file.Name(), err)
		}
	}
	return nil
}

// mount puts a disk in memory at a folder.
func mount(folder string) error { return syscall.Mount("muster", folder, "tmpfs", 0, "size="+diskSize) }

// unmount takes a disk away, whoever still uses it.
func unmount(folder string) error { return syscall.Unmount(folder, syscall.MNT_DETACH) }
