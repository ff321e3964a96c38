package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

func init() {
	programs["writable-maps"] = writableMaps
	programs["map-steps"] = mapSteps
	programs["self"] = self
	programs["zones"] = zones
	programs["signal-self"] = signalSelf
}

const readWrite = unix.PROT_READ | unix.PROT_WRITE

// writableMaps stores into shared mappings, and looks at their files.
func writableMaps() {
	enter()
	const page = 4096
	f := must(os.Create("mapped"))
	mustDo(f.Truncate(2<<30 - 2)) // as badger does
	m := must(unix.Mmap(int(f.Fd()), 0, 2<<30-2, readWrite, unix.MAP_SHARED))
	read := func(offset int64) string {
		b := make([]byte, 6)
		return fmt.Sprintf("%q", b[:must(f.ReadAt(b, offset))])
	}
	copy(m[page-3:], "across")
	copy(m[1<<30:], "middle")
	say("read without msync", read(page-3), read(1<<30))
	must(f.WriteAt([]byte("AC"), page-3))
	copy(m[page+1:], "SS")
	say("written both ways", read(page-3), string(m[page-3:page+3]))
	clear(m[1<<30:][:6])
	say("cleared", read(1<<30))
	say("msync", unix.Msync(m, unix.MS_SYNC), unix.Msync(m[:page], unix.MS_ASYNC), unix.Msync(m[1:], unix.MS_SYNC),
		unix.Msync(m, unix.MS_SYNC|unix.MS_ASYNC))
	say("advice", unix.Madvise(m, unix.MADV_RANDOM), unix.Madvise(m, unix.MADV_DONTNEED), string(m[page-3:page+3]))

	mustDo(f.Truncate(2 * page))
	m = must(unix.Mremap(m, 2*page, unix.MREMAP_MAYMOVE))
	say("shrunk", len(m), string(m[page-3:page+3]))
	for range 3 { // more than a simulated machine has addresses for at once
		other := must(os.Create("large"))
		mustDo(other.Truncate(2 << 30))
		large := must(unix.Mmap(int(other.Fd()), 0, 2<<30, readWrite, unix.MAP_SHARED))
		say("a new mapping is empty", large[1<<30], large[page])
		large[1<<30], large[page] = 1, 1
		mustDo(unix.Munmap(large))
		other.Close()
	}
	roomy := must(unix.Mmap(int(f.Fd()), 0, 10<<30, unix.PROT_READ, unix.MAP_SHARED)) // as etcd does
	must(f.WriteAt([]byte("grown"), 1<<20))
	say("more than the memory", string(roomy[page-3:page+3]), string(roomy[1<<20:][:5]))
	mustDo(unix.Munmap(roomy))

	reader := must(os.Open("mapped"))
	say("writable on a read-only file", errorOf(unix.Mmap(int(reader.Fd()), 0, page, readWrite, unix.MAP_SHARED)))
	view := must(unix.Mmap(int(reader.Fd()), 0, page, unix.PROT_READ, unix.MAP_SHARED))
	say("made writable later", unix.Mprotect(view, readWrite), unix.Munmap(view))
	f.Close()
	mustDo(os.Remove("mapped"))
	copy(m, "orphan")
	say("unmapped after close and remove", unix.Munmap(m), string(must(readAt(reader, 6))))

	// Allocators trim what they get, to align it.
	at := must(unix.MmapPtr(-1, 0, nil, 4*page, readWrite, unix.MAP_PRIVATE|unix.MAP_ANON))
	memory := unsafe.Slice((*byte)(at), 4*page)
	copy(memory[page:], "kept")
	say("trimmed", unix.MunmapPtr(at, page), unix.MunmapPtr(unsafe.Add(at, 3*page), page), string(memory[page:][:4]))
	say("given back", unix.Madvise(memory[page:2*page], unix.MADV_DONTNEED), memory[page])
	grown := must(unix.Mmap(-1, 0, page, readWrite, unix.MAP_PRIVATE|unix.MAP_ANON))
	copy(grown, "moved")
	grown = must(unix.Mremap(grown, 1<<20, unix.MREMAP_MAYMOVE))
	say("grown", string(grown[:5]), grown[len(grown)-1])
}

func readAt(f *os.File, size int) ([]byte, error) {
	b := make([]byte, size)
	_, err := f.ReadAt(b, 0)
	return b, err
}

