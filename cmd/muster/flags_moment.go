package main

import (
	"errors"
	"time"

	"muster/internal/runs"
)

// moment is a flag value that holds a true time. It keeps the user's spelling for messages.
type moment struct {
	time.Duration
	typed string
}

// Set parses a duration.
func (m *moment) Set(text string) error {
	at, err := time.ParseDuration(text)
	if err != nil {
		return errors.New("must be a duration such as 34.2s, 500ms or 1m30s")
	}
	*m = moment{at, text}
	return nil
}

// String returns the time as typed, or in seconds if the flag was not set.
func (m *moment) String() string {
	if m.typed != "" {
		return m.typed
	}
	return runs.Seconds(m.Duration)
}

// Type returns the placeholder shown in help.
func (m *moment) Type() string { return "duration" }
