//go:build wasip1

package runtime

// Go starts a goroutine with the average stack of those that wait, and copies the stack whenever it overflows. Most
// goroutines of a server handle one request, and would be copied twice. Here they start large while there are few.

const (
	largeStack = 16 << 10
	// From the first collection that finds this many goroutines, stacks start small and shrink, as usual.
	fewGoroutines = 1024
)

// shrinkingOff is the value that GODEBUG has given to gcshrinkstackoff.
var shrinkingOff int32

func init() {
	shrinkingOff, startingStackSize, debug.gcshrinkstackoff = debug.gcshrinkstackoff, largeStack, 1
}

//graft:keep computeStartingStackOriginal
func gcComputeStartingStackSize() {
	computeStartingStackOriginal()
	if debug.gcshrinkstackoff = shrinkingOff; allglen < fewGoroutines {
		startingStackSize, debug.gcshrinkstackoff = max(startingStackSize, largeStack), 1
	}
}
