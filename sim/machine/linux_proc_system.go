package machine

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"
)

// mount is a file system of the machine.
type mount struct {
	point, source, name string
	device              uint32 // major<<8 | minor
	magic               uint64 // the type in struct statfs
}

// mounts lists each file system after the one that it is mounted on.
var mounts = [...]mount{
	{"/", "/dev/sda1", "ext4", 8<<8 | 1, 0xef53},
	{"/dev", "devtmpfs", "devtmpfs", 5, 0x01021994},
	{"/proc", "proc", "proc", 22, 0x9fa0},
	{"/sys", "sysfs", "sysfs", 23, 0x62656572},
	{"/sys/fs/cgroup", "cgroup2", "cgroup2", 27, 0x63677270},
}

// mountOf returns the index of a file's mount.
func mountOf(n node) (index int) {
	for i, m := range mounts {
		if strings.HasPrefix(n.virtual+"/", m.point+"/") {
			index = i
		}
	}
	return index
}

// listMounts returns a content with a line for each mount. The format's arguments are its ID, that of its parent, its
// device's major and minor number, its mount point, its type and its source.
func listMounts(format string) func(*Process) string {
	var text string
	for i, m := range mounts {
		parent := mountOf(node{virtual: m.point[:strings.LastIndexByte(m.point, '/')]})
		text += fmt.Sprintf(format, i+1, parent+1, m.device>>8, m.device&0xff, m.point, m.name, m.source)
	}
	return fixed(text)
}

// tick is the unit of times in /proc.
const tick = 10 * time.Millisecond

// systemContents returns the files that describe the machine.
func systemContents() virtualContents {
	const cpu = "/sys/devices/system/cpu/"
	return virtualContents{
		"/etc/passwd": fixed(fmt.Sprintf("root:x:0:0:root:/root:/bin/sh\n%s:x:%d:%[2]d:%[1]s:/root:/bin/sh\n"+
			"nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n", userName, userID)),
		"/etc/group": fixed(fmt.Sprintf("root:x:0:\n%s:x:%d:\nnogroup:x:65534:\n", userName, userID)),
		"/etc/os-release": fixed("PRETTY_NAME=\"muster\"\nNAME=\"muster\"\nID=muster\nVERSION_ID=\"1\"\n" +
			"VERSION=\"1\"\n"),
		"/etc/machine-id": func(p *Process) string { return fmt.Sprintf("%x\n", p.identifier(-1)) },

		"/proc/cmdline": fixed("root=/dev/sda1 rw\n"),
		"/proc/cpuinfo": fixed("processor\t: 0\nvendor_id\t: muster\nmodel name\t: Simulated processor\n" +
			"cpu MHz\t\t: 1000.000\nphysical id\t: 0\nsiblings\t: 1\ncore id\t\t: 0\ncpu cores\t: 1\nflags\t\t:\n\n"),
		"/proc/diskstats": func(p *Process) string {
			t := p.files.transferred
			return fmt.Sprintf("   8       1 sda1 %d 0 %d 0 %d 0 %d 0 0 0 0 0 0 0 0 0 0\n",
				t.reads, t.read/sectorSize, t.writes, t.written/sectorSize)
		},
		"/proc/filesystems": fixed("nodev\tsysfs\nnodev\tproc\nnodev\tcgroup2\nnodev\tdevtmpfs\n\text4\n"),
		"/proc/loadavg":     func(p *Process) string { return fmt.Sprintf("0.00 0.00 0.00 1/1 %d\n", p.self.pid) },
		"/proc/meminfo":     (*Process).describeMemory,
		"/proc/stat":        (*Process).describeProcessor,
		"/proc/swaps":       fixed("Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n"),
		"/proc/uptime": func(p *Process) string {
			return fmt.Sprintf("%.2f %.2[1]f\n", p.uptime().Seconds())
		},
		"/proc/version": fixed("Linux version " + kernelRelease + " (muster) #1 SMP\n"),
		"/proc/vmstat": func(p *Process) string {
			return fmt.Sprintf("nr_free_pages %d\npgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0\n",
				(p.heapLimit()-min(p.heapSize(), p.heapLimit()))/guestPage)
		},

		"/proc/sys/fs/file-max":                   fixed(fmt.Sprintln(maxDescriptors)),
		"/proc/sys/fs/nr_open":                    fixed(fmt.Sprintln(maxDescriptors)),
		"/proc/sys/fs/inotify/max_queued_events":  fixed(fmt.Sprintln(maxNotices)),
		"/proc/sys/fs/inotify/max_user_watches":   fixed(fmt.Sprintln(maxWatches)),
		"/proc/sys/fs/inotify/max_user_instances": fixed(fmt.Sprintln(maxNotifiers)),
		"/proc/sys/kernel/hostname":               func(p *Process) string { return p.kernel.Name + "\n" },
		"/proc/sys/kernel/osrelease":              fixed(kernelRelease + "\n"),
		"/proc/sys/kernel/ostype":                 fixed("Linux\n"),
		"/proc/sys/kernel/pid_max":                fixed("4194304\n"),
		"/proc/sys/kernel/random/boot_id": func(p *Process) string {
			return formatUUID(p.identifier(p.kernel.Clock.Reboots()))
		},
		"/proc/sys/kernel/random/uuid": func(p *Process) string {
			var id [16]byte
			p.kernel.Random.Fill(id[:])
			return formatUUID(id)
		},
		"/proc/sys/vm/max_map_count":     fixed("1048576\n"),
		"/proc/sys/vm/overcommit_memory": fixed("0\n"),
		"/proc/sys/vm/swappiness":        fixed("0\n"),

		cpu + "online":                       fixed("0\n"),
		cpu + "possible":                     fixed("0\n"),
		cpu + "present":                      fixed("0\n"),
		cpu + "cpu0/topology/core_cpus_list": fixed("0\n"),
		cpu + "cpu0/topology/core_id":        fixed("0\n"),

		"/sys/fs/cgroup/cgroup.controllers":    fixed("cpuset cpu memory\n"),
		"/sys/fs/cgroup/cpu.max":               fixed("100000 100000\n"),
		"/sys/fs/cgroup/cpuset.cpus.effective": fixed("0\n"),
		"/sys/fs/cgroup/cpu.stat": fixed("usage_usec 0\nuser_usec 0\nsystem_usec 0\nnr_periods 0\nnr_throttled 0\n" +
			"throttled_usec 0\n"),
		"/sys/fs/cgroup/memory.current": func(p *Process) string { return fmt.Sprintln(p.heapSize()) },
		"/sys/fs/cgroup/memory.high":    fixed("max\n"),
		"/sys/fs/cgroup/memory.max":     func(p *Process) string { return fmt.Sprintln(p.heapLimit()) },
		"/sys/fs/cgroup/memory.stat": func(p *Process) string {
			return fmt.Sprintf("anon %d\nfile 0\ninactive_file 0\nactive_file 0\n", p.heapSize())
		},
	}
}

