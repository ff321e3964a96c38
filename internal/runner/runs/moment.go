package runs

import (
	"errors"
	"fmt"
	"time"
)

// Moment is a time since a run began, as the value of a flag. It keeps the user's spelling for messages.
type Moment struct {
	time.Duration
	typed string
}

// Set parses a duration.
func (m *Moment) Set(text string) error {
	at, err := time.ParseDuration(text)
	if err != nil {
		return errors.New("must be a duration such as 34.2s, 500ms or 1m30s")
	}
	*m = Moment{at, text}
	return nil
}

// String returns the time as it was typed, or else in seconds.
func (m Moment) String() string {
	if m.typed != "" {
		return m.typed
	}
	return Seconds(m.Duration)
}

// Type returns the placeholder shown in help.
func (Moment) Type() string { return "duration" }

// Within returns an error, which names flag, if m is outside a run of the given length.
func (m Moment) Within(flag string, length time.Duration) error {
	if m.Duration < 0 || m.Duration > length {
		return fmt.Errorf("%s must be between 0 and %s, when the run ends; got %v", flag, Seconds(length), m)
	}
	return nil
}
