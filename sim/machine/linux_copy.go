package machine

// copyPiece is how many bytes a copy moves at a time. It is the size of io.Copy's buffer.
const copyPiece = 32 << 10

// maxCopied limits the bytes of one call, so that a long copy counts as work.
const maxCopied = 16 << 20

func linuxCopyRange(p *Process, r *request) (int64, errno) {
	from, to := p.usable(r.int(0)), p.usable(r.int(2))
	switch {
	case from == nil || to == nil:
		return 0, ebadf
	case r.int(5) != 0:
		return 0, einval
	case from.kind == directory || to.kind == directory:
		return 0, eisdir
	case from.kind != file || to.kind != file:
		return 0, einval
	case !from.readable || !to.writable || to.flags&flagAppend != 0:
		return 0, ebadf
	}
	source, target := p.offsetAt(r.at(1), from), p.offsetAt(r.at(3), to)
	length := min(int64(min(r.at(4), maxCopied)), p.sizeOf(from.inode)-source)
	if source < 0 || target < 0 || from.inode == to.inode && max(source-target, target-source) < length {
		return 0, einval
	}
	if p.largestFile() > uint64(target) && length > 0 { // a short copy raises no signal
		length = int64(min(uint64(length), p.largestFile()-uint64(target)))
	}
	buffer, done := make([]byte, max(min(length, copyPiece), 0)), int64(0)
	for done < length {
		reading, writing := source+done, target+done
		n, err := p.readEntryAt(from, buffer[:min(length-done, copyPiece)], &reading)
		if err == ok {
			n, err = p.writeEntryAt(r, r.int(2), &writing, buffer[:n])
		}
		if done == 0 && err != ok {
			return 0, err
		}
		if err != ok || n == 0 {
			break
		}
		done += n
	}
	p.setOffsetAt(r.at(1), from, source+done)
	p.setOffsetAt(r.at(3), to, target+done)
	return done, ok
}

// offsetAt returns the offset that is stored at an address, or the descriptor's own if the address is 0.
func (p *Process) offsetAt(at uint64, d *descriptor) int64 {
	if at == 0 {
		return d.offset
	}
	return p.int64(at)
}

func (p *Process) setOffsetAt(at uint64, d *descriptor, offset int64) {
	if at == 0 {
		d.offset = offset
	} else {
		p.putUint64(at, uint64(offset))
	}
}
