package functab

// The offsets of further fields in runtime._func. The table of inlined calls is the third of its pcdata.
const (
	linesAt   = 24
	tablesAt  = 28
	inlinedAt = 44 + 2*4
)

// Frame describes the call that a return address belongs to.
type Frame struct {
	// Function, File and Line are those of the compiled function, also within code that was inlined into it.
	Function, File string
	Line           int
	// InlinedLine is the line of the call in the inlined function that makes it, or else Line.
	InlinedLine int
	// Size is the distance on the stack to the next return address. It is 0 in a goroutine's outermost frame.
	Size uint64
}

// Frame returns the frame of a return address, or false if the number is none.
func (t Table) Frame(address uint64) (f Frame, found bool) {
	if address>>16-firstFunction >= t.number(countAt) {
		return f, false
	}
	function, call := int(address>>16-firstFunction), max(uint16(address), 1)-1
	f.Function, f.File, _ = t.Function(function)
	f.InlinedLine = int(t.value(function, linesAt, call))
	if t.field(function, tablesAt) > 2 && t.field(function, inlinedAt) != 0 {
		for call > 0 && t.value(function, inlinedAt, call) >= 0 { // a mark with the caller's line precedes inlined code
			call--
		}
	}
	f.Line = int(t.value(function, linesAt, call))
	if t.field(function, flagsAt)&topFrame == 0 {
		f.Size = uint64(max(0, t.value(function, frameSizeAt, uint16(address)))) + 8
	}
	return f, true
}
