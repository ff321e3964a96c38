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
	Functions  int // all that it has
	Structured int // have a new body
	Straight   int // needed none: there is no br_table in them
	Left       int // stayed as they are: their form was not foreseen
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
			body = stats.count(simplify(body))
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
		return nil, fmt.Errorf("it was made by %q, but want one of %s, whose habits this knows",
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
