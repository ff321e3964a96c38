package simulated

import (
	"context"
	"fmt"

	"muster/internal/runner/system"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/disk"
)

// diskFaults implements the disk faults. They accumulate until a repair.
var diskFaults = map[run.Kind]translation{
	run.KindLyingDisk: {
		each:     degrade(func(f *disk.Faults, _ scenarios.Injection) { f.SyncLies = 1 }),
		evidence: onDisks("%d syncs did nothing", func(c disk.Counters) uint64 { return c.Lied }),
	},
	run.KindDiskErrors: {
		each:     degrade(func(f *disk.Faults, s scenarios.Injection) { f.WriteFails, f.SyncFails = s.Share, s.Share }),
		evidence: onDisks("%d calls failed", func(c disk.Counters) uint64 { return c.Failed }),
	},
	run.KindFullDisk: {
		each: func(_ context.Context, _ *Stage, now *injected, m *sim.Machine) error {
			return m.SetDiskCapacity(max(m.Disk().Used()+now.injection.Room, 1)) // 0 would mean unlimited
		},
		evidence: onDisks("%d writes failed for lack of space", func(c disk.Counters) uint64 { return c.Full }),
	},
	run.KindSlowDisk: {
		each: degrade(func(f *disk.Faults, s scenarios.Injection) { f.SyncTakes = s.Delay }),
		evidence: func(s *Stage, now *injected) scenarios.Evidence {
			slowed := onDisks("%d syncs were slow", func(c disk.Counters) uint64 { return c.Slowed })(s, now)
			return s.outlasting(slowed, s.world.Now()+now.injection.Delay) // a sync may just have begun
		},
	},
	run.KindBitRot: {
		each: func(_ context.Context, s *Stage, now *injected, m *sim.Machine) error {
			prefix := dataFolder
			if now.injection.Files != "" {
				prefix += "/" + now.injection.Files
			} else if server := s.programs.nodes(); !server.system.Server.Is(system.AnyNode) {
				prefix += "/" + server.Checksummed
			}
			damage, err := m.RotDisk(now.injection.Bits, prefix)
			now.hits += len(damage)
			return err
		},
		evidence: hits("%d bits flipped"),
	},
	run.KindDiskRepair: {each: func(_ context.Context, _ *Stage, _ *injected, m *sim.Machine) error {
		if err := m.SetDiskCapacity(0); err != nil {
			return err
		}
		return m.SetDiskFaults(disk.Faults{})
	}},
}

// degrade returns a translation.each that adds to a disk's faults.
func degrade(add func(*disk.Faults, scenarios.Injection)) func(context.Context, *Stage, *injected, *sim.Machine) error {
	return func(_ context.Context, _ *Stage, now *injected, m *sim.Machine) error {
		faults := m.Disk().Faults()
		add(&faults, now.injection)
		return m.SetDiskFaults(faults)
	}
}

// onDisks returns an evidence function that sums the growth of one counter over the targets' disks.
func onDisks(text string, what func(disk.Counters) uint64) func(*Stage, *injected) scenarios.Evidence {
	return func(s *Stage, now *injected) scenarios.Evidence {
		var sum uint64
		for i, name := range now.injection.Machines {
			sum += what(s.world.Machine(name).Disk().Counters()) - what(now.disks[i])
		}
		return scenarios.Evidence{HadEffect: sum > 0, Text: fmt.Sprintf(text, sum)}
	}
}
