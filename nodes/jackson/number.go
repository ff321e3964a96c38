package jackson

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// numberError is Java's NumberFormatException, in its words.
type numberError string

func (e numberError) Error() string { return fmt.Sprintf("For input string: \"%s\"", string(e)) }

// errMultiplePoints is what Java says of a number with two points.
var errMultiplePoints = errors.New("multiple points")

// ParseInt reads an int as Java's Integer.parseInt does: an optional sign and decimal digits, 32 bits at most.
func ParseInt(text string) (int, error) {
	n, err := strconv.ParseInt(text, 10, 32)
	if err != nil {
		return 0, numberError(text)
	}
	return int(n), nil
}

// ParseLong reads a long as Java's Long.parseLong does: the same with 64 bits.
func ParseLong(text string) (int64, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0, numberError(text)
	}
	return n, nil
}

// ParseDouble reads a double as Java's Double.parseDouble does: blanks around, hexadecimal with an exponent, a suffix d
// or f. What is too large is infinite.
func ParseDouble(text string) (float64, error) {
	trimmed := Trim(text)
	if trimmed == "" {
		return 0, numberError(text)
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