// mapSteps mixes stores, writes, truncation and mapping again at random, and prints checksums of both views.
func mapSteps() {
	enter()
	const largest = 40_000
	choices := rand.New(rand.NewPCG(1, 2))
	f, size := must(os.Create("mapped")), largest
	mustDo(f.Truncate(largest))
	m := must(unix.Mmap(int(f.Fd()), 0, largest, readWrite, unix.MAP_SHARED))
	sum := func(b []byte) (sum uint32) {
		for _, c := range b {
			sum = sum*31 + uint32(c)
		}
		return sum
	}
	for step := range 1000 {
		from := choices.IntN(size)
		piece := make([]byte, choices.IntN(min(size-from, 6000)+1))
		for i, value := 0, byte(choices.IntN(3)); i < len(piece); i++ {
			piece[i] = value
		}
		switch choices.IntN(8) {
		case 0, 1, 2:
			copy(m[from:], piece)
		case 3:
			must(f.WriteAt(piece, int64(from)))
		case 4:
			size = 1 + choices.IntN(largest)
			mustDo(f.Truncate(int64(size)))
		case 5:
			mustDo(unix.Munmap(m))
			m = must(unix.Mmap(int(f.Fd()), 0, largest, readWrite, unix.MAP_SHARED))
		case 6:
			say("mapping", step, sum(m[:size]))
		case 7:
			say("file", step, sum(must(os.ReadFile("mapped"))))
		}
	}
}

// self asks the kernel about the process.
func self() {
	var name unix.Utsname
	say("uname", unix.Uname(&name), unix.ByteSliceToString(name.Sysname[:]),
		unix.ByteSliceToString(name.Nodename[:]) == must(os.Hostname()))
	var info unix.Sysinfo_t
	say("sysinfo", unix.Sysinfo(&info), info.Totalram > info.Freeram, info.Uptime >= 0)
	var usage unix.Rusage
	say("rusage", unix.Getrusage(unix.RUSAGE_SELF, &usage), usage.Maxrss > 0)
	say("umask", unix.Umask(0o027) < 0o1000, unix.Umask(0o022))
	say("wait", errorOf(unix.Wait4(-1, nil, 0, nil)))
	say("alive", unix.Kill(os.Getpid(), 0), unix.Kill(1<<30, 0), unix.Kill(os.Getpid(), 99))

	var now unix.Timespec
	say("wall clock", unix.ClockGettime(unix.CLOCK_REALTIME, &now),
		time.Since(time.Unix(now.Unix())).Abs() < time.Second)
	began, others := time.Now(), make(chan bool, 1)
	time.AfterFunc(time.Millisecond, func() { others <- true })
	say("nanosleep", unix.Nanosleep(&unix.Timespec{Nsec: 50e6}, nil), time.Since(began) >= 50*time.Millisecond,
		len(others))

	var limit syscall.Rlimit
	mustDo(syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit))
	say("soft above hard", syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 30, Max: 20}))
	say("lower the limit", syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 20, Max: limit.Max}))
	highest, err := 0, error(nil)
	for fd := 0; err == nil; fd, err = unix.Open("/dev/null", unix.O_RDONLY, 0) {
		highest = fd
	}
	say("open until it fails", highest, err)
}

func zones() {
	for _, name := range []string{"Europe/Berlin", "America/Sao_Paulo", "Nowhere/Else"} {
		if zone, err := time.LoadLocation(name); err != nil {
			say(name, err)
		} else {
			say(name, time.Unix(1_720_000_000, 0).In(zone), time.Unix(1_700_000_000, 0).In(zone))
		}
	}
}

// signalSelf handles two signals, and survives two others.
func signalSelf() {
	got := make(chan os.Signal, 1)
	signal.Notify(got, syscall.SIGTERM, syscall.SIGWINCH)
	for _, s := range []os.Signal{syscall.SIGTERM, syscall.SIGWINCH} {
		say("send", must(os.FindProcess(os.Getpid())).Signal(s))
		say("got", <-got)
	}
	say("unhandled", syscall.Kill(os.Getpid(), syscall.SIGUSR1), syscall.Kill(os.Getpid(), syscall.SIGCHLD))
	time.Sleep(20 * time.Millisecond)
	say("still running")
}
