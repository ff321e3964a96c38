//go:build unchecked

package platform

import "golang.org/x/sys/unix"

// mmapCodeSegment asks for huge pages: a whole node has 37 MB of code and runs a little of each small page, whose
// places the processor soon forgets.
//
//graft:keep mmapSmallPages
func mmapCodeSegment(size int) ([]byte, error) {
	segment, err := mmapSmallPages(size)
	if err == nil {
		// It fails where the kernel has no huge pages. Code of small pages runs as well then, but slower.
		_ = unix.Madvise(segment, unix.MADV_HUGEPAGE)
	}
	return segment, err
}
