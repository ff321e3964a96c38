package verdict

import "time"

// Bound is a time limit, with its source.
type Bound struct {
	// Name is its key under bounds in a scenario file. It is empty for the rule that a node which restarts must be up
	// to date from its first answer.
	Name   string        `json:"name"`
	Limit  time.Duration `json:"limit_ns"`
	Origin Origin        `json:"origin"`
}

// Origin says who has set a bound.
type Origin string

// The origins: the scenario's file, a promise of the system under test, or muster's default.
const (
	OriginFile    Origin = "file"
	OriginSystem  Origin = "system"
	OriginDefault Origin = "default"
)
