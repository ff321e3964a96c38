package sim

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"muster/sim/clock"
	"muster/sim/disk"
	"muster/sim/machine"
	"muster/sim/network"
	"muster/sim/queue"
	"muster/sim/random"
	"muster/sim/trace"
)

// Status is the state of a machine.
type Status uint8

// A machine is in one of these states.
const (
	Running Status = iota // its program runs, or is about to
	Paused                // its program is stopped
	Exited                // its program ended
	Killed                // its program was killed
	Crashed               // it has no power
)

// String returns the status in one word.
func (s Status) String() string {
	return [...]string{"running", "paused", "exited", "killed", "crashed"}[s]
}

// Exit describes how a program ended.
type Exit struct {
	At   time.Duration // true time since the world began
	Code int
	// Reason explains an abnormal end. It is the first line of a panic or fatal error, an exceeded Program.WorkLimit,
	// or an access outside the program's memory.
	Reason string
	// FailedCallAt is when a fault of the disk or a FailCall last failed a call of the program; 0 if none did.
	FailedCallAt time.Duration
}

// Machine is a simulated computer, which runs one program.
type Machine struct {
	world   *World
	name    string
	host    network.Host
	address netip.Addr
	disk    *disk.Disk
	clock   clock.Clock
	random  random.Stream
	tears   random.Stream // where a crash tears files
	starts  random.Stream // see vary
	losses  []disk.Loss   // of the last crash; never modified

	slowdown  float64
	preempter machine.Preempter
	delays    int
	calls     machine.Interceptor
	scanning  scanning

	status  Status
	program Program
	args    []string
	boot    int
	process *machine.Process // nil if none runs
	exit    Exit
	words   []string // the last lines that it printed

	failedCallAt time.Duration // see Exit.FailedCallAt

	complaint string // the first line of a panic or fatal error

	// Scheduling state.
	running   bool  // the process is executing
	begun     bool  // its start event has fired
	until     int64 // its next timer, by its monotonic clock; 0 if none
	told      bool  // it has an event to handle
	busy      int64 // it does not resume before this true time
	timerAt   int64 // the true time of the queued timer event; 0 if none
	timer     uint64
	isDue     bool // it is in World.due
	wakeCount int64
}

// Name returns the machine's host name.
func (m *Machine) Name() string { return m.name }

// Address returns the machine's address on the network.
func (m *Machine) Address() netip.Addr { return m.address }

// Status returns the machine's state.
func (m *Machine) Status() Status { return m.status }

// BootNumber counts the programs that were started on the machine.
func (m *Machine) BootNumber() int { return m.boot }

// Arguments returns the arguments of the current or last program.
func (m *Machine) Arguments() []string { return slices.Clone(m.args) }

// Program returns the program that the machine last started, or the zero Program.
func (m *Machine) Program() Program { return m.program }

// Exit returns how the program ended. It is valid only if Status is Exited.
func (m *Machine) Exit() Exit { return m.exit }

// Disk returns the machine's disk. A program that watches files learns of changes to them when the world next runs.
// Its mappings do not, so replace a mapped file with WriteFile.
func (m *Machine) Disk() *disk.Disk { return m.disk }

// Calls returns the means to list the sites of the machine's system calls, and to aim faults at them. Neither changes
// the run until a fault occurs.
func (m *Machine) Calls() *machine.Interceptor { return &m.calls }

// Wakes returns how often the current or last program was woken.
func (m *Machine) Wakes() int64 { return m.wakeCount }

// MemorySize returns how much memory the program has, in bytes; 0 if none runs.
func (m *Machine) MemorySize() int {
	if m.process == nil {
		return 0
	}
	return m.process.MemorySize()
}

// panicCode is the exit code of a program that panicked or met a fatal error of Go's runtime.
const panicCode = 2

// lastWords is how many lines LastWords keeps.
const lastWords = 50

// LastWords returns up to 50 last lines of the current or last program's output.
func (m *Machine) LastWords() (lines []string) {
	for _, line := range m.words {
		lines = append(lines, m.world.hide(line))
	}
	return lines
}

