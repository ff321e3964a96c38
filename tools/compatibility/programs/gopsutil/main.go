// Gopsutil is the smoke test of github.com/shirou/gopsutil.
package main

import (
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/shirou/gopsutil/v4/cpu"
	"github.com/shirou/gopsutil/v4/disk"
	"github.com/shirou/gopsutil/v4/host"
	"github.com/shirou/gopsutil/v4/load"
	"github.com/shirou/gopsutil/v4/mem"
	"github.com/shirou/gopsutil/v4/net"
	"github.com/shirou/gopsutil/v4/process"

	"programs/internal/smoke"
)

func main() {
	smoke.Run(func() {
		describeHost()
		describeProcess()
	})
}

// describeHost prints whether figures are plausible, since they differ between computers.
func describeHost() {
	memory := smoke.Must(mem.VirtualMemory())
	fmt.Println("memory:", memory.Available > 0 && memory.Available <= memory.Total)
	fmt.Println("processors:", smoke.Must(cpu.Counts(true)) > 0, len(smoke.Must(cpu.Info())) > 0)
	fmt.Println("their times:", smoke.Must(cpu.Times(false))[0].CPU)
	fmt.Println("load:", smoke.Must(load.Avg()).Load1 >= 0)
	usage := smoke.Must(disk.Usage("."))
	fmt.Println("disk:", usage.Free > 0 && usage.Free <= usage.Total)
	fmt.Println("root is mounted:", slices.ContainsFunc(smoke.Must(disk.Partitions(true)),
		func(p disk.PartitionStat) bool { return p.Mountpoint == "/" }))
	booted := time.Unix(int64(smoke.Must(host.BootTime())), 0)
	uptime := time.Duration(smoke.Must(host.Uptime())) * time.Second
	fmt.Println("uptime fits the boot time:", (time.Since(booted)-uptime).Abs() < smoke.Patience)
	fmt.Println("kernel:", smoke.Must(host.KernelVersion()) != "", smoke.Must(host.KernelArch()) != "")
	fmt.Println("loopback counters:", slices.ContainsFunc(smoke.Must(net.IOCounters(true)),
		func(c net.IOCountersStat) bool { return c.Name == "lo" }))
}

func describeProcess() {
	self := smoke.Must(process.NewProcess(int32(os.Getpid())))
	fmt.Println("listed:", slices.Contains(smoke.Must(process.Pids()), self.Pid))
	fmt.Println("name:", smoke.Must(self.Name()))
	fmt.Println("arguments:", slices.Equal(smoke.Must(self.CmdlineSlice()), os.Args))
	fmt.Println("executable:", smoke.Must(self.Exe()) == smoke.Must(os.Executable()))
	fmt.Println("folder:", smoke.Must(self.Cwd()) == smoke.Must(os.Getwd()))
	fmt.Println("parent:", int(smoke.Must(self.Ppid())) == os.Getppid())
	fmt.Println("user:", int(smoke.Must(self.Uids())[0]) == os.Getuid())
	fmt.Println("resident:", smoke.Must(self.MemoryInfo()).RSS > 0, "threads:", smoke.Must(self.NumThreads()) > 0)
	fmt.Println("times:", smoke.Must(self.Times()).User >= 0)
	fmt.Println("started a moment ago:",
		time.Since(time.UnixMilli(smoke.Must(self.CreateTime()))).Abs() < smoke.Patience)

	file := smoke.Must(os.Create("open"))
	defer file.Close()
	fmt.Println("open file:", slices.Contains(smoke.Must(self.OpenFiles()),
		process.OpenFilesStat{Path: smoke.Must(os.Getwd()) + "/open", Fd: uint64(file.Fd())}))
}
