package functab

import "encoding/binary"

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

// fileName returns the name of a file with a number from a function's table of files.
func (t Table) fileName(function int, number int64) string {
	inUnit := t.field(function, unitAt) + uint64(number)
	return t.text(t.number(filesAt) + t.number(t.number(unitsAt)+4*inUnit))
}

// values is like value, for all PC_Bs.
func (t Table) values(function int, at uint64) (all []int64) {
	changes := t.from(t.number(valuesAt) + t.field(function, at))
	for value := int64(-1); ; {
		change, n := binary.Varint(changes)
		distance, m := binary.Uvarint(changes[max(n, 0):])
		if n <= 0 || m <= 0 || change == 0 && len(all) > 0 || distance > uint64(1<<16-len(all)) {
			return all
		}
		value, changes = value+change, changes[n+m:]
		for range distance {
			all = append(all, value)
		}
	}
}
