package postmortem

import (
	"cmp"
	"encoding/json"

	"muster/internal/base/serverlog"
)

// Cause returns the line that best explains an exit: the last one, or the error before it if that line only informs.
// Of a line in JSON with a message and an error, it returns only those. The output must not be empty.
func Cause(output []string) string {
	last := len(output) - 1
	if last > 0 && serverlog.InfoLevel.MatchString(output[last]) &&
		serverlog.ErrorLevel.MatchString(output[last-1]) {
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
