package guest

import (
	"cmp"
	"go/token"
	"slices"
)

// edit replaces a part of a source file, which may be empty. Its text has no line breaks, so no line moves.
type edit struct {
	from, to token.Pos
	text     string
}

// edited returns a copy of a file with edits that do not overlap.
func edited(set *token.FileSet, source []byte, edits []edit) (result []byte) {
	slices.SortStableFunc(edits, func(a, b edit) int { return cmp.Compare(a.from, b.from) })
	copied := 0
	for _, e := range edits {
		file := set.File(e.from)
		result = append(append(result, source[copied:file.Offset(e.from)]...), e.text...)
		copied = file.Offset(e.to)
	}
	return append(result, source[copied:]...)
}
