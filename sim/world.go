package sim

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"muster/sim/clock"
	"muster/sim/disk"
	"muster/sim/network"
	"muster/sim/queue"
	"muster/sim/random"
	"muster/sim/trace"
)

// Options configures a World.
type Options struct {
	// Seed determines all randomness.
	Seed uint64
	// Output, if not nil, receives each line that a program prints. It is called while the program runs. It may inject
	// faults, but must not end or reconfigure that program's machine, or run or close the world.
	Output func(Line)
	// Delayed, if not nil, receives each delay of a goroutine (Machine.Preempt). It is called like Output.
	Delayed func(Delay)
	// Asserted, if not nil, receives the assertions of programs that use the Antithesis Go SDK. It is called like
	// Output.
	Asserted func(Assertion)
	// Changed, if not nil, receives the trace's records of faults, boots and exits. It must not change the world.
	Changed func(trace.Record)
	// Trace receives the trace, and Close finishes it. If it is nil, the trace is only hashed.
	Trace *trace.Writer
	// Link is the default link between machines. The zero value means network.LAN.
	Link network.Link
	// Resegment makes TCP split and join the writes of programs; see network.Network.SetResegmenting.
	Resegment bool
	// Tail selects what a crash leaves of unsynced writes. By default they are lost, except that a strict disk uses
	// disk.AnyTail.
	Tail disk.Tail
	// Disk is the mode of the machines' disks. The default is disk.Ext4.
	Disk disk.Mode
	// Follow, if not nil, replaces the delays that Machine.Preempt would draw, so that a run survives an edit which
	// adds sites. The seed draws a machine's delays again once it has missed one of these, and after Follow.Until.
	Follow *Recorded

	printer *Printer
}

// Line is a line that a program printed.
type Line struct {
	At      time.Duration // true time since the world began
	Machine string
	Boot    int // 1 for the first program that ran on the machine
	Stream  int // 1: standard output, 2: standard error
	Text    string
}

// World is a simulation: machines, and the network between them. It is used from one goroutine; several worlds can run
// side by side.
type World struct {
	options  Options
	streams  random.Streams
	queue    queue.Queue
	network  *network.Network
	trace    trace.Recorder
	machines []*Machine
	cuts     []way      // in the order of Cut
	clogs    []way      // in the order of Clog
	due      []*Machine // to be run at this instant
	hits     *hitLog
	// nextStart is just after the latest start of a program, which may be to come.
	nextStart time.Duration
	settling  bool
	closed    bool
	ctx       context.Context // may be nil
	lost      error           // why a program was stopped while it ran
}

// New returns a world without machines.
func New(o Options) (*World, error) {
	streams := random.New(o.Seed)
	w := &World{options: o, streams: streams, network: network.New(streams), trace: trace.NewRecorder(sinkOf(o.Trace))}
	w.network.SetNotes(network.AllNotes)
	w.network.SetResegmenting(o.Resegment)
	if o.Link != (network.Link{}) {
		w.network.SetDefaultLink(&w.queue, o.Link)
	}
	return w, nil
}

// sinkOf converts a writer, which may be nil, to a sink.
func sinkOf(writer *trace.Writer) trace.Sink {
	if writer == nil {
		return nil // and not an interface that holds a nil
	}
	return writer
}

// Now returns the true time since the world began.
func (w *World) Now() time.Duration { return time.Duration(w.queue.Now()) }

// WallTime returns what a true wall clock shows now. Worlds begin at clock.Epoch.
func (w *World) WallTime() time.Time { return clock.Epoch.Add(w.Now()) }

// Seed returns the world's seed.
func (w *World) Seed() uint64 { return w.options.Seed }

// TraceHash returns the hash of everything that has happened so far. Two runs with the same hash were the same.
func (w *World) TraceHash() uint64 { return w.trace.Hash() }

// Fingerprint summarizes what the machines have done so far. Unlike TraceHash, it ignores what they have printed.
func (w *World) Fingerprint() trace.Fingerprint { return w.trace.Fingerprint() }

// TraceRecords returns the number of records in the trace.
func (w *World) TraceRecords() uint64 { return w.trace.Count() }

// Machines returns all machines in the order in which they were booted.
func (w *World) Machines() []*Machine { return append([]*Machine(nil), w.machines...) }

