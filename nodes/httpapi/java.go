package httpapi

import (
	"errors"
	"fmt"
	"strings"

	"muster/nodes/jackson"
)

// nacosBool parses a boolean (Nacos: ConvertUtils.toBoolean).
func nacosBool(text string) bool {
	switch strings.ToLower(text) {
	case "true", "on", "yes", "t", "y":
		return true
	}
	return false
}

// double and float encode as Jackson encodes the Java types.
type (
	double float64
	float  float32
)

// MarshalJSON writes a Java double.
func (d double) MarshalJSON() ([]byte, error) { return jackson.AppendDouble(nil, float64(d)), nil }

// MarshalJSON writes a Java float.
func (f float) MarshalJSON() ([]byte, error) { return jackson.AppendFloat(nil, float32(f)), nil }

// badJSON rejects a parameter with malformed or mistyped JSON.
func (r *request) badJSON(name string, err error) *failure {
	return r.filterFailed("Param '"+name+"' is illegal, "+err.Error(), nil)
}

// causes lists an error and what it wraps (Nacos: ExceptionUtil.getAllExceptionMsg).
func causes(err error) string {
	var b strings.Builder
	for ; err != nil; err = errors.Unwrap(err) {
		b.WriteString("caused: " + err.Error() + ";")
	}
	return b.String()
}

// outOfBounds returns Java's message for reading past the end of an array.
func outOfBounds(length int) string {
	return fmt.Sprintf("Index %[1]d out of bounds for length %[1]d", length)
}

// javaTime is the layout in which Jackson writes a date.
const javaTime = "2006-01-02T15:04:05.000-07:00"

// intOrZero parses an int, and returns 0 on error (Nacos: NumberUtils.toInt).
func intOrZero(text string) int {
	n, _ := jackson.ParseInt(text)
	return n
}
