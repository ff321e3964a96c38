//go:build wasip1

package runtime

// Go starts a goroutine with the average stack of those that wait, and copies the stack whenever it overflows. Most
// goroutines of a server handle one request, and would be copied twice. Here they start large while there are few.

const (
	largeStack = 16 << 10
	// fewGoroutines limits the memory of large stacks to 16 MiB.
	fewGoroutines = 1024
)

func init() { startingStackSize, debug.gcshrinkstackoff = largeStack, 1 }

//graft:keep computeStartingStackOriginal
func gcComputeStartingStackSize() {
	computeStartingStackOriginal()
	if debug.gcshrinkstackoff = 0; allglen < fewGoroutines {
		startingStackSize, debug.gcshrinkstackoff = max(startingStackSize, largeStack), 1
	}
}
