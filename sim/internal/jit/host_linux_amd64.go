package jit

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/cpu"
	"golang.org/x/sys/unix"
)

// Supported returns why this computer cannot run translated code, or nil. The first call reserves addresses for code,
// and installs a handler for SIGSEGV and SIGBUS.
var Supported = sync.OnceValue(func() error {
	if !cpu.X86.HasBMI1 || !cpu.X86.HasBMI2 || !cpu.X86.HasPOPCNT || !cpu.X86.HasSSE41 || !cpu.X86.HasSSSE3 {
		return errors.New("the processor lacks instructions of x86-64-v3")
	}
	all, err := reserve(spaceCount*spaceSize + commitStep)
	if err != nil {
		return fmt.Errorf("reserving addresses for machine code: %w", ExplainShortage(err))
	}
	aligned := all[-addressOf(all)%commitStep:][:spaceCount*spaceSize]
	if err := allowCode(aligned[:commitStep]); err != nil {
		release(all)
		return fmt.Errorf("allowing machine code to be written: %w", err)
	}
	s, err := takeStack()
	if err != nil {
		release(all)
		return fmt.Errorf("allocating a stack: %w", err)
	}
	stacks.Put(s)
	codeBegin, codeSize = addressOf(aligned), uintptr(len(aligned))
	spaces.free = slices.Collect(slices.Chunk(aligned, spaceSize))
	return errors.Join(intercept(unix.SIGSEGV), intercept(unix.SIGBUS))
})

// AddressLimit returns the limit on this process's address space in bytes, if it has one.
func AddressLimit() (_ uint64, isLimited bool) {
	var limit unix.Rlimit
	err := unix.Getrlimit(unix.RLIMIT_AS, &limit)
	return limit.Cur, err == nil && limit.Cur != unix.RLIM_INFINITY
}

const reserved = unix.MAP_PRIVATE | unix.MAP_ANON | unix.MAP_NORESERVE

// reserve returns inaccessible addresses.
func reserve(size int) ([]byte, error) {
	memory, err := unix.Mmap(-1, 0, size, unix.PROT_NONE, reserved)
	return memory, os.NewSyscallError("mmap", err)
}

// release undoes reserve. That fails only for memory that is not mapped.
func release(memory []byte) { _ = unix.Munmap(memory) }

// discard makes memory inaccessible and empty again.
func discard(memory []byte) error {
	_, err := unix.MmapPtr(-1, 0, unsafe.Pointer(&memory[0]), uintptr(len(memory)), unix.PROT_NONE,
		reserved|unix.MAP_FIXED)
	return err
}

// forget frees the pages of memory whose content is not needed. If it fails, they just stay.
func forget(memory []byte) { _ = unix.Madvise(memory, unix.MADV_DONTNEED) }

func allowData(memory []byte) error {
	return os.NewSyscallError("mprotect", unix.Mprotect(memory, unix.PROT_READ|unix.PROT_WRITE))
}

func allowCode(memory []byte) error {
	_ = unix.Madvise(memory, unix.MADV_HUGEPAGE) // without huge pages, the code is only slower
	return os.NewSyscallError("mprotect", unix.Mprotect(memory, unix.PROT_READ|unix.PROT_WRITE|unix.PROT_EXEC))
}

// switchTo calls code, with memory in the register memoryBase.
func switchTo(memory, code uintptr)

// handlerAddress returns the address of the signal handler.
func handlerAddress() uintptr

// These are read by the signal handler.
var (
	//lint:ignore U1000 assembly reads them
	codeBegin, codeSize uintptr
	// formerHandlers holds, by signal, the handler for signals outside translated code.
	formerHandlers [32]uintptr
)

// sampleSignal is a signal that Go ignores, unlike SIGPROF.
const sampleSignal = uint64(unix.SIGVTALRM)

// sigaction is the kernel's structure of that name.
type sigaction struct {
	handler  uintptr
	flags    uint64
	restorer uintptr
	mask     uint64
}

// intercept puts our handler before Go's, with the same flags, so that it runs on the thread's signal stack.
func intercept(signal unix.Signal) error {
	var action sigaction
	if err := exchangeAction(signal, nil, &action); err != nil {
		return err
	}
	const needed = 0x4 | 0x8000000 // SA_SIGINFO and SA_ONSTACK
	if action.flags&needed != needed {
		return fmt.Errorf("the handler of %s is not Go's", unix.SignalName(signal))
	}
	formerHandlers[signal], action.handler = action.handler, handlerAddress()
	return exchangeAction(signal, &action, nil)
}

func exchangeAction(signal unix.Signal, action, former *sigaction) error {
	_, _, errno := unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(signal), uintptr(unsafe.Pointer(action)),
		uintptr(unsafe.Pointer(former)), unsafe.Sizeof(action.mask), 0, 0)
	if errno != 0 {
		return os.NewSyscallError("rt_sigaction", errno)
	}
	return nil
}

var interceptSamples = sync.OnceValue(func() error { return intercept(unix.Signal(sampleSignal)) })

// setSampleTimer sends sampleSignal periodically, or never if the period is 0.
func setSampleTimer(period time.Duration) error {
	if err := interceptSamples(); err != nil {
		return err
	}
	_, err := unix.Setitimer(unix.ItimerVirtual, unix.MakeItimerval(period, period))
	return os.NewSyscallError("setitimer", err)
}
