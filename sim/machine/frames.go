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
	// ofIncidental marks code that logs or unlocks. Its points are delayed only if an order names their line, so that
	// a new log line or a deferred unlock changes no site. A delay at the goroutine's next point does as well.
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

// describeFrame returns the fields of a guest's knownFrame. inlined holds the functions that share the frame, innermost
// first. generated is true if the outermost is a wrapper that the compiler has made.
func describeFrame(inlined []Frame, generated bool) [8]uint32 {
	last := len(inlined) - 1
	if last < 0 {
		return [8]uint32{ofRuntime}
	}
	origin := ofLibrary
	if !generated {
		origin = originOf(inlined[last].File)
	}
	var site, line, callee, caller uint32
	for i, f := range inlined {
		if origin == ofRuntime || generated && i == last {
			break
		}
		if f.Standard() {
			origin |= flagsOf(f.Function)
			callee = hashOfName(f.Function)
			continue
		}
		site, line = hashOfName(f.Function), uint32(xxhash.Sum64String(f.Site()))
		if i < last {
			caller = hashOfName(inlined[i+1].Function)
		}
		break
	}
	outer, inner := hashOfName(inlined[last].Function), hashOfName(inlined[0].Function)
	pack := hashOfName(packageOf(inlined[last].Function))
	return [...]uint32{uint32(origin), outer, inner, pack, site, line, callee, caller}
}

func packageOf(function string) string {
	folder, name := path.Split(withoutTypeArguments(function))
	name, _, _ = strings.Cut(name, ".")
	return folder + name
}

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

// hashOfName returns a number other than 0. It ignores digits, which number a function's closures, and type arguments,
// which can spell out a struct's fields.
func hashOfName(function string) uint32 {
	return uint32(xxhash.Sum64String(strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' {
			return -1
		}
		return r
	}, withoutTypeArguments(function)))) | 1
}
