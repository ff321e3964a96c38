package restructure

import (
	"fmt"
	"slices"
	"strings"
)

// GoVersion is the oldest supported Go version.
//
// Deprecated: several versions are supported. Module's error for any other version lists them.
const GoVersion = "go1.26"

// goVersions lists the supported Go versions.
var goVersions = []string{"go1.26", "go1.27"}

// Stats counts a module's functions by outcome.
type Stats struct {
	Functions  int // all functions
	Structured int // rewritten
	Straight   int // unchanged, because they have no br_table
	Left       int // unchanged, because their form is not recognized
}

// Module restructures a module. It fails if the module is malformed or from an unsupported Go version.
func Module(wasm []byte) ([]byte, Stats, error) {
	m, err := parseGo(wasm)
	if err != nil {
		return nil, Stats{}, fmt.Errorf("restructuring a WebAssembly module: %w", err)
	}
	stats := m.rewrite(m.restructure)
	return m.encode(), stats, nil
}

// Metered returns the same as Module followed by Meter, in less time.
func Metered(wasm []byte) ([]byte, error) {
	m, err := parseGo(wasm)
	if err != nil {
		return nil, fmt.Errorf("restructuring a WebAssembly module: %w", err)
	}
	return m.metered(m.restructure)
}

// parseGo parses a module and checks its Go version.
func parseGo(wasm []byte) (*module, error) {
	m, err := parse(wasm)
	if err != nil {
		return nil, err
	}
	version := m.goVersion()
	matches := func(known string) bool { return version == known || strings.HasPrefix(version, known+".") }
	if !slices.ContainsFunc(goVersions, matches) {
		return nil, fmt.Errorf("the module was built by %q, but only %s is supported",
			version, strings.Join(goVersions, " or "))
	}
	return m, nil
}

// restructure restructures a function if it can, and counts the outcome.
func (m *module) restructure(r *rewriter, function int) {
	if !m.enterable[m.types[function]] {
		r.stats.Straight++
		return
	}
	if r.err != nil {
		r.stats.Left++
		return
	}
	r.simplify()
	if !r.dispatches() {
		r.stats.Straight++
	} else if shape := r.takeApart(); shape == nil {
		r.stats.Left++
	} else {
		r.stats.Structured++
		r.set(analyse(shape).structured())
	}
	r.guardMasks()
}
