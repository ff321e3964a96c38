package rerun

import (
	"hash/crc32"
	"strings"
)

// Anchor identifies a source line by hashes of its text and its surroundings.
type Anchor struct {
	Text uint32 `json:"text"`
	// Function is the first line of the enclosing function. The line is the Nth Of those in it with that text.
	Function uint32 `json:"function"`
	Nth      int    `json:"nth"`
	Of       int    `json:"of"`
	// InPackage counts the lines of the package with that text.
	InPackage int `json:"in_package"`
	// Before and After are the nearest lines that are neither blank nor a comment.
	Before uint32 `json:"before"`
	After  uint32 `json:"after"`
}

// anchorsOf returns the anchor of each line of a Go file. Those of blank lines and comments are zero.
func anchorsOf(source string) (anchors []Anchor) {
	var function uint32
	seen, last := map[[2]uint32]int{}, -1
	for line := range strings.Lines(source) {
		code := strings.Join(strings.Fields(line), "")
		if code == "" || strings.HasPrefix(code, "//") {
			anchors = append(anchors, Anchor{})
			continue
		}
		a := Anchor{Text: crc32.ChecksumIEEE([]byte(code))}
		if strings.HasPrefix(line, "func ") {
			function = a.Text
		}
		seen[[2]uint32{function, a.Text}]++
		if a.Function, a.Nth = function, seen[[2]uint32{function, a.Text}]; last >= 0 {
			a.Before, anchors[last].After = anchors[last].Text, a.Text
		}
		last, anchors = len(anchors), append(anchors, a)
	}
	for i, a := range anchors {
		anchors[i].Of = seen[[2]uint32{a.Function, a.Text}]
	}
	return anchors
}

// The degrees to which a line is like an anchor, in rising order.
const (
	unlike = iota
	// rewrittenInPlace may also be the call of a function to which the line has moved.
	rewrittenInPlace
	// sameText counts only if no other line has that text.
	sameText
	oneNeighbour
	oneNeighbourInFunction
	bothNeighbours
	bothNeighboursInFunction
	// samePosition is for the same one of equally many such lines in the same function.
	samePosition
)

// likeness rates how likely it is that a line is the one that the anchor was taken from.
func (a Anchor) likeness(line Anchor) int {
	function, before, after := a.Function == line.Function, a.Before == line.Before, a.After == line.After
	switch {
	case line.Nth == 0: // blank
		return unlike
	case a.Text != line.Text && function && before && after:
		return rewrittenInPlace
	case a.Text != line.Text:
		return unlike
	case function && a.Nth == line.Nth && a.Of == line.Of:
		return samePosition
	case before && after && function:
		return bothNeighboursInFunction
	case before && after:
		return bothNeighbours
	case (before || after) && function:
		return oneNeighbourInFunction
	case before || after:
		return oneNeighbour
	}
	return sameText
}