// Machine finds a machine by its name; nil if there is none.
func (w *World) Machine(name string) *Machine {
	for _, m := range w.machines {
		if m.name == name {
			return m
		}
	}
	return nil
}

// Boot adds a machine and starts a program on it, which first runs in the next Run. Programs that are booted at the
// same time start in that order, up to 4 ms apart; see AllStarted. The machine gets a disk, a correct clock, a DNS
// name, and the next address from 10.0.0.1 on.
func (w *World) Boot(name string, program Program, args ...string) (*Machine, error) {
	m, err := w.prepare(name)
	if err != nil {
		return nil, fmt.Errorf("boot %w", err)
	}
	process, err := m.load(program, args)
	if err != nil {
		return nil, fmt.Errorf("boot %s: %w", name, err)
	}
	if err := w.add(m); err != nil {
		return nil, fmt.Errorf("boot %s: %w", name, err)
	}
	m.start(process, program, args)
	return m, nil
}

// prepare makes a machine that is not in the world yet.
func (w *World) prepare(name string) (*Machine, error) {
	if w.closed {
		return nil, fmt.Errorf("%s: the world is closed", name)
	}
	if err := checkName(name); err != nil {
		return nil, fmt.Errorf("%q: %w", name, err)
	}
	if w.Machine(name) != nil {
		return nil, fmt.Errorf("%s: a machine with that name already exists", name)
	}
	number := len(w.machines) + 1
	if number > maxMachines {
		return nil, fmt.Errorf("%s: a world can have at most %d machines", name, maxMachines)
	}
	m := &Machine{
		world:   w,
		name:    name,
		host:    network.Host(number),
		address: netip.AddrFrom4([4]byte{10, 0, byte(number >> 8), byte(number)}),
		disk:    disk.New(disk.Options{Mode: w.options.Disk, Volume: "data"}),
		clock:   clock.New(w.queue.Now()),
	}
	m.seed(w.streams)
	if earlier := w.options.Follow; earlier != nil && !slices.Contains(earlier.Drawn, name) {
		m.preempter.Follow(earlier.Machines[name], earlier.Until)
	}
	return m, nil
}

// add attaches a prepared machine to the network and writes its system files.
func (w *World) add(m *Machine) error {
	if err := w.network.AddHost(m.host, m.address); err != nil {
		return err
	}
	w.machines = append(w.machines, m)
	return m.writeSystemFiles()
}

// maxMachines fits into the lower half of 10.0.0.0/16. The upper half then has an address for each machine that moves,
// and one to spare; see freeAddress.
const maxMachines = 1<<15 - 3

// checkName returns an error if a name cannot be a host name.
func checkName(name string) error {
	for _, c := range name {
		if !(c == '-' || '0' <= c && c <= '9' || 'a' <= c && c <= 'z') {
			return errors.New("a host name must contain only lower-case letters, digits and hyphens")
		}
	}
	if name == "" || name == "localhost" || strings.HasPrefix(name, "-") || len(name) > 63 {
		return errors.New(
			"a host name must have 1 to 63 characters, must not start with a hyphen, and must not be localhost")
	}
	return nil
}

// writeSystemFiles creates the files and directories that every machine has.
func (m *Machine) writeSystemFiles() error {
	for _, file := range []struct{ path, content string }{
		{"/etc/hostname", m.name + "\n"},
		{"/etc/nsswitch.conf", "hosts: files dns\n"},
		{"/etc/resolv.conf", "nameserver " + network.ResolverAddress.Addr().String() + "\n"},
	} {
		if err := m.writeFile(file.path, file.content); err != nil {
			return err
		}
	}
	if err := m.takeName(); err != nil {
		return err
	}
	for _, directory := range []string{"/tmp", "/root"} {
		if err := m.disk.Mkdir(disk.Root, directory, 0); err != disk.OK {
			return fmt.Errorf("creating the directory %s: error %d", directory, err)
		}
	}
	if err := m.disk.Sync(disk.Root); err != disk.OK {
		return fmt.Errorf("syncing the root directory: error %d", err)
	}
	return nil
}