// identifier returns bytes that depend only on the machine's name and a number.
func (p *Process) identifier(number int) [16]byte {
	sum := sha256.Sum256(fmt.Append(nil, p.kernel.Name, " ", number))
	return [16]byte(sum[:16])
}

// formatUUID returns a line with a UUID of version 4.
func formatUUID(id [16]byte) string {
	id[6], id[8] = id[6]&0x0f|0x40, id[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x\n", id[:4], id[4:6], id[6:8], id[8:10], id[10:])
}

// uptime returns the time since the machine was switched on.
func (p *Process) uptime() time.Duration { return time.Duration(p.mono()) }

// bootTime returns when the machine was switched on, by its wall clock.
func (p *Process) bootTime() int64 { return p.wall() - p.kernel.Clock.Mono(p.kernel.Queue.Now()) }

// describeProcessor shows an idle processor, because computing takes no time.
func (p *Process) describeProcessor() string {
	times := fmt.Sprintf("0 0 0 %d 0 0 0 0 0 0", p.uptime()/tick)
	return fmt.Sprintf("cpu  %s\ncpu0 %[1]s\nintr 0\nctxt 0\nbtime %d\nprocesses %d\nprocs_running 1\n"+
		"procs_blocked 0\nsoftirq 0 0 0 0 0 0 0 0 0 0 0\n", times, p.bootTime()/1e9, p.self.pid-firstPID+1)
}

func (p *Process) describeMemory() string {
	var text strings.Builder
	total, used := p.heapLimit(), min(p.heapSize(), p.heapLimit())
	for _, line := range []struct {
		name  string
		bytes uint64
	}{
		{"MemTotal", total}, {"MemFree", total - used}, {"MemAvailable", total - used}, {"Buffers", 0}, {"Cached", 0},
		{"SwapCached", 0}, {"Active", used}, {"Inactive", 0}, {"Active(anon)", used}, {"Inactive(anon)", 0},
		{"Active(file)", 0}, {"Inactive(file)", 0}, {"SwapTotal", 0}, {"SwapFree", 0}, {"Dirty", 0}, {"Writeback", 0},
		{"AnonPages", used}, {"Mapped", 0}, {"Shmem", 0}, {"Slab", 0}, {"SReclaimable", 0}, {"SUnreclaim", 0},
		{"CommitLimit", total}, {"Committed_AS", used},
	} {
		fmt.Fprintf(&text, "%-16s%8d kB\n", line.name+":", line.bytes>>10)
	}
	return text.String()
}
