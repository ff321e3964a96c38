package jit

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// Sample is the state of an instance that was running. Its slices are valid only during the call that receives it.
type Sample struct {
	// Host is that of the instance.
	Host any
	// Functions holds the active functions, from the innermost on, by their index among the functions with a body. A
	// goroutine that has blocked since it called them has more: their frames are only on its stack in Memory.
	Functions []int
	// ResumedAt is the PC_B with which the outermost Go function was entered, and ResumedSP the stack pointer then.
	ResumedAt, ResumedSP uint32
	Memory               []byte
}

// deepestSample limits Sample.Functions.
const deepestSample = 256

var sampler atomic.Pointer[func(Sample)]

// StartSampling calls receive whenever the process has spent a period of CPU time in user mode, if it is in translated
// code at that moment. receive runs on the instance's goroutine. Only one sampling can be active.
func StartSampling(period time.Duration, receive func(Sample)) (stop func(), err error) {
	if err := Supported(); err != nil {
		return nil, err
	}
	if !sampler.CompareAndSwap(nil, &receive) {
		return nil, errors.New("a profile is being recorded already")
	}
	stop = func() {
		_ = setSampleTimer(0) // if it was set, it can be cleared
		sampler.Store(nil)
	}
	if err := setSampleTimer(period); err != nil {
		stop()
		return nil, err
	}
	return stop, nil
}

func (i *Instance) sample() {
	if receive := sampler.Load(); receive != nil {
		c := i.context
		(*receive)(Sample{i.host, i.active(deepestSample), c.resumeAt, c.resumedSP, i.memory[:c.size]})
	}
}

// perfVariable names the environment variable that turns the symbol map for Linux's perf on.
const perfVariable = "MUSTER_PERF_MAP"

var perfMap = sync.OnceValue(func() *os.File {
	if os.Getenv(perfVariable) == "" {
		return nil
	}
	// perf looks only there. Others can write to that folder, so an existing file or link is not opened.
	path := fmt.Sprintf("/tmp/perf-%d.map", os.Getpid())
	_ = os.Remove(path)
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		fmt.Fprintf(os.Stderr, "muster: %s: %v\n", perfVariable, err)
	}
	return file
})

// nameCode adds a line to the symbol map, if there is one.
func nameCode(code, name []byte) {
	if file := perfMap(); file != nil && len(code) > 0 {
		fmt.Fprintf(file, "%x %x %s\n", addressOf(code), len(code), name)
	}
}
