package machine

import (
	"fmt"
	"slices"
	"time"

	"muster/sim/network"
)

// Testbed configures a process that runs a test binary. Each of its clock reads takes 25 ns, because many tests require
// that two reads differ. A fork of the process has no testbed.
type Testbed struct {
	// Dir is the working directory, an absolute path on the machine's disk.
	Dir string
	// Shuffle lets runnable goroutines run in a seeded order.
	Shuffle bool
	// Delays are the only delays of the process. It ignores its Preempter's.
	Delays []VisitDelay
	// Missing, if not nil, is called whenever the program asks for something that machines lack, such as "starting
	// another program".
	Missing func(what string)
}

// clockRead is about how long a clock read takes on Linux.
const clockRead = 25 * time.Nanosecond

// TestProbe observes a process with a Testbed.
type TestProbe struct {
	bed     Testbed
	process *Process
	sites   []*visitedSite // in the order of their first visits
	order   []int          // see Visits
	byPC    map[uint64]*visitedSite
}

// SetTestbed configures a process that has not run yet. It fails if the working directory does not exist.
func (p *Process) SetTestbed(bed Testbed) (*TestProbe, error) {
	dir, err := p.resolve(atWorkingDirectory, bed.Dir, followLink)
	if err != ok || p.changeDirectory(dir.node) != ok {
		return nil, fmt.Errorf("the machine has no folder %s", bed.Dir)
	}
	// The first of two variables with one name counts, so the program's own must precede the defaults.
	p.environment = append(slices.Clip(p.environment), "PWD="+bed.Dir)
	slices.Reverse(p.environment)
	p.probe = &TestProbe{bed: bed, process: p, byPC: map[uint64]*visitedSite{}}
	return p.probe, nil
}

// Inside reports whether one of the functions, such as "os/exec.LookPath", is on the stack of the system call in
// progress. Call it only while the program prints. An inlined function is not on the stack.
func (t *TestProbe) Inside(functions ...string) bool {
	stack := t.process.stackOfRequest(&t.process.request)
	return stack != nil && slices.ContainsFunc(stack.functions, func(f string) bool {
		return slices.Contains(functions, f)
	})
}

// missing calls Testbed.Missing. t may be nil.
func (t *TestProbe) missing(what string) {
	if t != nil && t.bed.Missing != nil {
		t.bed.Missing(what)
	}
}

// The numbers of two system calls.
const (
	numberOfBind    = 200
	numberOfConnect = 203
)

// called finds the calls that a machine implements, but cannot answer as a developer's computer would.
func (t *TestProbe) called(number uint64, r *request, err errno) {
	if err == enoent && t.Inside("os/exec.findExecutable") {
		t.missing(anotherProgram)
	}
	if number != numberOfBind && number != numberOfConnect || err == ebadf || err == enotsock {
		return
	}
	address, _ := t.process.socketAddress(r.at(1), r.int(2))
	switch ip := address.inet.Addr().Unmap(); {
	case !ip.IsValid() || ip.IsUnspecified() || ip == t.process.kernel.Address:
	case number == numberOfConnect && (!ip.IsLoopback() || address.inet == network.ResolverAddress):
		t.missing("reaching another computer")
	case number == numberOfBind && ip.Is6() && !t.Inside("net.(*ipStackCapabilities).probe"):
		t.missing("IPv6")
	}
}
