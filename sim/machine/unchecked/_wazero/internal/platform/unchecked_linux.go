//go:build unchecked

package platform

import "golang.org/x/sys/unix"

// mmapCodeSegment requests huge pages to avoid TLB misses. A registry node has 37 MB of code and runs only a little of
// each small page.
//
//graft:keep mmapSmallPages
func mmapCodeSegment(size int) ([]byte, error) {
	segment, err := mmapSmallPages(size)
	if err == nil {
		// This fails if the kernel has no huge pages. The code then still runs, only more slowly.
		_ = unix.Madvise(segment, unix.MADV_HUGEPAGE)
	}
	return segment, err
}
