package jackson

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// numberError has the message of Java's NumberFormatException.
type numberError string

func (e numberError) Error() string { return fmt.Sprintf("For input string: \"%s\"", string(e)) }

// Java's other messages for a malformed double.
var errEmpty, errMultiplePoints = errors.New("empty String"), errors.New("multiple points")

// ParseInt reads an int as Java's Integer.parseInt does: an optional sign and decimal digits, 32 bits at most.
func ParseInt(text string) (int, error) {
	n, err := strconv.ParseInt(text, 10, 32)
	if err != nil {
		return 0, numberError(text)
	}
	return int(n), nil
}

// ParseLong is like ParseInt with 64 bits (Long.parseLong).
func ParseLong(text string) (int64, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0, numberError(text)
	}
	return n, nil
}

// ParseDouble implements Java's Double.parseDouble. It accepts surrounding spaces, hexadecimal with an exponent, and a
// suffix d or f. Overflow gives an infinity.
func ParseDouble(text string) (float64, error) {
	trimmed := Trim(text)
	if trimmed == "" {
		return 0, errEmpty
	}
	switch unsigned := strings.TrimLeft(trimmed, "+-"); {
	case strings.Count(unsigned[:len(unsigned)-len(strings.TrimLeft(unsigned, ".0123456789"))], ".") > 1:
		return 0, errMultiplePoints
	case strings.ContainsRune(trimmed, '_'):
		return 0, numberError(text)
	case unsigned == "NaN" || unsigned == "Infinity":
	case strings.ContainsAny(unsigned, "nN"): // Go's inf and nan in any case, infinity among them
		return 0, numberError(text)
	case !strings.HasPrefix(strings.ToLower(unsigned), "0x") || strings.ContainsAny(unsigned, "pP"):
		trimmed = strings.TrimRight(trimmed, "dDfF")
		if len(unsigned)-len(strings.TrimRight(unsigned, "dDfF")) > 1 {
			return 0, numberError(text)
		}
	}
	value, err := strconv.ParseFloat(trimmed, 64)
	if err != nil && !math.IsInf(value, 0) {
		return 0, numberError(text)
	}
	return value, nil
}
