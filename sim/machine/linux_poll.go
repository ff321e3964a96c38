package machine

import (
	"encoding/binary"
	"time"
)

// The signal masks of these calls are ignored: a signal never interrupts a call, as with SA_RESTART.
func definePollCalls(t linuxTable) {
	t["ppoll"] = linuxPoll
	t["pselect6"] = linuxSelect
}

// forever is the timeout of a call that has none.
const forever time.Duration = -1

// timeoutAt reads a struct timespec, of which there is none at address 0.
func (p *Process) timeoutAt(at uint64) (time.Duration, errno) {
	if at == 0 {
		return forever, ok
	}
	return p.duration(at)
}

// timeLeft returns what remains of a call's timeout. Its state is its deadline, once it has waited.
func (p *Process) timeLeft(r *request, timeout time.Duration) time.Duration {
	if timeout < 0 || r.state == 0 {
		return timeout
	}
	p.pass(r.state)
	return time.Duration(max(r.state-p.mono(), 0))
}

// awaitEvents makes a call wait for the time that is left, which is not 0.
func (p *Process) awaitEvents(r *request, left time.Duration) (int64, errno) {
	if left < 0 {
		return p.wait(r, 0, 0)
	}
	return p.wait(r, left, p.mono()+int64(left))
}

func linuxPoll(p *Process, r *request) (int64, errno) {
	const entrySize = 8 // of struct pollfd
	count := uint64(uint32(r.at(1)))
	timeout, err := p.timeoutAt(r.at(2))
	if err != ok || count > maxDescriptors {
		return 0, einval
	}
	p.expireTimers()
	var ready int64
	for entries := p.bytes(r.at(0), count*entrySize); len(entries) > 0; entries = entries[entrySize:] {
		var found events
		fd := int32(binary.LittleEndian.Uint32(entries))
		if d := p.usable(fd); d != nil {
			found = p.events(d) & (events(binary.LittleEndian.Uint16(entries[4:])) | pollError | pollHangup)
		} else if fd >= 0 {
			found = pollInvalid
		}
		binary.LittleEndian.PutUint16(entries[6:], uint16(found))
		ready += number(found != 0)
	}
	left := p.timeLeft(r, timeout)
	if ready == 0 && left != 0 {
		return p.awaitEvents(r, left)
	}
	if left >= 0 {
		p.putTime(r.at(2), int64(left))
	}
	return ready, ok
}

func linuxSelect(p *Process, r *request) (int64, errno) {
	timeout, err := p.timeoutAt(r.at(4))
	if err != ok || r.int(0) < 0 {
		return 0, einval
	}
	p.expireTimers()
	count := min(int(r.int(0)), maxDescriptors)
	size := (count + 63) / 64 * 8
	// The sets must stay as they are while the call waits, so the results are collected apart.
	results := p.space(3 * size)
	clear(results)
	var ready int64
	for i, wanted := range [...]events{pollIn | pollHangup | pollError, pollOut | pollError, 0} {
		if r.at(1+i) == 0 {
			continue
		}
		set := p.bytes(r.at(1+i), uint64(size))
		for fd := range count {
			bit := set[fd/8] & (1 << (fd % 8))
			if bit == 0 {
				continue
			}
			d := p.usable(int32(fd))
			if d == nil {
				return 0, ebadf
			}
			if p.events(d)&wanted != 0 {
				results[i*size+fd/8] |= bit
				ready++
			}
		}
	}
	left := p.timeLeft(r, timeout)
	if ready == 0 && left != 0 {
		return p.awaitEvents(r, left)
	}
	for i := range 3 {
		if r.at(1+i) != 0 {
			copy(p.bytes(r.at(1+i), uint64(size)), results[i*size:])
		}
	}
	if left >= 0 {
		p.putTime(r.at(4), int64(left))
	}
	return ready, ok
}
