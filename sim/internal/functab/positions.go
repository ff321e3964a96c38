package functab

import (
	"encoding/binary"
	"iter"
)

// Position is a source line. For inlined code it is that of the inlined function.
type Position struct {
	File string
	Line int
}

// Positions returns the position of each of a function's PC_Bs.
func (t Table) Positions(function int) []Position {
	files, lines := t.values(function, fileAt), t.values(function, linesAt)
	positions := make([]Position, min(len(files), len(lines)))
	var file string
	for i := range positions {
		if i == 0 || files[i] != files[i-1] {
			file = t.fileName(function, files[i])
		}
		positions[i] = Position{file, int(lines[i])}
	}
	return positions
}

// HasFile reports whether a function has code from a file that selected accepts. It is much quicker than Positions.
func (t Table) HasFile(function int, selected func(file string) bool) bool {
	for number := range t.runs(function, fileAt) {
		if selected(t.fileName(function, number)) {
			return true
		}
	}
	return false
}

// fileName returns the name of a file with a number from a function's table of files.
func (t Table) fileName(function int, number int64) string {
	inUnit := t.field(function, unitAt) + uint64(number)
	return t.text(t.number(filesAt) + t.number(t.number(unitsAt)+4*inUnit))
}

// values is like value, for all PC_Bs.
func (t Table) values(function int, at uint64) (all []int64) {
	for value, length := range t.runs(function, at) {
		for range length {
			all = append(all, value)
		}
	}
	return all
}

// runs yields each value of a function's table, with the number of consecutive PC_Bs that have it.
func (t Table) runs(function int, at uint64) iter.Seq2[int64, uint64] {
	return func(yield func(int64, uint64) bool) {
		changes := t.from(t.number(valuesAt) + t.field(function, at))
		for value, total := int64(-1), uint64(0); ; {
			change, n := binary.Varint(changes)
			length, m := binary.Uvarint(changes[max(n, 0):])
			ended := change == 0 && total > 0
			damaged := n <= 0 || m <= 0 || length > 1<<16-total
			value, total = value+change, total+length
			if ended || damaged || !yield(value, length) {
				return
			}
			changes = changes[n+m:]
		}
	}
}
