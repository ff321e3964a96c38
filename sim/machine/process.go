package machine

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/tetratelabs/wazero/sys"

	"muster/sim/clock"
	"muster/sim/disk"
	"muster/sim/internal/jit"
	"muster/sim/network"
	"muster/sim/queue"
	"muster/sim/random"
	"muster/sim/trace"
)

// Kernel is what the system calls of a process act on. The world owns all of it.
type Kernel struct {
	Queue   *queue.Queue
	Network *network.Network
	Disk    *disk.Disk
	Clock   *clock.Clock
	Random  *random.Stream
	Trace   *trace.Recorder

	Name    string
	Host    network.Host
	Address netip.Addr

	// Print receives each output line without its newline. stream is 1, 2 or AssertionsStream.
	Print func(stream int, line []byte)
	// PrintValues receives what a guest.Print has evaluated. That is done only if BeginPrint is set and returns true.
	PrintValues func(site, values string)
	BeginPrint  func() bool

	// Preempter, if not nil, orders delays of goroutines. Delayed receives each.
	Preempter *Preempter
	Delayed   func(goroutine int64, lasts time.Duration, operation string, at Frame)
	// Interceptor, if not nil, orders faults of system calls and lists their sites.
	Interceptor *Interceptor
	// Canceled, if not nil, is asked during long computations whether to stop the program.
	Canceled func() bool
}

// Program configures a process.
type Program struct {
	Code        *Code
	Arguments   []string // the first is the program's name
	Environment []string // NAME=value
	// MemoryLimit is in bytes, rounded up to pages of 64 KiB. The default is DefaultMemoryLimit.
	MemoryLimit uint64
	// WorkLimit limits the work between two waits, in units of roughly a nanosecond. The default is DefaultWorkLimit.
	WorkLimit int64
	// Boot counts the programs that were started on the machine before. The process ID depends on it.
	Boot int
}

// DefaultMemoryLimit is the default of Program.MemoryLimit.
const DefaultMemoryLimit = 512 << 20

// Process is a running program.
type Process struct {
	kernel Kernel

	// The instance.
	code     *Code
	instance instance
	memory   *linearMemory
	meter    uint64 // the address of the work counter; 0 if the program is not metered

	inspection inspection
	request    request // the system call in progress
	scratch    scratch
	probe      *TestProbe // nil without a Testbed
	overslept  error      // see exportOverslept
	tables
}

// tables holds the kernel's state of a process, as plain data.
type tables struct {
	boot        int
	workLimit   int64
	slowdown    float64
	timed       int64 // the work already converted to time
	arguments   []string
	environment []string
	table       []descriptor
	firstFree   int // no lower descriptor is free
	sockets     map[network.Socket]int32
	ready       []int32 // descriptors to report at the next poll
	objects     objects
	mappings    []mapping
	regions     []region
	syncs       []pendingSync // those whose calls sleep, by their states
	partial     [AssertionsStream + 1][]byte
	signals     uint64 // to be delivered, a bit each
	words       uint64 // where machineWords are in the program's memory; 0: not known yet
	watched     uint64 // where the flag is that makes the program stop at preemption points
	preempted   preempted
	spinning    spinning

	callers callers
	self    self

	files files
}

// clone returns a copy that shares no mutable state.
func (t *tables) clone() tables {
	c := *t
	c.table, c.ready, c.sockets = slices.Clone(t.table), slices.Clone(t.ready), maps.Clone(t.sockets)
	c.objects = t.objects.clone()
	c.mappings, c.syncs = slices.Clone(t.mappings), slices.Clone(t.syncs)
	c.regions = slices.Clone(t.regions)
	c.preempted = t.preempted.clone()
	c.files = t.files.clone()
	c.callers.reported = slices.Clone(t.callers.reported)
	for i := range c.partial {
		c.partial[i] = slices.Clone(t.partial[i])
	}
	return c
}

// State is the result of Process.Run.
type State struct {
	// Exited is true if the process ended, with Code. Reason explains an abnormal end.
	Exited bool
	Code   int
	Reason string
	// Canceled is true if Kernel.Canceled stopped the process. It cannot run again.
	Canceled bool
	// PowerCut is true if a CallFault stopped the process. The caller must crash its machine.
	PowerCut bool
	// Failed is set if this computer or muster could not run the process, which says nothing about the program. It
	// cannot run again.
	Failed error
	// Until is the monotonic time of a blocked process's next timer, or 0 for none.
	Until int64
	// Busy is how long it ran by its own clock, in nanoseconds. It is usually 0.
	Busy int64
}

// TrapCode is the exit code after a WebAssembly trap. A shell reports the same for SIGABRT.
const TrapCode = 134

// Start makes a process. It does not run before Run.
func Start(kernel Kernel, program Program) (*Process, error) {
	limit := cmp.Or(program.MemoryLimit, DefaultMemoryLimit)
	pages := (min(limit, maxMemory) + pageSize - 1) / pageSize
	p, err := newProcess(kernel, program.Code, pages*pageSize, program.Code.initial.size())
	if err != nil {
		return nil, fmt.Errorf("starting the program of %s: %w", kernel.Name, err)
	}
	p.tables = tables{
		boot:        program.Boot,
		workLimit:   cmp.Or(program.WorkLimit, DefaultWorkLimit),
		arguments:   program.Arguments,
		environment: program.Environment,
		table:       standardTable(),
		sockets:     map[network.Socket]int32{},
		self:        newSelf(program.Boot),
	}
	if len(p.arguments) > 0 {
		p.arguments = append([]string{p.executable()}, p.arguments[1:]...)
	}
	p.self.started = time.Duration(kernel.Clock.Mono(kernel.Queue.Now()))
	return p, nil
}

