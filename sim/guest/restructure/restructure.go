package restructure

import (
	"fmt"
	"slices"
	"strings"

	"muster/sim/internal/wasm"
)

// goVersions lists the supported Go versions.
var goVersions = []string{"go1.27"}

// Stats counts a module's functions by outcome.
type Stats struct {
	Functions  int // all functions
	Structured int // rewritten
	Straight   int // unchanged, because they have no br_table
	Left       int // unchanged, because their form is not recognized
}

// Module restructures a module. It fails if the module is malformed or from an unsupported Go version.
func Module(content []byte) ([]byte, Stats, error) {
	m, err := parseGo(content)
	if err != nil {
		return nil, Stats{}, fmt.Errorf("restructuring a WebAssembly module: %w", err)
	}
	stats := m.rewrite(m.restructure)
	return m.Encode(), stats, nil
}

// Metered returns the same as Module followed by Meter, in less time.
func Metered(content []byte) ([]byte, error) {
	m, err := parseGo(content)
	if err != nil {
		return nil, fmt.Errorf("restructuring a WebAssembly module: %w", err)
	}
	return m.metered(m.restructure)
}

// module is a module from a supported Go.
type module struct{ *wasm.Module }

// signature returns the type of a function that has a body.
func (m *module) signature(function int) wasm.Signature { return m.Types[m.Functions[function]] }

// parseGo parses a module and checks its Go version.
func parseGo(content []byte) (*module, error) {
	m, err := wasm.Parse(content)
	if err != nil {
		return nil, err
	}
	version := m.GoVersion()
	matches := func(known string) bool { return version == known || strings.HasPrefix(version, known+".") }
	if !slices.ContainsFunc(goVersions, matches) {
		return nil, fmt.Errorf("the module was built by %q, but only %s is supported",
			version, strings.Join(goVersions, " or "))
	}
	return &module{m}, nil
}

// restructure restructures a function if it can, and counts the outcome.
func (m *module) restructure(r *rewriter, function int) {
	if m.signature(function) != wasm.GoSignature {
		r.stats.Straight++
		return
	}
	if r.err != nil {
		r.stats.Left++
		return
	}
	r.blocks = nil // any from an earlier pass are about to move
	r.simplify()
	if !r.dispatches() {
		r.stats.Straight++
	} else if shape := r.takeApart(); shape == nil {
		r.stats.Left++
	} else {
		r.stats.Structured++
		var body []byte
		body, r.blocks = analyse(shape).structured()
		r.set(body)
	}
	r.guardMasks()
}
