package sim

import (
	"encoding/json"
	"fmt"
	"math"
	"time"

	"muster/sim/trace"
)

// AssertionKind is the function of the Antithesis SDK that made an assertion. A comparison such as AlwaysLessThan has
// the kind that its name begins with.
type AssertionKind string

// The kinds of assertions.
const (
	Always              AssertionKind = "Always"              // must be reached, and never with a false condition
	AlwaysOrUnreachable AssertionKind = "AlwaysOrUnreachable" // must never be reached with a false condition
	Unreachable         AssertionKind = "Unreachable"         // must never be reached
	Sometimes           AssertionKind = "Sometimes"           // some run must reach it with a true condition
	Reachable           AssertionKind = "Reachable"           // some run must reach it
	// Guidance is no assertion, but a hint for searches: a comparison has a smaller Margin than before.
	Guidance AssertionKind = "Guidance"
)

// Assertion is a call of the Antithesis Go SDK that a program made. Between two starts of a program, the SDK reports
// only the first true and the first false condition of each message.
type Assertion struct {
	At      time.Duration // true time since the world began
	Machine string
	Kind    AssertionKind
	// Message identifies the assertion.
	Message string
	// Condition is true for Reachable, and false for Unreachable and Guidance.
	Condition bool
	// File and Line locate the call. File is as with go build -trimpath.
	File string
	Line int
	// Details is the JSON object that the program attached, or "".
	Details string
	// Margin is set for Guidance. It is the distance between the two sides of a comparison, and becomes negative once
	// an Always has failed or a Sometimes has been met.
	Margin float64
}

// Failed reports whether the assertion shows a bug. A Sometimes with a false condition does not.
func (a Assertion) Failed() bool {
	return a.Kind == Unreachable || !a.Condition && (a.Kind == Always || a.Kind == AlwaysOrUnreachable)
}

// String describes the assertion: `n2: Always "balance is positive" failed at bank/account.go:88 {"balance":-3}`.
func (a Assertion) String() string { return a.Machine + ": " + a.describe() }

func (a Assertion) describe() string {
	outcome := fmt.Sprint("was ", a.Condition)
	switch {
	case a.Kind == Guidance:
		outcome = fmt.Sprint("had a margin of ", a.Margin)
	case a.Kind == Unreachable || a.Kind == Reachable:
		outcome = "was reached"
	case a.Failed():
		outcome = "failed"
	}
	text := fmt.Sprintf("%s %q %s at %s:%d", a.Kind, a.Message, outcome, a.File, a.Line)
	if a.Details != "" {
		text += " " + a.Details
	}
	return text
}

// SetAsserted replaces Options.Asserted.
func (w *World) SetAsserted(asserted func(Assertion)) { w.options.Asserted = asserted }

// assertionsVariable tells the SDK where to write. Only a program that contains this name is given the variable.
const assertionsVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT"

// asserted handles a line that the program wrote to machine.AssertionsPath.
func (m *Machine) asserted(line []byte) {
	a, ok, err := decodeAssertion(line)
	if err != nil {
		m.print(2, fmt.Appendf(nil, "muster: ignoring a record of the Antithesis SDK: %v: %.200q", err, line))
	}
	if !ok {
		return
	}
	a.At, a.Machine = m.world.Now(), m.name
	if a.Kind != Guidance {
		record := trace.Record{Kind: trace.Assert, Machine: m.name, Text: a.describe()}
		if a.Failed() {
			record.Number = 1
		}
		m.world.record(record)
	}
	if m.world.options.Asserted != nil {
		m.world.options.Asserted(a)
	}
}

// sdkRecord holds the fields that the SDK's assertions and guidance have in common.
type sdkRecord struct {
	Message string `json:"message"`
	// Hit is false in a record that only declares a call.
	Hit      bool `json:"hit"`
	Location struct {
		File string `json:"file"`
		Line int    `json:"begin_line"`
	} `json:"location"`
}

func (r sdkRecord) as(kind AssertionKind) Assertion {
	return Assertion{Kind: kind, Message: r.Message, File: r.Location.File, Line: r.Location.Line}
}

// sdkAssertion is an assertion in version 1.1 of the SDK's protocol.
type sdkAssertion struct {
	sdkRecord
	Type      string          `json:"assert_type"`
	MustHit   bool            `json:"must_hit"`
	Condition bool            `json:"condition"`
	Details   json.RawMessage `json:"details"`
}

// sdkGuidance is the latest extreme of a comparison's left side minus its right side.
type sdkGuidance struct {
	sdkRecord
	Type     string          `json:"guidance_type"`
	Maximize bool            `json:"maximize"`
	Data     json.RawMessage `json:"guidance_data"`
}

// decodeAssertion decodes a line of the SDK's output. ok is false for the SDK's other records, such as its version.
func decodeAssertion(line []byte) (a Assertion, ok bool, err error) {
	var record struct {
		Assertion *sdkAssertion `json:"antithesis_assert"`
		Guidance  *sdkGuidance  `json:"antithesis_guidance"`
	}
	err = json.Unmarshal(line, &record)
	switch {
	case err != nil:
	case record.Assertion != nil && record.Assertion.Hit:
		a, err = record.Assertion.decode()
		ok = err == nil
	case record.Guidance != nil && record.Guidance.Hit && record.Guidance.Type == "numeric":
		a, err = record.Guidance.decode()
		ok = err == nil
	}
	return a, ok, err
}

// decode ignores the record's display type, because assert.AssertRaw accepts any text for it.
func (r *sdkAssertion) decode() (Assertion, error) {
	var a Assertion
	switch {
	case r.Type == "always" && r.MustHit:
		a = r.as(Always)
	case r.Type == "always":
		a = r.as(AlwaysOrUnreachable)
	case r.Type == "sometimes":
		a = r.as(Sometimes)
	case r.Type == "reachability" && r.MustHit:
		a = r.as(Reachable)
	case r.Type == "reachability":
		a = r.as(Unreachable)
	default:
		return a, fmt.Errorf("assert_type must be always, sometimes or reachability, got %.50q", r.Type)
	}
	a.Condition = a.Kind == Reachable || r.Condition && a.Kind != Unreachable
	if details := string(r.Details); details != "null" && details != "{}" {
		a.Details = details
	}
	return a, nil
}

func (r *sdkGuidance) decode() (Assertion, error) {
	var sides struct{ Left, Right float64 }
	if err := json.Unmarshal(r.Data, &sides); err != nil {
		return Assertion{}, fmt.Errorf("guidance_data: %w", err)
	}
	a := r.as(Guidance)
	a.Margin = sides.Left - sides.Right
	if r.Maximize {
		a.Margin = sides.Right - sides.Left
	}
	a.Margin = max(-math.MaxFloat64, min(a.Margin, math.MaxFloat64)) // the difference may overflow
	return a, nil
}
