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

// A unit of work is roughly a nanosecond, or unitInstructions instructions.
const (
	unitInstructions = 1 << unitShift
	unitShift        = 4
	switchCost       = 100  // the units for resuming a goroutine in wasm_pc_f_loop
	chunk            = 1024 // the number of units charged at once
)

// Meter instruments a Go module, or the output of Module, to count its work. That stops endless loops deterministically
// and lets computation take time.
//
// Only loops are metered. An endless run either loops within one call, or keeps resuming goroutines in wasm_pc_f_loop,
// or overflows its stack. Each call accumulates the cost of the paths that its loops take in a local, and charges it a
// chunk at a time. It charges the rest when it returns. A recursion without loops is not counted, however long.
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
	meter := m.newMetering(imports)
	m.rewrite(func(r *rewriter, function int) {
		first(r, function)
		meter.apply(r, function)
	})
	if err := m.declareMeter(); err != nil {
		return nil, fmt.Errorf("metering a WebAssembly module: %w", err)
	}
	return m.Encode(), nil
}

// metering holds what the meter must know of a whole module.
type metering struct {
	module   *module
	names    [][]byte
	calls    []int32 // from callCosts
	overtime []byte  // the call of schedule.overtime, or nil
}

func (m *module) newMetering(imports []wasm.Import) metering {
	names := m.Names(len(imports))
	meter := metering{module: m, names: names, calls: callCosts(len(imports), names)}
	isOvertime := func(i wasm.Import) bool { return i.Module == "schedule" && i.Name == "overtime" }
	if index := slices.IndexFunc(imports, isOvertime); index >= 0 {
		meter.overtime = wasm.AppendU32([]byte{wasm.Call}, index)
	}
	return meter
}

// unmetered are the prefixes of frequent functions whose loops are too short to be worth the cost of the meter.
var unmetered = bytes.Fields([]byte(`runtime.mallocgc runtime.__mspan_.writeHeapBitsSmall runtime.mapaccess
	runtime.mapassign runtime.selectgo runtime.machine runtime.__machineTable runtime.__timer runtime.__itabTableType`))

func hasAnyPrefix(name []byte, prefixes [][]byte) bool {
	return slices.ContainsFunc(prefixes, func(prefix []byte) bool { return bytes.HasPrefix(name, prefix) })
}

// apply meters the rewriter's function. It is the last step, so nothing decodes the result again.
func (m metering) apply(r *rewriter, function int) {
	overtime, name, signature := m.overtime, m.names[function], m.module.signature(function)
	if r.err != nil || hasAnyPrefix(name, unmetered) {
		return
	}
	// A call makes a loop slower even if it is never taken. The runtime's loops are hot, and they all end.
	if bytes.HasPrefix(name, []byte("runtime.")) || bytes.HasPrefix(name, []byte("internal_")) {
		overtime = nil
	}
	r.body = r.metered(len(signature.Parameters), signature == wasm.GoSignature, overtime, m.calls)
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
// overtime is the code to run below the floor, and calls is the result of callCosts.
func (r *rewriter) metered(parameters int, enterable bool, overtime []byte, calls []int32) []byte {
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
	from, looped := c.start, false
	for i, cost := range c.pathCosts(calls) {
		in := c.instructions[i]
		looped = looped || in.Opcode == wasm.Loop
		returns := looped && c.has(i+1, wasm.I32Const, 0) && c.is(i+2, wasm.Return)
		if in.Opcode != wasm.Loop && cost == 0 && !returns {
			continue
		}
		out = append(out, body[from:in.End]...)
		from = in.End
		begin := len(out)
		switch {
		case returns:
			out = settle(out, spent)
		case in.Opcode != wasm.Loop:
			out = wasm.AppendU32(append(sum(out, spent, cost), wasm.LocalSet), spent)
		case !enterable && c.switches(i):
			out = spend(out, switchCost, overtime)
		default:
			out = turn(out, spent, cost, overtime)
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

// sum appends the code that pushes the sum of a local and a cost.
func sum(out []byte, local int, cost int32) []byte {
	out = wasm.AppendU32(append(out, wasm.LocalGet), local)
	return append(wasm.AppendSigned(append(out, wasm.I32Const), int64(cost)), wasm.I32Add)
}

// turn appends the code that begins an iteration. It adds a cost to a local, and charges a chunk if that holds one.
func turn(out []byte, local int, cost int32, overtime []byte) []byte {
	if cost == 0 {
		out = wasm.AppendU32(append(out, wasm.LocalGet), local)
	} else {
		out = wasm.AppendU32(append(sum(out, local, cost), wasm.LocalTee), local)
	}
	out = append(wasm.AppendSigned(append(out, wasm.I32Const), chunk*unitInstructions-1), wasm.I32GtS)
	out = append(out, wasm.If, wasm.NoType)
	out = wasm.AppendU32(append(out, wasm.I32Const, 0, wasm.LocalSet), local)
	return append(spend(out, chunk, overtime), wasm.End)
}

// settle appends the code that charges what a local holds. The next chunk checks the counter.
func settle(out []byte, local int) []byte {
	out = wasm.AppendU32(append(out, wasm.I32Const, 0, wasm.I32Const, 0, wasm.I64Load, 3), meterAddress)
	out = wasm.AppendU32(append(out, wasm.LocalGet), local)
	out = append(out, wasm.I32Const, unitShift, wasm.I32ShrU, wasm.I64ExtendI32U, wasm.I64Sub)
	return wasm.AppendU32(append(out, wasm.I64Store, 3), meterAddress)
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