// seed derives the machine's random streams from streams.
func (m *Machine) seed(streams random.Streams) {
	m.disk.Reseed(streams.Stream("disk/" + m.name))
	m.random, m.tears = streams.Stream("machine/"+m.name), streams.Stream("crash/"+m.name)
	m.starts = streams.Stream("start/" + m.name)
	delays := streams.Stream("preempt/" + m.name)
	m.preempter.Reseed(delays.Uint64())
}

// load creates a process without changing the machine.
func (m *Machine) load(program Program, args []string) (*machine.Process, error) {
	if program.code == nil {
		return nil, errors.New("no program to start: create one with Load")
	}
	return machine.Start(m.kernel(), machine.Program{
		Code:        program.code,
		Arguments:   append([]string{program.Name}, args...),
		Environment: program.environment(),
		MemoryLimit: program.MemoryLimit,
		WorkLimit:   program.WorkLimit,
		Boot:        m.boot,
	})
}

// start installs a process and queues its start event.
func (m *Machine) start(process *machine.Process, program Program, args []string) {
	wait := m.vary(m.boot == 0 || m.status == Crashed)
	process.SetSlowdown(m.slowdown)
	m.process, m.program, m.args = process, program, slices.Clone(args)
	m.boot++
	m.failedCallAt = 0
	m.status, m.exit, m.words, m.complaint = Running, Exit{}, nil, ""
	m.begun, m.until, m.told, m.busy, m.wakeCount = false, 0, false, 0, 0
	m.world.record(trace.Record{
		Kind: trace.Boot, Machine: m.name, Number: int64(m.boot), Text: strings.Join(args, " "),
	})
	m.world.queue.Push(int64(wait), queue.Event{Kind: kindStart, Host: int32(m.host), Arg: uint64(m.boot)})
}

// failedCalls returns a count that rises whenever a fault fails a call to the disk, or a FailCall occurs.
func (m *Machine) failedCalls() uint64 {
	counters := m.disk.Counters()
	return counters.Failed + counters.Full + m.calls.Failures()
}

func (m *Machine) kernel() machine.Kernel {
	return machine.Kernel{
		Queue:   &m.world.queue,
		Network: m.world.network,
		Disk:    m.disk,
		Clock:   &m.clock,
		Random:  &m.random,
		Trace:   &m.world.trace,
		Name:    m.name,
		Host:    m.host,
		Address: m.address,
		Print:   m.print,

		PrintValues: m.printValues,
		BeginPrint:  m.beginPrint,
		Interceptor: &m.calls,
		Preempter:   &m.preempter,
		Delayed:     m.delayed,
		Canceled:    func() bool { return m.world.canceled() != nil },
	}
}

func (m *Machine) print(stream int, text []byte) {
	if stream == machine.AssertionsStream {
		m.asserted(text)
		return
	}
	line := Line{At: m.world.Now(), Machine: m.name, Boot: m.boot, Stream: stream, Text: string(text)}
	m.world.record(trace.Record{Kind: trace.Console, Machine: m.name, Number: int64(stream), Text: line.Text})
	if stream == 2 && m.complaint == "" &&
		(strings.HasPrefix(line.Text, "panic: ") || strings.HasPrefix(line.Text, "fatal error: ")) {
		m.complaint = line.Text
	}
	if len(m.words) == lastWords {
		m.words = m.words[:copy(m.words, m.words[1:])]
	}
	m.words = append(m.words, line.Text)
	if m.world.options.Output != nil {
		m.world.options.Output(line)
	}
}

// WriteFile durably creates or replaces a file and its directories. Unlike a write through Disk, it is part of the
// trace. Called right after Boot, it takes effect before the program starts.
func (m *Machine) WriteFile(path string, content []byte) error {
	if err := m.usable(); err != nil {
		return m.fail("write a file on", err)
	}
	if err := m.writeFile(path, string(content)); err != nil {
		return err
	}
	m.world.record(trace.Record{Kind: trace.Disk, Machine: m.name, Text: "is given " + path, Content: content})
	return nil
}

func (m *Machine) writeFile(path, content string) error {
	var problem string
	switch err := m.disk.WriteFile(path, []byte(content), m.clock.Wall(m.world.queue.Now())); err {
	case disk.OK:
		return nil
	case disk.EISDIR:
		problem = "it is a directory"
	case disk.ENOTDIR:
		problem = "a part of the path is a file"
	default:
		problem = fmt.Sprintf("error %d", err)
	}
	return fmt.Errorf("writing %s on the disk of %s: %s", path, m.name, problem)
}

