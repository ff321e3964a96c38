// Package machine runs one program on a simulated machine. It holds the WebAssembly instance and its memory, and
// implements the system calls for disk, clock, network and console.
//
// A process runs until all its goroutines block. It then unwinds its stack, and [Process.Run] returns. A blocked
// process is therefore plain data: its linear memory and the kernel's tables.
//
// A process meters its own work (package restructure). That detects endless loops and lets computation take time.
//
// Memories are copy-on-write mappings of the program's data. New processes cannot share more than that, because Go's
// runtime seeds its hashes randomly before it sets up the heap. A thawed process copies the other pages from its
// [Frozen] one, into the memory of a process that has ended if there is one.
//
// The package knows nothing of other machines or of scheduling. Package sim does that.
//
// # Differences from Linux
//
// docs/limits.md has those that most programs may meet. These are the rarer ones:
//   - Floating-point results can differ where Go allows it, as in the last digit of math.Exp.
//   - Garbage is collected only when the program allocates or asks for it, and not every two minutes.
//   - System calls move their arguments to the heap, so testing.AllocsPerRun counts more.
//   - Package unsafe can write near address 0 without a fault.
//   - There are no real-time signals, and no SIGSTOP. See [Signal] for those that a test can send.
//   - sendfile cannot copy from a descriptor to itself.
package machine
