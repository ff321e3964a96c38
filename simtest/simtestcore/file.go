package simtestcore

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"muster/internal/runner/rerun"
	"muster/internal/search/cases"
	"muster/scenarios"
)

// The versions of a case's file. Encode writes the first, and EncodeWithin writes either.
const (
	plainFormat  = 1
	packedFormat = 2
)

// caseFile is a Case as it is saved. The file's name has the seed.
type caseFile struct {
	Format int         `json:"format"`
	Phases []phaseFile `json:"phases,omitempty"`
	Calls  [][]Call    `json:"calls,omitempty"`
	// Packed replaces Phases and Calls in packedFormat. It holds a compressed file of plainFormat.
	Packed []byte `json:"packed,omitempty"`
}

type phaseFile struct {
	Lasts  duration    `json:"lasts,omitempty"`
	Faults []faultFile `json:"faults"`
}

type faultFile struct {
	At    duration `json:"at"`
	Until duration `json:"until,omitempty"`
	scenarios.Fault
}

// duration is saved as text, such as "1.5s".
type duration time.Duration

func (d duration) MarshalText() ([]byte, error) { return []byte(time.Duration(d).String()), nil }

// longest keeps sums of times from overflowing.
const longest = 10 * 365 * 24 * time.Hour

func (d *duration) UnmarshalText(text []byte) error {
	parsed, err := time.ParseDuration(string(text))
	if err != nil || parsed < 0 || parsed > longest {
		return fmt.Errorf("a time must be a duration from 0 to ten years, such as 1.5s; got %q", text)
	}
	*d = duration(parsed)
	return nil
}

// MarshalText returns "c1 #17 at 1.5s".
func (c Call) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, "%s #%d at %v", c.Client, c.Round, c.At), nil
}

// UnmarshalText reads what MarshalText returns.
func (c *Call) UnmarshalText(text []byte) error {
	var at string
	if _, err := fmt.Sscanf(string(text), "%s #%d at %s", &c.Client, &c.Round, &at); err != nil || c.Round < 1 {
		return fmt.Errorf(`a call must have the form "c1 #17 at 1.5s", got %q`, text)
	}
	return (*duration)(&c.At).UnmarshalText([]byte(at))
}

// Encode returns a case as JSON, without its seed.
func Encode(c Case) []byte {
	file := caseFile{Format: plainFormat}
	for _, p := range c.Phases {
		phase := phaseFile{Lasts: duration(p.Lasts), Faults: []faultFile{}}
		for _, f := range p.Faults {
			phase.Faults = append(phase.Faults, faultFile{duration(f.At), duration(f.Until), f.Fault})
		}
		file.Phases = append(file.Phases, phase)
	}
	for _, l := range c.Load {
		file.Calls = append(file.Calls, append([]Call{}, l.Calls...))
	}
	text, _ := json.MarshalIndent(file, "", "  ") // all numbers are finite
	return append(text, '\n')
}

// EncodeWithin is like Encode, but compresses a case that would exceed limit bytes. It reports whether the case fits.
func EncodeWithin(c Case, limit int) (text []byte, fits bool) {
	if text = Encode(c); len(text) > limit {
		text, _ = json.Marshal(caseFile{Format: packedFormat, Packed: rerun.Pack(text)})
		text = append(text, '\n')
	}
	return text, len(text) <= limit
}

// decodeFile parses a file of a format up to newest.
func decodeFile(text []byte, newest int) (file caseFile, _ error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(&file)
	switch {
	case file.Format > newest || err == nil && file.Format < 1:
		return file, fmt.Errorf("unsupported format %d; this build reads formats 1 to %d", file.Format, newest)
	case err != nil:
		return file, locate(text, err)
	case decoder.More():
		return file, errors.New("there is text after the case")
	case file.Format == plainFormat:
		return file, nil
	}
	if text, err = rerun.Unpack(file.Packed); err != nil {
		return file, err
	}
	return decodeFile(text, plainFormat)
}

// Decode reads what Encode or EncodeWithin returns. The parameters and machines of faults are checked when they are
// injected.
func Decode(text []byte, seed uint64) (Case, error) {
	file, err := decodeFile(text, packedFormat)
	if err != nil {
		return Case{}, err
	}
	c := Case{Seed: seed}
	for _, p := range file.Phases {
		phase := cases.Phase{Lasts: time.Duration(p.Lasts)}
		for _, f := range p.Faults {
			if f.Until != 0 && f.Until <= f.At || p.Lasts != 0 && max(f.At, f.Until) > p.Lasts {
				return Case{}, fmt.Errorf("the %s at %v must end after it begins, and within its phase",
					f.Kind, time.Duration(f.At))
			}
			phase.Faults = append(phase.Faults,
				cases.Fault{At: time.Duration(f.At), Until: time.Duration(f.Until), Fault: f.Fault})
		}
		c.Phases = append(c.Phases, phase)
	}
	for _, calls := range file.Calls {
		c.Load = append(c.Load, Load{Calls: calls})
	}
	return c, nil
}

// locate adds the line to an error from decoding text, if the error has a position, and leaves out Go's type names.
func locate(text []byte, err error) error {
	line := func(offset int64) int { return 1 + bytes.Count(text[:min(offset, int64(len(text)))], []byte("\n")) }
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("line %d: %w", line(max(syntax.Offset-1, 0)), err)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("line %d: %s cannot be a JSON %s",
			line(wrong.Offset), cmp.Or(wrong.Field, "a case"), wrong.Value)
	}
	if errors.Is(err, io.EOF) {
		return errors.New("the file is empty")
	}
	return err
}