// newProcess returns a process with empty tables and its program's initial memory, which must grow to size.
func newProcess(kernel Kernel, code *Code, limit, size uint64) (*Process, error) {
	p := &Process{kernel: kernel, code: code, memory: memories.get(limit, code.initial, size), meter: code.meter}
	var err error
	if p.instance, err = code.newInstance(p); err != nil {
		p.memory.Free()
		return nil, err
	}
	p.memory.begin(code.initial)
	return p, nil
}

// Close frees the process without closing its sockets or files. It must not run again.
func (p *Process) Close() {
	p.instance.close()
	memories.put(p.memory)
}

// MemorySize returns how much memory the process has, in bytes, without its mappings.
func (p *Process) MemorySize() int { return int(p.heapSize()) }

// Memory returns a part of the process's memory, which must exist. It is valid until the process runs or is closed.
func (p *Process) Memory(at, size int) []byte { return p.memory.data[at:][:size] }

// Run runs the program until all its goroutines block or it exits.
func (p *Process) Run() State {
	p.setWords()
	p.expireTimers()
	p.deliverSignals()
	p.allowWork()
	err := p.instance.run()
	p.takeTime()
	p.kernel.Network.SetAhead(0)
	if p.overslept != nil {
		return State{Failed: p.overslept}
	}
	if err == nil {
		return p.waiting()
	}
	if errors.Is(err, errPowerCut) {
		return State{PowerCut: true}
	}
	if errors.Is(err, errCanceled) {
		return State{Canceled: true}
	}
	if _, failed := errors.AsType[*jit.Failure](err); failed {
		return State{Failed: fmt.Errorf("running the program of %s: %w; %s=wazero selects another engine",
			p.kernel.Name, err, EngineVariable)}
	}
	state := State{Exited: true, Code: TrapCode}
	var exit *sys.ExitError
	var outside fault
	var outgrown outgrownError
	switch {
	case errors.As(err, &exit):
		state.Code = int(exit.ExitCode())
	case p.workLeft() < 0:
		state.Code, state.Reason = SpinCode, p.spun(err)
	case errors.As(err, &outside):
		state.Reason = outside.Error()
	case errors.As(err, &outgrown):
		state.Reason = outgrown.Error()
	default:
		state.Reason, _, _ = strings.Cut(err.Error(), "\n")
	}
	p.Flush()
	return state
}

// The field offsets of machineWords (guest/_library/runtime/sim_machine.go).
const (
	wordMono    = 0
	wordWall    = 8
	wordUntil   = 32
	wordReady   = 40
	wordReads   = 48
	wordSignal  = 56
	wordReseed  = 64
	wordFrozen  = 72
	wordOverdue = 80
	wordSalt    = 88
	wordSlow    = 96
	wordChanges = 104
	wordShuffle = 112
	wordInspect = 120
	wordInstant = 128
	wordsSize   = 136
)

// freeReads is how many consecutive clock reads take no time. Real work needs a few thousand at most, and a busy wait
// never stops.
const freeReads = 100_000

// setWords publishes the time, the number of ready descriptors and the slow sites to the program.
func (p *Process) setWords() {
	if p.words == 0 {
		return
	}
	words := p.bytes(p.words, wordsSize)
	now := p.kernel.Queue.Now()
	p.kernel.Clock.CatchUp(now, p.int64(p.words+wordMono))
	binary.LittleEndian.PutUint64(words[wordMono:], uint64(p.kernel.Clock.Mono(now)))
	binary.LittleEndian.PutUint64(words[wordWall:], uint64(p.kernel.Clock.Wall(now)))
	binary.LittleEndian.PutUint64(words[wordReady:], uint64(len(p.ready)))
	binary.LittleEndian.PutUint64(words[wordReads:], freeReads)
	frozen := uint64(0)
	if p.kernel.Clock.Frozen() {
		frozen = 1
	}
	binary.LittleEndian.PutUint64(words[wordFrozen:], frozen)
	// Each clock read of a test binary takes time, so a log line would move all its later instants.
	if p.probe == nil {
		p.putUint64(p.words+wordInstant, uint64(now))
	}
	p.beginEpoch()
	p.setOverdue(0)
}

// spend advances the running program's clocks.
func (p *Process) spend(d time.Duration) {
	p.putUint64(p.words+wordMono, uint64(p.int64(p.words+wordMono)+int64(d)))
	if !p.kernel.Clock.Frozen() {
		p.putUint64(p.words+wordWall, uint64(p.int64(p.words+wordWall)+int64(d)))
	}
}

// pass moves the program's clocks beyond a deadline that they have just reached. On Linux, no wait ends in the very
// nanosecond of its deadline. The runtime's own timers need no help (guest/_library/runtime/sim_timer.go).
func (p *Process) pass(deadline int64) {
	if p.mono() == deadline {
		p.spend(time.Nanosecond)
	}
}

// Reseed makes the program's runtime reseed itself from Kernel.Random.
func (p *Process) Reseed() {
	if p.words != 0 {
		p.putUint64(p.words+wordReseed, 1)
	}
}

// Pending reports whether the program has a ready descriptor or a signal, and so should run again.
func (p *Process) Pending() bool { return len(p.ready) > 0 || p.signals != 0 }

// waiting returns the state of a blocked program.
func (p *Process) waiting() State {
	return State{
		Until: p.spinning.slacken(p.int64(p.words+wordMono), p.beforeTimers(p.int64(p.words+wordUntil))),
		Busy:  p.Busy(),
	}
}