// begin runs the program for the first time.
func (m *Machine) begin(boot int) {
	if boot != m.boot || m.process == nil {
		return // it has crashed since
	}
	m.begun, m.told = true, true
	m.schedule()
}

// schedule marks the process as due, or queues a timer for when it will be.
func (m *Machine) schedule() {
	if m.process == nil || !m.begun || m.status == Paused || m.isDue {
		return
	}
	now := m.world.queue.Now()
	at := m.busy
	if !m.told {
		if m.until == 0 {
			return
		}
		at = max(at, m.clock.WhenMono(now, m.until))
	}
	if at <= now {
		m.isDue = true
		m.world.due = append(m.world.due, m)
		return
	}
	// An early timer only reschedules, so a queued one is good enough. That keeps a busy process from filling the
	// queue.
	if at != clock.Never && (m.timerAt == 0 || at < m.timerAt) {
		m.timer++
		m.timerAt = at
		m.world.queue.Push(at-now, queue.Event{Kind: kindTimer, Host: int32(m.host), Arg: m.timer})
	}
}

func (m *Machine) timerFired(timer uint64) {
	if timer == m.timer {
		m.timerAt = 0
		m.schedule()
	}
}

func (m *Machine) socketChanged(s network.Socket) {
	if m.process != nil && m.process.SocketChanged(s) && !m.told {
		m.told = true
		m.schedule()
	}
}

// noticeDiskChanges tells the program what was changed through Disk in the files that it watches.
func (m *Machine) noticeDiskChanges() {
	if m.diskHasChanged() && m.process.DiskChanged() && !m.told {
		m.told = true
		m.schedule()
	}
}

func (m *Machine) diskHasChanged() bool { return m.process != nil && m.disk.HasChanges() }

// run resumes the process until it blocks or exits.
func (m *Machine) run() {
	if m.process == nil || m.status == Paused {
		return // a fault stopped it at this same instant
	}
	m.told = false
	m.wakeCount++
	m.world.record(trace.Record{Kind: trace.Wake, Machine: m.name, Number: m.wakeCount})
	m.beforeRun()
	m.running = true
	failedBefore := m.failedCalls()
	state := m.process.Run()
	m.running = false
	if m.failedCalls() > failedBefore {
		m.failedCallAt = max(m.world.Now(), 1) // 0 means never
	}
	if state.Canceled || state.Failed != nil {
		m.world.lost = cmp.Or(state.Failed, m.world.canceled())
		m.end(Killed)
		return
	}
	if state.PowerCut {
		_ = m.Crash() // it fails only for a machine that runs or has crashed
		return
	}
	if state.Exited {
		m.exit = Exit{At: m.world.Now(), Code: state.Code, Reason: state.Reason, FailedCallAt: m.failedCallAt}
		if state.Code == panicCode {
			m.exit.Reason = m.complaint
		}
		m.world.record(trace.Record{Kind: trace.Exit, Machine: m.name, Number: int64(state.Code), Text: m.exit.Reason})
		m.end(Exited)
		return
	}
	m.until, m.told = state.Until, m.process.Pending()
	if state.Busy > 0 {
		m.keepBusy(state.Busy)
	}
	m.schedule()
}

// keepBusy suspends the process for d by its own clock, or by true time if its clock is stopped. A call after a change
// of the clock's rate replaces the earlier one.
func (m *Machine) keepBusy(d int64) {
	now := m.world.queue.Now()
	at := m.clock.WhenMono(now, m.clock.Mono(now)+d)
	switch {
	case at != clock.Never:
		m.busy = at
	case m.busy <= now:
		m.busy = now + d
	}
}

// end ends the process as a kernel does: its sockets and files are closed.
func (m *Machine) end(status Status) {
	m.drop()
	m.disk.Kill()
	m.status = status
	m.world.network.ProcessDied(&m.world.queue, m.host)
}

// drop frees the process.
func (m *Machine) drop() {
	if m.process != nil {
		m.scanProbes()
		m.process.Close()
		m.process, m.scanning = nil, scanning{}
	}
}

