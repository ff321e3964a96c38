package live

import (
	"fmt"
	"os"
	"syscall"
)

// leave grows a file until room bytes are free on its file system.
func leave(room int64, file *os.File) error {
	var space syscall.Statfs_t
	if err := syscall.Fstatfs(int(file.Fd()), &space); err != nil {
		return fmt.Errorf("free space for %s: %w", file.Name(), err)
	}
	if free := int64(space.Bavail) * space.Bsize; free > room {
		if err := syscall.Fallocate(int(file.Fd()), 0, 0, free-room); err != nil {
			return fmt.Errorf("filling the disk with %s: %w", file.Name(), err)
		}
	}
	return nil
}

// mount mounts a tmpfs at folder.
func mount(folder string) error { return syscall.Mount("muster", folder, "tmpfs", 0, "size="+diskSize) }

// unmount detaches a file system, even if it is in use.
func unmount(folder string) error { return syscall.Unmount(folder, syscall.MNT_DETACH) }
