package restructure

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// MeterExport names an exported constant: the address of the 8-byte work counter. The host sets the counter before a
// run and reads it afterwards. The program traps when it falls below 0. The next 8 bytes hold its floor. See Meter.
const MeterExport = "work_left"

// meterAddress is in the part of the memory that Go's linker leaves free (cmd/link/internal/ld, wasmMinDataAddr).
const meterAddress = 4096

// A unit of work is roughly a nanosecond. A loop iteration costs one unit, plus one per unitInstructions and callCost
// per call. Resuming a goroutine in wasm_pc_f_loop costs switchCost.
const (
	unitInstructions = 8
	callCost         = 16
	switchCost       = 100
	chunk            = 1024 // the number of units charged at once
)

// Meter instruments a Go module, or the output of Module, to count its work. That stops endless loops deterministically
// and lets computation take time.
//
// Only loops are metered. An endless run either loops within one call, or keeps resuming goroutines in wasm_pc_f_loop,
// or overflows its stack. Each call accumulates its loops' cost in a local and charges it a chunk at a time. Shorter
// loops are not counted, and neither is a finite recursion, however long.
//
// When the counter falls below its floor, the module calls the function that it imports as schedule.overtime, if there
// is one. The host thereby regains control during a long computation, and should lower the floor.
func Meter(wasm []byte) ([]byte, error) {
	m, err := parseGo(wasm)
	if err != nil {
		return nil, fmt.Errorf("metering a WebAssembly module: %w", err)
	}
	return m.metered(func(*rewriter, int) {})
}

// metered returns the metered module. It applies first to each function before metering it.
func (m *module) metered(first func(r *rewriter, function int)) ([]byte, error) {
	var overtime []byte
	if index, ok := m.importedFunction("schedule", "overtime"); ok {
		overtime = appendU32([]byte{opCall}, index)
	}
	names := m.functionNames()
	m.rewrite(func(r *rewriter, i int) {
		if first(r, i); r.err != nil {
			return
		}
		call := overtime
		// A call makes a loop slower even if it is never taken. The runtime's loops are hot, and they all end.
		if strings.HasPrefix(names[i], "runtime.") || strings.HasPrefix(names[i], "internal_") {
			call = nil
		}
		r.body = r.metered(m.parameters[m.types[i]], m.enterable[m.types[i]], call) // nothing decodes it again
	})
	if err := m.declareMeter(); err != nil {
		return nil, fmt.Errorf("metering a WebAssembly module: %w", err)
	}
	return m.encode(), nil
}

// declareMeter exports the address of the work counter.
func (m *module) declareMeter() error {
	globals, exports := m.section(sectionGlobal), m.section(sectionExport)
	if globals == nil || exports == nil {
		return errors.New("the module has no global section or no export section")
	}
	g, e := reader{data: globals.data}, reader{data: exports.data}
	index, count := g.u32(), e.u32()
	if err := errors.Join(g.err, e.err); err != nil {
		return fmt.Errorf("reading its globals and exports: %w", err)
	}
	const immutable = 0
	global := append(appendSigned([]byte{typeI32, immutable, opI32Const}, meterAddress), opEnd)
	globals.data = append(append(appendU32(nil, index+1), g.data[g.at:]...), global...)
	export := appendU32(append(appendSized(nil, []byte(MeterExport)), exportGlobal), index)
	exports.data = append(append(appendU32(nil, count+1), e.data[e.at:]...), export...)
	return nil
}

// metered returns an instrumented body. enterable is true if the function takes PC_B, as all compiled Go functions do.
// overtime is the code to run below the floor.
func (c *code) metered(parameters int, enterable bool, overtime []byte) []byte {
	body := c.body
	if !c.loops() {
		return body
	}
	locals := reader{data: body}
	groups := locals.u32()
	spent := parameters
	for n := groups; n > 0; n-- {
		spent += int(locals.u32())
		locals.byte()
	}
	out := appendU32(make([]byte, 0, len(body)+256), groups+1)
	out = append(append(out, body[len(appendU32(nil, groups)):c.start]...), 1, typeI32)
	from := c.start
	for i, in := range c.instructions {
		if in.opcode != opLoop {
			continue
		}
		out = append(out, body[from:in.end]...)
		from = in.end
		if !enterable && c.switches(i) {
			out = spend(out, switchCost, overtime)
		} else {
			out = turn(out, spent, c.cost(i), overtime)
		}
	}
	return append(out, body[from:]...)
}

// loops reports whether there is a loop.
func (c *code) loops() bool {
	for i := range c.instructions {
		if c.instructions[i].opcode == opLoop {
			return true
		}
	}
	return false
}

// loopAt returns the instructions of the loop that begins at i.
func (c *code) loopAt(i int) []instruction {
	depth := 0
	for end := i; end < len(c.instructions); end++ {
		switch c.instructions[end].opcode {
		case opBlock, opLoop, opIf:
			depth++
		case opEnd:
			if depth--; depth == 0 {
				return c.instructions[i:end]
			}
		}
	}
	return c.instructions[i:]
}

// switches reports whether the loop at i calls functions through the table.
func (c *code) switches(i int) bool {
	return slices.ContainsFunc(c.loopAt(i), func(in instruction) bool { return in.opcode == opCallIndirect })
}

// cost returns the cost of one iteration of the loop at i.
func (c *code) cost(i int) int64 {
	loop := c.loopAt(i)
	units := int64(1 + len(loop)/unitInstructions)
	for _, in := range loop {
		if in.opcode == opCall || in.opcode == opCallIndirect {
			units += callCost
		}
	}
	return min(units, chunk)
}

// turn appends the code that counts one iteration in a local.
func turn(out []byte, local int, units int64, overtime []byte) []byte {
	out = appendU32(append(out, opLocalGet), local)
	out = append(appendSigned(append(out, opI32Const), units), opI32Add)
	out = appendU32(append(out, opLocalTee), local)
	out = append(appendSigned(append(out, opI32Const), chunk-1), opI32GtS, opIf, typeEmpty)
	out = appendU32(append(out, opI32Const, 0, opLocalSet), local)
	return append(spend(out, chunk, overtime), opEnd)
}

// spend appends the code that charges the counter, runs overtime below the floor, and traps below 0.
func spend(out []byte, units int64, overtime []byte) []byte {
	out = appendU32(append(out, opI32Const, 0, opI32Const, 0, opI64Load, 3), meterAddress)
	out = append(appendSigned(append(out, opI64Const), units), opI64Sub)
	out = appendU32(append(out, opI64Store, 3), meterAddress)
	out = appendU32(append(out, opI32Const, 0, opI64Load, 3), meterAddress)
	out = appendU32(append(out, opI32Const, 0, opI64Load, 3), meterAddress+8)
	out = append(append(out, opI64LtS, opIf, typeEmpty), overtime...)
	out = appendU32(append(out, opI32Const, 0, opI64Load, 3), meterAddress)
	return append(out, opI64Const, 0, opI64LtS, opIf, typeEmpty, opUnreachable, opEnd, opEnd)
}
