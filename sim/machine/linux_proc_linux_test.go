package machine

import (
	"os"
	"path"
	"testing"

	"github.com/prometheus/procfs"
	"github.com/stretchr/testify/require"

	"muster/sim/clock"
	"muster/sim/disk"
)

// export copies a virtual directory to the host.
func (p *Process) export(t *testing.T, directory, to string) {
	require.NoError(t, os.MkdirAll(to, 0o755))
	for _, name := range p.virtualNames(directory) {
		switch v := p.virtualFile(path.Join(directory, name)); v.mode.Type() {
		case disk.TypeDirectory:
			p.export(t, path.Join(directory, name), path.Join(to, name))
		case disk.TypeLink:
			require.NoError(t, os.Symlink(v.target, path.Join(to, name)))
		default:
			require.NoError(t, os.WriteFile(path.Join(to, name), []byte(v.content(p)), 0o644))
		}
	}
}

func parsed[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestPrometheusReadsProc(t *testing.T) {
	c, folder := newFileCaller(t), t.TempDir()
	c.setWords()
	fd, _ := c.call("openat", atWorkingDirectory, "log", openCreate|openWriteOnly, 0o600)
	c.call("write", fd, "data", 4)
	c.export(t, "/proc", folder)
	system := parsed(procfs.NewFS(folder))
	self := parsed(system.Self())

	stat := parsed(self.Stat())
	require.Equal(t, firstPID, stat.PID)
	require.Equal(t, "program", stat.Comm)
	require.EqualValues(t, pageSize, stat.VirtualMemory())
	require.InDelta(t, clock.Epoch.Unix(), parsed(stat.StartTime()), 1)
	require.EqualValues(t, pageSize, parsed(self.NewStatus()).VmRSS)
	require.EqualValues(t, pageSize, parsed(self.ProcSMapsRollup()).Rss)
	require.EqualValues(t, maxDescriptors, parsed(self.Limits()).OpenFiles)
	require.Contains(t, parsed(self.FileDescriptorTargets()), "/log")
	require.EqualValues(t, 4, parsed(self.IO()).WChar)
	require.Equal(t, []string{"program"}, parsed(self.CmdLine()))
	require.Len(t, parsed(self.ProcMaps()), 1)
	require.Len(t, parsed(self.Cgroups()), 1)
	require.Equal(t, "cgroup2", parsed(self.MountInfo())[4].FSType)
	require.NotNil(t, parsed(self.Netstat()).InOctets)
	require.Len(t, parsed(system.AllThreads(firstPID)), 1)

	require.EqualValues(t, c.memory.limit, *parsed(system.Meminfo()).MemTotalBytes)
	require.Len(t, parsed(system.Stat()).CPU, 1)
	require.Zero(t, parsed(system.LoadAvg()).Load1)
	require.Empty(t, parsed(system.Swaps()))
	require.Contains(t, parsed(system.NetDev()), "eth0")
	require.Equal(t, "eth0", parsed(system.NetRoute())[0].Iface)
}
