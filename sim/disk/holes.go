package disk

import "iter"

// Blocks yields the offset and the content of each block of a file that overlaps a range and is not a hole. Blocks have
// 4 KiB, and are zero beyond the end of the file. It is not subject to faults. The content must not be modified, and is
// valid until the disk changes.
func (d *Disk) Blocks(i Inode, offset, length int64) iter.Seq2[int64, []byte] {
	return func(yield func(int64, []byte) bool) {
		n, err := d.file(i)
		if err != OK {
			return
		}
		for at, end := int(offset/blockBytes), min(blocksFor(offset+length), len(n.blocks)); at < end; at++ {
			if b := n.blocks[at]; b != nil && !yield(int64(at)*blockBytes, b.data[:]) {
				return
			}
		}
	}
}
