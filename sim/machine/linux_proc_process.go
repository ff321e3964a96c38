package machine

import (
	"fmt"
	"path"
	"strings"
)

// transferred counts a process's calls that read and write files on the disk, and their bytes.
type transferred struct{ reads, read, writes, written int64 }

// processContents returns the files of the process's directory in /proc.
func processContents() virtualContents {
	return virtualContents{
		"/proc/self/cgroup":  fixed("0::/\n"),
		"/proc/self/cmdline": func(p *Process) string { return terminated(p.arguments) },
		"/proc/self/comm":    func(p *Process) string { return p.command() + "\n" },
		"/proc/self/cpuset":  fixed("/\n"),
		"/proc/self/environ": func(p *Process) string { return terminated(p.environment) },
		"/proc/self/io": func(p *Process) string {
			t := p.files.transferred
			return fmt.Sprintf("rchar: %d\nwchar: %d\nsyscr: %d\nsyscw: %d\nread_bytes: %[1]d\nwrite_bytes: %[2]d\n"+
				"cancelled_write_bytes: 0\n", t.read, t.written, t.reads, t.writes)
		},
		"/proc/self/limits": (*Process).describeLimits,
		"/proc/self/maps": func(p *Process) string {
			return fmt.Sprintf("00000000-%08x rw-p 00000000 00:00 0 \n", p.heapSize())
		},
		"/proc/self/mountinfo":     listMounts("%d %d %d:%d / %s rw,noatime - %s %s rw\n"),
		"/proc/self/mounts":        listMounts("%[7]s %[5]s %[6]s rw,noatime 0 0\n"),
		"/proc/self/oom_score_adj": fixed("0\n"),
		"/proc/self/smaps":         describeMapping("rw-p", ""),
		"/proc/self/smaps_rollup":  describeMapping("---p", "[rollup]"),
		"/proc/self/stat": func(p *Process) string {
			return fmt.Sprintf("%d (%s) R %d %[1]d %[1]d 0 -1 4194304 0 0 0 0 0 0 0 0 %[4]d %d 1 0 %d %d %d %d"+
				strings.Repeat(" 0", 12)+" 17"+strings.Repeat(" 0", 14)+"\n",
				p.self.pid, p.command(), parentPID, 20+p.self.nice, p.self.nice, p.self.started/tick,
				p.heapSize(), p.heapSize()/guestPage, noLimit)
		},
		"/proc/self/statm": func(p *Process) string {
			return fmt.Sprintf("%d %[1]d 0 0 0 %[1]d 0\n", p.heapSize()/guestPage)
		},
		"/proc/self/status": (*Process).describeStatus,
	}
}

// terminated joins strings, with a zero byte after each.
func terminated(list []string) (text string) {
	for _, s := range list {
		text += s + "\x00"
	}
	return text
}

// command returns the name of the process, which Linux limits to 15 bytes.
func (p *Process) command() string {
	name := path.Base(p.executable())
	return name[:min(len(name), 15)]
}

// describeMapping returns a content that shows the whole memory as one resident mapping.
func describeMapping(permissions, name string) func(*Process) string {
	return func(p *Process) string {
		text := fmt.Sprintf("00000000-%08x %s 00000000 00:00 0 %s\n", p.heapSize(), permissions, name)
		for _, field := range []string{"Size:", "Rss:", "Pss:", "Private_Dirty:", "Referenced:", "Anonymous:"} {
			text += fmt.Sprintf("%-16s%8d kB\n", field, p.heapSize()>>10)
		}
		return text
	}
}

func (p *Process) describeStatus() string {
	var text strings.Builder
	ids := strings.Repeat(fmt.Sprint("\t", userID), 4)
	fmt.Fprintf(&text, "Name:\t%s\nUmask:\t%04o\nState:\tR (running)\nTgid:\t%d\nNgid:\t0\nPid:\t%[3]d\nPPid:\t%d\n"+
		"TracerPid:\t0\nUid:%s\nGid:%[5]s\nFDSize:\t%d\nGroups:\t%d \nNSpid:\t%[3]d\n",
		p.command(), p.self.umask, p.self.pid, parentPID, ids, (len(p.table)+63)&^63, userID)
	for _, name := range []string{"VmPeak", "VmSize", "VmHWM", "VmRSS", "RssAnon", "VmData"} {
		fmt.Fprintf(&text, "%s:\t%8d kB\n", name, p.heapSize()>>10)
	}
	for _, name := range []string{"VmLck", "RssFile", "RssShmem", "VmStk", "VmExe", "VmLib", "VmSwap"} {
		fmt.Fprintf(&text, "%s:\t%8d kB\n", name, 0)
	}
	text.WriteString("Threads:\t1\n")
	for _, name := range strings.Fields("SigPnd ShdPnd SigBlk SigIgn SigCgt CapInh CapPrm CapEff CapBnd CapAmb") {
		fmt.Fprintf(&text, "%s:\t%016x\n", name, 0)
	}
	text.WriteString("NoNewPrivs:\t0\nSeccomp:\t0\nCpus_allowed:\t1\nCpus_allowed_list:\t0\nMems_allowed_list:\t0\n" +
		"voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n")
	return text.String()
}

// limitNames holds the names and units of the resource limits, by number.
var limitNames = [resources][2]string{
	{"cpu time", "seconds"}, {"file size", "bytes"}, {"data size", "bytes"}, {"stack size", "bytes"},
	{"core file size", "bytes"}, {"resident set", "bytes"}, {"processes", "processes"}, {"open files", "files"},
	{"locked memory", "bytes"}, {"address space", "bytes"}, {"file locks", "locks"}, {"pending signals", "signals"},
	{"msgqueue size", "bytes"}, {"nice priority", ""}, {"realtime priority", ""}, {"realtime timeout", "us"},
}

func (p *Process) describeLimits() string {
	const format = "%-25s %-20s %-20s %-10s\n"
	show := func(limit uint64) string {
		if limit == noLimit {
			return "unlimited"
		}
		return fmt.Sprint(limit)
	}
	text := fmt.Sprintf(format, "Limit", "Soft Limit", "Hard Limit", "Units")
	for resource, name := range limitNames {
		l := p.self.limits[resource]
		text += fmt.Sprintf(format, "Max "+name[0], show(l.soft), show(l.hard), name[1])
	}
	return text
}