func (m *Machine) fail(what string, err error) error {
	return fmt.Errorf("%s %s: %w", what, m.name, err)
}

// usable returns an error if the machine cannot be changed now.
func (m *Machine) usable() error {
	switch {
	case m.world.closed:
		return errors.New("the world is closed")
	case m.running:
		return errors.New("not allowed from Output while the machine's program is running")
	}
	return nil
}

// alive is like usable and also requires a process.
func (m *Machine) alive() error {
	if err := m.usable(); err != nil {
		return err
	}
	if m.process == nil {
		return errDown
	}
	return nil
}

var errDown = errors.New("no program is running: call Restart first")

// Crash cuts the machine's power. Its memory and unsynced writes are lost; see Options.Tail. Peers get no FIN or RST.
// Its name stays in DNS.
func (m *Machine) Crash() error {
	if m.world.options.Tail == disk.LoseTail && m.disk.Mode() != disk.Ext4 {
		return m.CrashWith(disk.AnyTail)
	}
	return m.crash(m.world.options.Tail, "")
}

// CrashWith is like Crash, with tail instead of Options.Tail.
func (m *Machine) CrashWith(tail disk.Tail) error { return m.crash(tail, tail.String()) }

func (m *Machine) crash(tail disk.Tail, text string) error {
	if err := m.usable(); err != nil {
		return m.fail("crash", err)
	}
	if m.status == Crashed {
		return m.fail("crash", errors.New("the machine has already crashed"))
	}
	if m.process != nil {
		m.process.Flush()
		m.drop()
	}
	m.world.record(trace.Record{Kind: trace.Crash, Machine: m.name, Text: text})
	m.status = Crashed
	m.world.network.HostDown(&m.world.queue, m.host)
	before := m.disk.Clone()
	m.disk.Crash(tail, &m.tears)
	m.losses = m.disk.Losses(before)
	for _, loss := range m.losses {
		m.world.record(trace.Record{Kind: trace.DiskLoss, Machine: m.name, Text: loss.String()})
	}
	m.world.settle()
	return nil
}

// Losses returns what the machine's last crash did to its files.
func (m *Machine) Losses() []disk.Loss { return slices.Clone(m.losses) }

// Kill ends the program as kill -9 does: the kernel closes its sockets, and the disk keeps all that was written.
func (m *Machine) Kill() error {
	if err := m.alive(); err != nil {
		return m.fail("kill", err)
	}
	m.process.Flush()
	m.world.record(trace.Record{Kind: trace.Kill, Machine: m.name})
	m.end(Killed)
	m.world.settle()
	return nil
}

// Restart starts the machine's program again with the same disk and address. Without args it reuses the previous
// arguments.
func (m *Machine) Restart(args ...string) error {
	if len(args) == 0 {
		args = m.args
	}
	return m.RestartWith(m.program, args...)
}

// RestartWith starts another program in place of the last one, for example a newer version of it.
func (m *Machine) RestartWith(program Program, args ...string) error {
	if err := m.down(); err != nil {
		return m.fail("restart", err)
	}
	process, err := m.load(program, args)
	if err != nil {
		return m.fail("restart", err)
	}
	if m.status == Crashed {
		m.clock.Reboot(m.world.queue.Now())
		m.world.network.HostUp(&m.world.queue, m.host)
	}
	m.start(process, program, args)
	return nil
}

// Pause stops the program as SIGSTOP does. Its kernel still receives and acknowledges data.
func (m *Machine) Pause() error {
	if err := m.alive(); err != nil {
		return m.fail("pause", err)
	}
	if m.status == Paused {
		return m.fail("pause", errors.New("the machine is already paused"))
	}
	m.status = Paused
	m.world.record(trace.Record{Kind: trace.Pause, Machine: m.name})
	return nil
}

// Resume continues a paused program. Overdue timers fire at once.
func (m *Machine) Resume() error {
	if err := m.usable(); err != nil {
		return m.fail("resume", err)
	}
	if m.status != Paused {
		return m.fail("resume", fmt.Errorf("the machine is %s, not paused", m.status))
	}
	m.status = Running
	m.world.record(trace.Record{Kind: trace.Resume, Machine: m.name})
	m.schedule()
	m.world.settle()
	return nil
}
