package machine

// relayEnd is a descriptor of sendfile or splice, and the address of the offset to use instead of its own, or 0.
type relayEnd struct {
	fd     int32
	offset uint64
}

// relay moves up to size bytes between descriptors. For sendfile, needed is the source's kind; for splice, that of
// either.
func (p *Process) relay(r *request, from, to relayEnd, size uint64, needed kind, nonblocking bool) (int64, errno) {
	in, out := p.get(from.fd), p.get(to.fd)
	if ends, err := p.relayEndsEarly(from, to, size, needed == pipeEnd); ends {
		return 0, err
	}
	switch {
	case in == nil || out == nil:
		return 0, ebadf
	case from.offset != 0 && in.kind != file, to.offset != 0 && out.kind != file:
		return 0, espipe
	case in.kind != needed && (needed != pipeEnd || out.kind != pipeEnd), in == out,
		in.kind != file && in.kind != pipeEnd && in.kind != stream && in.kind != unixSocket, p.keepsBounds(in),
		out.flags&flagAppend != 0,
		from.offset != 0 && p.int64(from.offset) < 0, to.offset != 0 && p.int64(to.offset) < 0:
		return 0, einval
	}
	wait := func(d *descriptor) (int64, errno) {
		if d.flags&flagNonblock != 0 || nonblocking && d.kind == pipeEnd {
			return 0, eagain
		}
		return p.wait(r, 0, 0)
	}
	// The source gives its bytes up only when the destination has taken them.
	buffer := p.space(int(min(size, pipeCapacity)))
	var n int64
	var err errno
	if in.kind == file {
		offset := p.offsetAt(from.offset, in)
		n, err = p.readEntryAt(in, buffer, &offset)
	} else {
		seen, failed := p.receiveOnce(in, buffer, &envelope{flags: messagePeek})
		n, err = int64(seen), failed
	}
	switch {
	case err == eagain:
		return wait(in)
	case err == ok && in.kind == pipeEnd && out.kind == pipeEnd && p.pipeReader(out) == nil:
		p.signalBrokenPipe(out, 0, epipe) // even if the source is at its end
		return 0, epipe
	case err != ok || n == 0:
		return 0, err
	case out.kind.isEntry():
		offset := p.offsetAt(to.offset, out)
		n, err = p.writeEntryAt(r, to.fd, &offset, buffer[:n])
		p.setOffsetAt(to.offset, out, offset)
	default:
		e := out.envelope(0)
		sent, failed := p.sendOnce(to.fd, out, buffer[:n], &e)
		p.signalBrokenPipe(out, 0, failed)
		n, err = int64(sent), failed
	}
	switch {
	case err == eagain:
		return wait(out)
	case err != ok || n == 0:
		return 0, err
	case in.kind == file:
		p.setOffsetAt(from.offset, in, p.offsetAt(from.offset, in)+n)
	default:
		p.receiveOnce(in, buffer[:n], &envelope{})
	}
	return n, ok
}

// relayEndsEarly makes the checks that Linux makes before it looks at the kinds of the descriptors.
func (p *Process) relayEndsEarly(from, to relayEnd, size uint64, splices bool) (bool, errno) {
	in, out := p.usable(from.fd), p.usable(to.fd)
	switch {
	case splices && size == 0:
		return true, ok
	case in == nil || splices && out == nil:
		return true, ebadf
	case splices && (from.offset != 0 && in.kind == pipeEnd || to.offset != 0 && out.kind == pipeEnd):
		return true, espipe
	case in.status()&openAccess == openWriteOnly:
		return true, ebadf
	case !splices && from.offset != 0 && in.kind.isEntry() && p.int64(from.offset) < 0:
		return true, einval
	case out == nil || out.status()&openAccess == 0:
		return true, ebadf
	case in.kind == pipeEnd && out.kind == pipeEnd && p.endpoint(in).peer == out.object:
		return true, einval
	case !splices && in.kind == directory && (size > 0 || out.flags&flagAppend != 0):
		return true, einval
	}
	return !splices && in.kind == directory, ok
}
