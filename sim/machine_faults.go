package sim

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"muster/sim/disk"
	"muster/sim/machine"
	"muster/sim/trace"
)

// Signal sends a signal to the program, which receives it through os/signal. If the program neither handles nor ignores
// it, it exits with code 128 plus the signal's number. It survives SIGUSR1 and SIGUSR2, as native Go programs do.
func (m *Machine) Signal(s machine.Signal) error {
	if err := s.Check(); err != nil {
		return m.fail("signal", err)
	}
	if err := m.alive(); err != nil {
		return m.fail("signal", err)
	}
	r := trace.Record{Kind: trace.Signal, Machine: m.name, Text: s.String()}
	if s == machine.Terminate {
		r = trace.Record{Kind: trace.Terminate, Machine: m.name}
	}
	m.world.record(r)
	m.process.Signal(s)
	m.told = true
	m.schedule()
	m.world.settle()
	return nil
}

// Terminate sends SIGTERM. A program that does not handle it exits with code 143.
func (m *Machine) Terminate() error { return m.Signal(machine.Terminate) }

// RestartAt is like Restart with a new address, as when a pod is rescheduled with its disk. DNS is updated, and packets
// in flight to the old address are lost. The zero Addr selects a free address.
func (m *Machine) RestartAt(address netip.Addr, args ...string) error {
	if err := m.down(); err != nil {
		return m.fail("restart", err)
	}
	if !address.IsValid() {
		address = m.world.freeAddress()
	}
	if err := m.world.network.MoveHost(&m.world.queue, m.host, address); err != nil {
		return m.fail("restart", err)
	}
	m.address = address
	m.world.record(trace.Record{Kind: trace.Address, Machine: m.name, Text: address.String()})
	if err := m.takeName(); err != nil {
		return m.fail("restart", err)
	}
	return m.Restart(args...)
}

// freeAddress returns an unused address from the upper half of 10.0.0.0/16. Boot fills the lower half.
func (w *World) freeAddress() netip.Addr {
	address := netip.AddrFrom4([4]byte{10, 0, 128, 1})
	for slices.ContainsFunc(w.machines, func(m *Machine) bool { return m.address == address }) {
		address = address.Next()
	}
	return address
}

// down returns an error if the machine cannot be given a new program.
func (m *Machine) down() error {
	if err := m.usable(); err != nil {
		return err
	}
	if m.process != nil {
		return errors.New("its program is still running: call Crash or Kill first")
	}
	return nil
}

// SetSlowdown makes computation take about the given multiple of its time on a real processor. Meanwhile the clock
// advances, output is delayed and input waits. With 0, the default, computation takes no time.
//
// Work is counted deterministically but in chunks (restructure.Meter), so a short burst may take no time. A program
// built with guest.Options.AsCompiled is not metered and is never slow. The count covers loops and system calls, so
// cache misses, large copies and recursion take too little time.
func (m *Machine) SetSlowdown(times float64) error {
	err := m.usable()
	if !(0 <= times && times <= 1e6) {
		err = errors.Join(err, fmt.Errorf("factor must be between 0 (work takes no time) and a million, got %v", times))
	}
	if err != nil {
		return m.fail("slow down", err)
	}
	m.world.record(trace.Record{Kind: trace.Slowdown, Machine: m.name, Text: strconv.FormatFloat(times, 'g', -1, 64)})
	m.slowdown = times
	if m.process != nil {
		m.process.SetSlowdown(times)
	}
	return nil
}

// BusyUntil returns the true time at which the program's latest computation ends. That is in the future only after a
// slowdown: a computation that has begun stays slow.
func (m *Machine) BusyUntil() time.Duration { return time.Duration(m.busy) }

// SetDiskFaults sets the faults of the machine's disk. The zero value clears them.
func (m *Machine) SetDiskFaults(f disk.Faults) error {
	if err := errors.Join(m.usable(), f.Check()); err != nil {
		return m.fail("set the disk faults of", err)
	}
	m.world.record(trace.Record{Kind: trace.DiskFaults, Machine: m.name, Text: f.String()})
	m.disk.SetFaults(f)
	return nil
}

// Tearable returns how many bytes a crash could tear now, including the program's stores into mapped files. See
// disk.Disk.Tearable.
func (m *Machine) Tearable() int64 {
	if m.alive() == nil {
		m.process.WriteBack()
	}
	return m.disk.Tearable()
}

// FailDiskOnce lets after disk operations pass and fails the next one with err. See disk.Disk.FailOnce.
func (m *Machine) FailDiskOnce(after uint64, err disk.Errno) error {
	if err := m.usable(); err != nil {
		return m.fail("set the disk faults of", err)
	}
	m.world.record(trace.Record{
		Kind: trace.DiskFaults, Machine: m.name,
		Text: fmt.Sprintf("call %d from now on fails with error %d", after+1, err),
	})
	m.disk.FailOnce(after, err)
	return nil
}

// SetDiskCapacity limits the disk's file content, in bytes. Zero means no limit. Content beyond the limit is kept, but
// further growth fails with ENOSPC. See disk.Disk.Used.
func (m *Machine) SetDiskCapacity(bytes int64) error {
	err := m.usable()
	if bytes < 0 {
		err = errors.Join(err, fmt.Errorf("capacity must be positive, or 0 for no limit, got %d bytes", bytes))
	}
	if err != nil {
		return m.fail("set the disk capacity of", err)
	}
	m.world.record(trace.Record{Kind: trace.DiskCapacity, Machine: m.name, Size: bytes})
	m.disk.SetCapacity(bytes)
	return nil
}

// RotDisk flips random bits in the synced content of files whose paths start with prefix, and returns them. It is not
// an error if there is no such content.
func (m *Machine) RotDisk(bits int, prefix string) ([]disk.Damage, error) {
	err := m.usable()
	if bits < 1 {
		err = errors.Join(err, fmt.Errorf("the number of bits must be at least 1, got %d", bits))
	}
	if err != nil {
		return nil, m.fail("flip bits on the disk of", err)
	}
	var hits []disk.Damage
	rot := func() { hits = m.disk.Rot(bits, prefix) }
	if m.process != nil {
		m.process.ChangeFiles(rot)
	} else {
		rot()
	}
	for _, hit := range hits {
		m.world.record(trace.Record{Kind: trace.DiskRot, Machine: m.name, Text: hit.String()})
	}
	return hits, nil
}
