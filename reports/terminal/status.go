package terminal

import (
	"fmt"
	"io"

	"muster/model/words"
)

// Status shows lines of progress. On a terminal, each replaces the one before.
type Status struct {
	lines io.Writer
	// screen is nil without a terminal. shown is set while it has a line.
	screen io.Writer
	shown  bool
}

// NewStatus returns a display on w.
func NewStatus(w io.Writer) *Status {
	if screen := Screen(w); screen != nil {
		return &Status{screen: screen}
	}
	return &Status{lines: w}
}

// Overwrites reports whether a line takes no room once it is replaced.
func (s *Status) Overwrites() bool { return s.screen != nil }

// A line that wraps could not be erased, so a narrow terminal cuts it instead.
const (
	eraseLine   = "\r\x1b[K"
	wrappingOff = "\x1b[?7l"
	wrappingOn  = "\x1b[?7h"
)

// Show shows a line.
func (s *Status) Show(line string) {
	if s.screen == nil {
		fmt.Fprintln(s.lines, line)
		return
	}
	fmt.Fprint(s.screen, eraseLine+wrappingOff+words.VisibleLine(line)+wrappingOn)
	s.shown = true
}

// Clear removes the line from a terminal. Call it before anything else is printed.
func (s *Status) Clear() {
	if s.shown {
		fmt.Fprint(s.screen, eraseLine)
		s.shown = false
	}
}
