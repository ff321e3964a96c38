package rerun

import (
	"cmp"
	"go/scanner"
	"go/token"
	"hash/crc32"
	"slices"
	"strings"
)

// Anchor identifies a source line by hashes of its text and its surroundings.
type Anchor struct {
	Text uint32 `json:"text"`
	// Function is the first line of the enclosing function. The line is the Nth Of those in it with that text.
	Function uint32 `json:"function"`
	Nth      int    `json:"nth"`
	Of       int    `json:"of"`
	// InPackage counts the lines of the package with that text. Others is the sum of Function over all but this one.
	InPackage int    `json:"in_package"`
	Others    uint32 `json:"others"`
	// Before and After are the nearest lines that are neither blank nor a comment.
	Before uint32 `json:"before"`
	After  uint32 `json:"after"`
}

// anchorsOf returns the anchor of each line of a Go file, without InPackage and Others. Those of blank lines and
// comments are zero.
func anchorsOf(source string) []Anchor {
	lines := codeOf(source)
	anchors := make([]Anchor, len(lines))
	var function uint32
	seen, last := map[[2]uint32]int{}, -1
	for i, line := range slices.Collect(strings.Lines(source)) {
		if lines[i] == "" {
			continue
		}
		a := &anchors[i]
		a.Text = crc32.ChecksumIEEE([]byte(lines[i]))
		if strings.HasPrefix(line, "func ") {
			function = a.Text
		}
		seen[[2]uint32{function, a.Text}]++
		a.Function, a.Nth = function, seen[[2]uint32{function, a.Text}]
		if last >= 0 {
			a.Before, anchors[last].After = anchors[last].Text, a.Text
		}
		last = i
	}
	for i, a := range anchors {
		anchors[i].Of = seen[[2]uint32{a.Function, a.Text}]
	}
	return anchors
}

// codeOf returns each line of a Go file without its spaces and comments.
func codeOf(source string) []string {
	lines, file := make([]string, strings.Count(source, "\n")+1), token.NewFileSet().AddFile("", -1, len(source))
	var s scanner.Scanner
	s.Init(file, []byte(source), nil, 0)
	for at, kind, text := s.Scan(); kind != token.EOF; at, kind, text = s.Scan() {
		if kind != token.SEMICOLON {
			lines[file.PositionFor(at, false).Line-1] += cmp.Or(text, kind.String())
		}
	}
	return lines
}

// The degrees to which a line is like an anchor, in rising order.
const (
	unlike = iota
	// rewrittenInPlace may also be the call of a function to which the line has moved.
	rewrittenInPlace
	// sameText counts only if the other lines with that text are still in their functions.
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