// Run advances simulated time by d and runs all events until then.
func (w *World) Run(d time.Duration) error {
	if w.closed {
		return errors.New("run: the world is closed")
	}
	if w.settling {
		return errors.New("run: not allowed from Output, because the world is already running")
	}
	if d < 0 {
		return fmt.Errorf("run for %v: the duration must not be negative", d)
	}
	end := w.queue.Now() + int64(d)
	for _, m := range w.machines {
		m.noticeDiskChanges()
	}
	if len(w.due) > 0 { // left by an interruption, or woken by those changes
		w.settle()
	}
	for {
		if err := w.canceled(); err != nil {
			return err
		}
		e, ok := w.queue.Peek()
		if !ok || e.At > end {
			break
		}
		w.queue.Pop()
		w.handle(e)
	}
	w.queue.Advance(end)
	return nil
}

// The world's own kinds of events. Host is the machine's.
const (
	kindStart = queue.FirstOfWorld + iota // a program starts; Arg is the machine's boot number
	kindTimer                             // a program's timer fires; Arg is the timer's generation
)

func (w *World) handle(e queue.Event) {
	switch {
	case e.Kind >= queue.FirstOfNetwork && e.Kind <= network.KindLast:
		w.network.Handle(&w.queue, e)
	case e.Kind == kindStart:
		w.machineOf(network.Host(e.Host)).begin(int(e.Arg))
	case e.Kind == kindTimer:
		w.machineOf(network.Host(e.Host)).timerFired(e.Arg)
	}
	w.settle()
}

func (w *World) machineOf(h network.Host) *Machine { return w.machines[h-1] }

// settle handles all immediate consequences of an event: it traces the network's notes and runs the machines that are
// due. A nested call, from Output, leaves that to the outer one.
func (w *World) settle() {
	if w.settling {
		return
	}
	w.settling = true
	defer func() { w.settling = false }()
	for {
		w.takeNotes()
		for _, s := range w.network.TakeReady() {
			if h, ok := w.network.HostOf(s); ok {
				w.machineOf(h).socketChanged(s)
			}
		}
		if len(w.due) == 0 || w.canceled() != nil {
			return
		}
		m := w.due[0]
		w.due = w.due[:copy(w.due, w.due[1:])]
		m.isDue = false
		m.run()
	}
}

// record adds a record at the current time.
func (w *World) record(r trace.Record) {
	r.At = w.Now()
	w.trace.Add(r)
	if w.options.Changed != nil && r.Kind.Level() == trace.Faults {
		w.options.Changed(r)
	}
}

// kindOfNote maps the network's notes to trace kinds.
var kindOfNote = [...]trace.Kind{
	network.NoteConnect:     trace.Connect,
	network.NoteEstablished: trace.Established,
	network.NoteRefused:     trace.Refused,
	network.NoteAccept:      trace.Accept,
	network.NoteReset:       trace.Reset,
	network.NoteTimedOut:    trace.TimedOut,
	network.NoteFinished:    trace.Finished,
	network.NoteDelivered:   trace.Delivered,
	network.NoteCut:         trace.DroppedByCut,
	network.NoteLost:        trace.DroppedByChance,
	network.NoteRejected:    trace.Rejected,
	network.NoteUnheard:     trace.Unheard,
	network.NoteDiscarded:   trace.Discarded,
	network.NoteRetransmit:  trace.Retransmit,
	network.NoteClogged:     trace.Clogged,
}

func (w *World) takeNotes() {
	for _, n := range w.network.TakeNotes() {
		r := trace.Record{At: time.Duration(n.At), Kind: kindOfNote[n.Kind], Machine: w.machineOf(n.From).name,
			Source: n.Source, Destination: n.Destination, Size: int64(n.Size), Sum: uint64(n.Sum)}
		if n.To != 0 {
			r.Peer = w.machineOf(n.To).name
		}
		w.trace.Add(r)
	}
}

// Close frees all machines, without notifying their programs, and finishes the trace.
func (w *World) Close() error {
	if w.closed {
		return nil
	}
	w.closed = true
	for _, m := range w.machines {
		m.drop()
	}
	return w.finishTrace()
}

func (w *World) finishTrace() error {
	if w.options.Trace == nil {
		return nil
	}
	return w.options.Trace.Finish(&w.trace)
}
