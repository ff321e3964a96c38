package checker

import (
	"regexp"

	"muster/checker/history"
	"muster/checker/internal/stores"
	"muster/checker/internal/tolerance"
	"muster/model"
)

// This file lists what checkers read in the texts of a run. Hiding a secret there would change a verdict.

// ReadWords returns a pattern for the fixed words that checkers look for in exits, errors and assertions.
func ReadWords() string {
	pattern := history.ExitWords + `|"(?i:err)":`
	texts := []string{model.ClosedConnection, tolerance.EtcdRefusal, stores.NotFound, stores.OtherRevision}
	for _, text := range texts {
		pattern += "|" + regexp.QuoteMeta(text)
	}
	return pattern
}

var (
	// ReadEvents matches the names of the events that a run is steered and judged by, and ReadAttributes the names of
	// their attributes that are read.
	ReadEvents = regexp.MustCompile(
		`^(node|raft|member|distro|instance|client|clock|failpoint|workload)\.[a-z.-]+$`)
	ReadAttributes = regexp.MustCompile(`^(msg|level|by|node|state|term|leader|voters|member|change|service|instance|` +
		`names|target|step|done|outcome|offset_ms|silent_ms)$`)
	// ReadDetails matches the names of the details of assertions that tolerances read.
	ReadDetails = regexp.MustCompile(`(?i)^(waited_ms|index|commit|stream|group|consumer)$`)
)
