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
	stats := Stats{Functions: len(m.bodies)}
	code := appendU32(nil, len(m.bodies))
	for i, body := range m.bodies {
		if m.enterable[m.types[i]] {
			body = guardMasks(stats.count(simplify(body)))
		} else {
			stats.Straight++
		}
		code = appendSized(code, body)
	}
	if section := m.section(sectionCode); section != nil {
		section.data = code
	}
	return m.encode(), stats, nil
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

// count restructures a body if it can, and counts the outcome.
func (s *Stats) count(body []byte) []byte {
	function, err := decodeBody(body)
	if err == nil && !function.dispatches() {
		s.Straight++
		return body
	}
	if err == nil {
		if shape := takeApart(function); shape != nil {
			s.Structured++
			return analyse(shape).structured()
		}
	}
	s.Left++
	return body
}
