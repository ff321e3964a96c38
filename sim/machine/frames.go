package machine

import (
	"path"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// The flags that are added to the origin of a frame (guest/_library/runtime/sim_frames.go).
const (
	// ofCache marks code whose number of atomic operations depends on addresses or on garbage collection. It has no
	// preemption points.
	ofCache = 1 << 2
	// ofIncidental marks code that logs or unlocks. Random preemption skips its points, so that adding a log line or
	// deferring an unlock does not change which sites are delayed. Little is lost, because a delay at the goroutine's
	// next preemption point has nearly the same effect. A delay that names the line of such a point still applies.
	ofIncidental = 1 << 3
)

// The standard functions with those flags, by the start of their names.
var (
	cacheFunctions      = []string{"sync.(*Pool).pin", "internal/sync.(*HashTrieMap[", "unique.", "weak."}
	incidentalFunctions = []string{
		"log.", "log/slog.", "os.(*File).writeOutput", "testing.(*common).Log",
		"sync.(*Mutex).Unlock", "sync.(*RWMutex).Unlock", "sync.(*RWMutex).RUnlock",
	}
)

// knownFrame describes a stack frame to the guest, which uses it to recognize the site of a preemption point. The guest
// has a struct of the same name. Functions, packages and lines are hashes of their names, and 0 means none.
type knownFrame struct {
	// origin is ofProgram, ofLibrary or ofRuntime, plus the flags above.
	origin int
	// outer is the function that owns the frame, and pack is its package. inner is the innermost function that is
	// inlined in it.
	outer, inner, pack uint32
	// site is the frame's innermost function that is not in the standard library, and line is its current line. callee
	// is the function that it calls there, and caller the one that called it, if they share the frame.
	site, line, callee, caller uint32
}

// fields returns the frame in the layout of the guest's struct.
func (k knownFrame) fields() [8]uint32 {
	return [...]uint32{uint32(k.origin), k.outer, k.inner, k.pack, k.site, k.line, k.callee, k.caller}
}

// describeFrame describes one frame. inlined holds the functions that share it, innermost first. generated is true if
// the outermost is a wrapper that the compiler has made. Such a wrapper counts as library code, and is never the site.
func describeFrame(inlined []Frame, generated bool) knownFrame {
	if len(inlined) == 0 {
		return knownFrame{origin: ofRuntime}
	}
	outermost := inlined[len(inlined)-1]
	k := knownFrame{
		origin: ofLibrary, outer: hashOfName(outermost.Function), inner: hashOfName(inlined[0].Function),
		pack: hashOfName(packageOf(outermost.Function)),
	}
	candidates := inlined
	if generated {
		candidates = inlined[:len(inlined)-1]
	} else {
		k.origin = originOf(outermost.File)
	}
	if k.origin == ofRuntime {
		return k
	}
	for i, f := range candidates {
		if f.Standard() {
			k.origin |= flagsOf(f.Function)
			k.callee = hashOfName(f.Function)
			continue
		}
		k.site, k.line = hashOfName(f.Function), uint32(xxhash.Sum64String(f.Site()))
		if i+1 < len(inlined) {
			k.caller = hashOfName(inlined[i+1].Function)
		}
		break
	}
	return k
}

func packageOf(function string) string {
	folder, name := path.Split(withoutTypeArguments(function))
	name, _, _ = strings.Cut(name, ".")
	return folder + name
}

// flagsOf returns ofCache, ofIncidental or 0 for a function of the standard library.
func flagsOf(function string) int {
	begins := func(prefix string) bool { return strings.HasPrefix(function, prefix) }
	switch {
	case slices.ContainsFunc(cacheFunctions, begins):
		return ofCache
	case slices.ContainsFunc(incidentalFunctions, begins):
		return ofIncidental
	}
	return 0
}

// hashOfName returns a hash of a function's name that is never 0. So that unrelated edits do not change it, it ignores
// digits, which number a function's closures, and type arguments, which can spell out a struct's fields.
func hashOfName(function string) uint32 {
	return uint32(xxhash.Sum64String(strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' {
			return -1
		}
		return r
	}, withoutTypeArguments(function)))) | 1
}
