// Package sim runs ordinary Go programs on simulated machines.
//
// A program that knows nothing of simulation, such as
//
//	listener, err := net.Listen("tcp", ":7")
//	…
//	c, err := net.DialTimeout("tcp", "server:7", time.Second)
//
// is built as WebAssembly from its Linux files (package guest), and booted on machines. Each machine has its own
// address, disk and clock. Simulated time jumps from event to event. One seed determines all randomness, so a run
// repeats bit for bit on any computer; [World.TraceHash] verifies that.
//
// Faults are injected between calls of [World.Run]:
//   - network: Cut, Clog, Partition, SetLink
//   - DNS: SetName, SetResolver
//   - machines: Crash, Kill, Pause, Signal, RestartAt
//   - disks: SetDiskFaults, SetDiskCapacity, RotDisk, CrashWith
//   - clocks: [Clock]
//   - goroutines: Preempt, DelayAt
//
// A World is used from one goroutine. Separate worlds are independent and can run in parallel.
//
// # Time
//
// A program runs until all its goroutines block. That takes no simulated time, unless [Machine.SetSlowdown] makes
// computation take time, or the program spins. A goroutine that polls a flag, a lock or a channel is put to sleep now
// and then, so that the others make progress. After 100,000 clock reads without blocking, each read takes a
// microsecond.
//
// A loop that neither blocks nor synchronizes ends its program (Program.WorkLimit), and the [Exit] names the function
// it was in. If the program was built with guest.Options.AsCompiled, any spinning hangs the world instead.
//
// [Machine.Preempt] switches goroutines where they would not block, which exposes races. [World.Blocked] finds
// deadlocks and leaks.
//
// # Snapshots and forks
//
// Between calls of Run a world is plain data. [World.Snapshot] saves it, and [Snapshot.Fork] creates any number of
// worlds from it. A fork with the same seed continues exactly like the original; with another seed it diverges.
// Runs can therefore share a slow start, or try many faults at one moment. A fork has its own machines, found by name,
// whose memory is copy-on-write.
//
// A [Timeline] keeps snapshots along a run for quick access to any moment. [Snapshot.Write] and [ReadSnapshot] store a
// snapshot in a file.
//
// # Fidelity
//
// TestReality runs small programs natively and on simulated machines. They cover clocks, timers, files, TCP, UDP, DNS,
// HTTP, TLS, signals and exits, and must print the same, including error texts. The test lists each difference with its
// reason: a machine runs one program, and there is no IPv6.
//
// Machines boot from scratch, not from an initialized image. A Go program reads its arguments, environment, clock and
// random numbers before main, so no image fits all machines. Booting is cheap anyway: three registry nodes take 33 ms
// of CPU time.
//
// # Speed
//
// Guest code takes four fifths of a loaded cluster's CPU time, and no function takes 3%. The optimizations are
// therefore general: no bounds checks (package machine), structured control flow (package restructure), and hot code
// laid out together (sim/machine/unchecked). Profile-guided compilation, folding stack pointer additions into offsets,
// and storing constants without a register bring no measurable gain.
//
// # Packages
//
// This package orders events and holds the machines' states. Each subpackage alone decides one thing, and none knows
// about registries:
//   - network: what happens to packets
//   - names: how DNS queries are answered
//   - disk: what survives a crash
//   - clock: what time a machine sees
//   - machine: how a program runs, and its system calls
//   - guest: how a program is built
//   - trace: what is recorded
//   - random, queue: random numbers and the order of events
//   - plain: how state is serialized
package sim
