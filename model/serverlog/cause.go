package serverlog

import (
	"cmp"
	"encoding/json"
)

// CauseOfExit returns the line that best explains an exit: the last one, or the error before it if that line only
// informs. Of a line in JSON with a message and an error, it returns only those. The output must not be empty.
func CauseOfExit(output []string) string {
	last := len(output) - 1
	if last > 0 && InfoLevel.MatchString(output[last]) &&
		ErrorLevel.MatchString(output[last-1]) {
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
