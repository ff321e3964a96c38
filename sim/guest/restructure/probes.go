package restructure

import (
	"errors"
	"fmt"
	"slices"

	"muster/sim/internal/functab"
	"muster/sim/internal/wasm"
)

// ProbeAddress is where the flags of probes begin. Probe i sets the byte at ProbeAddress+i to 1.
//
// Go's linker gives each function addressesOfFunction addresses before the data, although code is not in the memory.
// The flags use these. So probes move nothing, and a program cannot tell that it has them.
const ProbeAddress = 12288

const addressesOfFunction = 16

// Line is a source line with code in a basic block.
type Line struct {
	// File is named as in stack traces.
	File   string
	Number int
	// Entry is true if the block's function begins on this line.
	Entry bool
	// Doubtful is true if the line may belong to a neighbour. The compiler gives such lines to the moves on an edge
	// between two blocks, and to instructions without a position.
	Doubtful bool
}

// Probed adds a probe to each basic block that has code from a selected file. It returns the new module and each
// probe's lines, or nothing if there is no such block. Only a result of Module, Metered or Deferred has blocks.
// Probes do not count as work.
//
// selects is called once for each file, and also gets the file of the function main. Probed fails if it selects more
// blocks than there is room for.
func Probed(content []byte, selects func(file, main string) bool) ([]byte, [][]Line, error) {
	m, err := parseGo(content)
	var probes [][]Line
	if err == nil {
		probes, err = m.addProbes(selects)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("adding probes: %w", err)
	}
	if len(probes) == 0 {
		return nil, nil, nil
	}
	m.StoreBodies()
	return m.Encode(), probes, nil
}

func (m *module) addProbes(selects func(file, main string) bool) (probes [][]Line, _ error) {
	table, room, err := m.layout()
	if err != nil {
		return nil, err
	}
	finisher, err := m.finisher()
	if err != nil {
		return nil, err
	}
	selected := m.selection(table, selects)
	for function, encoded := range m.takeBlocks() {
		if !table.HasFile(function, selected) {
			continue
		}
		blocks := decodeBlocks(nil, encoded, len(m.Bodies[function]))
		if finisher != nil {
			blocks = finisher.finish(function)
		}
		body, copied := m.Bodies[function], 0
		_, file, first := table.Function(function)
		positions := table.Positions(function)
		var out []byte
		for _, b := range blocks {
			lines := b.lines(positions, functab.Position{File: file, Line: first}, selected)
			if len(lines) > 0 {
				out = append(append(out, body[copied:b.at]...), wasm.I32Const, 0, wasm.I32Const, 1, wasm.I32Store8, 0)
				out, copied, probes = wasm.AppendU32(out, ProbeAddress+len(probes)), b.at, append(probes, lines)
			}
		}
		if out != nil {
			m.Bodies[function] = append(out, body[copied:]...)
		}
	}
	if finisher != nil {
		m.storePending(finisher.pending)
	}
	if len(probes) > room {
		return nil, fmt.Errorf("the selected code has %d blocks, but there is room for %d; select fewer packages",
			len(probes), room)
	}
	return probes, nil
}

// lines returns the block's selected lines, given the positions of its function's PC_Bs and of its beginning.
func (b block) lines(positions []functab.Position, entry functab.Position, selected func(string) bool) (lines []Line) {
	for _, p := range positions[min(b.pcB, len(positions)):min(b.pcB+b.length, len(positions))] {
		line := Line{p.File, p.Line, p == entry, b.pcB > 0 && (b.plain || p == positions[b.pcB-1])}
		if selected(p.File) && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// layout returns the module's table of functions, and how many flags fit before its data.
func (m *module) layout() (_ functab.Table, room int, _ error) {
	const maxPages = 1 << 30 / wasm.PageSize
	pages, err := m.MemoryPages()
	memory := make([]byte, min(pages, maxPages)*wasm.PageSize)
	if err := errors.Join(err, m.CopyData(memory)); err != nil {
		return functab.Table{}, 0, err
	}
	table, found := functab.Find(memory)
	if !found {
		return table, 0, errors.New("the module has no table of functions")
	}
	data := slices.IndexFunc(memory, func(b byte) bool { return b != 0 })
	return table, max(0, min(data, addressesOfFunction*len(m.Bodies))-ProbeAddress), nil
}

// selection returns a function that asks selects once about each file.
func (m *module) selection(table functab.Table, selects func(file, main string) bool) func(file string) bool {
	var main string
	for function := len(m.Bodies) - 1; function >= 0 && main == ""; function-- {
		if name, file, _ := table.Function(function); name == "main.main" {
			main = file
		}
	}
	answers := map[string]bool{}
	return func(file string) bool {
		answer, asked := answers[file]
		if !asked {
			answer = selects(file, main)
			answers[file] = answer
		}
		return answer
	}
}
