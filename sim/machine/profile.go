package machine

import (
	"fmt"
	"time"

	"muster/sim/internal/functab"
	"muster/sim/internal/jit"
)

// SampleStacks calls receive each time that this process has used a period of CPU time, if a program is running at that
// moment. It passes the name of the machine and the stack, from the innermost frame on. A frame is the start of a
// function, and inlined functions have none. Sampling does not change what programs do.
//
// receive may be called concurrently. SampleStacks fails if Translates does, or if it is active already. It uses the
// signal SIGVTALRM.
func SampleStacks(period time.Duration, receive func(machine string, stack []Frame)) (stop func(), err error) {
	if err := Translates(); err != nil {
		return nil, fmt.Errorf("programs cannot be profiled on wazero, which is used because %w", err)
	}
	return jit.StartSampling(period, func(s jit.Sample) {
		p := s.Host.(*Process)
		if table, found := p.code.functions(); found {
			receive(p.kernel.Name, stackOf(table, s))
		}
	})
}

// findFunctions returns the program's table of functions.
func (c *Code) findFunctions() (functab.Table, bool) {
	if c.initial == nil {
		return functab.Table{}, false
	}
	return functab.Find(c.initial.content)
}

// deepestSample limits the frames of a sample that are found on the goroutine's stack.
const deepestSample = 128

func stackOf(table functab.Table, s jit.Sample) (stack []Frame) {
	add := func(functions []int) {
		for _, index := range functions {
			name, file, line := table.Function(index)
			stack = append(stack, Frame{name, file, line})
		}
	}
	add(s.Functions)
	// The outermost two are _start and the loop that resumes goroutines.
	if n := len(stack); n > 2 && stack[n-2].Function == "wasm_pc_f_loop" {
		stack = stack[:n-2]
		add(table.Callers(s.Memory, s.Functions[n-3], uint16(s.ResumedAt), uint64(s.ResumedSP), deepestSample))
	}
	return stack
}
