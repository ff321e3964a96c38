package restructure

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"muster/sim/internal/wasm"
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
func Meter(content []byte) ([]byte, error) {
	m, err := parseGo(content)
	if err != nil {
		return nil, fmt.Errorf("metering a WebAssembly module: %w", err)
	}
	return m.metered(func(*rewriter, int) {})
}

// metered returns the metered module. It applies first to each function before metering it.
func (m *module) metered(first func(r *rewriter, function int)) ([]byte, error) {
	imports, err := m.Imports()
	if err != nil {
		return nil, fmt.Errorf("metering a WebAssembly module: %w", err)
	}
	var overtime []byte
	isOvertime := func(i wasm.Import) bool { return i.Module == "schedule" && i.Name == "overtime" }
	if index := slices.IndexFunc(imports, isOvertime); index >= 0 {
		overtime = wasm.AppendU32([]byte{wasm.Call}, index)
	}
	names := m.Names(len(imports))
	m.rewrite(func(r *rewriter, i int) {
		if first(r, i); r.err != nil {
			return
		}
		call := overtime
		// A call makes a loop slower even if it is never taken. The runtime's loops are hot, and they all end.
		if bytes.HasPrefix(names[i], []byte("runtime.")) || bytes.HasPrefix(names[i], []byte("internal_")) {
			call = nil
		}
		// Nothing decodes the result again.
		r.body = r.metered(len(m.signature(i).Parameters), m.signature(i) == wasm.GoSignature, call)
	})
	if err := m.declareMeter(); err != nil {
		return nil, fmt.Errorf("metering a WebAssembly module: %w", err)
	}
	return m.Encode(), nil
}

// declareMeter exports the address of the work counter.
func (m *module) declareMeter() error {
	globals, exports := m.Section(wasm.GlobalSection), m.Section(wasm.ExportSection)
	if globals == nil || exports == nil {
		return errors.New("the module has no global section or no export section")
	}
	g, e := wasm.Reader{Data: globals.Data}, wasm.Reader{Data: exports.Data}
	index, count := g.U32(), e.U32()
	if err := errors.Join(g.Err, e.Err); err != nil {
		return fmt.Errorf("reading its globals and exports: %w", err)
	}
	const immutable = 0
	global := append(wasm.AppendSigned([]byte{wasm.I32, immutable, wasm.I32Const}, meterAddress), wasm.End)
	globals.Data = append(append(wasm.AppendU32(nil, index+1), g.Data[g.At:]...), global...)
	export := wasm.AppendU32(append(wasm.AppendSized(nil, []byte(MeterExport)), wasm.GlobalKind), index)
	exports.Data = append(append(wasm.AppendU32(nil, count+1), e.Data[e.At:]...), export...)
	return nil
}

// metered returns an instrumented body. enterable is true if the function takes PC_B, as all compiled Go functions do.
// overtime is the code to run below the floor.
func (r *rewriter) metered(parameters int, enterable bool, overtime []byte) []byte {
	c, body := &r.code, r.body
	if !c.loops() {
		return body
	}
	locals := wasm.Reader{Data: body}
	groups := locals.U32()
	spent := parameters
	for n := groups; n > 0; n-- {
		spent += int(locals.U32())
		locals.Byte()
	}
	out := wasm.AppendU32(make([]byte, 0, len(body)+256), groups+1)
	out = append(append(out, body[len(wasm.AppendU32(nil, groups)):c.start]...), 1, wasm.I32)
	r.inserted(c.start, len(out))
	from := c.start
	for i, in := range c.instructions {
		if in.Opcode != wasm.Loop {
			continue
		}
		out = append(out, body[from:in.End]...)
		from = in.End
		begin := len(out)
		if !enterable && c.switches(i) {
			out = spend(out, switchCost, overtime)
		} else {
			out = turn(out, spent, c.cost(i), overtime)
		}
		r.inserted(begin, len(out))
	}
	return append(out, body[from:]...)
}

// loops reports whether there is a loop.
func (c *code) loops() bool {
	for i := range c.instructions {
		if c.instructions[i].Opcode == wasm.Loop {
			return true
		}
	}
	return false
}

// loopAt returns the instructions of the loop that begins at i.
func (c *code) loopAt(i int) []wasm.Instruction {
	depth := 0
	for end := i; end < len(c.instructions); end++ {
		switch c.instructions[end].Opcode {
		case wasm.Block, wasm.Loop, wasm.If:
			depth++
		case wasm.End:
			if depth--; depth == 0 {
				return c.instructions[i:end]
			}
		}
	}
	return c.instructions[i:]
}

// switches reports whether the loop at i calls functions through the table.
func (c *code) switches(i int) bool {
	return slices.ContainsFunc(c.loopAt(i), func(in wasm.Instruction) bool { return in.Opcode == wasm.CallIndirect })
}

// cost returns the cost of one iteration of the loop at i.
func (c *code) cost(i int) int64 {
	loop := c.loopAt(i)
	units := int64(1 + len(loop)/unitInstructions)
	for _, in := range loop {
		if in.Opcode == wasm.Call || in.Opcode == wasm.CallIndirect {
			units += callCost
		}
	}
	return min(units, chunk)
}

// turn appends the code that counts one iteration in a local.
func turn(out []byte, local int, units int64, overtime []byte) []byte {
	out = wasm.AppendU32(append(out, wasm.LocalGet), local)
	out = append(wasm.AppendSigned(append(out, wasm.I32Const), units), wasm.I32Add)
	out = wasm.AppendU32(append(out, wasm.LocalTee), local)
	out = append(wasm.AppendSigned(append(out, wasm.I32Const), chunk-1), wasm.I32GtS, wasm.If, wasm.NoType)
	out = wasm.AppendU32(append(out, wasm.I32Const, 0, wasm.LocalSet), local)
	return append(spend(out, chunk, overtime), wasm.End)
}

// spend appends the code that charges the counter, runs overtime below the floor, and traps below 0.
func spend(out []byte, units int64, overtime []byte) []byte {
	out = wasm.AppendU32(append(out, wasm.I32Const, 0, wasm.I32Const, 0, wasm.I64Load, 3), meterAddress)
	out = append(wasm.AppendSigned(append(out, wasm.I64Const), units), wasm.I64Sub)
	out = wasm.AppendU32(append(out, wasm.I64Store, 3), meterAddress)
	out = wasm.AppendU32(append(out, wasm.I32Const, 0, wasm.I64Load, 3), meterAddress)
	out = wasm.AppendU32(append(out, wasm.I32Const, 0, wasm.I64Load, 3), meterAddress+8)
	out = append(append(out, wasm.I64LtS, wasm.If, wasm.NoType), overtime...)
	out = wasm.AppendU32(append(out, wasm.I32Const, 0, wasm.I64Load, 3), meterAddress)
	return append(out, wasm.I64Const, 0, wasm.I64LtS, wasm.If, wasm.NoType, wasm.Unreachable, wasm.End, wasm.End)
}
