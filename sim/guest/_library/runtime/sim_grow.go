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

// gfput lets the last goroutines that have ended keep their stacks, whatever the size with which others start. So even
// among many goroutines, one that handles a request usually gets the stack that the last request has grown.
//
//graft:keep gfputOriginal
func gfput(pp *p, gp *g) {
	const maxKept = 64
	if pp.gFree.size < maxKept && gp.stack.hi-gp.stack.lo <= largeStack {
		pp.gFree.push(gp)
	} else {
		gfputOriginal(pp, gp)
	}
}

//graft:keep gfgetOriginal
func gfget(pp *p) *g {
	if pp.gFree.empty() || pp.gFree.head.ptr().stack.lo == 0 {
		return gfgetOriginal(pp)
	}
	return pp.gFree.pop()
}
