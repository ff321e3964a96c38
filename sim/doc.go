// Package sim runs ordinary Go programs on simulated machines.
//
// A program that knows nothing of simulation, such as
//
//	listener, err := net.Listen("tcp", ":7")
//	…
//	c, err := net.DialTimeout("tcp", "server:7", time.Second)
//
// is built as WebAssembly from its Linux files (package guest), and booted on machines, which answer its system calls.
// Each machine has its own address, disk and clock. Simulated time jumps from event to event. One seed determines all
// randomness, so a run of the same build repeats bit for bit; [World.TraceHash] verifies that.
//
// Start reading at world.go, where [World.Run] is the loop of events, and then machine.go.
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
// Runs can therefore share a slow start, or try many faults at one moment. A fork has its own machines, found by name.
//
// [Snapshot.Write] and [ReadSnapshot] store a snapshot in a file.
//
// # Fidelity
//
// reality_test.go runs small programs natively and on simulated machines. They cover clocks, timers, files, TCP, UDP,
// DNS, HTTP, TLS, signals and exits, and must print the same, including error texts. The test lists each difference
// with its reason. docs/limits.md says what a machine lacks, such as IPv6 and a second process.
//
// Machines boot from scratch, not from an initialized image. A Go program reads its arguments, environment, clock and
// random numbers before main, so no image fits all machines.
//
// # Where to change what
//
// This package orders events and holds the machines' states. Each subpackage decides one thing, and none knows about
// registries.
//
//	a new kind of fault for scenarios         the steps in model/run/fault.go
//	the methods that inject faults            faults.go, machine_faults.go, clock.go, names.go, preempt.go
//	what happens to packets                   network/link.go, network/fault.go, network/tcp.go
//	how DNS queries are answered              network/names_answer.go
//	what survives a crash, and disk errors    disk/crash.go, disk/fault.go
//	what time a machine sees                  clock/clock.go
//	a system call                             machine/linux_*.go
//	how a program is built                    guest/build.go; the changes to Go's library are in guest/_library
//	how WebAssembly is run                    machine/engine.go, which chooses sim/internal/jit or wazero
//	what is recorded                          trace/kind.go, trace/record.go
//	random numbers, and the order of events   random/random.go, queue/queue.go
//	how state is saved                        snapshot.go, plain/codec.go
package sim
