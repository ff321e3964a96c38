package postmortem

import (
	"cmp"
	"encoding/json"
	"regexp"
)

// Levels of log lines, as text or as JSON.
var (
	infoLevel  = regexp.MustCompile(`\[INFO?\]|(?i:\blevel"?[:=]"?info\b)`)
	errorLevel = regexp.MustCompile(`\[(ERR|ERROR|FTL|FATAL)\]|(?i:\blevel"?[:=]"?(error|fatal)\b)`)
)

// CauseWords returns a pattern for the fixed words by which Cause and PanicSite find their lines.
func CauseWords() string {
	return infoLevel.String() + "|" + errorLevel.String() +
		`|"(?i:msg|message|err|error)":|^goroutine |^panic\(|^runtime[./]`
}

// Cause returns the line that best explains an exit: the last one, or the error before it if that line only informs.
// Of a line in JSON with a message and an error, it returns only those. The output must not be empty.
func Cause(output []string) string {
	last := len(output) - 1
	if last > 0 && infoLevel.MatchString(output[last]) && errorLevel.MatchString(output[last-1]) {
		last--
	}
	// Such a line often ends with a long stack, so shortening it later would cut out the error.
	var fields struct{ Msg, Message, Err, Error string }
	if json.Unmarshal([]byte(output[last]), &fields) == nil {
		message, cause := cmp.Or(fields.Msg, fields.Message), cmp.Or(fields.Error, fields.Err)
		if message != "" && cause != "" {
			return message + ": " + cause
		}
	}
	return output[last]
}
